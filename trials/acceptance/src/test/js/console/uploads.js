// Uploads that are interrupted: from a page on another origin with tus-js-client, and from the console.
// The daemon computes each expected CID from the original files, and must have the content afterwards.

import { createHash, randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { appendFileSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { connect, createServer as createTcpServer } from 'node:net'
import { dirname } from 'node:path'
import { check, equal, eventually, ok, same } from '../shared/checks.mjs'
import { end, Tab } from './browser.js'
import { judgeWidths } from './judge.js'
import { directory, freePort } from './server.js'
import { execute, gatewayReady, ipfs, PICTURE, startService } from './service.js'

const MIB = 2 ** 20
const relayPort = await freePort()
const url = `http://127.0.0.1:${relayPort}/`
const { server, gateway, isGateway } = await startService([`pinning.url=${url}`])
const token = await server.token('alice')

/** The browser reaches the public port through this relay, which holds back a connection after it has sent `allowance` bytes. */
const relay = { allowance: Infinity, sockets: new Set() }
await once(createTcpServer(browser => {
  const service = connect(new URL(server.addresses.pinning).port, '127.0.0.1')
  relay.sockets.add(browser)
  for (const [one, other] of [[browser, service], [service, browser]]) one.on('error', () => other.destroy()).on('close', () => other.destroy())
  service.pipe(browser)
  const start = { bytes: 0, allowance: relay.allowance }
  browser.on('data', bytes => {
    if (start.allowance !== relay.allowance) Object.assign(start, { bytes: 0, allowance: relay.allowance })
    service.write(bytes)
    if ((start.bytes += bytes.length) >= relay.allowance) browser.pause()
  })
}).listen(relayPort, '127.0.0.1'), 'listening')

/** Breaks all connections, and lets new ones through. */
function cut () {
  relay.allowance = Infinity
  for (const socket of relay.sockets) socket.destroy()
  relay.sockets.clear()
}

function spooled () {
  const parts = `${directory}/server/upload-parts`
  return !statSync(parts, { throwIfNoEntry: false }) ? 0 : readdirSync(parts, { recursive: true })
    .map(name => statSync(`${parts}/${name}`, { throwIfNoEntry: false })).reduce((sum, file) => sum + (file?.isFile() ? file.size : 0), 0)
}

/** Starts an upload, and returns when it is stuck with a part on the server's disk. Records the browser's requests. */
async function stall (page, start) {
  const seen = { creations: 0, offsets: [] }
  page.on('request', request => {
    const headers = request.headers()
    if (headers['upload-length']) seen.creations++
    if (headers['upload-offset']) seen.offsets.push(Number(headers['upload-offset']))
  })
  await eventually('earlier uploads have left the disk', spooled, bytes => bytes === 0)
  relay.allowance = 3 * MIB
  await start()
  await eventually('a part has arrived', spooled, bytes => bytes >= 2 * MIB)
  return seen
}

function resumed ({ creations, offsets }) {
  equal(creations, 1)
  ok(offsets.at(-1) >= 2 * MIB, `offsets: ${offsets}`)
}

function write (files) {
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(`${directory}/${name}`), { recursive: true })
    writeFileSync(`${directory}/${name}`, content)
  }
}

const cidOfPath = async name => (await ipfs('add', '-Qr', '--hidden', '--only-hash', '--cid-version=1', name)).trim()

async function isStored (name) {
  const cid = await cidOfPath(name)
  await eventually(`${name} is pinned`, () => server.ask('GET', `pins?owner=alice&cid=${cid}&status=pinned`), ({ pins }) => pins.length === 1)
  await ipfs('refs', '--offline', '-r', cid)
  return cid
}

const tab = await Tab.open(url, token, { permissions: ['clipboard-read'], mayRequest: isGateway })
const { page } = tab

await check('a page on another origin uploads with tus-js-client, resumes after a restart, and shows the file', async () => {
  await tab.visit('connect')
  await tab.press('Copy', page.locator('.snippet', { hasText: 'upload.js' }))
  const files = {
    '/upload.js': await page.evaluate(() => navigator.clipboard.readText()),
    '/tus.js': `${readFileSync('node_modules/tus-js-client/dist/tus.js')}\nexport const { Upload } = window.tus`,
    '/': `<!DOCTYPE html><title>Album</title><input type="file"><output></output><img alt="">
      <script type="importmap">{"imports": {"tus-js-client": "/tus.js"}}</script>
      <script type="module">
        import { upload } from '/upload.js'
        document.querySelector('input').onchange = async ({ target }) => {
          const cid = await upload(target.files[0], await (await fetch('/signed-url')).text())
          const image = document.querySelector('img')
          // The gateway serves the file once a peer has confirmed the pin.
          image.onerror = () => setTimeout(() => { image.src = image.src }, 500)
          image.onload = () => { document.querySelector('output').value = cid }
          image.src = '${gateway}/ipfs/' + cid
        }
      </script>`
  }
  const command = await page.locator('.copyable code', { hasText: 'upload-urls' }).innerText()
  files['/signed-url'] = JSON.parse(await execute('sh', ['-ec', command], { PINFOLD_TOKEN: token })).url
  await page.goto('about:blank')
  const site = createServer(({ url: path }, response) =>
    response.writeHead(files[path] ? 200 : 404, { 'Content-Type': path.endsWith('.js') ? 'text/javascript' : 'text/html' }).end(files[path]))
  await once(site.listen(0, '127.0.0.1'), 'listening')
  const album = await Tab.open(`http://localhost:${site.address().port}/`, null, { mayRequest: address => isGateway(address) || address.startsWith(url) })

  const picture = `${PICTURE}<!-- ${randomBytes(4 * MIB).toString('hex')} -->`
  write({ 'picture.svg': picture })
  const seen = await stall(album.page, () => album.page.locator('input').setInputFiles(`${directory}/picture.svg`))
  await server.kill()
  cut()
  await server.restart()
  await gatewayReady(server)

  await album.sees(await isStored('picture.svg'))
  resumed(seen)
  equal(await album.page.locator('img').evaluate(image => image.naturalWidth), 64)
  const shown = await album.page.locator('img').evaluate(async ({ src }) =>
    [...new Uint8Array(await crypto.subtle.digest('SHA-256', await (await fetch(src)).arrayBuffer()))])
  same(Buffer.from(shown), createHash('sha256').update(picture).digest())
  await album.context.close()
})

