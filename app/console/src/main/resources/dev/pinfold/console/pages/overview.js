import { html } from '../lit-html/lit-html.js'
import { isOperator, may, path, session } from '../core/api.js'
import { link } from '../core/place.js'
import { number, size, t, word } from '../core/text.js'
import { badge, card, egressNotice, heading, next, ownerLink, peerLink, peerRoom, peerStatus, pinLink, quiet, reason, stored } from '../parts/bits.js'
import { live } from '../parts/live.js'
import { plot } from '../parts/plot.js'
import { alertList, FAILING, failures, HEALTHS, requestBadge, retryButton, statesOf, stateTiles, tile, WAITING, workTable } from '../parts/summaries.js'
import { actions, table } from '../parts/table.js'

const all = (page, values) => html`<a href=${link(page, values)}>${t('show.all')}</a>`

const OWNERS_READ = 100
const OWNERS_SHOWN = 5

const total = (bytes, pins) => html`
  <div class="total">
    <b>${size(bytes)}</b>
    ${pins ? html`<p class="quiet">${t('pins.count', { count: pins })}. ${t('storage.about')}</p>` : next(t('pins.empty'), t('pins.first'), link('pins'))}
  </div>`

function largestOwners (page) {
  const largest = page.owners.toSorted((a, b) => b.bytes - a.bytes).slice(0, OWNERS_SHOWN)
  return [table(largest, [
    [t('owner'), owner => ownerLink(owner.name), 'wide'],
    [t('pins'), owner => number(owner.requests.total), 'figure'],
    [t('used'), stored, 'figure']
  ], next(t('owners.none'), t('owner.create'), link('owners'))), page.next ? quiet(t('storage.partial', { count: OWNERS_READ })) : '']
}

const storage = () => card(t('storage.used'), html`
  <div class="storage">
    ${live('overview', whole => total(whole.bytes, whole.pins))}
    ${live(`owners?counts=true&limit=${OWNERS_READ}`, largestOwners, { seconds: 10 })}
  </div>`, html`<a href=${link('usage')}>${t('usage.monthly')}</a>`)

const healthCard = health => card(t('health'), 'healthy' in health
  ? html`<div class="tiles">${HEALTHS.map(one => tile(word('status', one), health[one], link('health', { health: one }), one))}</div>`
  : '', health.current ? '' : quiet(t('health.counting')))

const counts = ([whole, counted]) => html`
  <div class="tiles">
    ${counted.states.length ? stateTiles(counted) : [
      tile(t('pins'), whole.pins, link('pins')),
      tile(t('copies.waiting'), whole.placements.pin_queued + whole.placements.pinning, link('work', { status: WAITING })),
      tile(t('copies.failed'), failures(whole.placements), link('work', { status: FAILING }), 'failed')
    ]}
    ${tile(t('peers.alive'), whole.peers_online, link('peers'), whole.peers_online < whole.peers ? 'failing' : '', ` / ${number(whole.peers)}`)}
  </div>
  ${whole.health && healthCard(whole.health)}`

function plots ({ at_ms: times, pins, waiting, failed, pinned }, span) {
  const options = { clock: span === 'day' ? { weekday: 'short', hour: 'numeric' } : { timeStyle: 'short' } }
  const rates = pinned.map((sum, i) => i ? 1000 * (sum - pinned[i - 1]) / Math.max(1000, times[i] - times[i - 1]) : 0)
  return html`
    <div class="plots">
      ${plot(t('pins'), link('pins'), times, pins, options)}
      ${plot(t('rate'), link('work', { status: 'pinning' }), times, rates, options)}
      ${plot(t('copies.waiting'), link('work', { status: WAITING }), times, waiting, options)}
      ${plot(t('copies.failed'), link('work', { status: FAILING }), times, failed, options)}
    </div>`
}

const pinning = ({ pins }) => table(pins, [[t('pin'), pinLink, 'wide'], [t('peer'), pin => peerLink(pin.peer)]], t('pinning.none'))

const peers = page => table(page.peers, [
  [t('peer'), peer => peerLink(peer.id, peer.name), 'wide'],
  [t('status'), peerStatus],
  [t('room'), peerRoom]
], next(t('peers.none'), t('peer.add'), link('peers')))

