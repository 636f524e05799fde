import { html } from '../lit-html/lit-html.js'
import { ask, change } from '../core/api.js'
import { go } from '../core/place.js'
import { t, word } from '../core/text.js'
import { chips } from './bits.js'
import { dialog, typedDialog } from './form.js'

/** Renders the conditions of a filter as chips. */
export const conditions = filter => chips([...new URLSearchParams(filter)].filter(([name]) => name !== 'match')
  .map(([name, value]) => name === 'owner' && value === '*' ? t('owners.any') : `${name}=${value}`))

export const pinCount = (count, exact) => exact ? t('pins.count', { count }) : t('pins.over', { count })

/**
 * Shows how many pins a job would affect, and starts the job if the user confirms. To remove
 * several pins, the user must type their number.
 *
 * @returns {Promise<boolean>} whether the job was started
 */
export async function propose (order) {
  const counted = await ask('POST', 'jobs', { body: JSON.stringify({ ...order, dry_run: true }) })
  const label = word('action', order.action)
  if (!counted.total) return dialog(label, html`<p>${t('pins.none')}</p>`)
  const many = order.failing ? t('copies.count', { count: counted.total }) : pinCount(counted.total, counted.exact)
  const removes = order.action === 'remove'
  const confirm = removes && counted.total > 1 ? typedDialog : dialog
  return confirm(`${label}: ${many}`, html`
    ${order.filter && html`<p>${conditions(order.filter)}</p>`}
    <p>${removes ? t('remove.warning') : ''} ${t('job.about')}</p>`, {
    label,
    phrase: counted.total,
    kind: removes ? 'danger' : 'primary',
    async act () {
      await change('POST', 'jobs', { ...order, as_of: counted.as_of })
      go('jobs')
    }
  })
}
