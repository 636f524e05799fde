import { html } from '../lit-html/lit-html.js'
import { isOperator, path, session } from '../core/api.js'
import { link } from '../core/place.js'
import { t, word } from '../core/text.js'
import { badge, card, heading, peerLink, peerStatus, pinLink, quiet, reason, room } from '../parts/bits.js'
import { live } from '../parts/live.js'
import { plot } from '../parts/plot.js'
import { alertList, FAILING, failures, retryButton, statusTiles, tile, WAITING, workTable } from '../parts/summaries.js'
import { actions, table } from '../parts/table.js'

const all = (page, values) => html`<a href=${link(page, values)}>${t('show.all')}</a>`

const counts = whole => html`
  <div class="tiles">
    ${whole.requests ? statusTiles(whole.requests) : [
      tile(t('pins'), whole.pins, link('pins')),
      tile(t('copies.waiting'), whole.placements.pin_queued + whole.placements.pinning, link('work', { status: WAITING })),
      tile(t('copies.failed'), failures(whole.placements), link('work', { status: FAILING }), 'failed')
    ]}
    ${tile(t('rate'), whole.pinned_per_second, link('work', { status: WAITING }))}
    ${tile(t('peers.alive', { all: whole.peers }), whole.peers_alive, link('peers'))}
  </div>`

function plots ({ at_ms: times, pins, waiting, failed, pinned }) {
  const rates = pinned.map((sum, i) => i ? 1000 * (sum - pinned[i - 1]) / Math.max(1000, times[i] - times[i - 1]) : 0)
  return html`
    <div class="columns">
      ${plot(t('pins'), link('pins'), times, pins)}
      ${plot(t('rate'), link('work', { status: 'pinning' }), times, rates)}
      ${plot(t('copies.waiting'), link('work', { status: WAITING }), times, waiting)}
      ${plot(t('copies.failed'), link('work', { status: FAILING }), times, failed)}
    </div>`
}

const pinning = ({ pins }) => table(pins, [[t('pin'), pinLink, 'wide'], [t('peer'), pin => peerLink(pin.peer)]], t('pinning.none'))

const peers = page => table(page.peers, [
  [t('peer'), peer => peerLink(peer.id, peer.name), 'wide'],
  [t('status'), peerStatus],
  [t('room'), ({ ipfs }) => room(ipfs.repo_bytes, ipfs.free_bytes)]
])

const ofOperator = span => html`
  ${live('overview', counts)}
  ${card(t('alerts'), live('alerts', alerts => alertList(alerts, 4)))}
  ${card(t('failures'), live(`placements?status=${FAILING}&limit=5`, ({ pins }) => workTable(pins, t('failures.none'))),
    all('work', { status: FAILING }))}
  ${card(t('history'), live(`history?span=${span}`, plots, { seconds: 15 }), ['hour', 'day'].map(one =>
    html`<a class="button" href=${link('overview', { span: one })} aria-current=${one === span}>${word('span', one)}</a>`))}
  <div class="halves">
    ${card(t('pinning'), live('placements?status=pinning&limit=5', pinning), all('work', { status: WAITING }))}
    ${card(t('peers'), live('peers?limit=6', peers), all('peers'))}
  </div>`

/** An owner's pins with a given status. Polled less often, because each poll counts against the owner's rate limit. */
const hers = (title, status, empty) => card(title, live(`pins?owner=*&errors=true&limit=5&status=${status}`, ({ pins }) => table(pins, [
  [t('pin'), pinLink, 'wide'],
  [t('status'), request => [badge(request.status), reason(request.error)], 'wide'],
  actions(request => request.error && retryButton(request.cid))
], empty), { seconds: 10 }), all('pins', { status }))

const ofOwner = name => html`
  ${live(path`owners/${name}`, owner => html`
    ${owner.suspended ? html`<p class="notice">${t('problem.owner_suspended')}</p>` : ''}
    <div class="tiles">${statusTiles(owner.requests)}</div>
    ${owner.pins_max ? quiet(t('quota.used', { used: owner.requests.total, most: owner.pins_max })) : ''}`, { seconds: 10 })}
  ${hers(t('failures'), 'failed', t('failures.none'))}
  ${hers(t('pinning'), 'queued,pinning', t('pinning.none'))}`

export default ({ span }) =>
  [heading(t('overview')), isOperator() ? ofOperator(span === 'day' ? span : 'hour') : ofOwner(session().owner)]
