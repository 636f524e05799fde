import { html } from '../lit-html/lit-html.js'
import { query } from '../core/api.js'
import { t, word } from '../core/text.js'
import { heading, ownerLink, text, time } from '../parts/bits.js'
import { live } from '../parts/live.js'
import { PAGE, pager, table } from '../parts/table.js'

/** Lists the audit events that match an API filter. */
export const eventList = (filter, empty) => live(`events?${query({ ...filter, limit: PAGE })}`, page => [table(page.events, [
  [t('when'), event => time(event.at)],
  [t('what'), event => word('audit', event.kind)],
  [t('who'), event => event.caller],
  [t('owner'), event => ownerLink(event.owner) ?? '–'],
  [t('details'), event => text(event.details), 'wide']
], empty), pager(page.next)], { seconds: 10 })

export default ({ owner, cursor }) => html`
  ${heading(t('events'), ownerLink(owner))}
  <section class="card">${eventList({ owner, cursor }, t('events.none'))}</section>`