const ofOperator = span => html`
  ${storage()}
  ${live(['overview', statesOf()], counts)}
  ${card(t('alerts'), live('alerts', alerts => alertList(alerts, 4)))}
  ${card(t('failures'), live(`placements?status=${FAILING}&limit=5`, ({ pins }) => workTable(pins, t('failures.none'))),
    all('work', { status: FAILING }))}
  ${card(t('history'), live(`history?span=${span}`, samples => plots(samples, span), { seconds: 15 }), ['hour', 'day'].map(one =>
    html`<a class="button" href=${link('overview', { span: one })} aria-current=${one === span}>${word('span', one)}</a>`))}
  <div class="halves">
    ${card(t('pinning'), live('placements?status=pinning&limit=5', pinning), all('work', { status: WAITING }))}
    ${card(t('peers'), live('peers?limit=6', peers), all('peers'))}
  </div>`

/** An owner's pins with a given status. Polled less often, because each poll counts against the owner's rate limit. */
const hers = (title, status, empty) => card(title, live(`pins?owner=*&errors=true&limit=5&status=${status}`, ({ pins }) => table(pins, [
  [t('pin'), pinLink, 'wide'],
  [t('status'), request => [requestBadge(request), reason(request.error)], 'wide'],
  actions(request => request.error && retryButton(request.cid))
], empty), { seconds: 10 }), all('pins', { status }))

const allowance = (title, href, format, used, most, note) => html`
  <section class="card total">
    <h2><a href=${href}>${title}</a></h2>
    <b>${format(used)}</b>
    ${most ? html`<progress aria-label=${title} max=${most} value=${used}></progress>` : ''}
    ${quiet(most ? note : t('quota.none'))}
  </section>`

const bytesAllowance = (title, href, used, most) => allowance(title, href, size, used, most, t('part.of', { part: size(used), whole: size(most) }))

const account = ([owner, counted, gateway, { uploads }]) => html`
  ${owner.suspended ? html`<p class="notice">${t('problem.owner_suspended')}</p>` : ''}
  ${egressNotice(gateway)}
  ${uploads.length ? next(t('upload.reserved', { size: size(uploads.reduce((sum, one) => sum + one.reserved_bytes, 0)) }), t('upload.unfinished'), link('upload')) : ''}
  ${owner.requests.total ? '' : card(t('start'), quiet(t('start.about')),
    html`<a class="button" href=${link('connect')}>${t('connect.how')}</a>`, may('pin') ? html`<a class="button primary" href=${link('upload')}>${t('upload.files')}</a>` : '')}
  <div class="columns">
    ${bytesAllowance(t('storage.used'), link('usage'), owner.bytes, owner.bytes_max)}
    ${allowance(t('pins'), link('pins'), number, owner.requests.total, owner.pins_max, t('quota.used', { used: owner.requests.total, most: owner.pins_max }))}
    ${bytesAllowance(t('egress.month'), link('gateway'), gateway.egress_bytes, gateway.egress_bytes_max)}
  </div>
  <div class="tiles">${stateTiles(counted)}</div>`

function ownHealth ({ counted, exact, pins, ...counts }) {
  if (!counted) return quiet(t('health.uncounted'))
  if (!pins.length) return exact ? html`<p>${badge('healthy')} ${t('health.good')}</p>` : quiet(t('health.partial'))
  return html`
    <p class="notice">${t('health.bad', counts)} ${exact ? '' : t('health.partial')}</p>
    ${table(pins, [[t('pin'), pinLink, 'wide'], [t('health'), pin => [badge(pin.health), ' ', word('health.one', pin.health)]]])}`
}

const ofOwner = name => html`
  ${live([path`owners/${name}`, statesOf(name), path`owners/${name}/gateway`, 'unfinished-uploads'], account, { seconds: 10 })}
  ${card(t('health'), live(path`owners/${name}/health`, ownHealth, { seconds: 30 }))}
  ${hers(t('failures'), 'failed', t('failures.none'))}
  ${hers(t('pinning'), 'queued,pinning', t('pinning.none'))}`

export default ({ span }) => [heading(t('overview')), isOperator() ? ofOperator(span === 'day' ? span : 'hour') : ofOwner(session().owner)]
