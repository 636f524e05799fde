// A complete service: a server with a gateway and a real IPFS daemon. The Java test describes the daemons in `fixtures.json`.

import { execFile } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { promisify } from 'node:util'
import { eventually } from '../shared/checks.mjs'
import { directory, freePort, Server } from './server.js'

export const fixtures = JSON.parse(readFileSync(`${directory}/fixtures.json`))

/** Runs a program without input, and returns its output. */
export async function execute (program, words, env) {
  const running = promisify(execFile)(program, words, { cwd: directory, env: { ...process.env, ...env }, timeout: 120_000, maxBuffer: 2 ** 26 })
  running.child.stdin.end()
  return (await running).stdout
}

/** Runs a command on the service's daemon. */
export const ipfs = (...words) => execute(fixtures.ipfs, words, { IPFS_PATH: fixtures.repository })

export const gatewayReady = server =>
  eventually('the gateway can read from the daemon', () => server.ask('GET', 'peer-gateways'), ({ peers }) => peers[0]?.state === 'ready')

/** Starts the server, and creates the owner alice. */
export async function startService (settings = []) {
  const port = await freePort()
  const gateway = `http://localhost:${port}`
  const all = [`gateway.listen=127.0.0.1:${port}`, `ipfs.gateway-url=${gateway}`, 'gateway.domains=localhost', ...settings]
  const server = await Server.start({ options: ['--ipfs', fixtures.api, ...all.flatMap(setting => ['--set', setting])] })
  await server.ask('POST', 'owners', { name: 'alice', bytes_max: 2 ** 30, pins_max: 1000 })
  await gatewayReady(server)
  return { server, gateway, isGateway: url => new RegExp(`^http://(\\w+\\.ipfs\\.)?localhost:${port}/`).test(url) }
}

/** A picture of 64 by 48 pixels. Its script must never run. */
export const PICTURE = '<svg xmlns="http://www.w3.org/2000/svg" width="64" height="48"><script>alert("svg")</script><circle cx="32" cy="24" r="20" fill="teal"/></svg>'
