// An owner's pages on the public port, with real daemons and clients.

import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { check, cidOf, equal, eventually, match, ok, same } from '../shared/checks.mjs'
import { end, Tab } from './browser.js'
import { judge, judgeWidths } from './judge.js'
import { directory, NAMES, TOKEN } from './server.js'
import { execute, fixtures, ipfs, PICTURE, startService } from './service.js'

// The server would not offer a loopback address to clients by itself.
const { server, isGateway } = await startService([`pinning.delegates=${JSON.parse(await ipfs('id')).Addresses[0]}`])
const url = `${server.addresses.pinning.replace(/\/$/, '')}/`
const first = await server.token('alice')
const tab = await Tab.open(url, null, { permissions: ['clipboard-read'], mayRequest: isGateway })
const { page } = tab
const clipboard = () => page.evaluate(() => navigator.clipboard.readText())
const statusWith = async token => (await fetch(`${url}pins`, { headers: { Authorization: `Bearer ${token}` } })).status

const missing = []
page.on('response', response => response.url().startsWith(url) && [403, 404, 405].includes(response.status()) && missing.push(response.url()))

await check('the sign-in page addresses owners, and rejects an operator', async () => {
  await tab.sees('Operator tokens are not accepted')
  await tab.field('Token').fill(TOKEN)
  await tab.press('Sign in')
  await tab.sees('Invalid token.')
  await judgeWidths(tab, 'owner-sign-in')
  await tab.signIn(first)
  await tab.sees('Get started')
  await judgeWidths(tab, 'owner-new')
})

let second

await check('a new token works, and the list names its creator', async () => {
  await tab.follow('Tokens')
  await tab.press('New token')
  await tab.field('Label').fill('laptop')
  await tab.confirm('New token', 'Create')
  await tab.press('Copy')
  second = await clipboard()
  await tab.sees(`ipfs pin remote service add pinfold ${url.slice(0, -1)} ${second}`)
  await tab.confirm('Token', 'Close')
  equal(await statusWith(second), 200)
  await tab.sees(NAMES[0], tab.row('laptop'))
  await tab.sees('Operator', tab.row('This session'))
  await judgeWidths(tab, 'owner-tokens')
})

await check('the shell examples pin and upload as they are shown', async () => {
  await tab.follow('Connect', page.locator('header'))
  await judgeWidths(tab, 'owner-connect')
  const shell = async title => execute('sh', ['-ec', (await tab.card(title).locator('.copyable code').allInnerTexts()).join('\n')],
    { PINFOLD_TOKEN: second, IPFS_PATH: fixtures.client, PATH: `${dirname(fixtures.ipfs)}:${process.env.PATH}` })
  writeFileSync(`${directory}/photo.jpg`, 'pinned with Kubo')
  const [, cid] = (await shell('Kubo (the ipfs command)')).match(/^(\w+)\s+pinned\s+photo$/m)
  equal(await ipfs('cat', '--offline', cid), 'pinned with Kubo')
  writeFileSync(`${directory}/photo.jpg`, 'uploaded with curl')
  equal(await ipfs('cat', '--offline', JSON.parse(await shell('Upload over HTTP')).roots[0].cid), 'uploaded with curl')
})

await check('the Helia example, as it is copied, pins content that only a Helia node has', async () => {
  await tab.press('Copy', page.locator('.snippet', { hasText: 'pin.js' }))
  writeFileSync(`${directory}/pin.mjs`, await clipboard())
  mkdirSync(`${directory}/node_modules`)
  symlinkSync(`${fixtures.clients}/node_modules/@ipfs-shipyard`, `${directory}/node_modules/@ipfs-shipyard`)
  symlinkSync(`${fixtures.helia}/node_modules/@multiformats`, `${directory}/node_modules/@multiformats`)
  equal(await execute(process.execPath, [`${fixtures.helia}/pin-example.mjs`, `${directory}/pin.mjs`, 'added to Helia'], { PINFOLD_TOKEN: second }), 'pinned\n')
  equal(await ipfs('cat', '--offline', cidOf('added to Helia')), 'added to Helia')
})

