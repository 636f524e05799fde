// The application frame: session, navigation and routing.

import { html, nothing, render } from './lit-html/lit-html.js'
import { abandoned, identify, isOperator, kept, session, signOut } from './core/api.js'
import { here, link } from './core/place.js'
import { language, LANGUAGES, t, word } from './core/text.js'
import { button, heading, trouble } from './parts/bits.js'
import { choice } from './parts/form.js'
import signInPage from './pages/sign-in.js'

/**
 * Each page is a module in pages/. `operator` and `owner` name its menu group for those who may open it. A page that is
 * `under` another has no entry in the menu where its group is empty.
 */
const PAGES = new Map(Object.entries({
  overview: { operator: '', owner: '' },
  pins: { operator: 'content', owner: 'content' },
  pin: { operator: '', owner: '', under: 'pins' },
  files: { operator: '', owner: '', under: 'pins' },
  health: { operator: '', under: 'pins' },
  upload: { operator: 'content', owner: 'content' },
  tracking: { operator: 'content', owner: 'content' },
  tracked: { operator: '', owner: '', under: 'tracking' },
  import: { operator: 'content' },
  jobs: { operator: 'content', owner: 'content' },
  owners: { operator: 'customers' },
  owner: { operator: '', under: 'owners' },
  usage: { operator: 'customers', owner: 'account' },
  gateway: { operator: '', owner: 'account', under: 'owners' },
  peers: { operator: 'storage' },
  peer: { operator: '', under: 'peers' },
  fleet: { operator: 'storage' },
  work: { operator: 'storage' },
  system: { operator: 'server' },
  connect: { owner: 'developers' },
  tokens: { operator: 'server', owner: 'developers' },
  webhooks: { operator: 'customers', owner: 'developers' },
  webhook: { operator: '', owner: '', under: 'webhooks' },
  denylist: { operator: 'server' },
  events: { operator: 'server' }
}))

const AGAIN_MS = 3_000

const groupOf = name => PAGES.get(name)?.[isOperator() ? 'operator' : 'owner']

const isOffered = name => session() && groupOf(name) !== undefined

function prefer ({ target: { name, value } }) {
  kept.set(name, value)
  if (name === 'language') location.reload()
  else document.documentElement.dataset.theme = value
}

const toHeading = () => document.querySelector('h1').focus()

function menu (page) {
  const entries = [...PAGES].filter(([name, { under }]) => isOffered(name) && (groupOf(name) || !under)).map(([name]) => name)
  const current = entries.includes(page) ? page : PAGES.get(page)?.under
  return [...Map.groupBy(entries, groupOf)].map(([group, names]) => html`
    <div role=${group ? 'group' : nothing} aria-label=${word('menu', group, nothing)}>
      ${group && html`<small aria-hidden="true">${word('menu', group)}</small>`}
      ${names.map(name => html`<a href=${link(name)} aria-current=${name === current && 'page'}>${t(name)}</a>`)}
    </div>`)
}

/** On a narrow screen, the menu is hidden behind a button. */
const expand = isOpen => document.querySelector('.toggle')?.setAttribute('aria-expanded', isOpen)

const frame = (page, main) => html`
  <header>
    <button class="skip" @click=${toHeading}>${t('skip')}</button>
    <a class="brand" href="#/"><img src="console/icon.svg" alt="" width="28" height="28">Pinfold</a>
    ${session() && html`
      <button class="toggle" aria-expanded="false" @click=${({ target }) => expand(target.ariaExpanded === 'false')}>${t('menu')}</button>
      <nav aria-label=${t('menu')} @click=${() => expand(false)}>${menu(page)}</nav>`}
    ${session()?.key && html`<div class="bar"><span class="quiet">${session().caller}</span>${button(t('sign.out'), signOut)}</div>`}
  </header>
  ${main}
  <footer class="bar" @change=${prefer}>
    ${choice('language', t('language'), language, Object.entries(LANGUAGES))}
    ${choice('theme', t('theme'), kept.get('theme'), ['auto', 'light', 'dark'].map(theme => [theme, word('theme', theme)]))}
    <a href="openapi.yaml">API</a>
  </footer>
  <div id="said" role="status"></div>`

/** Renders a page from scratch, reusing no elements of the previous page. */
function draw (page, title, content) {
  for (const dialog of document.querySelectorAll('dialog')) dialog.close()
  const main = document.createElement('main')
  render(content, main)
  render(frame(page, main), document.body)
  document.title = `${title} · Pinfold`
}

const away = problem => html`
  ${heading('Pinfold')}
  <p class="notice" role="alert">${trouble(problem)}</p>
  <p><button @click=${() => location.reload()}>${t('reload')}</button></p>`

let turn = 0

/** The key of the session whose data this document may contain. */
let shownKey

/** Discards all that a session has left in this tab: its transfers, the address, and every module's state. */
async function forgetSession () {
  removeEventListener('hashchange', show)
  removeEventListener('session', show)
  document.body.hidden = true
  const stopping = []
  dispatchEvent(new CustomEvent('signout', { detail: stopping }))
  const discarding = Promise.allSettled(stopping).then(() =>
    Promise.allSettled(abandoned.map(async upload => (await import('./core/tus.js')).discard(upload))))
  await Promise.race([discarding, new Promise(resolve => setTimeout(resolve, AGAIN_MS))])
  history.replaceState(null, '', location.pathname)
  location.reload()
}

async function show () {
  const mine = ++turn
  if (shownKey && shownKey !== session()?.key) return forgetSession()
  shownKey = session()?.key
  // The suspension may have been lifted.
  if (session()?.suspended) start()
  const { page, values } = here()
  if (!session()) {
    draw(page, t('sign.in'), signInPage())
    document.querySelector('input').focus()
  } else if (!isOffered(page)) {
    draw(page, t('no.page'), heading(t('no.page')))
  } else {
    const view = await import(`./pages/${page}.js`).then(module => module.default, () => () => away({ code: 'no_answer' }))
    if (mine !== turn) return
    const content = await view(values)
    if (mine !== turn) return
    draw(page, t(page), content)
    if (mine > 1) toHeading()
  }
}

async function start () {
  try {
    await identify()
    if (!turn) show()
  } catch (problem) {
    if (!turn) draw('', t('problem.no_answer'), away(problem))
    setTimeout(start, AGAIN_MS)
  }
}

document.documentElement.lang = language
document.documentElement.dataset.theme = kept.get('theme') ?? 'auto'
addEventListener('hashchange', show)
addEventListener('session', show)
// Another tab has signed in or out.
addEventListener('storage', event => event.key === `${location.pathname}session` && show())
if (session()) show()
start()
