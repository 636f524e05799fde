// The application frame: session, navigation and routing.

import { html, render } from './lit-html/lit-html.js'
import { identify, isOperator, kept, session, signOut } from './core/api.js'
import { here, link } from './core/place.js'
import { language, LANGUAGES, t, word } from './core/text.js'
import { button, heading, trouble } from './parts/bits.js'
import { choice } from './parts/form.js'
import signInPage from './pages/sign-in.js'

/** Each page is a module in pages/. A page that is `under` another has no menu entry. */
const PAGES = new Map(Object.entries({
  overview: { ofOwners: true },
  pins: { ofOwners: true },
  pin: { ofOwners: true, under: 'pins' },
  health: { under: 'pins' },
  upload: { ofOwners: true },
  import: {},
  work: {},
  jobs: { ofOwners: true },
  owners: {},
  owner: { under: 'owners' },
  gateway: { ofOwners: true, under: 'owners' },
  usage: { ofOwners: true },
  webhooks: { ofOwners: true },
  webhook: { ofOwners: true, under: 'webhooks' },
  denylist: {},
  peers: {},
  peer: { under: 'peers' },
  fleet: {},
  tokens: {},
  system: {},
  events: {}
}))

const AGAIN_MS = 3_000

const isOffered = name => session() && PAGES.has(name) && (isOperator() || PAGES.get(name).ofOwners)

function prefer ({ target: { name, value } }) {
  kept.set(name, value)
  if (name === 'language') location.reload()
  else document.documentElement.dataset.theme = value
}

const toHeading = () => document.querySelector('h1').focus()

const menu = page => [...PAGES].filter(([name, { under }]) => !under && isOffered(name)).map(([name]) =>
  html`<a href=${link(name)} aria-current=${[page, PAGES.get(page)?.under].includes(name) && 'page'}>${t(name)}</a>`)

const frame = (page, main) => html`
  <header>
    <button class="skip" @click=${toHeading}>${t('skip')}</button>
    <a class="brand" href="#/"><img src="console/icon.svg" alt="" width="28" height="28">Pinfold</a>
    <nav aria-label=${t('menu')}>${menu(page)}</nav>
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
  // On narrow screens the menu scrolls sideways.
  const current = document.querySelector('header [aria-current=page]')
  current?.parentElement.scrollTo(current.offsetLeft - (innerWidth - current.offsetWidth) / 2, 0)
  document.title = `${title} · Pinfold`
}

const away = problem => html`
  ${heading('Pinfold')}
  <p class="notice" role="alert">${trouble(problem)}</p>
  <p><button @click=${() => location.reload()}>${t('reload')}</button></p>`

let turn = 0

async function show () {
  const mine = ++turn
  const { page, values } = here()
  if (!session()) {
    draw(page, t('sign.in'), signInPage())
    document.querySelector('input').focus()
  } else if (!isOffered(page)) {
    draw(page, t('no.page'), heading(t('no.page')))
  } else {
    const view = await import(`./pages/${page}.js`).then(module => module.default, () => () => away({ code: 'no_answer' }))
    if (mine !== turn) return
    draw(page, t(page), view(values))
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
