// Lists of up to a million pins, and a job that survives closing its tab and restarting the server.

import { readFileSync, writeFileSync } from 'node:fs'
import { check, cidOf, equal, eventually, ok, same } from '../shared/checks.mjs'
import { end, Tab } from './browser.js'
import { directory, Server, TOKEN } from './server.js'

const count = Number(readFileSync(`${directory}/pin-count`, 'utf8'))
const shown = count.toLocaleString('en-US')
const server = await Server.start()
let tab = await Tab.open(server.url, TOKEN)
const job = async () => (await server.ask('GET', 'jobs')).jobs[0]

await check('a large table is imported while other pages are used', async () => {
  const file = `${directory}/pins.csv`
  writeFileSync(file, `cid,name\n${Array.from({ length: count }, (_, n) => `${cidOf(`${n}`)},file-${n}.bin\n`).join('')}`)
  await tab.follow('Import')
  await tab.field('Drop or choose').setInputFiles(file)
  await tab.press('Import')
  await tab.follow('Overview')
  await tab.page.getByRole('link', { name: `Queued ${shown}` }).waitFor({ timeout: 0 })
  await tab.page.screenshot({ path: 'pictures/million.png', fullPage: true })
  await tab.follow('Import')
  await tab.sees(shown, tab.card('Result'))
})

await check('a page of them is drawn, and one is found', async () => {
  equal((await tab.search({})).length, 25)
  await tab.sees(`${shown} pins`)
  await tab.follow('Next')
  ok(await tab.page.locator('*').count() < 600)
  same(await tab.search({ 'Name or CID': '-123456.' }), ['file-123456.bin'])
})

await check('a job begins', async () => {
  await tab.visit('pins')
  await tab.press('Remove')
  await tab.field(`Type ${count}`).fill(`${count}`)
  await tab.confirm(`Remove: ${shown} pins`, 'Remove')
  await tab.sees('Running')
  await tab.context.close()
  await server.kill()
  await server.restart()
})
const before = await job()
await eventually('it goes on', job, now => now.done > before.done + 1000)

await check('it is stopped', async () => {
  tab = await Tab.open(server.url, TOKEN)
  await tab.follow('Jobs')
  await tab.press('Stop')
  await tab.sees('Stopped')
  const left = await server.count('owner=*')
  // One batch may have been applied but not counted when the server was killed, and another may be
  // in flight.
  ok(left > 0 && Math.abs(count - left - (await job()).done) <= 400, `${left} are left`)
})

await end()
