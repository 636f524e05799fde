// Failures: a server that returns errors, stalls or is down, and a cluster that loses its leader.

import { check, equal, eventually } from '../shared/checks.mjs'
import { end, Tab } from './browser.js'
import { freePort, Server, TOKEN } from './server.js'

const server = await Server.filled()
const tab = await Tab.open(server.url, TOKEN)

await check('a part that fails shows what it knew, with its age, and the others go on', async () => {
  await tab.sees('rack-a', tab.card('Peers'))
  await tab.page.route(/v1\/peers\?/, route => route.fulfill({ status: 502, contentType: 'text/html', body: '<h1>Bad Gateway</h1>' }))
  await tab.sees(/HTTP: 502.*Last updated \d+ seconds ago/, tab.card('Peers'))
  await tab.sees('rack-a', tab.card('Peers'))
  await server.beat('a', { up: false, error: 'connection refused' })
  await tab.sees('connection refused', tab.card('Alerts'))
  equal(await tab.page.locator('.notice').count(), 1)
  await tab.page.unrouteAll()
  await tab.sees('IPFS is down', tab.card('Peers'))
  await server.beat('a')
  await tab.row('archive.tar').getByRole('button', { name: 'Retry' }).waitFor()
})

await check('a server that stands still', async () => {
  server.process.kill('SIGSTOP')
  await tab.sees('responding slowly', tab.card('Failures'))
  await tab.sees('archive.tar')
  server.process.kill('SIGCONT')
  await tab.misses('responding slowly')
})

await check('a server that is killed, and comes back with the session', async () => {
  await server.kill()
  await tab.sees('is not responding', tab.card('Failures'))
  await tab.press('Retry', tab.row('archive.tar'))
  await tab.sees('No response from the server.')
  await tab.page.screenshot({ path: 'pictures/away.png' })
  await server.restart()
  await tab.misses('The server is not responding')
  await tab.press('Retry', tab.row('archive.tar'))
  await tab.misses('archive.tar')
})

await check('a page that could not be loaded is loaded again', async () => {
  await tab.page.route(/pages\/jobs\.js/, route => route.abort(), { times: 1 })
  await tab.follow('Jobs')
  await tab.press('Reload')
  await tab.sees('No jobs.')
})
await tab.context.close()
await server.kill()

const names = ['one', 'two', 'three']
const cluster = (await Promise.all(names.map(async name => `${name}=127.0.0.1:${await freePort()}`))).join()
const members = await Promise.all(names.map(name =>
  Server.start({ name, options: ['--store', 'replicated', '--cluster', cluster, '--member', name] })))
const { leader } = await eventually('members have a leader', () => members[0].ask('GET', 'cluster'),
  status => status.members.map(member => member.state).sort().join() === 'follower,follower,leader')

await check('a session on a follower outlasts the leader, and members are seen without one', async () => {
  const [mine, other] = members.filter(member => member.name !== leader)
  const follower = await Tab.open(mine.url, TOKEN)
  await follower.follow('System')
  await follower.sees('Leader', follower.row(leader))
  await members.find(member => member.name === leader).kill()
  await follower.sees('Unreachable', follower.row(leader))
  await follower.sees('Cluster members', follower.card('Alerts'))
  await other.kill()
  await follower.page.reload()
  await follower.sees('Unreachable', follower.row(other.name).first())
  await follower.sees('cannot reach a cluster leader', follower.card('Backup'))
  await follower.page.screenshot({ path: 'pictures/members.png' })
})

await end()
