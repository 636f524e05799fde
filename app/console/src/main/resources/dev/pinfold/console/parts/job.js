import { html } from '../lit-html/lit-html.js'
import { ask, change, isOperator } from '../core/api.js'
import { go } from '../core/place.js'
import { date, t, word } from '../core/text.js'
import { chips, facts, pairs } from './bits.js'
import { dialog, typedDialog } from './form.js'

/** Renders the conditions of a filter as chips. */
export const conditions = filter => chips([...new URLSearchParams(filter)].filter(([name]) => name !== 'match' && (name !== 'owner' || isOperator()))
  .map(([name, value]) => name === 'owner' && value === '*' ? t('owners.any') : `${name}=${value}`))

export const pinCount = (count, exact) => exact ? t('pins.count', { count }) : t('pins.over', { count })

const factor = value => value < 0 ? t('copies.everywhere') : value

/** Lists what a job changes in each pin. */
const effects = ({ replication_min: min, replication_max: max, expire_at: expires, ...edit }) => html`
  ${facts([
    [t('copies.min'), factor(min)],
    [t('copies.max'), factor(max)],
    [t('expires'), edit.never_expire ? t('token.never') : expires && date(expires)],
    [t('priority'), edit.priority && word('priority', edit.priority)],
    [t('tags'), chips(edit.add_tags)],
    [t('tags.remove'), chips(edit.remove_tags)],
    [t('metadata'), pairs(edit.metadata)],
    [t('metadata.remove'), chips(edit.remove_metadata)]
  ])}
  ${max >= 0 ? html`<p class="notice">${t('copies.warning')}</p>` : ''}
  ${expires ? html`<p class="notice">${t('expires.warning')}</p>` : ''}`

/**
 * Shows how many pins a job would affect, and starts the job if the user confirms. The server holds the job to those pins and
 * their versions. If more pins match by then, the user is asked again. To remove several pins, the user must type their number.
 *
 * @returns {Promise<boolean>} whether the job was started
 */
export async function propose (order, isRecount = false) {
  const counted = await ask('POST', 'jobs', { body: JSON.stringify({ ...order, dry_run: true, with_versions: order.filter ? true : undefined }) })
  const label = word('action', order.action)
  if (!counted.total) return dialog(label, html`<p>${t('pins.none')}</p>`)
  const many = order.failing ? t('copies.count', { count: counted.total }) : pinCount(counted.total, counted.exact)
  const total = (order.filter || order.failing) && counted.exact ? counted.total : undefined
  const removes = order.action === 'remove'
  const confirm = removes && counted.total > 1 ? typedDialog : dialog
  let hasChanged = false
  const isConfirmed = await confirm(`${label}: ${many}`, html`
    ${isRecount ? html`<p class="notice">${t('problem.selection_changed')}</p>` : ''}
    ${order.filter && html`<p>${conditions(order.filter)}</p>`}
    ${order.action === 'change' ? effects(order.change) : ''}
    <p>${removes ? t('remove.warning') : ''} ${t('job.about')}</p>`, {
    label,
    phrase: counted.total,
    kind: removes ? 'danger' : 'primary',
    async act () {
      try {
        await change('POST', 'jobs', { versions: counted.versions, ...order, as_of: counted.as_of, total })
        go('jobs')
      } catch (problem) {
        hasChanged = problem.code === 'selection_changed'
        if (!hasChanged) throw problem
      }
    }
  })
  return hasChanged ? propose(order, true) : isConfirmed
}
