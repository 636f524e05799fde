// Access control: behind nginx with a path prefix, and on a server without authentication.

import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { check, cidOf, equal, eventually, ok, same } from '../shared/checks.mjs'
import { end, Tab } from './browser.js'
import { directory, freePort, REASON, run, Server, TOKEN } from './server.js'

const server = await Server.filled()
const url = `http://127.0.0.1:${await freePort()}/tools/pinfold/`
writeFileSync(`${directory}/nginx.conf`, `
  daemon off; master_process off; pid nginx.pid; error_log stderr; events {}
  http {
    access_log off;
    ${['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map(kind => `${kind}_temp_path ${kind};`).join(' ')}
    server {
      listen ${new URL(url).host};
      location /tools/pinfold/ { proxy_pass ${server.url}; client_max_body_size 0; proxy_request_buffering off; proxy_http_version 1.1; }
    }
  }`)
process.env.PATH += ':/usr/sbin'
run(['nginx', '-e', 'stderr', '-p', directory, '-c', 'nginx.conf'], 'nginx.log')
await eventually('nginx listens', () => fetch(url).catch(error => error), answer => answer.ok)

const tab = await Tab.open(url)
const buttons = async other => new Set(await other.page.locator('main button:not(.cid)').allInnerTexts())

await check('a wrong token is refused, and the right one leads where the link went', async () => {
  await tab.visit('peers')
  for (const wrong of ['wrong', 'неверный']) {
    await tab.field('Token').fill(wrong)
    await tab.press('Sign in')
    await tab.sees('Invalid token.')
  }
  await tab.signIn(` ${TOKEN} `)
  await tab.sees(`pinfold agent --server ${url.slice(0, -1)} `)
})

await check('no script can read the token or the cookie', async () => {
  const [cookie] = await tab.context.cookies()
  same([cookie.httpOnly, cookie.sameSite, cookie.path], [true, 'Strict', '/tools/pinfold/v1'])
  const readable = await tab.page.evaluate(() => JSON.stringify([document.cookie, localStorage, sessionStorage, document.body.outerHTML]))
  ok(!readable.includes(TOKEN) && !readable.includes(cookie.value))
})

await check('a file with very many refusals is imported through the proxy', async () => {
  await tab.follow('Import')
  const buffer = Buffer.from(`${cidOf('first')}\n${`bafkrei${'x'.repeat(90)}\n`.repeat(100_000)}${cidOf('last')}\n`)
  await tab.field('Drop or choose').setInputFiles({ name: 'list.txt', mimeType: 'text/plain', buffer })
  await tab.press('Import')
  await tab.sees('and 99,900 more')
  equal(await server.count('owner=cluster'), 2)
})

await check('a page on another port of the host, as of a gateway, can neither act nor frame', async () => {
  const gateway = createServer((_, answer) => answer.setHeader('Content-Type', 'text/html').end(`<iframe src="${url}"></iframe>`))
  await once(gateway.listen(0, '127.0.0.1'), 'listening')
  const other = await tab.context.newPage()
  await other.goto(`http://127.0.0.1:${gateway.address().port}/`)
  ok(other.frames()[1].url().startsWith('chrome-error:'))
  await other.evaluate(to => Promise.allSettled([fetch(to, { method: 'POST', mode: 'no-cors', credentials: 'include', body: '{"name":"eve"}' })]), `${url}v1/owners`)
  same((await server.ask('GET', 'owners')).owners.map(owner => owner.name), ['alice', 'bob', 'cluster'])
  await other.close()
})

await check('signing out is for every tab', async () => {
  const second = await Tab.of(tab.context, url)
  await second.sees('archive.tar')
  await tab.press('Sign out')
  await second.sees('Sign in')
  same(await tab.context.cookies(), [])
  await second.page.close()
})

await check('an owner has what is his, also at one request a second, until his token is revoked', async () => {
  await server.ask('PATCH', 'owners/bob', { requests_per_second: 1 })
  await tab.signIn(await server.token('bob'))
  await tab.visit('import')
  await tab.sees('Page not found')
  same(await tab.page.locator('header nav a').allInnerTexts(), ['Overview', 'Pins', 'Upload', 'Tracked names', 'Jobs', 'Usage', 'Gateway', 'Connect', 'Tokens', 'Webhooks'])
  await tab.follow('Overview')
  await tab.sees('3 of 100,000 pins used.')
  await tab.sees(REASON, tab.row('archive.tar'))
  await tab.press('Retry')
  await tab.sees('No failures.')
  await server.ask('PATCH', 'owners/bob', { requests_per_second: 0 })
  same(await tab.search({}), ['film', 'archive.tar', 'site'])
  await tab.follow('site')
  await tab.press('Edit')
  await tab.field('Name').fill('home page')
  await tab.confirm('Edit', 'Save')
  await tab.sees('home page')
  await tab.visit(`pin?cid=${cidOf('photo-1.jpg')}`)
  await tab.sees('This CID is not pinned.')
  await server.ask('DELETE', `tokens/${(await server.ask('GET', 'owners/bob/tokens')).tokens[0].id}`)
  await tab.sees('Sign in')
})

await check('who may only read is offered nothing else', async () => {
  await tab.signIn(await server.token('alice', 'read'))
  ok((await tab.search({})).includes('photo-59.jpg'))
  same(await buttons(tab), new Set(['Search']))
})

await check('a new server asks for nothing, says what it lacks, and is linked from its other APIs', async () => {
  const fresh = await Server.start({ name: 'fresh', open: true })
  const first = await Tab.open(fresh.url)
  await first.sees('Start an agent.')
  await first.visit('pins?owner=cluster')
  await first.press('Add pins')
  await first.field('CIDs').fill(cidOf('first'))
  await first.confirm('Add pins', 'Add')
  await first.sees('Not allocated to any peer yet.')
  const greeting = await first.context.newPage()
  await greeting.goto(fresh.addresses.cluster)
  await greeting.getByRole('link', { name: fresh.url }).click()
  await greeting.getByRole('heading', { name: 'Overview' }).waitFor()
})

await end()
