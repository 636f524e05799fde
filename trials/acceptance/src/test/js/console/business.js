// Storage, quotas, retries, uploads, usage, webhooks and the denylist, with a real IPFS daemon for uploads.
// The file `ipfs-api` in the directory contains its address.

import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { check, cidOf, equal, eventually, match, ok, same } from '../shared/checks.mjs'
import { end, Tab } from './browser.js'
import { judge, judgeWidths } from './judge.js'
import { directory, NAMES, REASON, Server, TOKEN } from './server.js'

const GATEWAY = 'https://gateway.invalid'
const LONG_ID = '12D3KooWDhP4eUCvoSCBXA1NGZWbZ1x6kRCPRPnqHsJHSDgEvdef'

const received = []
let accepts = true
const receiver = createServer((request, answer) => {
  received.push(request.headers['webhook-id'])
  request.resume()
  answer.writeHead(accepts ? 204 : 500).end()
})
await once(receiver.listen(0, '127.0.0.1'), 'listening')

const deny = names => writeFileSync(`${directory}/local.deny`, names.map(name => `/ipfs/${cidOf(name)} reason:malware\n`).join(''))
deny(['virus'])
const settings = [`ipfs.add-api=${readFileSync(`${directory}/ipfs-api`, 'utf8')}`, `ipfs.gateway-url=${GATEWAY}`, 'denylist.files=local.deny',
  'webhooks.allowed-networks=127.0.0.1', 'webhooks.retries=1s', 'retry.first=1h']
const server = await Server.filled(settings.flatMap(setting => ['--set', setting]), { attempts: 20 })
const tab = await Tab.open(server.url, TOKEN, { permissions: ['clipboard-read'], mayRequest: url => url.startsWith(`${GATEWAY}/`) })
const { page } = tab
// The console asks the gateway whether a link's path exists. This one is unreachable.
await page.route(`${GATEWAY}/**`, route => route.abort())
const clipboard = () => page.evaluate(() => navigator.clipboard.readText())
const tile = name => page.getByRole('link', { name, exact: true }).waitFor()
const looks = name => judgeWidths(tab, name)

await check('the overview leads with storage, in total and by owner', async () => {
  await tab.sees('1.6 GiB', tab.card('Storage used').locator('.total'))
  await tab.sees('1.5 GiB', tab.row('alice'))
  await tab.sees('25 MiB', tab.row('bob'))
})

await check('counts and badges agree about pins that are retried', async () => {
  for (const name of ['Retrying 2', 'Queued 0', 'Failed 0']) await tile(name)
  await tab.sees('Retrying', tab.row('archive.tar'))
  await looks('retrying')
  await tab.follow('Retrying 2')
  same(await tab.names(), ['archive.tar', 'photo-59.jpg'])
  same(await page.locator('tbody .badge').allInnerTexts(), ['Retrying', 'Retrying'])
  await tab.visit('pins?owner=bob&status=queued')
  await tab.sees('0 pins')
  await tab.visit('pins?owner=bob&status=retrying')
  await tab.sees('1 pin')
  await tab.sees(REASON, tab.row('Retrying'))
  await tab.follow('archive.tar')
  same(await page.locator('.badge').allInnerTexts(), ['Retrying', 'Pending', 'Retrying', 'Retrying', 'Retrying'])
  await tab.visit('owner?name=bob')
  await tile('Retrying 1')
})

await check('the pin table is dense, and has sizes and CIDs to copy', async () => {
  await tab.visit('pins?owner=alice')
  await tab.sees('25 MiB', tab.row('photo-58.jpg'))
  await tab.row('photo-58.jpg').getByRole('button', { name: 'Copy' }).click()
  equal(await clipboard(), cidOf('photo-58.jpg'))
  for (const name of ['photo-58.jpg', NAMES[3]]) ok((await tab.row(name).boundingBox()).height < 40)
  const elements = await page.locator('*').count()
  ok(elements < 600, `${elements} elements`)
})

await check('a storage limit is saved exactly, and a dry run predicts the import', async () => {
  await tab.follow('Owners')
  await tab.press('New owner')
  await tab.field('Name').fill('dora')
  await tab.field('Storage limit').fill('1.5')
  await tab.field('Pin limit').fill('2')
  await looks('new-owner')
  await tab.confirm('New owner', 'Create')
  await tab.sees('0 B of 1.5 GiB')
  await tab.press('Edit')
  await tab.confirm('Quota', 'Save')
  equal((await server.ask('GET', 'owners/dora')).bytes_max, 1.5 * 2 ** 30)
  await tab.follow('Import')
  await tab.field('Or paste a list').fill(['x', 'x', 'virus', 'y', 'z'].map(cidOf).join('\n'))
  await tab.field('Owner').fill('dora')
  const counts = async title => {
    await tab.sees('The quota is exhausted.', tab.card(title))
    await tab.sees('This content is on the denylist.', tab.card(title))
    return (await tab.card(title).locator('dd').allInnerTexts()).slice(0, 3)
  }
  await tab.press('Dry run')
  same(await counts('Dry run result (nothing was changed)'), ['2', '1', '2'])
  await tab.press('Import')
  same(await counts('Result'), ['2', '1', '2'])
})