const PAGE = '<script>alert("html")</script><h1>Home</h1>'
const ODD = 'отчёт 100% #1?.txt'
const many = Array.from({ length: 300 }, (_, n) => `${n}-${'x'.repeat(20)}.txt`)
const files = { 'index.html': PAGE, 'logo.svg': PICTURE, [`docs/${ODD}`]: 'long '.repeat(100_000), 'docs/empty': '', ...Object.fromEntries(many.map(name => [`many/${name}`, name])) }
for (const [name, content] of Object.entries(files)) {
  mkdirSync(dirname(`${directory}/site/${name}`), { recursive: true })
  writeFileSync(`${directory}/site/${name}`, content)
}
// The limit on links turns `many` into a sharded directory.
const site = (await ipfs('add', '-Qr', '--max-directory-links=100', 'site')).trim()
await server.ask('PUT', `owners/alice/pins/${site}`, { name: 'site' })
await eventually('the site is pinned', () => server.ask('GET', `pins/${site}`), pin => pin.status === 'pinned')

const pictureWidth = () => page.locator('img.preview').evaluate(image => image.decode().then(() => image.naturalWidth))
const copied = async row => tab.row(row).getByRole('button', { name: 'Copy' }).click().then(clipboard)
const cidAt = async path => (await ipfs('resolve', `/ipfs/${site}/${path}`)).trim().slice('/ipfs/'.length)

await check('a directory is listed although it has an index page, and nothing in it runs', async () => {
  await tab.visit(`pin?cid=${site}`)
  await tab.follow('Browse files')
  same(await tab.names(), ['docs', 'index.html', 'logo.svg', 'many'])
  equal(await copied('docs'), await cidAt('docs'))
  await judgeWidths(tab, 'owner-directory')
  await tab.follow('index.html')
  equal(await page.locator('pre').innerText(), PAGE)
  await tab.visit(`files?cid=${site}&path=logo.svg`)
  equal(await pictureWidth(), 64)
  await judgeWidths(tab, 'owner-picture')
  await tab.visit(`files?cid=${site}&path=docs`)
  await tab.follow(ODD)
  await tab.sees('The preview shows the first 64 KiB.')
  await tab.sees('488.3 KiB')
  await judgeWidths(tab, 'owner-text')
  await tab.follow('docs')
  await tab.follow('empty')
  await tab.sees('There is no preview')
})

await check('a sharded directory is listed and sorted as a whole', async () => {
  const { Data: { '/': { bytes } } } = JSON.parse(await ipfs('dag', 'get', await cidAt('many')))
  equal(Buffer.from(bytes, 'base64')[1], 5, 'the UnixFS type of a shard')
  await tab.visit(`files?cid=${site}&path=many&sort=-name`)
  await tab.sees('300 entries')
  same(await tab.names(), many.toReversed().slice(0, 25))
  await tab.follow('Next')
  await tab.follow(many[270])
  equal(await page.locator('pre').innerText(), many[270])
})

await check('content that the gateway does not serve is explained', async () => {
  await tab.visit(`files?cid=${site}&path=missing`)
  await tab.sees(/The gateway did not serve this content.*404/)
})

