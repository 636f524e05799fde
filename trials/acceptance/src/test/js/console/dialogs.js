// Dialogs do what they say, and all pages agree. The API judges each result.

import { once } from 'node:events'
import { createServer } from 'node:http'
import { check, cidOf, equal, eventually, match, ok, same } from '../shared/checks.mjs'
import { end, Tab } from './browser.js'
import { judge } from './judge.js'
import { Server, TOKEN } from './server.js'

const PEERS = ['a', 'b', 'c']
const settings = ['heartbeat=10m', 'replication.min=2', 'replication.max=3', 'webhooks.allowed-networks=127.0.0.1', 'webhooks.retries=1h']
const server = await Server.start({ options: settings.flatMap(setting => ['--set', setting]) })
for (const peer of PEERS) await server.beat(peer)
for (const name of ['alice', 'bob', 'carol']) await server.ask('POST', 'owners', { name })

const numbered = (prefix, count) => Array.from({ length: count }, (_, n) => `${prefix}-${n}`)
const pin = (owner, names, spec) => server.ask('POST', `owners/${owner}/bulk/pin`, names.map(name => ({ cid: cidOf(name), name, ...spec })))
const requests = async filter => (await server.ask('GET', `pins?limit=1000&${filter}`)).pins
const factors = async filter => [...new Set((await requests(filter)).map(one => `${one.replication_min} ${one.replication_max}`))]
const newestJob = async () => (await server.ask('GET', 'jobs')).jobs[0]
async function settle (state) {
  for (const peer of PEERS) await server.work(peer, state)
}

const tab = await Tab.open(server.url, TOKEN)
const { page } = tab
const tile = (name, on = page) => on.getByRole('link', { name, exact: true }).waitFor()
const signedIn = async (owner, right) => Tab.open(server.url, await server.token(owner, right))

await check('a bulk edit of the minimum keeps the maximum and its replicas', async () => {
  await pin('alice', numbered('photo', 3))
  await settle()
  await tab.visit('pins?owner=alice&q=+photo+')
  await tab.press('Edit')
  await tab.field('Minimum replicas').fill('1')
  await tab.press('Continue')
  const confirmation = page.getByRole('dialog', { name: 'Edit: 3 pins' })
  same(await confirmation.locator('dt, dd, .notice').allInnerTexts(), ['Minimum replicas', '1'])
  await tab.confirm('Edit: 3 pins', 'Edit')
  await tab.sees('3 done.')
  same(await factors('owner=alice'), ['1 3'])
  equal((await server.ask('GET', 'overview')).placements.pinned, 9)
})

await check('a lower maximum needs a confirmation, and empty factors select the defaults', async () => {
  const filter = `owner=alice&cid=${cidOf('photo-0')}`
  await tab.visit(`pin?cid=${cidOf('photo-0')}`)
  await tab.press('Edit')
  await tab.field('Maximum replicas').fill('2')
  await tab.press('Save')
  await tab.sees('Replicas above the new maximum will be unpinned.')
  same(await factors(filter), ['1 3'])
  await tab.confirm('Lower the maximum', 'Lower the maximum')
  await tab.sees('1–2')
  await tab.press('Edit')
  for (const label of ['Minimum replicas', 'Maximum replicas']) await tab.field(label).fill('')
  await tab.press('Save')
  await tab.confirm('Lower the maximum', 'Lower the maximum')
  await tab.sees('2–3')
  same(await factors(filter), ['2 3'])
})

await check('errors are sentences, and a stale edit of a pin is a conflict', async () => {
  await tab.press('Edit')
  for (const label of ['Minimum replicas', 'Maximum replicas']) await tab.field(label).fill('5')
  await tab.press('Save')
  await tab.sees(/^Too few peers are online and have free space for this number of replicas\.\s*$/)
  const [{ id }] = await requests(`owner=alice&cid=${cidOf('photo-0')}`)
  await server.ask('PATCH', `requests/${id}`, { name: 'renamed elsewhere' })
  for (const label of ['Minimum replicas', 'Maximum replicas']) await tab.field(label).fill('3')
  await tab.press('Save')
  await tab.sees('Someone else has changed this')
  await tab.press('Cancel')
  same(await factors('owner=alice&name=renamed+elsewhere'), ['2 3'])
})