await page.goto(url)
await tab.sees('Storage used')
await tab.visit('upload')

const send = (label, name) => async () => {
  await tab.field(label).setInputFiles(`${directory}/${name}`)
  await tab.press('Upload and pin')
}

/** The console asks before it is left during an upload. */
async function reload () {
  tab.acceptsLeaving = true
  await page.reload()
  tab.acceptsLeaving = false
}

await check('a chosen folder resumes after a restart without a click', async () => {
  write({ 'site/big.bin': randomBytes(8 * MIB), 'site/.hidden': 'h', 'site/a/empty': '', 'site/a.txt': 'a', 'site/a/b/C++ "и" 100%.txt': 'odd name' })
  const seen = await stall(page, async () => {
    await send('Choose a folder', 'site')()
    await tab.field('Upload them too').check()
    await tab.confirm('Hidden files', 'Continue')
  })
  await tab.sees('5 files, 8 MiB')
  await server.kill()
  cut()
  await tab.sees('will resume automatically')
  await judgeWidths(tab, 'upload-interrupted')
  await server.restart()
  await tab.sees('site', tab.card('Uploaded'))
  equal(await server.count(`owner=alice&name=site&cid=${await isStored('site')}`), 1)
  resumed(seen)
  await judgeWidths(tab, 'upload-done')
})

await check('an upload continues after a reload when the same file is chosen', async () => {
  write({ 'film.bin': randomBytes(70 * MIB) })
  const seen = await stall(page, send('Choose files', 'film.bin'))
  await reload()
  cut()
  await tab.sees('film.bin', tab.card('Unfinished uploads'))
  await judgeWidths(tab, 'upload-unfinished')
  await send('Choose files', 'film.bin')()
  await tab.sees('film.bin', tab.card('Uploaded'))
  await isStored('film.bin')
  resumed(seen)
  ok(seen.offsets[1] >= 2 * MIB && seen.offsets.at(-1) > 64 * MIB, `offsets: ${seen.offsets}`)
  await tab.misses('Unfinished uploads')
})

await check('cancelling frees the disk space', async () => {
  write({ 'draft.bin': randomBytes(8 * MIB) })
  await stall(page, send('Choose files', 'draft.bin'))
  await tab.press('Cancel')
  await tab.sees('Upload cancelled.')
  equal(spooled(), 0)
  equal(await tab.card('Unfinished uploads').count(), 0)
  cut()
})

await check('an upload that this browser has forgotten can be discarded', async () => {
  await stall(page, send('Choose files', 'draft.bin'))
  await page.evaluate(() => Object.keys(localStorage).filter(key => key.endsWith('uploads')).forEach(key => localStorage.removeItem(key)))
  await reload()
  cut()
  await tab.sees('draft.bin', tab.card('Unfinished uploads'))
  await tab.press('Discard')
  await tab.misses('Unfinished uploads')
  equal(spooled(), 0)
})

await check('a file that changes during its upload is reported, and the upload can be discarded', async () => {
  await stall(page, send('Choose files', 'draft.bin'))
  appendFileSync(`${directory}/draft.bin`, 'more')
  cut()
  await tab.sees('has changed since you chose it')
  await tab.press('Discard')
  await tab.misses('Unfinished uploads')
  equal(spooled(), 0)
  equal(await server.count('owner=alice&name=draft.bin'), 0)
})

await check('a dropped folder and a dropped file become two pins', async () => {
  // Chromium returns the entries of a directory in batches of 100.
  write({ 'notes.txt': 'notes', ...Object.fromEntries(Array.from({ length: 130 }, (_, n) => [`album/2026/${n}.txt`, `${n}`])), 'album/cover.svg': PICTURE })
  const zone = page.getByText('Drop files or folders here')
  await zone.scrollIntoViewIfNeeded()
  const { x, y } = await zone.boundingBox()
  const browser = await tab.context.newCDPSession(page)
  for (const type of ['dragEnter', 'dragOver', 'drop']) {
    await browser.send('Input.dispatchDragEvent', { type, x: x + 5, y: y + 5, data: { items: [], files: [`${directory}/album`, `${directory}/notes.txt`], dragOperationsMask: 1 } })
  }
  await tab.sees('132 files')
  await tab.press('Upload and pin')
  await tab.sees('notes.txt', tab.card('Uploaded'))
  await isStored('album')
  await isStored('notes.txt')
})

await end()
