// Components shared by the overview and the detail pages.

import { html } from '../lit-html/lit-html.js'
import { change, path, query } from '../core/api.js'
import { link } from '../core/place.js'
import { component, number, t, word } from '../core/text.js'
import { badge, button, peerLink, pinLink, quiet, reason, say, text } from './bits.js'
import { actions, table } from './table.js'

export const STATES = ['pinned', 'pinning', 'queued', 'retrying', 'unavailable', 'failed']
export const HEALTHS = ['healthy', 'under_replicated', 'misplaced', 'unavailable']
export const FAILING = 'pin_error,unpin_error'
export const WAITING = 'pin_queued,pinning'

export const tile = (label, count, href, status, suffix = '') => html`
  <a class="tile" href=${href} data-status=${count ? status : ''}><span>${label}</span> <b>${number(count)}${suffix}</b></a>`

/** The API target that counts the requests of one owner, or of all, by state. */
export const statesOf = owner => `pins/states?${query({ owner: owner || '*' })}`

export const stateTiles = ({ states }, owner) => states.filter(({ state, count }) => count || state !== 'unavailable').map(({ state, count, exact }) =>
  tile(word('status', state), count, link('pins', { owner, status: state }), state, exact ? '' : '+'))

export const requestBadge = request => badge(request.state)

export const failures = counts => counts.pin_error + counts.unpin_error

/** A retry cannot help a replica whose peer is down. */
export const hasFailed = placement => placement.status.endsWith('_error') && !placement.peer_down

/** Returns the progress of a running pin, or the last error. */
export const explanation = placement => placement.status === 'pinning' ? placement.waiting : placement.error

export const retryButton = (cid, { peer, kind } = {}) => button(t('action.retry'), async () => {
  await change('POST', path`pins/${cid}/recover?` + query({ peer }))
  say(t('retried'))
}, { right: 'pin', kind })

/** Renders pins with pending or failed work on a peer. */
export const workTable = (pins, empty) => table(pins, [
  [t('pin'), pinLink, 'wide'],
  [t('status'), ({ state, placement }) =>
    [badge(placement.status !== 'pin_error' ? placement.status : state === 'pinned' ? 'degraded' : state), reason(explanation(placement))], 'wide'],
  [t('peer'), pin => [peerLink(pin.peer), pin.matching > 1 ? ` +${pin.matching - 1}` : '']],
  actions(pin => hasFailed(pin.placement) ? retryButton(pin.cid) : '')
], empty)

function alertItem ({ source, name, subject, message }) {
  const health = HEALTHS.find(one => name === `pins_${one}`)
  if (health) return html`<li><a href=${link('health', { health })}>${t('health')}</a>: ${word('alert', name)}</li>`
  if (/^(class|fleet|repair)_/.test(name) && source === 'peers') {
    return html`<li><a href=${link('fleet')}>${t('fleet')}</a>: ${word('alert', name)} ${text(message)}</li>`
  }
  const ofPeers = source === 'peers'
  return html`<li>
    ${ofPeers && subject ? peerLink(subject) : html`<a href=${link(['peers', 'webhooks', 'denylist'].includes(source) ? source : 'system')}>${component(source)}</a>`}:
    ${word('alert', name, message ? '' : name)} ${ofPeers ? '' : text(subject)} ${text(message)}
  </li>`
}

export function alertList ({ alerts, count }, most = alerts.length) {
  if (!count) return quiet(t('alerts.none'))
  return html`
    <ul class="alerts">${alerts.slice(0, most).map(alertItem)}</ul>
    ${count > most ? html`<a href=${link(most < alerts.length ? 'system' : 'peers')}>${t('more', { count: count - most })}</a>` : ''}`
}
