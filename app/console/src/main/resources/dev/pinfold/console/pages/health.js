import { html } from '../lit-html/lit-html.js'
import { query } from '../core/api.js'
import { link } from '../core/place.js'
import { t, word } from '../core/text.js'
import { heading, ownerLink, pinLink, quiet, reason } from '../parts/bits.js'
import { live } from '../parts/live.js'
import { HEALTHS, requestBadge } from '../parts/summaries.js'
import { PAGE, pager, table } from '../parts/table.js'

const view = page => [table(page.pins, [
  [t('pin'), pinLink, 'wide'],
  [t('owner'), request => ownerLink(request.owner)],
  [t('status'), request => [requestBadge(request), reason(request.error)], 'wide']
]), pager(page.next)]

export default ({ health = 'unavailable', cursor }) => html`
  ${heading(t('health'))}
  <div class="bar">
    ${[...HEALTHS, 'pending'].map(one => html`<a class="button" href=${link('health', { health: one })} aria-current=${one === health}>${word('status', one)}</a>`)}
  </div>
  <section class="card">
    ${quiet(word('health', health, ''))}
    ${live(`pins?${query({ health, cursor, errors: true, limit: PAGE })}`, view)}
  </section>`
