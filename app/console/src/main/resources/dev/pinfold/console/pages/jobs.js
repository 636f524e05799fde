import { html, nothing } from '../lit-html/lit-html.js'
import { change, path, query } from '../core/api.js'
import { link } from '../core/place.js'
import { t, word } from '../core/text.js'
import { ago, badge, button, heading, next, pinLink, quiet, reason, trouble } from '../parts/bits.js'
import { conditions, pinCount } from '../parts/job.js'
import { live } from '../parts/live.js'
import { actions, PAGE, pager, table } from '../parts/table.js'

/** The usual text of a conflict refers to an open dialog. */
const why = refusal => refusal.code === 'version_conflict' ? t('job.conflict') : trouble(refusal)

/** Names the reasons, and lists the pins that the server has kept as examples. */
const examples = (title, listed, count, otherwise) => html`
  <details>
    <summary>${title} ${listed.length ? [...Map.groupBy(listed, one => one.code).values()].map(([first]) => why(first)) : otherwise}</summary>
    ${listed.map(one => html`<p>${pinLink(one)} ${why(one)}</p>`)}
    ${count > listed.length ? quiet(listed.length ? t('more', { count: count - listed.length }) : otherwise) : ''}
  </details>`

const progress = job => html`
  ${job.state === 'running'
    ? html`<progress aria-label=${t('progress')} max=${job.total} value=${job.exact ? job.done + job.skipped + job.refused : nothing}></progress>`
    : ''}
  ${t('job.done', job)}
  ${job.skipped ? examples(t('job.skipped', job), job.skips, job.skipped, t('job.gone')) : ''}
  ${job.refused ? examples(t('job.refused', job), job.refusals, job.refused) : ''}`

/** A job that has left pins unchanged is not shown as a plain success. */
const outcome = job => job.state === 'done' && (job.refused || !job.done) ? 'incomplete' : job.state

const view = page => [table(page.jobs, [
  [t('what'), job => html`<p><b>${word('action', job.action)}</b>: ${pinCount(job.total, job.exact)}</p>${conditions(job.filter)}`, 'wide'],
  [t('status'), job => [badge(outcome(job)), reason(job.reason)]],
  [t('progress'), progress, 'wide'],
  [t('who'), job => job.caller],
  [t('when'), job => ago(job.begun)],
  actions(job => job.state === 'running' ? button(t('stop'), () => change('POST', path`jobs/${job.id}/stop`), { right: 'pin' }) : '')
], next(t('jobs.none'), t('jobs.first'), link('pins'))), pager(page.next)]

export default ({ cursor }) => html`
  ${heading(t('jobs'))}
  <section class="card">${live(`jobs?${query({ cursor, limit: PAGE })}`, view, { seconds: 2 })}</section>`
