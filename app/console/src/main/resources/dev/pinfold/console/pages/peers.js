import { html } from '../lit-html/lit-html.js'
import { query, session } from '../core/api.js'
import { link } from '../core/place.js'
import { number, t, word } from '../core/text.js'
import { address, ago, card, command, heading, joinCommand, peerLink, peerRoom, peerStatus, reason, text } from '../parts/bits.js'
import { live } from '../parts/live.js'
import { FAILING, failures, WAITING } from '../parts/summaries.js'
import { PAGE, pager, table } from '../parts/table.js'

const work = (peer, status, count) => html`<a href=${link('work', { status, peer: peer.id })}>${number(count)}</a>`

/** Column headings and cell renderers for a peer's status and counters. */
export const figures = () => [
  [t('status'), peer => [peerStatus(peer), reason(peer.ipfs.error)]],
  [t('room'), peerRoom],
  [t('status.pinned'), peer => number(peer.placements.pinned)],
  [t('status.queued'), peer => work(peer, WAITING, peer.placements.pin_queued + peer.placements.pinning)],
  [t('failures'), peer => work(peer, FAILING, failures(peer.placements))],
  [t('observed'), peer => ago(peer.seen)]
]

const tierColumn = peers => peers.some(peer => peer.tags.tier) ? [[t('peer.tier'), peer => text(word('tier', peer.tags.tier ?? ''))]] : []

const view = page => [table(page.peers, [[t('peer'), peer => peerLink(peer.id, peer.name)], ...tierColumn(page.peers), ...figures()], t('peers.empty')), pager(page.next)]

/** Lists the peers from which the gateway cannot read. */
function gateways ({ enabled, peers }) {
  if (!enabled || !peers.length) return ''
  const unready = peers.filter(peer => peer.state !== 'ready')
  return card(t('peer.gateways'), [
    table(unready.slice(0, PAGE), [
      [t('peer'), peer => peerLink(peer.id, peer.name)],
      [t('status'), peer => [word('holder', peer.state), reason(peer.reason)]],
      ['URL', peer => peer.url]
    ], t('peer.gateways.ready')),
    unready.length ? command`pinfold peer gateway` : ''
  ])
}

export default ({ cursor }) => html`
  ${heading(t('peers'))}
  <section class="card">${live(`peers?${query({ after: cursor, limit: PAGE })}`, view)}</section>
  ${live('peer-gateways', gateways, { seconds: 10 })}
  ${card(t('peer.add'), html`
    <p>${t('peer.how')}</p>
    ${session().key
      ? [command`pinfold token create --join --expire-in 24h --to join.token`, joinCommand()]
      : command`pinfold agent --server ${address()}`}`)}`
