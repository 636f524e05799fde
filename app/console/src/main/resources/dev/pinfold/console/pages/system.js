// Read-only system status. Changes are made on the command line.

import { html } from '../lit-html/lit-html.js'
import { number, size, t, word } from '../core/text.js'
import { ago, badge, card, chips, command, facts, heading, quiet, reason, room, text, time } from '../parts/bits.js'
import { live } from '../parts/live.js'
import { alertList } from '../parts/summaries.js'
import { table } from '../parts/table.js'

const backupView = ({ backup, restored }) => html`
  ${backup ? [
    facts([
      [t('backup.to'), text(backup.to)],
      [t('backup.encrypted'), backup.encrypted ? t('yes') : t('no')],
      [t('backup.lag'), t('seconds', { count: backup.lag_ms / 1000 })],
      [t('backup.base'), ago(backup.base)],
      [t('backup.verified'), ago(backup.verified?.at)]
    ]),
    command`pinfold backup verify`
  ] : [quiet(t('backup.none')), command`pinfold serve --set backup.to=DIRECTORY`]}
  ${restored && facts([[t('backup.restored'), time(restored.moment)], [t('backup.unpins'), restored.unpins_held && number(restored.unpins_waiting)]])}
  ${restored?.unpins_held ? command`pinfold backup release-unpins` : ''}`

const membersView = ({ members }) => [
  table(members, [
    [t('name'), member => member.name],
    [t('status'), member => [badge(member.state), reason(member.reason)], 'wide'],
    [t('addresses'), member => member.address],
    [t('members.lag'), member => 'lag' in member ? number(member.lag) : '–']
  ]),
  command`pinfold cluster add NAME=HOST:PORT`,
  command`pinfold cluster transfer NAME`,
  command`pinfold cluster remove NAME`
]

const shardsView = ({ nodes, shards, count, under_way: moving }) => [
  facts([[t('shards'), number(count)], [t('shards.moving'), number(moving)]]),
  table(nodes, [
    [t('shards.node'), node => [text(node.name), ' ', badge(node.state)], 'wide'],
    [t('shards.zone'), node => text([node.region, node.zone].filter(Boolean).join(' / '))],
    [t('shards.copies'), node => number(node.copies)],
    [t('room'), node => room(node.bytes, Math.max(0, node.capacity - node.bytes))]
  ]),
  table(shards, [
    [t('shards.slots'), shard => [`${shard.id}: ${shard.slots}`, reason(shard.state === 'ready' ? '' : shard.state)], 'wide'],
    [t('shards.copies'), shard => chips(Object.keys(shard.copies))],
    [t('status.leader'), shard => shard.leader ?? '–'],
    [t('used'), shard => 'bytes' in shard ? size(shard.bytes) : '–'],
    [t('shards.rate'), shard => 'bytes' in shard ? number(shard.requests_per_second) : '–']
  ]),
  command`pinfold cluster shards`,
  command`pinfold cluster plan`
]

function nextSteps ({ phase, paused }) {
  const steps = { ready: ['switch', 'abort'], soaking: ['finalise', 'back'], finalised: [], aborted: [] }
  return paused ? ['resume'] : steps[phase] ?? ['pause', 'abort']
}

const moveView = move => [
  facts([
    [t('what'), `${move.from} → ${move.to}`],
    [t('status'), [word('phase', move.phase), move.paused ? [' ', badge('stopped')] : '', reason(move.failure)]],
    [t('move.serving'), move.serving],
    [t('move.copied'), `${number(move.copied)} / ${number(move.pins)}`],
    [t('move.compared'), number(move.compared)],
    [t('move.differing'), number(move.differing)]
  ]),
  nextSteps(move).map(step => command`pinfold migrate ${step}`)
]

const volumesView = ({ pools = [], datasets = [], replicas }) => [
  table([...pools, ...datasets].map((volume, id) => ({ ...volume, id })), [
    [t('name'), volume => [text(volume.name), ' ', volume.health && badge(volume.health)], 'wide'],
    [t('used'), volume => size(volume.used_bytes)],
    [t('room'), volume => room(volume.used_bytes, volume.free_bytes)]
  ], t('volumes.unwatched')),
  replicas.length ? table(replicas, [[t('volumes.replica'), one => [one.name, reason(one.failure)], 'wide'], [t('updated'), one => ago(one.as_of)]]) : '',
  command`pinfold zfs checkpoint`,
  command`pinfold zfs alerts`,
  command`pinfold zfs heal`
]

const feedsView = ({ feeds }) => [
  table(feeds, [
    [t('name'), feed => feed.name],
    [t('status'), feed => [word('feed', feed.state), reason(feed.failure)], 'wide'],
    [t('backup.lag'), feed => t('seconds', { count: Math.floor(feed.lag_ms / 1000) })]
  ], t('feeds.none')),
  command`pinfold feed --help`
]

const part = (title, target, view, none, how) => card(title, live(target, view, { seconds: 5, absent: [quiet(none), how] }))

export default () => html`
  ${heading(t('system'))}
  ${card(t('alerts'), [live('alerts', alerts => alertList(alerts)), command`pinfold doctor`])}
  <div class="halves">
    ${card(t('backup'), live('backup', backupView, { seconds: 5 }))}
    ${card(t('feeds'), live('feeds', feedsView, { seconds: 5 }))}
    ${part(t('members'), 'cluster', membersView, t('members.none'), command`pinfold cluster --help`)}
    ${part(t('move'), 'move', moveView, t('move.none'), command`pinfold migrate --to cql --dry-run`)}
    ${part(t('volumes'), 'volumes', volumesView, t('volumes.none'), command`pinfold zfs plan`)}
  </div>
  ${part(t('shards'), 'shards?limit=25', shardsView, t('shards.none'), command`pinfold cluster shards --help`)}`
