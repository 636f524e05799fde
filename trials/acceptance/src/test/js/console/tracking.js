// The pages of tracked names. The daemon's only router is the one in this script.

import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { buffer } from 'node:stream/consumers'
import { check, equal, eventually, ok, same } from '../shared/checks.mjs'
import { end, Tab } from './browser.js'
import { judgeWidths } from './judge.js'
import { directory, NAMES, TOKEN } from './server.js'
import { ipfs, startService } from './service.js'

let record
const router = createServer(async (request, response) => {
  const isName = request.url.startsWith('/routing/v1/ipns/')
  if (isName && request.method === 'PUT') record = await buffer(request)
  if (isName && record) response.writeHead(200, { 'Content-Type': 'application/vnd.ipfs.ipns-record' }).end(record)
  else response.writeHead(404).end()
})
const [routerUrl] = JSON.parse(await ipfs('config', 'Routing.DelegatedRouters'))
await once(router.listen(new URL(routerUrl).port, '127.0.0.1'), 'listening')

const { server } = await startService()
const name = `/ipns/${(await ipfs('key', 'gen', 'blog')).trim()}`
const tab = await Tab.open(`${server.addresses.pinning.replace(/\/$/, '')}/`, await server.token('alice'))

/** Publishes content that the daemon has, but does not pin by itself. */
async function publish (content) {
  writeFileSync(`${directory}/version`, content)
  const cid = (await ipfs('add', '-Q', '--pin=false', '--cid-version=1', 'version')).trim()
  await ipfs('name', 'publish', '--key=blog', cid)
  return cid
}

const pinnedAre = cids => eventually('the daemon pins these versions', async () => (await ipfs('pin', 'ls', '-q', '--type=recursive')).split('\n').filter(Boolean),
  pins => pins.length === cids.length && cids.every(cid => pins.includes(cid)))

const versions = []

await check('a name is tracked after an invalid interval, and shows why it does not resolve', async () => {
  await tab.follow('Tracked names')
  await tab.sees('No names are tracked.')
  await tab.press('Track a name')
  await tab.field('IPNS name or domain').fill(name)
  await tab.field('Pin name').fill(NAMES[0])
  await tab.field('Versions to keep').fill('2')
  await tab.field('Check every').fill('often')
  await tab.press('Track')
  await tab.sees('Entered: often. Allowed: a duration')
  await judgeWidths(tab, 'tracking-new')
  await tab.field('Check every').fill('24h')
  await tab.confirm('Track a name', 'Track')
  await tab.sees('The last resolution failed.')
  await tab.sees('No version has been pinned yet.')
})

await check('each check pins the new version, and the previous one is kept', async () => {
  for (const content of ['first', 'second']) {
    versions.unshift(await publish(content))
    await tab.press('Check now')
    await tab.sees('Current', tab.row(versions[0].slice(-7)))
    await pinnedAre(versions)
  }
  await tab.sees('Previous', tab.row(versions[1].slice(-7)))
  equal(await tab.page.locator('.notice').count(), 0)
})

await check('an edit keeps the other options, and a lower number unpins the old version', async () => {
  const [{ id }] = (await server.ask('GET', 'tracked-names')).tracked_names
  const { pin } = await server.ask('PATCH', `tracked-names/${id}`, { pin: { name: 'blog', tags: ['web'], replication_min: 1, replication_max: 1 } })
  await tab.sees(/^blog$/)
  await tab.press('Edit')
  await tab.field('Pin name').fill('journal')
  await tab.field('Versions to keep').fill('1')
  await tab.confirm('Tracked name', 'Save')
  same((await server.ask('GET', `tracked-names/${id}`)).pin, { ...pin, name: 'journal' })
  await pinnedAre([versions[0]])
})

await check('a failed resolution is shown to the owner and the operator', async () => {
  record = undefined
  await tab.press('Check now')
  await tab.sees('The current version stays pinned.')
  await judgeWidths(tab, 'tracked')
  const operator = await Tab.open(server.url, TOKEN)
  await operator.follow('Tracked names')
  await operator.sees('Error', operator.row('alice'))
  ok(await operator.row('alice').locator('.reason').innerText())
  await judgeWidths(operator, 'tracking')
  await operator.context.close()
})

await check('tracking stops, and removes the pins on request', async () => {
  await tab.press('Stop tracking')
  await tab.field('Also remove').check()
  await tab.confirm('Stop tracking', 'Stop tracking')
  await tab.sees('No names are tracked.')
  await pinnedAre([])
})

await end()
