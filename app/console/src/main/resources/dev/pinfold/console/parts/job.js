import { html } from '../lit-html/lit-html.js'
import { ask, change } from '../core/api.js'
import { go } from '../core/place.js'
import { t, word } from '../core/text.js'
import { chips } from './bits.js'
import { dialog } from './form.js'

/** Renders the conditions of a filter as chips. */
export const conditions = filter => chips([...new URLSearchParams(filter)].filter(([name]) => name !== 'match')
  .map(([name, value]) => name === 'owner' && value === '*' ? t('owners.any') : `${name}=${value}`))

export const pinCount = (count, exact) => exact ? t('pins.count', { count }) : t('pins.over', { count })

/**
 * Shows how many pins a job would affect, and starts the job if the user confirms.
 *
 * @returns {Promise<boolean>} whether the job was started
 */
export async function propose (order) {
  const counted = await ask('POST', 'jobs', { body: JSON.stringify({ ...order, dry_run: true }) })
  const label = word('action', order.action)
  if (!counted.total) return dialog(label, html`<p>${t('pins.none')}</p>`)
  const many = order.failing ? t('copies.count', { count: counted.total }) : pinCount(counted.total, counted.exact)
  const removes = order.action === 'remove'
  return dialog(`${label}: ${many}`, html`
    ${order.filter && html`<p>${conditions(order.filter)}</p>`}
    <p>${removes ? t('remove.warning') : ''} ${t('job.about')}</p>`, {
    label,
    kind: removes ? 'danger' : 'primary',
    async act () {
      await change('POST', 'jobs', { ...order, as_of: counted.as_of })
      go('jobs')
    }
  })
}
