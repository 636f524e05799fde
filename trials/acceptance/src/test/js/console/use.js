// Each page, as an operator uses it.

import { gzipSync } from 'node:zlib'
import { check, cidOf, equal, match, same } from '../shared/checks.mjs'
import { end, Tab } from './browser.js'
import { NAMES, REASON, Server, TOKEN } from './server.js'

const server = await Server.filled()
const tab = await Tab.open(server.url, TOKEN, { permissions: ['clipboard-read'] })
const { page } = tab
const request = async name => (await server.ask('GET', `pins/${cidOf(name)}`)).requests[0]

await check('the first page has a failed pin, its reason and the button that helps', async () => {
  await tab.sees(REASON, tab.row('archive.tar'))
  await tab.sees('less than 5%', tab.card('Alerts'))
  await tab.sees('film', tab.card('Pinning in progress'))
  await tab.press('Retry', tab.row('archive.tar'))
  await tab.misses('archive.tar')
  await server.work('a')
  await server.work('b')
  await page.getByRole('link', { name: 'Pinned 65' }).waitFor()
})

await check('so far by the keyboard alone, whose focus stays while the page is read again', async () => {
  async function tabTo (words) {
    for (let steps = 0; !words.test(await page.evaluate(() => document.activeElement.matches('a, button') && document.activeElement.innerText)); steps++) {
      equal(steps < 60, true, `no way to ${words}`)
      await page.keyboard.press('Tab')
    }
  }
  await tabTo(/^Failed\s+1$/)
  await tab.turn(() => page.keyboard.press('Enter'))
  await tabTo(/photo-59/)
  await page.waitForResponse(/v1\/pins\?/)
  await tab.turn(() => page.keyboard.press('Enter'))
  await tab.sees('Manual retry only', tab.card('Replicas'))
  await tab.sees(REASON, tab.card('Events'))
  await tabTo(/^Edit$/)
  await page.keyboard.press('Enter')
  await page.keyboard.press('Escape')
  equal(await page.locator(':focus').innerText(), 'Edit')
})

await check('all failures are retried at once', async () => {
  await tab.follow('Queue')
  await tab.press('Retry all failed')
  await tab.confirm('Retry: 2 replicas', 'Retry')
  await tab.sees('1 done.')
  equal((await request('photo-59.jpg')).status, 'queued')
})

await check('searches', async () => {
  same(await tab.search({ 'Name or CID': 'CHIVE' }), ['archive.tar'])
  same(await tab.search({ 'Name or CID': ` ipfs://${cidOf('site')}` }), ['site'])
  same(await tab.search({ Owner: 'bob', Tags: 'even' }), ['film', 'site'])
  same(await tab.search({ Owner: 'bob', Metadata: 'album=2021' }), ['archive.tar'])
  same(await tab.search({ Status: { label: 'Pinning' } }), ['film'])
  same(await tab.search({ 'Created before': '2020-01-01T05:30' }), [])
  match(page.url(), /before=2020-01-01T00%3A00/)
  for (const name of NAMES) same(await tab.search({ 'Name or CID': name }), [name])
})

await check('pages have each pin once', async () => {
  const pages = [await tab.search({})]
  while (await page.getByRole('link', { name: 'Next' }).count()) {
    await tab.follow('Next')
    pages.push(await tab.names())
  }
  same([pages.flat().length, new Set(pages.flat()).size], [67, 67])
  await tab.follow('Previous')
  same(await tab.names(), pages[1])
})

await check('a change leaves alone what was not touched', async () => {
  const before = await request('photo-1.jpg')
  await tab.visit(`pin?cid=${before.cid}`)
  await tab.press('Edit')
  await tab.field('Name').fill(NAMES[0])
  await tab.field('Metadata').fill('url=a=b')
  await tab.field('Expires').fill('2099-01-01T05:30')
  await tab.confirm('Edit', 'Save')
  await tab.sees(NAMES[0])
  const after = await request('photo-1.jpg')
  same(after, { ...before, version: after.version, name: NAMES[0], metadata: { url: 'a=b', note: 'two\nlines' }, expire_at: '2099-01-01T00:00:00Z' })
})

await check('one pin is added, after a refusal, and removed', async () => {
  await tab.visit('pins?owner=bob')
  await tab.press('Add pins')
  await tab.field('CIDs').fill('nonsense')
  await tab.press('Add')
  await tab.sees('Entered: nonsense')
  await tab.field('CIDs').fill(`${cidOf('new')} My new pin`)
  await tab.confirm('Add pins', 'Add')
  await tab.sees('My new pin', tab.card('Requests'))
  await tab.press('Remove')
  await tab.confirm('Remove', 'Remove')
  await tab.sees('Unpinning')
  equal(await server.count('owner=bob'), 3)
})

await check('every CID of a pasted line is pinned, or the line is reported', async () => {
  const cids = ['one', 'two', 'three', 'four'].map(cidOf)
  await server.ask('POST', 'owners', { name: 'paster' })
  await tab.visit('pins?owner=paster')
  await tab.press('Add pins')
  await tab.field('CIDs').fill(`${cids[0]}\n\n${cids[1]} first.jpg "${cids[2]}" second.jpg`)
  await tab.press('Add')
  await tab.sees(new RegExp(`A name contains another CID.*Line: 3. CID: ${cids[2]}`))
  equal(await server.count('owner=paster'), 0)
  await tab.field('CIDs').fill(`${cids[0]},${cids[1]}; ipfs://${cids[2]}\tholiday, part 1\n${cids[3]} ${cids[3]}.car`)
  await tab.press('Add')
  await tab.confirm('Add: 4 pins', 'Add')
  await tab.sees('4 done.')
  const { pins } = await server.ask('GET', 'pins?owner=paster')
  same(cids.map(cid => pins.find(pin => pin.cid === cid).name), [...Array(3).fill('holiday, part 1'), `${cids[3]}.car`])
  await server.ask('DELETE', 'owners/paster?with-pins=true')
})