await check('a removal asks again if more pins match than were confirmed', async () => {
  await pin('bob', [...numbered('draft', 11), ...numbered('final', 3)])
  await tab.visit('pins?owner=bob&q=draft')
  await tab.press('Remove')
  await tab.field('Type 11').fill('11')
  for (const { id } of await requests('owner=bob&name=final&match=prefix')) await server.ask('PATCH', `requests/${id}`, { name: 'draft, renamed' })
  await tab.confirm('Remove: 11 pins', 'Remove')
  await tab.sees('The matching pins have changed')
  await judge(tab, 'recount')
  equal(await server.count('owner=bob'), 14)
  await tab.field('Type 14').fill('14')
  await pin('bob', ['draft, added later'])
  await tab.confirm('Remove: 14 pins', 'Remove')
  await tab.sees('14 done.')
  same((await requests('owner=bob')).map(one => one.name), ['draft, added later'])
})

await check('the removal of an owner is bound to its number of pins', async () => {
  await tab.visit('owner?name=bob')
  await tab.press('Remove owner')
  await tab.field('Type bob').fill('bob')
  await pin('bob', ['one more'])
  await tab.press('Remove')
  await tab.sees('The matching pins have changed')
  await tab.press('Cancel')
  equal((await server.ask('GET', 'owners/bob')).leaving, false)
})

await check('an edit of an owner sends one field, and does not lift a new suspension', async () => {
  await tab.press('Edit')
  await tab.field('Pin limit').fill('500')
  await server.ask('PATCH', 'owners/bob', { suspended: true })
  const [sent] = await Promise.all([page.waitForRequest(request => request.method() === 'PATCH'), tab.press('Save')])
  same(sent.postDataJSON(), { pins_max: 500 })
  await tab.sees('Someone else has changed this')
  await tab.press('Cancel')
  await tab.sees('Suspended', tab.card('Quota'))
  await tab.press('Edit')
  await tab.field('Pin limit').fill('500')
  await tab.confirm('Quota', 'Save')
  const { suspended, pins_max: most } = await server.ask('GET', 'owners/bob')
  same([suspended, most], [true, 500])
})

await check('a suspended owner is offered no change, and its rejected pins are explained', async () => {
  const bob = await signedIn('bob')
  await bob.search({})
  same(await bob.page.locator('main button:not(.cid)').allInnerTexts(), ['Search'])
  await bob.context.close()
  await tab.visit('pins?owner=bob')
  await tab.press('Remove')
  await tab.field('Type 2').fill('2')
  await tab.confirm('Remove: 2 pins', 'Remove')
  await tab.sees(/2 rejected\.\s+The owner is suspended/, tab.row('Not all done'))
  await judge(tab, 'job-outcomes')
  await tab.visit('events')
  await tab.sees('0 done, 0 skipped, 2 rejected', tab.row('Job finished').first())
  await server.ask('PATCH', 'owners/bob', { suspended: false, pins_max: 0 })
})

await check('a stopped job is logged with what it has done', async () => {
  await pin('carol', numbered('many', 5800))
  const { id } = await server.ask('POST', 'jobs', { action: 'remove', filter: 'owner=carol' })
  await eventually('it has started', newestJob, job => job.done > 0)
  await server.ask('POST', `jobs/${id}/stop`)
  const left = await server.count('owner=carol')
  await tab.visit('events')
  await tab.sees(`: ${5800 - left} done`, tab.row('Job finished').first())
  await server.ask('POST', 'jobs', { action: 'remove', filter: 'owner=carol' })
  await eventually('the rest is removed', newestJob, job => job.state === 'done')
  await eventually('the peers have no work', async () => {
    await settle()
    return server.ask('GET', 'overview')
  }, ({ placements }) => !placements.unpin_queued && !placements.pin_queued)
})

await check('a token whose dialog is cancelled too late is still shown', async () => {
  const { promise: mayAnswer, resolve } = Promise.withResolvers()
  await page.route('**/v1/owners/alice/tokens', async route => {
    const response = await route.fetch()
    if (route.request().method() === 'POST') await mayAnswer
    await route.fulfill({ response })
  })
  await tab.visit('owner?name=alice')
  await tab.press('New token')
  await tab.field('Permission').selectOption('read')
  await tab.press('Create')
  await eventually('the token exists', () => server.ask('GET', 'owners/alice/tokens'), ({ tokens }) => tokens.length === 1)
  await tab.press('Cancel')
  resolve()
  // A read-only token comes without a command that pins.
  const [secret, ...commands] = await page.getByRole('dialog', { name: 'Token', exact: true }).waitFor().then(() => page.locator('dialog code').allInnerTexts())
  same(commands, [])
  equal((await fetch(`${server.addresses.pinning}/pins`, { headers: { Authorization: `Bearer ${secret}` } })).status, 200)
  await tab.confirm('Token', 'Close')
  await page.unrouteAll({ behavior: 'wait' })
})

