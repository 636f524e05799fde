import { html } from '../lit-html/lit-html.js'
import { query } from '../core/api.js'
import { t, word } from '../core/text.js'
import { heading, ownerLink, peerLink, text, time } from '../parts/bits.js'
import { live } from '../parts/live.js'
import { PAGE, pager, table } from '../parts/table.js'

/** The audit log files the changes of a peer under the cluster's. */
const peerChange = event => event.kind === 'cluster_changed' && event.details.match(/^peer (?<id>\S+): (?<mode>\w+)(?<rest>.*)/s)?.groups

const action = (event, peer = peerChange(event)) => peer ? word('audit.peer', peer.mode, t('audit.peer')) : word('audit', event.kind)

const details = (event, peer = peerChange(event)) => peer ? [peerLink(peer.id), text(peer.rest)] : text(event.details)

/** Lists the audit events that match an API filter. */
export const eventList = (filter, empty) => live(`events?${query({ ...filter, limit: PAGE })}`, page => [table(page.events, [
  [t('when'), event => time(event.at)],
  [t('what'), action],
  [t('who'), event => event.caller],
  [t('owner'), event => ownerLink(event.owner) ?? '–'],
  [t('details'), details, 'wide']
], empty), pager(page.next)], { seconds: 10 })

export default ({ owner, cursor }) => html`
  ${heading(t('events'), ownerLink(owner))}
  <section class="card">${eventList({ owner, cursor }, t('events.none'))}</section>`