await check('a sort covers all pages of a list', async () => {
  await tab.visit('pins?owner=alice&q=photo-')
  const { pins } = await server.ask('GET', 'pins?owner=alice&name=photo-&match=prefix')
  const names = pins.map(pin => pin.name).sort((a, b) => a.match(/\d+/) - b.match(/\d+/))
  await tab.follow('Name', tab.page.locator('thead'))
  same(await tab.names(), names.slice(0, 25))
  await tab.follow('Next')
  same(await tab.names(), names.slice(25, 50))
  await tab.follow('Name', tab.page.locator('thead'))
  same(await tab.names(), names.toReversed().slice(0, 25))
  equal(await tab.page.locator('.notice').count(), 0)
})

await check('thousands are added and changed, and those that are chosen removed', async () => {
  await tab.visit('pins?owner=bob')
  await tab.press('Add pins')
  await tab.field('CIDs').evaluate((area, text) => { area.value = text }, Array.from({ length: 2000 }, (_, n) => `${cidOf(`${n}`)},bulk ${n}`).join('\n'))
  await tab.press('Add')
  await tab.confirm('Add: 2,000 pins', 'Add')
  await tab.sees('2,000 done.')
  await tab.visit('pins?owner=bob&sort=name')
  await tab.sees('Only the newest 1,000 matching pins are sorted')
  await tab.search({ 'Name or CID': 'bulk 1' })
  await tab.press('Edit')
  await tab.field('Tags').fill('ones')
  await tab.press('Continue')
  await tab.confirm('Edit: 1,111 pins', 'Edit')
  await tab.sees('1,111 done.')
  await tab.search({ Tags: 'ones' })
  await tab.field('Select this page').check()
  await tab.field('Select bulk 1999').uncheck()
  await tab.press('Remove')
  await tab.field('Type 24').fill('25')
  await tab.press('Remove')
  await tab.sees('The confirmation does not match.')
  await tab.field('Type 24').fill('24')
  await tab.confirm('Remove: 24 pins', 'Remove')
  await tab.sees('24 done.')
  equal(await server.count('owner=bob&tag=ones'), 1087)
  equal((await request('1999')).name, 'bulk 1999')
})

await check('a pasted list is checked, and a dropped export imported', async () => {
  await tab.follow('Import')
  await tab.field('Or paste a list').fill(`${cidOf('pasted')}\nbafkreinothing`)
  await tab.press('Dry run')
  await tab.sees('bafkreinothing', tab.card('Dry run result (nothing was changed)'))
  equal(await server.count('owner=cluster'), 0)
  await tab.press('Clear')
  const exported = (await server.ask('GET', 'export')).flat().slice(0, 30).map(pin => JSON.stringify(pin)).join('\n')
  const dataTransfer = await page.evaluateHandle(bytes => {
    const dragged = new DataTransfer()
    dragged.items.add(new File([new Uint8Array(bytes)], 'state.json.gz'))
    return dragged
  }, [...gzipSync(exported)])
  await tab.field('Or paste a list').dispatchEvent('drop', { dataTransfer })
  await tab.press('Import')
  await tab.sees('30 imported', tab.card('Import history'))
})

await check('an owner gets a quota and a token, loses that, and takes over from another', async () => {
  await tab.follow('Owners')
  await tab.press('New owner')
  await tab.field('Name').fill('carol@example.org')
  await tab.confirm('New owner', 'Create')
  await tab.press('Edit')
  await tab.field('Pin limit').fill('5000')
  await tab.confirm('Quota', 'Save')
  await tab.sees('5,000')
  await tab.press('New token')
  await tab.confirm('New token', 'Create')
  await tab.press('Copy', page.getByRole('dialog', { name: 'Token', exact: true }))
  const headers = { Authorization: `Bearer ${await page.evaluate(() => navigator.clipboard.readText())}` }
  const status = async () => (await fetch(`${server.addresses.pinning}/pins`, { headers })).status
  equal(await status(), 200)
  await tab.confirm('Token', 'Close')
  await tab.press('Revoke')
  await tab.confirm('Revoke', 'Revoke')
  equal(await status(), 401)
  await tab.visit('owner?name=alice')
  await tab.press('Remove owner')
  await tab.field('Transfer pins to').fill('carol@example.org')
  await tab.field('Type alice').fill('alice')
  await tab.confirm('Remove owner', 'Remove')
  await tab.follow('carol@example.org')
  await page.getByRole('link', { name: '64', exact: true }).waitFor()
})

await check('a token for an agent is made, a peer removed, and events tell of both', async () => {
  await tab.follow('Tokens')
  await tab.press('New token')
  await tab.field('Label').fill('agents')
  await tab.confirm('New token', 'Create')
  await tab.confirm('Token', 'Close')
  await tab.follow('Peers')
  await tab.follow('rack-b')
  await tab.press('Remove peer')
  await tab.turn(() => tab.confirm('Remove peer', 'Remove'))
  equal(await tab.row('rack-').count(), 1)
  await tab.follow('Events')
  await tab.sees('Peer removed')
  await tab.sees('agents', tab.row('Token created'))
})

await end()