await check('restricted content is previewed with a link for its path alone', async () => {
  await server.ask('PATCH', 'owners/alice/gateway', { access: 'restricted' })
  const body = new FormData()
  for (const name of ['a.svg', 'b.svg']) body.append('file', new Blob([`${PICTURE}<!-- ${name} -->`]), name)
  const secret = await fetch(`${url}v1/uploads?wrap=true`, { method: 'POST', headers: { Authorization: `Bearer ${first}` }, body })
    .then(async response => (await response.json()).roots[0])
  // The browser resolves the subdomains of localhost, which Node.js may not.
  const statusOf = address => page.evaluate(address => fetch(address, { cache: 'no-store' }).then(response => response.status), address)
  await eventually('the upload is pinned', () => server.ask('GET', `pins/${secret.cid}`), pin => pin.status === 'pinned')
  await eventually('the gateway restricts it', () => statusOf(secret.url.split('?')[0]), status => status === 401)
  equal(await statusOf(secret.url), 200)
  await tab.visit(`files?cid=${secret.cid}`)
  await tab.follow('a.svg')
  equal(await pictureWidth(), 64)
  await tab.sees('This content is restricted.')
  const signed = await page.getByRole('link', { name: 'Open in gateway' }).getAttribute('href')
  same([await statusOf(signed), await statusOf(signed.replace('a.svg', 'b.svg'))], [200, 403])

  const reader = await Tab.open(url, await server.token('alice', 'read'), { mayRequest: isGateway })
  await reader.visit(`pin?cid=${secret.cid}`)
  equal(await statusOf(await reader.page.getByRole('link', { name: 'Open in gateway' }).getAttribute('href')), 200)
  await reader.follow('Browse files')
  await reader.sees('b.svg')
  await reader.context.close()
})

await check('the overview shows storage, egress and health', async () => {
  await eventually('egress is billed', () => server.ask('GET', 'owners/alice/gateway'), gateway => gateway.egress_bytes > 0)
  await tab.follow('Overview')
  await tab.sees('5 of 1,000 pins used.')
  match(await tab.card('Egress this month').locator('b').innerText(), /^[1-9][\d.]*\s[KM]iB$/)
  await tab.sees('Healthy', tab.card('Pin health'))
  await server.ask('PATCH', 'owners/alice/gateway', { egress_bytes_max: 1 })
  await tab.follow('Gateway')
  await tab.sees('The monthly egress quota is used up.')
  await server.ask('PATCH', 'owners/alice/gateway', { egress_bytes_max: 0 })
  await tab.follow('Overview')
  await judgeWidths(tab, 'owner-overview')
})

await check('every page of the menu works without a route of the admin port', async () => {
  await page.setViewportSize({ width: 360, height: 800 })
  await tab.press('Menu')
  await judge(tab, '360-owner-menu')
  const names = await page.locator('header nav a').allInnerTexts()
  ok(names.length > 8)
  await tab.press('Menu')
  for (const name of names.toReversed()) {
    await tab.press('Menu')
    await tab.follow(name, page.locator('header nav'))
    same(await page.locator('.notice').allInnerTexts(), [], name)
    await judge(tab, `360-owner-menu-${name}`)
  }
  await page.setViewportSize({ width: 1280, height: 800 })
  equal((await fetch(await page.locator('footer a').evaluate(link => link.href))).status, 200)
  same(missing, [])
})

await check('revoking a token names and revokes the tokens that were created with it', async () => {
  const derive = (token, label) => fetch(`${url}v1/owners/alice/tokens`, { method: 'POST', headers: { Authorization: `Bearer ${token}` }, body: JSON.stringify({ label }) })
    .then(async response => (await response.json()).token)
  const third = await derive(second, 'script')
  await tab.follow('Tokens')
  await tab.press('Revoke', page.locator('tbody tr', { has: page.locator('td:first-child', { hasText: 'laptop' }) }))
  await tab.sees(/These tokens are also revoked:\s*script/)
  await judgeWidths(tab, 'owner-revoke')
  await tab.confirm('Revoke', 'Revoke')
  same(await Promise.all([first, second, third].map(statusWith)), [200, 401, 401])
  const fourth = await derive(first, 'phone')
  await tab.visit('tokens')
  await tab.press('Revoke', tab.row('This session'))
  await tab.sees('you will be signed out')
  await tab.sees(/These tokens are also revoked:\s*phone/)
  await tab.confirm('Revoke', 'Revoke')
  await tab.sees('Sign in')
  same(await Promise.all([first, fourth].map(statusWith)), [401, 401])
})

await end()