await check('an expired token is marked', async () => {
  await server.ask('POST', 'owners/alice/tokens', { label: 'brief', expires_in: '1s' })
  await eventually('it is shown', () => tab.visit('owner?name=alice').then(() => tab.row('brief').innerText()), row => row.includes('Expired'))
})

await check('pins of the Pinning Service API are not added twice, and links are read as CIDs', async () => {
  const headers = { Authorization: `Bearer ${await server.token('carol')}`, 'Content-Type': 'application/json' }
  const [one, two, three] = numbered('known', 3).map(cidOf)
  for (const cid of [one, two, three]) ok((await fetch(`${server.addresses.pinning}/pins`, { method: 'POST', headers, body: JSON.stringify({ cid }) })).ok)
  const links = [`https://gateway.example/ipfs/${one}?filename=a.txt`, `https://${two}.ipfs.gateway.example/`, `ipfs://${three}`]
  await tab.visit('pins?owner=carol')
  await tab.press('Add pins')
  await tab.field('CIDs').fill([...links, ',,,'].join('\n'))
  await tab.press('Add')
  await tab.confirm('Add: 3 pins', 'Add')
  await tab.sees(/3 skipped\.\s+The owner has already pinned/)
  await tab.visit('pins?owner=carol')
  await tab.press('Add pins')
  await tab.field('CIDs').fill(one)
  await tab.press('Add')
  await tab.sees('The owner has already pinned this CID.')
  await tab.visit('import')
  await tab.field('Or paste a list').fill(`name,cid,size\n${links.map(link => `x,${link},1\n,,\n`).join('')}`)
  await tab.field('Owner').fill('carol')
  await tab.press('Import')
  await tab.sees(/Imported\s*0\s*Already present\s*3\s*Rejected\s*0/, tab.card('Result'))
  equal(await server.count('owner=carol'), 3)
  await tab.visit('denylist')
  await tab.field('CID or path').fill(links[1])
  await tab.press('Check')
  await tab.sees('No rule denies this content.')
})

await check('a table with an unreadable header is not imported', async () => {
  await tab.visit('import')
  await tab.field('Drop or choose').setInputFiles({ name: 'list.csv', mimeType: 'text/csv', buffer: Buffer.from(`Name;CID;Größe\nx;${cidOf('latin')};1\n`, 'latin1') })
  await tab.press('Import')
  await tab.sees('not valid UTF-8')
  equal(await server.count(`owner=*&cid=${cidOf('latin')}`), 0)
})

await check('a customer gets attempts of its own after another one has failed, and only its priorities', async () => {
  await pin('alice', ['absent'])
  await settle(cid => cid === cidOf('absent') ? 'failed' : 'pinned')
  equal((await requests('owner=alice&name=absent'))[0].status, 'failed')
  const bob = await signedIn('bob')
  await bob.visit('pins')
  await bob.press('Add pins')
  same(await bob.page.locator('dialog [name=priority] option').allTextContents(), ['–', 'Normal', 'Low'])
  await bob.field('CIDs').fill(cidOf('absent'))
  await bob.confirm('Add pins', 'Add')
  await bob.sees('Queued', bob.card('Requests'))
  await settle()
  await bob.sees('Pinned', bob.card('Requests'))
  await bob.context.close()
})

