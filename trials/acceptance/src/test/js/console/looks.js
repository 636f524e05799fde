// Checks each page with axe-core and saves screenshots: three widths, both themes, both languages.

import { check, cidOf, equal } from '../shared/checks.mjs'
import { end, Tab } from './browser.js'
import { judge } from './judge.js'
import { NAMES, Server, TOKEN } from './server.js'

const server = await Server.filled(['--set', 'backup.to=archive', '--set', 'backup.content.to=content'])
await server.ask('POST', 'jobs', { action: 'change', filter: 'owner=alice&tag=even', change: { add_tags: [NAMES[0]] } })
await server.ask('POST', 'jobs', { action: 'change', filter: 'owner=bob', change: { replication_min: 9 } })
await server.ask('POST', 'tokens', { label: 'grafana', right: 'read' })
const hers = await server.token('alice')

const PLACES = {
  ...Object.fromEntries(['overview', 'pins', 'upload', 'import', 'work', 'jobs', 'owners', 'usage', 'webhooks', 'denylist', 'peers', 'fleet', 'tokens', 'system', 'events']
    .map(name => [name, name])),
  filters: 'pins?tags=odd&status=failed',
  pin: `pin?cid=${cidOf('archive.tar')}`,
  'long-name': `pin?cid=${cidOf(NAMES[3])}`,
  'no-gateway': `files?cid=${cidOf('site')}`,
  peer: 'peer?id=b',
  gateway: 'gateway?owner=alice',
  owner: 'owner?name=alice'
}

/** Answers that need ZFS and Cassandra; `ServerOnZfsTest` and `MoveResourceTest` have the real ones. */
const ANSWERS = {
  volumes: {
    pools: [{ name: 'tank', health: 'DEGRADED', used_bytes: 3e11, free_bytes: 7e11 }],
    datasets: [{ name: 'tank/pinfold/main', used_bytes: 1e10, free_bytes: 7e11 }],
    replicas: [{ name: 'cellar', as_of: null, failure: 'the host does not answer' }]
  },
  move: { from: 'embedded', to: 'cql', phase: 'ready', serving: 'embedded', paused: false, pins: 67, copied: 67, compared: 67, differing: 0, failure: null }
}

for (const [width, colorScheme, locale] of [[1280, 'light', 'en-US'], [768, 'dark', 'ru-RU'], [360, 'light', 'ru-RU']]) {
  const tab = await Tab.open(server.url, null, { viewport: { width, height: 800 }, colorScheme, locale })
  await tab.sees(locale === 'ru-RU' ? 'Войти' : 'Sign in')
  await judge(tab, `${width}-sign-in`)
  await tab.signIn(TOKEN)
  for (const [name, place] of Object.entries(PLACES)) {
    await tab.visit(place)
    equal(await tab.page.locator('main > .notice[role=alert]').count(), 0, `the module of ${name} must load`)
    await judge(tab, `${width}-${name}`)
  }
  await tab.visit(PLACES.pin)
  await tab.page.locator('article button').first().click()
  await judge(tab, `${width}-dialog`)
  for (const [target, json] of Object.entries(ANSWERS)) await tab.page.route(`**/v1/${target}`, route => route.fulfill({ json }))
  await tab.visit('system')
  await tab.sees('pinfold migrate switch')
  await judge(tab, `${width}-move-and-volumes`)
  await tab.page.locator('header .bar button').click()
  await tab.signIn(hers)
  await tab.visit('overview')
  await judge(tab, `${width}-of-an-owner`)
  await tab.context.close()
}

await check('language and theme are chosen, and kept', async () => {
  const tab = await Tab.open(server.url, TOKEN)
  await tab.visit('pins?owner=bob')
  await tab.field('Theme').selectOption('dark')
  await tab.field('Language').selectOption('ru')
  await tab.sees('3 пина')
  equal(await tab.page.evaluate(() => getComputedStyle(document.body).colorScheme), 'dark')
})

await end()
