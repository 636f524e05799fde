import { html, nothing } from '../lit-html/lit-html.js'
import { change, path, query } from '../core/api.js'
import { link } from '../core/place.js'
import { t, word } from '../core/text.js'
import { ago, badge, button, heading, next, pinLink, reason, trouble } from '../parts/bits.js'
import { conditions, pinCount } from '../parts/job.js'
import { live } from '../parts/live.js'
import { actions, PAGE, pager, table } from '../parts/table.js'

const progress = job => html`
  ${job.state === 'running'
    ? html`<progress aria-label=${t('progress')} max=${job.total} value=${job.exact ? job.done + job.skipped + job.refused : nothing}></progress>`
    : ''}
  ${t('job.done', job)} ${job.skipped ? t('job.skipped', job) : ''}
  ${job.refused
    ? html`<details>
        <summary>${t('job.refused', job)}</summary>
        ${job.refusals.map(refusal => html`<p>${pinLink(refusal)} ${trouble(refusal)}</p>`)}
      </details>`
    : ''}`

const view = page => [table(page.jobs, [
  [t('what'), job => html`<p><b>${word('action', job.action)}</b>: ${pinCount(job.total, job.exact)}</p>${conditions(job.filter)}`, 'wide'],
  [t('status'), job => [badge(job.state), reason(job.reason)]],
  [t('progress'), progress, 'wide'],
  [t('who'), job => job.caller],
  [t('when'), job => ago(job.begun)],
  actions(job => job.state === 'running' ? button(t('stop'), () => change('POST', path`jobs/${job.id}/stop`), { right: 'pin' }) : '')
], next(t('jobs.none'), t('jobs.first'), link('pins'))), pager(page.next)]

export default ({ cursor }) => html`
  ${heading(t('jobs'))}
  <section class="card">${live(`jobs?${query({ cursor, limit: PAGE })}`, view, { seconds: 2 })}</section>`
