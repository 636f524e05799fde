// Read-only system status. Changes are made on the command line.

import { html, render } from '../lit-html/lit-html.js'
import { duration, number, size, t, word } from '../core/text.js'
import { ago, badge, card, chips, command, facts, heading, reason, room, text, time } from '../parts/bits.js'
import { live } from '../parts/live.js'
import { alertList } from '../parts/summaries.js'
import { table } from '../parts/table.js'

const serverView = server => facts([
  [t('server.version'), server.version ?? t('server.unpackaged')],
  [t('server.uptime'), duration(server.uptime_seconds)],
  [t('server.store'), word('store', server.store)],
  [t('server.data'), size(server.data_bytes)],
  [t('server.disk'), room(server.disk_bytes - server.disk_free_bytes, server.disk_free_bytes)]
])

const TASK_STATES = ['failing', 'retrying', 'running', 'idle']

const tasksView = ({ tasks }) => table(tasks.toSorted((a, b) => TASK_STATES.indexOf(a.state) - TASK_STATES.indexOf(b.state)), [
  [t('name'), task => task.name],
  [t('status'), task => badge(task.state)],
  [t('tasks.runs'), task => number(task.runs)],
  [t('tasks.items'), task => task.items ? number(task.items) : '–'],
  [t('tasks.success'), task => ago(task.last_success)],
  [t('tasks.error'), task => [ago(task.last_failure), reason(task.error)], 'wide']
])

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
  ] : html`<p>${t('backup.none')}</p>`}
  ${restored && facts([[t('backup.restored'), time(restored.moment)], [t('backup.unpins'), restored.unpins_held && number(restored.unpins_waiting)]])}
  ${restored?.role === 'copy' ? command`pinfold backup declare-replacement` : ''}
  ${restored?.unpins_held ? command`pinfold backup release-unpins` : ''}`

const amount = ({ pins, bytes }) => `${number(pins)} (${size(bytes)})`

const contentBackupView = ({ backlog, ...backup }) => [
  facts([
    [t('backup.to'), text(backup.to)],
    [t('backup.encrypted'), backup.encrypted ? t('yes') : t('no')],
    [t('content_backup.stored'), backup.ready ? amount(backup) : '–'],
    [t('content_backup.backlog'), [amount(backlog), reason(backlog.last_error)]],
    [t('content_backup.age'), backlog.pins > 0 && duration(backlog.age_seconds)],
    [t('content_backup.scanned'), backlog.scanning ? t('no') : t('yes')],
    [t('content_backup.keep'), duration(backup.keep_seconds)]
  ]),
  command`pinfold backup content status CID`
]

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
  ]),
  feeds.filter(feed => feed.state === 'rebuilding').map(feed => command`pinfold feed rebuild ${feed.name} --cancel`),
  command`pinfold feed --help`
]

/** The optional features. A feature is unused if its route responds with 404 or `isUsed` returns false. */
const features = () => [
  { title: t('backup'), target: 'backup', view: backupView, isUsed: one => one.backup || one.restored, how: 'pinfold serve --set backup.to=DIRECTORY' },
  { title: t('content_backup'), target: 'backup/content', view: contentBackupView, how: 'pinfold serve --set backup.content.to=DIRECTORY' },
  { title: t('members'), target: 'cluster', view: membersView, how: 'pinfold cluster --help' },
  { title: t('feeds'), target: 'feeds', view: feedsView, isUsed: one => one.feeds.length, how: 'pinfold feed --help' },
  { title: t('move'), target: 'move', view: moveView, how: 'pinfold migrate --to cql --dry-run' },
  { title: t('volumes'), target: 'volumes', view: volumesView, how: 'pinfold zfs plan' },
  { title: t('shards'), target: 'shards?limit=25', view: shardsView, how: 'pinfold cluster shards --help' }
]

/** Renders a card for each feature in use, and one list of the others. Each is polled alone, so that each can fail alone. */
function featureCards () {
  const all = features()
  const others = document.createElement('div')
  function show (feature, answer) {
    feature.isUnused = !answer || !(feature.isUsed ?? Boolean)(answer)
    const unused = all.filter(one => one.isUnused).map(one => [one.title, html`<code>${one.how}</code>`])
    render(unused.length ? card(t('features.unused'), facts(unused)) : '', others)
    return feature.isUnused ? html`<span class="unused"></span>` : feature.view(answer)
  }
  return [all.map(feature => html`<div class="feature">
    ${card(feature.title, live(feature.target, answer => show(feature, answer), { seconds: 5, absent: () => show(feature) }))}
  </div>`), others]
}

export default () => html`
  ${heading(t('system'))}
  <div class="halves">
    ${card(t('server'), live('server', serverView, { seconds: 15 }))}
    ${card(t('alerts'), [live('alerts', alerts => alertList(alerts)), command`pinfold doctor`])}
  </div>
  ${featureCards()}
  ${card(t('tasks'), live('tasks', tasksView, { seconds: 5 }))}`
