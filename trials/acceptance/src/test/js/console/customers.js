// Customers who share a service, or a browser, with real content on a real daemon.

import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { check, equal, eventually, match, ok, same } from '../shared/checks.mjs'
import { end, Tab } from './browser.js'
import { judgeWidths } from './judge.js'
import { directory } from './server.js'
import { execute, ipfs, PICTURE, startService } from './service.js'

const { server, gateway, isGateway } = await startService()
await server.ask('POST', 'owners', { name: 'bob' })
const tokens = { alice: await server.token('alice'), bob: await server.token('bob') }
const tab = await Tab.open(`${server.addresses.pinning.replace(/\/$/, '')}/`, tokens.alice, { mayRequest: isGateway })
const { page } = tab

const FILES = {
  'project/.env': 'SECRET=1',
  'project/.git/config': '[core]',
  'project/deploy.yaml': 'replicas: 3\n',
  'project/run.sh': '#!/bin/sh\necho started\n',
  'project/back\\slash.txt': 'backslash',
  'project/x%22y.txt': 'percent',
  'project/large.bin': Buffer.alloc(3 * 2 ** 20, 1),
  'project/docs/index.html': '<h1>Docs</h1>',
  'report.bin': Buffer.alloc(3 * 2 ** 20, 2),
  'picture.svg': PICTURE,
  'private.txt': 'only for alice'
}
for (const [name, content] of Object.entries(FILES)) {
  mkdirSync(dirname(`${directory}/${name}`), { recursive: true })
  writeFileSync(`${directory}/${name}`, content)
}

const cidOfPath = async name => (await ipfs('add', '-Qr', '--only-hash', '--cid-version=1', name)).trim()
const project = await cidOfPath('project')

async function start (label, name) {
  await tab.visit('upload')
  await tab.field(label).setInputFiles(`${directory}/${name}`)
  await tab.press('Upload and pin')
}

const pinned = async (owner, name) => (await eventually(`${name} is pinned`,
  async () => server.ask('GET', `pins?owner=${owner}&status=pinned&cid=${await cidOfPath(name)}`), ({ pins }) => pins.length === 1)).pins[0]

const kinds = async () => Object.fromEntries(await page.locator('td.named').evaluateAll(cells => cells.map(cell => [cell.innerText, cell.firstElementChild.ariaLabel])))
const egress = async owner => (await server.ask('GET', `owners/${owner}/gateway`)).egress_bytes

async function download () {
  const [file] = await Promise.all([page.waitForEvent('download'), page.getByRole('link', { name: 'Download' }).click()])
  return file
}

await check('hidden files stay private by default, and odd names stay as they are', async () => {
  await start('Choose a folder', 'project')
  same(await page.locator('dialog li').allInnerTexts(), ['project/.env', 'project/.git'])
  await judgeWidths(tab, 'hidden-files')
  await tab.confirm('Hidden files', 'Continue')
  await pinned('alice', 'project')
})

await check('a repeated upload says so, and keeps the name', async () => {
  const { id, created } = await pinned('alice', 'project')
  await server.ask('PATCH', `requests/${id}`, { name: 'my work', expire_in: '24h' })
  await eventually('a second has passed', Date.now, now => now > Date.parse(created) + 2000)
  await start('Choose a folder', 'project')
  await tab.confirm('Hidden files', 'Continue')
  await tab.sees(/already pinned.*my work/s)
  const again = await pinned('alice', 'project')
  same([again.name, again.expire_at], ['my work', null])
})

await check('lists tell files from folders, without a bill', async () => {
  await start('Choose files', 'report.bin')
  await pinned('alice', 'report.bin')
  await tab.visit('pins')
  await eventually('the pins are marked', kinds, marks => marks['my work'] === 'Folder' && marks['report.bin'] === 'File')
  await judgeWidths(tab, 'kinds')
  equal((await server.ask('GET', `pins/${project}/access`)).access_count, 0)
  await tab.visit(`files?cid=${project}`)
  await eventually('the entries are marked', kinds, marks => marks.docs === 'Folder' && marks['large.bin'] === 'File' && marks['run.sh'] === 'File')
  await judgeWidths(tab, 'folder')
})

await check('text has a preview whatever its extension', async () => {
  for (const name of ['deploy.yaml', 'run.sh']) {
    await tab.visit(`files?cid=${project}&path=${name}`)
    equal(await page.locator('pre').textContent(), FILES[`project/${name}`])
  }
  await tab.visit(`files?cid=${project}&path=large.bin`)
  await tab.sees('There is no preview')
})

