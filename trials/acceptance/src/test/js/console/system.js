// The System page of a real cluster with shards, a backup and a feed, behind a proxy that terminates TLS.

import { execFileSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { check, equal, eventually, ok, same } from '../shared/checks.mjs'
import { end, Tab } from './browser.js'
import { judgeWidths } from './judge.js'
import { directory, freePort, run, Server, TOKEN } from './server.js'

writeFileSync(`${directory}/cluster.yaml`, `
store: replicated
replicated: {name: n1, election-timeout: 3s, members: ["n1=127.0.0.1:${await freePort()}"]}
mongodb: {enabled: true, listen: "127.0.0.1:${await freePort()}"}
shards: {election-timeout: 3s}
backup: {to: archive}
feeds: {lake: {to: parquet, url: ./lake}}
`)
const server = await Server.start({ options: ['--config', 'cluster.yaml'] })
await eventually('the shards are ready', () => server.ask('GET', 'shards').catch(error => error), ({ shards }) => shards?.[0]?.leader)

const url = `https://127.0.0.1:${await freePort()}/`
execFileSync('openssl', ['req', '-x509', '-newkey', 'rsa:2048', '-nodes', '-subj', '/CN=127.0.0.1', '-keyout', 'tls.key', '-out', 'tls.crt'], { cwd: directory, stdio: 'ignore' })
writeFileSync(`${directory}/nginx.conf`, `
  daemon off; master_process off; pid nginx.pid; error_log stderr; events {}
  http {
    access_log off;
    ${['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map(kind => `${kind}_temp_path ${kind};`).join(' ')}
    server {
      listen ${new URL(url).host} ssl http2;
      ssl_certificate tls.crt;
      ssl_certificate_key tls.key;
      location / { proxy_pass ${server.url}; proxy_http_version 1.1; }
    }
  }`)
process.env.PATH += ':/usr/sbin'
run(['nginx', '-e', 'stderr', '-p', directory, '-c', 'nginx.conf'], 'nginx.log')
// Only a listener can present the untrusted certificate.
await eventually('nginx listens', () => fetch(url).catch(error => error.cause.code), code => /CERT/.test(code))

const tab = await Tab.open(url, TOKEN, { ignoreHTTPSErrors: true })

await check('a session over TLS has a secure cookie, and can make changes', async () => {
  same((await tab.context.cookies()).map(cookie => cookie.secure), [true])
  await tab.visit('owners')
  await tab.press('New owner')
  await tab.field('Name').fill('alice')
  await tab.confirm('New owner', 'Create')
  await tab.press('Edit')
  await tab.field('Pin limit').fill('7')
  await tab.confirm('Quota', 'Save')
  equal((await server.ask('GET', 'owners/alice')).pins_max, 7)
})

await check('each card shows what the API reports', async () => {
  await tab.visit('system')
  await tab.sees('Replicated', tab.card('Server'))
  await tab.sees('Leader', tab.card('Cluster members').locator('tbody tr', { hasText: 'n1' }))
  const { shards: [shard] } = await server.ask('GET', 'shards')
  await tab.sees(`${shard.id}: ${shard.slots}`, tab.card('Shards'))
  await tab.sees((await server.ask('GET', 'backup')).backup.to, tab.card('Backup'))
  await tab.sees('Streaming', tab.card('Change feeds').locator('tbody tr', { hasText: 'lake' }))
  ok(!/Shards|Change feeds/.test(await tab.card('Features not in use').innerText()))
  await judgeWidths(tab, 'cluster')
})

await end()
