import { html } from '../lit-html/lit-html.js'
import { mayStartJobs, query } from '../core/api.js'
import { link } from '../core/place.js'
import { t } from '../core/text.js'
import { button, heading, next, peerLink } from '../parts/bits.js'
import { propose } from '../parts/job.js'
import { live } from '../parts/live.js'
import { FAILING, WAITING, workTable } from '../parts/summaries.js'
import { PAGE, pager } from '../parts/table.js'

export default ({ status = FAILING, peer, cursor }) => {
  const kinds = [[FAILING, t('failures')], [WAITING, t('copies.waiting')], ['pinning', t('pinning')], ['unpin_queued,unpinning', t('status.unpinning')]]
  const retryAll = button(t('retry.all'), () => propose({ action: 'retry', failing: true, peer }), { right: 'pin', kind: 'primary' })
  return html`
    ${heading(t('work'), peerLink(peer), status === FAILING && mayStartJobs() ? retryAll : '')}
    <div class="bar">
      ${kinds.map(([kind, label]) => html`<a class="button" href=${link('work', { status: kind, peer })} aria-current=${kind === status}>${label}</a>`)}
    </div>
    <section class="card">
      ${live(`placements?${query({ status, peer, cursor, limit: PAGE })}`, page => [workTable(page.pins, next(t('work.none'), t('work.pins'), link('pins'))), pager(page.next)])}
    </section>`
}
