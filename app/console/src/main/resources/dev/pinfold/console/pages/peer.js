import { html } from '../lit-html/lit-html.js'
import { change, mayStartJobs, path } from '../core/api.js'
import { go } from '../core/place.js'
import { number, size, t } from '../core/text.js'
import { ago, badge, button, card, chips, copyable, facts, heading, isOnline, pairs, peerName, pinLink, quiet, reason, say, text, time } from '../parts/bits.js'
import { modeCard, obstacleTable } from '../parts/fleet.js'
import { dialog } from '../parts/form.js'
import { propose } from '../parts/job.js'
import { live } from '../parts/live.js'
import { failures } from '../parts/summaries.js'
import { figures } from './peers.js'

const lastReplicas = ({ count, exact }) => exact && !count
  ? quiet(t('peer.last.none'))
  : html`<p class="notice">${exact ? t('peer.last', { count }) : t('peer.last.partial', { count })}</p>`

const drainState = ({ drain }) => drain?.safe_to_remove
  ? quiet(t('peer.drained'))
  : html`<p class="notice">${drain ? t('peer.draining', { count: drain.replicas_left }) : t('peer.undrained')}</p>${obstacleTable(drain?.obstacles)}`

const remove = id => dialog(t('peer.remove'), html`
  ${live(path`peers/${id}/mode`, drainState, { absent: '' })}
  ${live(path`peers/${id}/last-replicas`, lastReplicas, { seconds: 30 })}
  <p>${t('peer.warning')}</p>`, {
  label: t('action.remove'),
  kind: 'danger',
  async act () {
    await change('DELETE', path`peers/${id}`)
    go('peers')
  }
})

const collect = id => dialog(t('gc.now'), html`<p>${t('gc.warning')}</p>`, {
  label: t('gc.now'),
  kind: 'danger',
  async act () {
    await change('POST', path`peers/${id}/gc`)
    say(t('gc.requested'))
  }
})

const view = peer => card(text(peerName(peer.id, peer.name)), facts([
  ...figures().map(([name, figure]) => [name, figure(peer)]),
  [t('used'), size(peer.ipfs.repo_bytes)],
  [t('space.allocated'), size(peer.space.allocated_bytes)],
  [t('space.pending'), size(peer.space.pending_bytes)],
  [t('space.reserve'), size(peer.space.reserve_bytes)],
  [t('tags'), pairs(peer.tags)],
  [t('addresses'), chips(peer.ipfs.addresses)],
  [t('peer.daemon'), text(peer.ipfs.version)],
  [t('peer.agent'), text(peer.agent_version)],
  [t('peer.joined'), time(peer.joined)]
]), isOnline(peer) ? button(t('gc.now'), () => collect(peer.id), { right: 'administer' }) : '',
failures(peer.placements) && mayStartJobs() ? button(t('retry.all'), () => propose({ action: 'retry', failing: true, peer: peer.id }), { right: 'pin' }) : '')

const poolFigures = pool => [
  [t('used'), size(pool.used_bytes)],
  [t('pool.available'), size(pool.available_bytes)],
  [t('pool.compression'), `${number(pool.compression_ratio)}×`],
  [t('pool.fragmentation'), `${number(pool.fragmentation_percent)}%`],
  [t('pool.errors'), t('pool.counts', { read: pool.read_errors, write: pool.write_errors, checksum: pool.checksum_errors, data: pool.data_errors })]
]

const poolCard = pool => card(t('pool'), facts([
  [t('pool.dataset'), text(pool.dataset)],
  [t('status'), [badge(`pool_${pool.health}`), reason(pool.detail)]],
  ...(pool.available_bytes < 0 ? [] : poolFigures(pool))
]))

const DAMAGED_SHOWN = 10

const scrubView = scrub => facts([
  [t('status'), scrub.started ? [t('scrub.running'), ' ', ago(scrub.started)] : scrub.requested ? t('scrub.requested') : t('scrub.idle')],
  [t('scrub.verified'), scrub.verified ? ago(scrub.verified) : t('scrub.never')],
  [t('scrub.checked'), `${t('pins.count', { count: scrub.pins })}, ${size(scrub.bytes)}`],
  [t('scrub.repaired'), number(scrub.repaired)],
  [t('scrub.damaged'), [number(scrub.damaged), scrub.damaged_cids.slice(0, DAMAGED_SHOWN).map(cid => html`<p>${pinLink({ cid })}</p>`)]]
])

const scrubCard = id => card(t('scrub'), live(path`peers/${id}/scrub`, scrubView, { seconds: 5, absent: '' }),
  button(t('scrub.now'), () => change('POST', path`peers/${id}/scrub`), { right: 'administer' }))

export default ({ id }) => html`
  ${heading(t('peer'), button(t('peer.remove'), () => remove(id), { right: 'administer' }))}
  ${copyable(id)}
  ${live(path`peers/${id}`, peer => [view(peer), peer.pool ? poolCard(peer.pool) : '', modeCard(peer)], { absent: quiet(t('peer.unknown')) })}
  ${scrubCard(id)}`
