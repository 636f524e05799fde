import { html } from '../lit-html/lit-html.js'
import { repeat } from '../lit-html/directives/repeat.js'
import { path, query } from '../core/api.js'
import { link } from '../core/place.js'
import { number, size, t, word } from '../core/text.js'
import { ago, badge, button, card, chips, copies, copyable, facts, heading, ownerLink, pairs, peerLink, quiet, reason, text, time } from '../parts/bits.js'
import { live } from '../parts/live.js'
import { changeRequest, removeRequest } from '../parts/pin-forms.js'
import { sharing } from '../parts/sharing.js'
import { explanation, hasFailed, requestBadge, retryButton } from '../parts/summaries.js'
import { actions, PAGE, table } from '../parts/table.js'

const PLACEMENTS_MAX = 200

const requestView = request => html`
  <article>
    <div class="bar">
      <h3>${text(request.name.trim() || t('unnamed'))}</h3>
      ${button(t('action.change'), () => changeRequest(request), { right: 'pin' })}
      ${button(t('action.remove'), () => removeRequest(request), { right: 'pin' })}
    </div>
    ${facts([
      [t('owner'), ownerLink(request.owner)],
      [t('status'), [requestBadge(request), reason(request.error)]],
      [t('created'), time(request.created)],
      [t('expires'), request.expire_at && time(request.expire_at)],
      [t('copies'), copies(request)],
      [t('class'), request.class && text(request.class)],
      [t('tier'), request.tier && word('tier', request.tier)],
      [t('obstacle'), request.waiting && text(request.waiting)],
      [t('priority'), word('priority', request.priority)],
      [t('tags'), chips(request.tags)],
      [t('metadata'), pairs(request.metadata)],
      [t('origins'), chips(request.origins)],
      ['ID', html`<code>${request.id}</code>`]
    ])}
  </article>`

const placementTable = (cid, placements) => [table(placements.slice(0, PLACEMENTS_MAX), [
  [t('peer'), ({ id }) => peerLink(id)],
  [t('status'), one => html`${badge(one.peer_down ? 'silent' : one.status === 'pin_error' && one.due ? 'retrying' : one.status)} <bdi class="reason">${explanation(one)}</bdi>`, 'wide'],
  [t('attempts'), ({ attempts }) => number(attempts)],
  [t('observed'), ({ observed }) => ago(observed), 'minor'],
  [t('scrub.verified'), ({ verified }) => ago(verified)],
  [t('due'), one => hasFailed(one) ? one.due ? ago(one.due) : t('due.never') : '–'],
  actions(one => hasFailed(one) ? retryButton(cid, { peer: one.id }) : '')
], t('placements.none')), placements[PLACEMENTS_MAX] && quiet(t('more', { count: placements.length - PLACEMENTS_MAX }))]

function view (pin) {
  const placements = Object.entries(pin.placements).map(([id, one]) => ({ id, ...one })).sort((a, b) => hasFailed(b) - hasFailed(a))
  const failed = placements.find(hasFailed)
  const rejected = pin.released && pin.requests.find(request => request.error)
  const error = failed?.error ?? rejected?.error
  return html`
    ${error === undefined ? '' : html`<div class="notice bar">
      <span><b>${failed ? t('pin.failed') : t('pin.rejected')}</b> ${text(error)}</span>${retryButton(pin.cid, { kind: 'primary' })}
    </div>`}
    <section class="card">
      ${facts([
        [t('status'), badge(pin.request_count ? pin.state : 'unpinning')],
        [t('health'), !pin.released && pin.health !== 'exempt' && badge(pin.health)],
        [t('size'), pin.size_bytes > 0 && size(pin.size_bytes)],
        [t('mode'), !pin.released && word('mode', pin.mode)],
        [t('tiers'), chips(Object.entries(pin.tier_replicas ?? {}).filter(([, count]) => count).map(([name, count]) => `${word('tier', name)}: ${number(count)}`))],
        [t('updated'), ago(pin.updated)]
      ])}
    </section>
    ${card(t('requests'), repeat(pin.requests.slice(0, PAGE), request => request.id, requestView),
      pin.request_count > PAGE ? html`<a href=${link('pins', { q: pin.cid, match: 'cid' })}>${t('show.all')}</a>` : '')}
    ${card(t('placements'), placementTable(pin.cid, placements))}`
}

const accessView = access => card(t('reads'), facts([
  [t('reads.count'), number(access.access_count)],
  [t('reads.last'), ago(access.last_access)]
]))

const eventTable = ({ events }) => table(events, [
  [t('when'), event => time(event.at)],
  [t('what'), event => word('event', event.kind)],
  [t('event.subject'), event => ownerLink(event.owner) ?? peerLink(event.peer)],
  [t('event.actor'), event => text(event.actor ?? '')],
  [t('details'), event => text(event.details || event.request || ''), 'wide']
])

const linkActions = ([{ url, expires_at: expires }, { cid, state, requests }, { kinds }]) =>
  state === 'unavailable' ? '' : html`<div class="bar">${sharing({ url, expires }, requests.find(request => request.name)?.name ?? '', kinds[cid] === 'directory')}</div>`

export default ({ cid }) => html`
  ${heading(t('pin'), live([path`pins/${cid}/link`, path`pins/${cid}`, `root-kinds?${query({ cid })}`], linkActions, { seconds: 15, absent: html`` }),
    html`<a class="button" href=${link('files', { cid })}>${t('files.browse')}</a>`)}
  ${copyable(cid)}
  ${live(path`pins/${cid}`, view, { absent: quiet(t('problem.not_pinned')) })}
  ${live(path`pins/${cid}/access`, accessView, { seconds: 10, absent: html`` })}
  ${card(t('events'), live(path`pins/${cid}/events`, eventTable, { seconds: 5 }))}`