await check('a restricted pin is shared and downloaded with its name', async () => {
  await server.ask('PATCH', 'owners/alice/gateway', { access: 'restricted' })
  const { cid } = await pinned('alice', 'report.bin')
  await tab.visit(`pin?cid=${cid}`)
  await judgeWidths(tab, 'share')
  await tab.press('Share')
  const link = new URL(await page.locator('dialog code').innerText())
  link.hostname = '127.0.0.1'
  const shared = await fetch(link)
  match(shared.headers.get('Content-Disposition'), /filename="report.bin"/)
  ok(Buffer.from(await shared.arrayBuffer()).equals(FILES['report.bin']))
  await tab.confirm('Share', 'Close')
  const file = await download()
  equal(file.suggestedFilename(), 'report.bin')
  ok(readFileSync(await file.path()).equals(FILES['report.bin']))
  await tab.visit(`pin?cid=${project}`)
  const archive = await download()
  equal(archive.suggestedFilename(), 'my work.tar')
  match(await execute('tar', ['-tf', await archive.path()]), /docs\/index.html/)
})

await check('a link is created from a URL, but not for a missing path', async () => {
  await tab.visit('gateway')
  await tab.press('Create link')
  await tab.field('CID or CID/path').fill(`ipfs://${project}/missing.txt`)
  await tab.press('Sign')
  await tab.sees('has no file or folder with this path')
  await tab.field('CID or CID/path').fill(`${gateway}/ipfs/${project}/x%2522y.txt?filename=other`)
  await tab.confirm('Create link', 'Sign')
  const link = new URL(await page.locator('dialog code').innerText())
  link.hostname = '127.0.0.1'
  equal(await (await fetch(link)).text(), 'percent')
  await tab.confirm('Signed links', 'Close')
  await server.ask('PATCH', 'owners/alice/gateway', { access: 'public' })
})

await check('a sign-out cancels the upload, and leaves nothing for the next customer', async () => {
  await start('Choose files', 'picture.svg')
  await pinned('alice', 'picture.svg')
  await page.route('**/v1/**', route => route.request().method() === 'PATCH' ? undefined : route.continue())
  await start('Choose files', 'private.txt')
  await eventually('the upload has begun', () => server.ask('GET', 'unfinished-uploads?owner=alice'), ({ uploads }) => uploads.length === 1)
  await tab.visit('overview')
  await tab.sees('Uploads that have not finished reserve')
  await tab.visit('pins?q=private')
  await tab.press('Sign out')
  await tab.signIn(tokens.bob)
  await page.unrouteAll({ behavior: 'ignoreErrors' })
  same((await server.ask('GET', 'unfinished-uploads?owner=alice')).uploads, [])
  ok(!page.url().includes('private'))
  await tab.visit('upload')
  ok(!/private|alice/.test(await page.evaluate(() => JSON.stringify([document.body.outerHTML, localStorage, sessionStorage]))))
})

await check('a sign-out discards an upload that a reload has interrupted', async () => {
  const unfinished = async () => (await server.ask('GET', 'unfinished-uploads?owner=bob')).uploads
  await page.route('**/v1/**', route => route.request().method() === 'PATCH' ? undefined : route.continue())
  await start('Choose files', 'private.txt')
  await page.waitForFunction(() => Object.values(localStorage).join().includes('private.txt'))
  tab.acceptsLeaving = true
  await page.reload()
  await page.unrouteAll({ behavior: 'ignoreErrors' })
  equal((await unfinished()).length, 1)
  await tab.press('Sign out')
  await tab.signIn(tokens.bob)
  same(await unfinished(), [])
})

await check('a preview is billed to the customer who looks at it', async () => {
  await start('Choose files', 'picture.svg')
  const { cid } = await pinned('bob', 'picture.svg')
  await tab.visit(`files?cid=${cid}`)
  await page.waitForFunction(() => document.querySelector('img.preview')?.naturalWidth === 64)
  await eventually('bob pays', () => egress('bob'), bytes => bytes >= PICTURE.length)
  const reads = owner => fetch(`${server.addresses.pinning}/v1/pins/${cid}/access`, { headers: { Authorization: `Bearer ${tokens[owner]}` } }).then(answer => answer.json())
  equal((await reads('alice')).access_count, 0)
})

await end()
