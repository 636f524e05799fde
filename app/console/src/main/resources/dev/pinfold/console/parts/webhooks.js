// Components shared by the list of webhooks and the page of one webhook.

import { html } from '../lit-html/lit-html.js'
import { path, Problem } from '../core/api.js'
import { t, word } from '../core/text.js'
import { badge, copyable, reason } from './bits.js'
import { dialog, field, tick } from './form.js'

const EVENTS = ['pin.pinned', 'pin.failed', 'pin.expired', 'pin.removed', 'pin.unavailable', 'pin.available', 'quota.warning', 'quota.exceeded']

export const targetOf = ({ owner, id }) => path`owners/${owner}/webhooks/${id}`

export const webhookStatus = webhook => [
  badge(!webhook.enabled ? 'disabled' : webhook.failing_since ? 'failing' : 'active'),
  reason(webhook.enabled ? webhook.failing_since && webhook.last_error : webhook.disabled_reason)
]

export const webhookFields = ({ url, description, events = EVENTS } = {}) => html`
  ${field('url', 'URL', url, { type: 'url', required: true })}
  ${field('description', t('description'), description)}
  <fieldset>
    <legend>${t('events')}</legend>
    ${EVENTS.map(type => tick(type, word('hook', type), events.includes(type)))}
  </fieldset>`

/** Converts the values of `webhookFields` to a request body. */
export function webhookOf (typed) {
  const events = EVENTS.filter(type => typed[type])
  if (!events.length) throw new Problem(0, { code: 'no_events' })
  return { url: typed.url, description: typed.description, events }
}

export const showSecret = ({ secret }) => dialog(t('webhook.secret'), html`<p>${t('webhook.once')}</p>${copyable(secret)}`)
