// Peer modes, capacity, rebalancing and storage classes.

import { writeFileSync } from 'node:fs'
import { check, cidOf, equal, eventually, ok, same } from '../shared/checks.mjs'
import { end, Tab } from './browser.js'
import { judge } from './judge.js'
import { directory, Server, TOKEN } from './server.js'

writeFileSync(`${directory}/fleet.yaml`, 'classes: {eu: {tags: {region: eu}}, us: {tags: {region: us}}}\nreplication: {min: 2, max: 2}\n')
const server = await Server.filled(['--config', 'fleet.yaml', '--set', 'gateway.listen=127.0.0.1:0'])
// A drain would wait for this unfinished fetch.
for (const peer of ['a', 'b']) await server.ask('POST', `peers/${peer}/drift`, { cid: cidOf('film'), held: true })
const tab = await Tab.open(server.url, TOKEN)
const mode = async () => (await server.ask('GET', 'peers/a/mode')).mode

await check('maintenance shows its impact first, has a deadline, and can be ended', async () => {
  await tab.visit('peer?id=a')
  await tab.press('Start maintenance')
  await tab.sees(/unavailable: 0; under-replicated: 6\d/)
  await judge(tab, 'maintenance')
  await tab.confirm('Start maintenance', 'Start maintenance')
  await tab.sees('Deadline', tab.card('Mode'))
  equal(await mode(), 'maintenance')
  await tab.press('Return to service')
  await tab.misses('Deadline')
  equal(await mode(), 'active')
})

await check('a drain without a target is blocked and shows the reason', async () => {
  await tab.press('Drain')
  await tab.confirm('Drain', 'Drain')
  // The drain first waits for a sync of the other peer.
  await eventually('the drain is blocked', async () => {
    await server.beat('b', { free_bytes: 1e9 })
    return server.ask('GET', 'peers/a/mode')
  }, ({ drain }) => drain.state === 'blocked')
  await tab.sees('Blocked', tab.card('Mode'))
  await tab.sees('Reason for waiting', tab.card('Mode'))
  await judge(tab, 'drain')
  await tab.press('Remove peer')
  await tab.sees('The drain has not finished')
  await judge(tab, 'remove-draining-peer')
  await tab.press('Cancel')
  await tab.turn(() => tab.card('Mode').locator('tbody a').first().click())
  await tab.card('Replicas').waitFor()
  await tab.visit('events')
  await tab.sees('rack-a', tab.row('Drain started'))
  await tab.visit('peer?id=a')
  await tab.press('Return to service')
  await tab.misses('Blocked')
})

await check('a garbage collection reaches the peer', async () => {
  await tab.press('Collect garbage')
  await tab.confirm('Collect garbage', 'Collect garbage')
  ok((await server.beat('a')).gc)
})

await check('a rebalance starts with a rate limit, and stops', async () => {
  await server.beat('c')
  await tab.follow('Fleet')
  await tab.press('Rebalance')
  await tab.sees('This moves about')
  await tab.field('Rate limit').fill('2')
  await tab.field('Continuous').check()
  await tab.confirm('Rebalancing', 'Rebalance')
  const { bytes_per_second: rate, continuous } = await server.ask('GET', 'rebalance')
  same([rate, continuous], [2 ** 21, true])
  await tab.sees('region=eu', tab.card('Storage classes'))
  await judge(tab, 'rebalance')
  await tab.press('Stop')
  await tab.sees('Stopped', tab.card('Rebalancing'))
})

await check('an owner gets a class, and the usage page lists it', async () => {
  await tab.visit('owner?name=bob')
  await tab.press('Change class')
  await tab.page.locator('dialog select').selectOption('eu')
  await tab.page.getByLabel('us', { exact: true }).check()
  await judge(tab, 'class')
  await tab.press('Save')
  await tab.confirm('Change class: 3 pins', 'Change class')
  await tab.page.locator('dialog').waitFor({ state: 'detached' })
  const owner = await server.ask('GET', 'owners/bob')
  same([owner.class, owner.allowed_classes], ['eu', ['us']])
  await eventually('the class is applied', () => server.ask('GET', 'owners/bob'), bob => !bob.class_changing)
  await tab.visit('usage')
  await tab.sees('eu:', tab.row('bob'))
})

await check('an owner gets a tier and a period, and the usage page lists the tier', async () => {
  await tab.visit('owner?name=bob')
  await tab.press('Set tier')
  await tab.page.locator('dialog select').selectOption('hot')
  await tab.page.locator('dialog [name=cold_after]').fill('90d')
  await tab.confirm('Tier', 'Save')
  const owner = await server.ask('GET', 'owners/bob')
  same([owner.tier, owner.warm_after, owner.cold_after], ['hot', null, '90d'])
  await eventually('the tier is applied', () => server.ask('GET', 'usage?owner=bob'), usage => usage.owners[0].tiers[0].tier === 'hot')
  await tab.visit('usage')
  await tab.sees('Hot:', tab.row('bob'))
})

await check('peers without a usable gateway are listed', async () => {
  await tab.visit('peers')
  await tab.sees(/rack-a.*No address/s, tab.card('Gateways of the daemons'))
})

await end()