await check('a new token comes with the command that uses it', async () => {
  await tab.visit('owner?name=bob')
  await tab.press('New token')
  await tab.confirm('New token', 'Create')
  await tab.press('Copy', page.locator('.copyable', { hasText: 'ipfs pin remote service add pinfold' }))
  const [url, token] = (await clipboard()).split(' ').slice(-2)
  equal((await fetch(`${url}/pins`, { headers: { Authorization: `Bearer ${token}` } })).status, 200)
  await looks('new-token')
  await tab.confirm('Token', 'Close')
})

await check('an owner uploads files under a quota, and gets links', async () => {
  const owner = await Tab.open(server.url, await server.token('bob'))
  const upload = async (...names) => {
    await owner.field('Choose files').setInputFiles(names.map(name => ({ name, mimeType: 'text/plain', buffer: Buffer.from(name) })))
    await owner.press('Upload and pin')
  }
  await owner.follow('Upload')
  await upload('hello.txt')
  const { id } = await server.ask('GET', 'owners/bob')
  equal(await owner.page.getByRole('link', { name: 'Open in gateway' }).getAttribute('href'), `${GATEWAY}/ipfs/${cidOf('hello.txt')}?access=owner-${id}`)
  equal(await server.count('owner=bob&name=hello.txt'), 1)
  await upload('one.txt', 'два.txt')
  await owner.sees('два.txt', owner.card('Uploaded'))
  equal(await server.count('owner=bob'), 6)
  await judge(owner, '1280-uploaded')
  await server.ask('PATCH', 'owners/bob', { bytes_max: 1024 })
  await upload('more.txt')
  await owner.sees('The quota is exhausted.')
  await owner.follow('Usage')
  await owner.sees('25 MiB', owner.row('bob'))
  equal(await owner.row('alice').count(), 0)
  await owner.context.close()
})

await check('usage is shown by month and by owner', async () => {
  await tab.follow('Usage')
  await tab.sees('1.5 GiB', tab.row('alice'))
  await tab.follow('alice')
  same(await page.locator('.axis-y').first().locator('span').allInnerTexts(), ['2\u00a0GiB', '1\u00a0GiB', '0\u00a0B'])
  await looks('usage-of-one')
  await tab.field('Month').selectOption({ index: 2 })
  await tab.turn(() => tab.press('Show'))
  await tab.sees('No usage in this month.')
})

await check('an owner gets a gateway host, a restriction and a signed link', async () => {
  await tab.visit('owner?name=bob')
  await tab.follow('Gateway')
  await tab.press('Host and limits')
  await tab.field('Host name').fill('bob.invalid')
  await tab.field('Aliases').fill('www.bob.invalid, bob.test')
  await tab.field('Monthly egress limit').fill('1.5')
  await tab.confirm('Host and limits', 'Save')
  await tab.sees('1.5 GiB')
  await tab.sees('www.bob.invalid, bob.test')
  await tab.press('Edit')
  await tab.field('Site').fill('blog')
  await tab.field('Require a token').check()
  await tab.confirm('Access', 'Save')
  await tab.sees('Token or signed link')
  await looks('gateway')
  await tab.press('Create link')
  await tab.field('CID').fill(cidOf('hello.txt'))
  await tab.confirm('Create link', 'Sign')
  await tab.sees(`https://bob.invalid/ipfs/${cidOf('hello.txt')}?access=`)
  await tab.confirm('Signed links', 'Close')
  await tab.press('Revoke all links')
  await tab.confirm('Revoke all links', 'Revoke all links')
  await tab.visit(`pin?cid=${cidOf('hello.txt')}`)
  await tab.sees('Access count', tab.card('Gateway reads'))
})

