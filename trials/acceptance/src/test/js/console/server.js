// Starts servers for the scripts, whose arguments are a directory and the command line that runs
// `pinfold`.

import { spawn } from 'node:child_process'
import { randomInt } from 'node:crypto'
import { once } from 'node:events'
import { openSync, readFileSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { createInterface } from 'node:readline'
import { cidOf, ok } from '../shared/checks.mjs'

export const [directory, ...pinfold] = process.argv.slice(2)
export const TOKEN = 'token-of-the-operator'
export const REASON = 'no provider was found within 10m0s'
const SIZE = 25 * 2 ** 20

/** What people call their pins, and what must stay text. */
export const NAMES = [
  '<img src=x onerror="alert(1)"><b>bold</b>',
  '"double" \'single\' `back` ${x} &amp; \\',
  'تقرير سنوي \u202e2026.pdf',
  'W'.repeat(1024)
]

/** Starts a program that ends with the script. */
export function run ([program, ...words], log) {
  const child = spawn(program, words, { cwd: directory, stdio: ['ignore', 'pipe', openSync(`${directory}/${log}`, 'a')] })
  process.on('exit', () => child.kill('SIGKILL'))
  return child
}

const drawn = new Set()

/** Below the ports that the system hands out, so that no listener on port 0 takes it first. */
export async function freePort () {
  for (;;) {
    const port = randomInt(10_000, 32_768)
    if (drawn.has(port)) continue
    drawn.add(port)
    const listener = createServer().listen(port, '127.0.0.1')
    try {
      await once(listener, 'listening')
      await once(listener.close(), 'close')
      return port
    } catch (e) {
      if (e.code !== 'EADDRINUSE') throw e
    }
  }
}

export class Server {
  #words

  static async start ({ name = 'server', open = false, attempts = 1, options = [] } = {}) {
    const server = Object.assign(new Server(), { name, url: `http://127.0.0.1:${await freePort()}/` })
    writeFileSync(`${directory}/token`, TOKEN, { mode: 0o600 })
    server.#words = [
      ...pinfold, 'serve', '--json', '--data', name, '--admin-listen', new URL(server.url).host,
      '--cluster-listen', '127.0.0.1:0', '--pinning-listen', `127.0.0.1:${await freePort()}`, '--set', `retry.attempts=${attempts}`,
      ...(open ? [] : ['--set', 'admin.token-file=token']), ...options
    ]
    await server.restart()
    return server
  }

  async restart () {
    this.process = run(this.#words, `${this.name}.log`)
    const { value: ready } = await createInterface(this.process.stdout)[Symbol.asyncIterator]().next()
    ok(ready, readFileSync(`${directory}/${this.name}.log`, 'utf8'))
    this.addresses = JSON.parse(ready)
  }

  async kill () {
    this.process.kill('SIGKILL')
    await once(this.process, 'exit')
  }

  /** Asks as the operator; lists go, and streams come, as lines. */
  async ask (method, target, json) {
    const body = json && [json].flat().map(one => JSON.stringify(one)).join('\n')
    const answer = await fetch(`${this.url}v1/${target}`, { method, body, headers: { Authorization: `Bearer ${TOKEN}` } })
    const text = await answer.text()
    ok(answer.ok, text)
    const documents = text.split('\n').filter(Boolean).map(line => JSON.parse(line))
    return answer.headers.get('Content-Type') === 'application/json' ? documents[0] : documents
  }

  count = async filter => (await this.ask('GET', `pins/count?${filter}`)).count

  token = async (owner, right) => (await this.ask('POST', `owners/${owner}/tokens`, { label: NAMES[0], right })).token

  /** Speaks as an agent does, so that a script says what becomes of each pin. */
  beat = async (peer, ipfs) => {
    const send = confirmation => this.ask('PUT', `peers/${peer}`, {
      name: `rack-${peer}`, session: 's', agent_version: '0.1.0', checks_deletions: true, confirmation,
      ipfs: { up: true, free_bytes: 6e11, repo_bytes: 4e11, ...ipfs }
    })
    const { id, time } = (await send({})).confirmation
    return send({ id, synced: time })
  }

  async work (peer, state = () => 'pinned') {
    const items = await this.ask('GET', `peers/${peer}/work?max=1000`)
    await this.ask('POST', `peers/${peer}/acks`, items.map(({ cid, epoch, action }) => (
      { cid, epoch, state: action === 'pin' ? state(cid) : 'unpinned', error: state(cid) === 'failed' ? REASON : null, size_bytes: state(cid) === 'pinned' ? SIZE : 0 })))
  }

  /** Two peers, 64 pins of alice and 3 of bob; of each owner one has failed. */
  static async filled (options = [], { attempts } = {}) {
    const server = await Server.start({ attempts, options: ['--set', 'heartbeat=10m', ...options] })
    await server.beat('a')
    await server.beat('b', { free_bytes: 1e9 })
    const photos = Array.from({ length: 60 }, (_, n) => `photo-${n}.jpg`)
    for (const [owner, names] of [['alice', [...photos, ...NAMES]], ['bob', ['site', 'archive.tar', 'film']]]) {
      await server.ask('POST', 'owners', { name: owner, pins_max: 100_000 })
      await server.ask('POST', `owners/${owner}/bulk/pin`, names.map((name, n) => (
        { cid: cidOf(name), name, keyed: n % 2 === 0, tags: [n % 2 ? 'odd' : 'even'], metadata: { album: `${2020 + n % 4}`, note: 'two\nlines' } })))
    }
    const states = { [cidOf('photo-59.jpg')]: 'failed', [cidOf('archive.tar')]: 'failed', [cidOf('film')]: 'pinning' }
    for (const peer of ['a', 'b']) await server.work(peer, cid => states[cid] ?? 'pinned')
    return server
  }
}