await check('a failure on a quota stays with its owner', async () => {
  await server.ask('POST', 'owners', { name: 'dora', bytes_max: 1000 })
  await pin('dora', ['large'])
  await settle()
  await eventually('it has failed', () => requests('owner=dora'), ([{ status }]) => status === 'failed')
  await pin('bob', ['large'])
  await settle()
  const bob = await signedIn('bob')
  await bob.visit(`pin?cid=${cidOf('large')}`)
  const history = await bob.card('Events').innerText()
  ok(history.includes('Requested') && !/quota|Failed/.test(history), history)
  await bob.context.close()
  const dora = await signedIn('dora')
  await dora.visit(`pin?cid=${cidOf('large')}`)
  same(await dora.page.locator('.badge').allInnerTexts(), ['Failed', 'Failed'])
  match(await dora.page.locator('.notice').innerText(), /larger than the remaining quota.*Retry/s)
  await dora.visit('pins')
  await dora.press('Add pins')
  await dora.field('CIDs').fill(cidOf('photo-1'))
  await dora.press('Add')
  await dora.sees(/The quota is exhausted.*Requested: 25\sMiB\. Limit: 1,000\sB\./)
  await dora.context.close()
})

await check('a peer whose daemon is down is not online, and its pin has one status everywhere', async () => {
  await pin('alice', ['single'], { replication_min: 1, replication_max: 1, user_allocations: ['c'] })
  await settle()
  const { free_bytes: free } = await server.ask('GET', 'capacity')
  const pinned = await server.count('owner=*&status=pinned')
  await server.beat('c', { up: false, error: 'connection refused' })
  await tab.visit('overview')
  for (const name of ['Peers online 2 / 3', 'Unavailable 1', `Pinned ${pinned - 1}`, 'Queued 0', 'Retrying 0']) await page.getByRole('link', { name, exact: true }).first().waitFor()
  await judge(tab, 'outage-overview')
  await tab.follow('Unavailable 1')
  same([await tab.names(), await page.locator('tbody .badge').allInnerTexts()], [['single'], ['Unavailable']])
  await tab.follow('single')
  same(await page.locator('.badge').allInnerTexts(), ['Unavailable', 'Unavailable', 'Unavailable', 'Offline'])
  equal(await page.getByRole('button', { name: 'Retry' }).count(), 0)
  await judge(tab, 'outage-pin')
  await tab.visit('pins?status=pinned')
  await tab.sees(`${pinned - 1} pins`)
  ok(!(await tab.names()).includes('single'))
  equal((await server.ask('POST', 'jobs', { action: 'remove', filter: 'owner=*&state=pinned', dry_run: true })).total, pinned - 1)
  const alice = await signedIn('alice')
  await tile('Unavailable 1', alice.page)
  await alice.context.close()
  await tab.visit('fleet')
  await tab.sees('rack-c', tab.card('Repair'))
  await judge(tab, 'outage-fleet')
  ok((await server.ask('GET', 'capacity')).free_bytes <= free * 2 / 3)
  await tab.visit('peer?id=c')
  equal(await page.getByRole('button', { name: 'Collect garbage' }).count(), 0)
  await judge(tab, 'outage-peer')
  await server.beat('c')
})

await check('a failing webhook lists its message at once, and a replay shows in its row', async () => {
  let status = 500
  const receiver = createServer((request, answer) => request.resume().on('end', () => answer.writeHead(status).end()))
  await once(receiver.listen(0, '127.0.0.1'), 'listening')
  const { id } = await server.ask('POST', 'owners/carol/webhooks', { url: `http://127.0.0.1:${receiver.address().port}/`, events: ['pin.expired'] })
  await server.ask('POST', `owners/carol/webhooks/${id}/test`)
  await tab.visit(`webhook?owner=carol&id=${id}`)
  await tab.follow('Failed')
  await tab.sees('Retrying', tab.row('webhook.test'))
  status = 204
  await tab.press('Replay')
  await tab.misses('webhook.test')
  await tab.follow('All')
  await tab.sees('Delivered', tab.row('webhook.test'))
  equal(await tab.row('webhook.test').locator('[data-name=Replays]').innerText(), '1')
  await tab.press('Edit')
  await tab.field('Description').fill('mine')
  await server.ask('PATCH', `owners/carol/webhooks/${id}`, { enabled: false })
  await tab.press('Save')
  await tab.sees('Someone else has changed this')
  equal((await server.ask('GET', `owners/carol/webhooks/${id}`)).enabled, false)
})

await check('usage names its peak as the API defines it, and a removed owner has no tokens', async () => {
  await tab.visit('usage')
  await tab.sees('Highest at the end of a day')
  await tab.visit('owner?name=nobody')
  await tab.sees('Owner not found.')
  equal(await page.getByRole('button').filter({ hasText: 'New token' }).count(), 0)
})

await end()