await check('a webhook is created, fails, and is replayed', async () => {
  await tab.visit('webhooks?owner=alice')
  await tab.press('New webhook')
  await tab.field('URL').fill(`http://127.0.0.1:${receiver.address().port}/hook`)
  await tab.field('Description').fill(NAMES[0])
  await tab.field('Pin removed').uncheck()
  await tab.confirm('New webhook', 'Create')
  await tab.press('Copy', page.getByRole('dialog', { name: 'Signing secret' }))
  match(await clipboard(), /^whsec_/)
  await tab.turn(() => tab.confirm('Signing secret', 'Close'))
  same(await page.locator('.chip').allInnerTexts().then(types => types.sort()), ['pin.available', 'pin.expired', 'pin.failed', 'pin.pinned', 'pin.unavailable', 'quota.exceeded', 'quota.warning'])
  accepts = false
  await tab.press('Send test')
  await tab.sees(/^Failed$/, tab.row('webhook.test'))
  await page.locator('summary').first().click()
  await looks('webhook')
  accepts = true
  const failed = received.length
  await tab.press('Replay', tab.row('webhook.test'))
  await tab.sees('Delivered', tab.row('webhook.test'))
  same(received.slice(failed), [received[0]])
  await tab.press('Edit')
  await tab.field('Enabled').uncheck()
  await tab.confirm('Webhook', 'Save')
  await tab.follow('Webhooks')
  await tab.sees('Disabled', tab.row('/hook'))
  await looks('webhooks-in-use')
  await tab.follow('/hook')
  await tab.press('Rotate secret')
  await tab.confirm('Rotate secret', 'Rotate secret')
  await tab.confirm('Signing secret', 'Close')
  await tab.press('Remove')
  await tab.confirm('Remove', 'Remove')
  await tab.sees('No webhooks.')
})

deny(['photo-1.jpg', 'site'])
await eventually('the denylist is reloaded', () => server.ask('GET', 'denylist'), ({ rules }) => rules === 2)

await check('denied pins are removed after a dry run and a typed confirmation', async () => {
  await tab.visit(`pin?cid=${cidOf('site')}`)
  await tab.sees('This content is on the denylist.')
  equal(await page.getByRole('button', { name: 'Share' }).count(), 0)
  await tab.follow('Denylist')
  await tab.field('CID or path').fill(cidOf('site'))
  await tab.press('Check')
  await tab.sees(/Denied by.*malware/)
  await tab.press('Dry run')
  await tab.sees('Denied: 2.')
  await looks('denied')
  await tab.press('Remove denied pins')
  await tab.field('Type 2').fill('3')
  await tab.press('Remove')
  await tab.sees('The confirmation does not match.')
  equal(await server.count(`owner=*&cid=${cidOf('site')}`), 1)
  await tab.field('Type 2').fill('2')
  await tab.confirm('Remove: 2 pins', 'Remove')
  await tab.sees('Pins removed: 2.')
  equal(await server.count(`owner=*&cid=${cidOf('site')},${cidOf('photo-1.jpg')}`), 0)
  await tab.follow('Events')
  await tab.sees('Denied pin removed')
})

await check('a scrub is requested, and peers and replicas show when they were verified', async () => {
  await tab.visit('peer?id=a')
  await tab.sees('Never', tab.card('Content verification'))
  await tab.press('Scrub now')
  await tab.sees('waiting for the agent')
  for (const running of [true, false]) await server.ask('PUT', 'peers/a/scrub', { running, pins: 62, bytes: 2 ** 30, damaged_cids: [cidOf('photo-3.jpg')] })
  await tab.sees('62 pins, 1 GiB')
  await tab.card('Content verification').locator('dt:text("Last verified") + dd time').waitFor()
  await looks('scrubbed')
  await tab.visit(`pin?cid=${cidOf('photo-2.jpg')}`)
  await tab.sees('rack-a')
  await tab.sees('rack-b')
  const times = peer => tab.card('Replicas').locator('tr', { hasText: peer }).locator('[data-name="Last verified"] time').count()
  same([await times('rack-a'), await times('rack-b')], [1, 0])
})

await check('the system page describes the server, and lists unused features in one card', async () => {
  await tab.follow('System')
  match(await tab.card('Server').innerText(), /Version\s+\S.*\s+Uptime\s+\d+ \w+\s+Store\s+Embedded\s+Data directory\s+[\d.]+\s[KM]iB\s+Disk.*free/s)
  same(await page.locator('h2:visible').allInnerTexts(), ['Server', 'Alerts', 'Features not in use', 'Background tasks'])
  match(await tab.row('request-expiry').innerText(), /request-expiry\s+Idle\s+[1-9]/)
})

await check('a peer that is named after its ID is shown in short', async () => {
  await server.ask('PUT', `peers/${LONG_ID}`, { name: LONG_ID, session: 's', confirmation: {}, ipfs: { up: true } })
  await tab.follow('Peers')
  await tab.sees('12D3KooWDh…DgEvdef')
})

await end()
