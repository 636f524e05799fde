// Capacity, repair, rebalancing, storage classes and tiers.

import { html } from '../lit-html/lit-html.js'
import { ask, change } from '../core/api.js'
import { number, size, t, word } from '../core/text.js'
import { badge, button, card, chips, facts, heading, pairs, peerLink, quiet, reason, room, text, time } from '../parts/bits.js'
import { obstacleTable, progress } from '../parts/fleet.js'
import { dialog, field, tick } from '../parts/form.js'
import { live } from '../parts/live.js'
import { table } from '../parts/table.js'

const MIB = 1024 ** 2
const ADMINISTER = { right: 'administer' }

const capacity = ({ gc, ...fleet }) => facts([
  [t('room'), room(fleet.used_bytes, fleet.free_bytes)],
  [t('space.allocated'), size(fleet.allocated_bytes)],
  [t('space.growth'), fleet.growth_bytes_per_day > 0 && size(fleet.growth_bytes_per_day)],
  [t('space.full_at'), fleet.full_at && time(fleet.full_at)],
  [t('gc'), [gc.watermark_percent ? t('gc.above', gc) : t('status.disabled'), reason(gc.suspended)]],
  [t('gc.running'), peerLink(gc.running)]
])

const resume = () => dialog(t('repair.resume'), html`<p>${t('repair.warning')}</p>`, {
  label: t('repair.resume'),
  kind: 'danger',
  act: () => change('POST', 'repair/resume')
})

const repair = state => card(t('repair'), [
  facts([
    [t('status'), badge(state.suspended ? 'suspended' : state.transfers || state.sweeps ? 'running' : 'idle')],
    [t('repair.down'), state.peers_unavailable.length > 0 && state.peers_unavailable.map(id => [peerLink(id), ' '])],
    [t('repair.transfers'), `${number(state.transfers)} (${size(state.transfer_bytes)})`]
  ]),
  obstacleTable(state.obstacles)
], state.suspended ? button(t('repair.resume'), resume, ADMINISTER) : '')

async function propose (current) {
  const plan = await ask('GET', 'rebalance/plan')
  await dialog(t('rebalance'), [
    quiet(plan.pins ? t('rebalance.plan', { count: plan.pins, size: size(plan.bytes) }) : t('rebalance.nothing')),
    field('rate', t('rebalance.rate'), current.bytes_per_second / MIB || '', { type: 'number', min: 0.001, step: 'any', hint: t('quota.hint') }),
    tick('continuous', t('rebalance.continuous'), current.continuous)
  ], {
    label: t('rebalance.start'),
    act: typed => change('PUT', 'rebalance', { bytes_per_second: Math.ceil(typed.rate * MIB), continuous: Boolean(typed.continuous) })
  })
}

function rebalance (job) {
  const active = ['running', 'paused'].includes(job.state) || (job.continuous && job.state === 'done')
  return card(t('rebalance'), facts([
    [t('status'), [badge(job.state), ' ', active && job.continuous ? t('rebalance.continuous') : '', reason(job.reason)]],
    [t('rebalance.balance'), job.balanced ? t('rebalance.even') : t('rebalance.uneven')],
    [t('progress'), job.started && progress(job.moved_bytes, job.moved_bytes + job.remaining_bytes, size)],
    [t('rebalance.rate'), active && job.bytes_per_second > 0 && number(job.bytes_per_second / MIB)]
  ]), button(active ? t('action.change') : t('rebalance.start'), () => propose(job), ADMINISTER),
  active ? button(t('stop'), () => change('DELETE', 'rebalance'), ADMINISTER) : '')
}

const factor = ({ replication_min: min, replication_max: max }) => min < 0 ? t('copies.everywhere') : min ? `${min}–${max}` : '–'

const classes = page => table(page.classes, [
  [t('name'), one => text(one.name)],
  [t('tags'), one => pairs(one.tags)],
  [t('copies'), factor],
  [t('class.domains'), one => chips(one.allocate_by ?? [])],
  [t('class.eligible'), one => t('part.of', { part: one.eligible_peers, whole: one.peers.length })]
], t('classes.none'))

const tiers = page => table(page.tiers.some(one => one.name && one.peers.length) ? page.tiers : [], [
  [t('tier'), one => word('tier', one.name ?? 'none')],
  [t('class.eligible'), one => t('part.of', { part: one.eligible_peers, whole: one.peers.length })],
  [t('storage.used'), one => size(one.pinned_bytes), 'figure'],
  [t('tiers.incoming'), one => size(one.pending_bytes), 'figure'],
  [t('tiers.free'), one => size(one.free_bytes), 'figure']
], t('tiers.none'))

export default () => html`
  ${heading(t('fleet'))}
  ${card(t('space.capacity'), live('capacity', capacity, { seconds: 10 }))}
  ${live('repair', repair)}
  ${live('rebalance', rebalance)}
  ${card(t('classes'), live('classes', classes, { seconds: 10 }))}
  ${card(t('tiers'), live('tiers', tiers, { seconds: 10 }))}`
