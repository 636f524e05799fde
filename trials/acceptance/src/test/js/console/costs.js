// Measures the server's CPU time for each page, with 1,000 owners and 10^5 pins, and with ten times both.

import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { check, cidOf, eventually, ok } from '../shared/checks.mjs'
import { end, Tab } from './browser.js'
import { Server, TOKEN } from './server.js'

const PINS_PER_OWNER = 100
const CONCURRENCY = 16
const ROUNDS = 3
const ROUND_MS = 150
const RATIO_MAX = 2

const OWNERS_PAGES = ['overview', 'pins', 'pins?q=file-7', 'pins?status=failed', 'upload', 'tracking', 'jobs', 'usage', 'gateway', 'connect', 'tokens', 'webhooks', `pin?cid=${cidOf('0 0')}`]
const OPERATORS_PAGES = ['overview', 'pins', 'pins?owner=owner-0', 'health', 'upload', 'tracking', 'import', 'jobs', 'owners', 'owner?name=owner-0', 'usage', 'usage?owner=owner-0',
  'gateway?owner=owner-0', 'peers', 'peer?id=a', 'fleet', 'work', 'system', 'tokens', 'webhooks', 'denylist', 'events', 'events?owner=owner-0', `pin?cid=${cidOf('0 0')}`]

async function filled (owners) {
  const server = await Server.start({ name: `owners-${owners}`, options: ['--set', 'heartbeat=10m'] })
  await server.beat('a')
  let next = 0
  await Promise.all(Array.from({ length: CONCURRENCY }, async () => {
    for (let number; (number = next++) < owners;) {
      await server.ask('POST', 'owners', { name: `owner-${number}` })
      const token = await server.token(`owner-${number}`)
      if (!number) server.ownersToken = token
      await server.ask('POST', `owners/owner-${number}/bulk/pin`, Array.from({ length: PINS_PER_OWNER }, (_, n) => ({ cid: cidOf(`${number} ${n}`), name: `file-${n}` })))
    }
  }))
  await eventually('health is counted', () => server.ask('GET', 'overview'), ({ health }) => health.current)
  return server
}

/** Sums the threads that serve requests. Compilers, collectors and the database's own threads work for no page. */
function cpuNanos ({ process: { pid } }) {
  return readdirSync(`/proc/${pid}/task`).reduce((sum, task) => {
    try {
      const isServing = !/^(C[12] Comp|G1 |GC |VM |rocksdb|housekeep)/.test(readFileSync(`/proc/${pid}/task/${task}/comm`, 'utf8'))
      return sum + (isServing ? Number(readFileSync(`/proc/${pid}/task/${task}/schedstat`, 'utf8').split(' ')[0]) : 0)
    } catch (error) {
      // The thread has ended.
      if (error.code === 'ENOENT' || error.code === 'ESRCH') return sum
      throw error
    }
  }, 0)
}

/** Returns the API requests with which a browser loads each page. */
async function requestsOf (server, token, places) {
  const tab = await Tab.open(server.url, token)
  await tab.visit('no-such-page')
  const targets = new Map()
  for (const place of places) {
    const urls = new Set()
    const record = request => request.url().includes('/v1/') && urls.add(request.url())
    tab.page.on('request', record)
    await tab.visit(place)
    tab.page.off('request', record)
    targets.set(place, [...urls])
  }
  await tab.context.close()
  return targets
}

async function microsPerLoad (server, token, urls) {
  const before = cpuNanos(server)
  let loads = 0
  for (const start = Date.now(); loads < 5 || Date.now() - start < ROUND_MS; loads++) {
    for (const url of urls) await (await fetch(url, { headers: { Authorization: `Bearer ${token}` } })).arrayBuffer()
  }
  return (cpuNanos(server) - before) / loads / 1000
}

const servers = [await filled(1_000), await filled(10_000)]
const rows = []
for (const [who, places, tokenOf] of [['operator', OPERATORS_PAGES, () => TOKEN], ['owner', OWNERS_PAGES, server => server.ownersToken]]) {
  const targets = []
  for (const server of servers) targets.push(await requestsOf(server, tokenOf(server), places))
  for (const place of places.filter(one => targets[1].get(one).length)) {
    const best = [Infinity, Infinity]
    // Further rounds tell a page that grows from one that was disturbed.
    for (let round = 0; round < ROUNDS || (round < 5 * ROUNDS && best[1] > RATIO_MAX * best[0]); round++) {
      for (const [n, server] of servers.entries()) best[n] = Math.min(best[n], await microsPerLoad(server, tokenOf(server), targets[n].get(place)))
    }
    rows.push({ page: `${who} ${place}`, small: Math.round(best[0]), large: Math.round(best[1]), ratio: Number((best[1] / best[0]).toFixed(2)) })
  }
}
writeFileSync('page-costs.json', rows.map(row => JSON.stringify(row)).join('\n'))

await check('every page was measured', () => ok(rows.length > 30 && rows.every(row => row.small > 0 && row.large > 0)))

await end()
