// Small shared components. Template values are always rendered as text, never as markup.

import { html, render } from '../lit-html/lit-html.js'
import { ask, isOperator, may, path } from '../core/api.js'
import { link, sharesOrigin } from '../core/place.js'
import { date, distance, number, size, t, word } from '../core/text.js'

const SAID_MS = 8_000

/** Renders user-supplied text, isolating its writing direction from the surrounding text. */
export const text = value => html`<bdi>${value}</bdi>`

export const quiet = words => html`<p class="quiet">${words}</p>`

/** Renders an empty state with a link to the next step. */
export const next = (words, label, href) => html`<p class="quiet">${words} <a href=${href}>${label}</a></p>`

export const time = value => value ? html`<time datetime=${value} title=${value}>${date(value)}</time>` : '–'

export const ago = value => value ? html`<time datetime=${value} title=${date(value)}>${distance(value)}</time>` : '–'

export const badge = status => html`<span class="badge" data-status=${status}>${word('status', status)}</span>`

export const reason = error => error ? html`<bdi class="reason clamp" title=${error}>${error}</bdi>` : ''

export const copies = ({ replication_min: min, replication_max: max }) =>
  min < 0 ? t('copies.everywhere') : min === max ? number(min) : `${min}–${max}`

export const short = id => id.length > 20 ? `${id.slice(0, 10)}…${id.slice(-7)}` : id

export const pinLink = ({ cid, name }) => html`
  <a href=${link('pin', { cid })}>${name?.trim() ? html`<bdi class="clamp">${name}</bdi>` : ''}<code>${short(cid)}</code></a>`

export const ownerLink = name => name && isOperator() ? html`<a href=${link('owner', { name })}>${name}</a>` : name

/** An agent that has no name of its own uses its peer ID, which is too long to show. */
export const peerName = (id, name) => !name || /^\w{40,}$/.test(name) ? short(name || id) : name

const peerNames = new Map()

/** <pf-peer>: shows a peer's name, or its ID until the name has loaded. */
customElements.define('pf-peer', class extends HTMLElement {
  set peer (id) {
    const draw = name => this.title === id && render(text(peerName(id, name)), this)
    this.title = id
    draw()
    if (!peerNames.has(id)) peerNames.set(id, ask('GET', path`peers/${id}`))
    peerNames.get(id).then(peer => draw(peer.name), () => peerNames.delete(id))
  }
})

export function peerLink (id, name) {
  if (!id || !isOperator()) return id && short(id)
  return html`<a href=${link('peer', { id })}>${name ? text(peerName(id, name)) : html`<pf-peer .peer=${id}></pf-peer>`}</a>`
}

export const isOnline = peer => peer.alive && peer.ipfs.up

export const peerStatus = peer => [
  badge(!peer.alive ? 'silent' : peer.ipfs.up ? 'up' : 'daemon_down'),
  peer.mode === 'active' ? '' : [' ', badge(peer.mode)],
  peer.pool && peer.pool.health !== 'online' ? [' ', badge(`pool_${peer.pool.health}`)] : '',
  peer.space.full ? [' ', badge('full')] : ''
]

export const room = (used, free) => used >= 0 && free >= 0
  ? html`<progress aria-label=${t('used')} max=${used + free} value=${used}></progress> ${t('free', { size: size(free) })}`
  : t('free', { size: size(free) })

/** The space of a peer that is down cannot be used. */
export const peerRoom = peer => isOnline(peer) ? room(peer.ipfs.repo_bytes, peer.ipfs.free_bytes) : '–'

/** Renders an owner's stored bytes against its quota. */
export const stored = ({ bytes, bytes_max: max }) => max
  ? html`<progress aria-label=${t('used')} max=${max} value=${bytes}></progress> ${t('part.of', { part: size(bytes), whole: size(max) })}`
  : size(bytes)

/** Warns an owner who is near or at the egress quota. */
export const egressNotice = ({ egress_quota: level }) =>
  level === 'exceeded' ? html`<p class="notice">${t('egress.exceeded')}</p>` : level === 'warning' ? html`<p class="notice">${t('egress.warning')}</p>` : ''

/** Renders a link to content on the IPFS gateway, unless that content would run in the console's origin. */
export const gatewayLink = url => sharesOrigin(url) ? '' : html`<a href=${url} target="_blank" rel="noopener noreferrer">${t('gateway.open')}</a>`

export const heading = (title, ...actions) =>
  html`<div class="bar"><h1 tabindex="-1">${title}</h1>${actions}</div>`

export const card = (title, content, ...actions) =>
  html`<section class="card"><div class="bar"><h2>${title}</h2>${actions}</div>${content}</section>`

/** Renders a definition list, omitting entries without a value. */
export const facts = pairs => html`<dl>${pairs.filter(([, value]) => value || value === 0)
  .map(([name, value]) => html`<dt>${name}</dt><dd>${value}</dd>`)}</dl>`

export const chips = values => values.length ? values.map(value => html`<bdi class="chip">${value}</bdi> `) : ''

export const pairs = map => chips(Object.entries(map).map(([key, value]) => `${key}=${value}`))

/** Details that only locate a value in a request, or that the console's own text already explains. */
const TECHNICAL = ['place', 'parameter', 'header', 'field', 'needed', 'wanted', 'available']

function detail ([name, value]) {
  const words = name.replaceAll('_', ' ')
  return `${word('detail', name, words[0].toUpperCase() + words.slice(1))}: ${name.endsWith('_bytes') ? size(Number(value)) : value}.`
}

/** Renders an error: the translation of its code if there is one, otherwise the server's English message. */
export function trouble ({ code, message = '', details = {} }) {
  const more = Object.entries(details).filter(([name]) => !TECHNICAL.includes(name)).map(detail).join(' ')
  const sentence = message.replace(/^\p{Ll}(?=[\p{Ll}']* )/u, first => first.toUpperCase()).replace(/(?<=[^.?!])$/, '.')
  return html`${word('problem', code, html`<span lang="en">${sentence}</span>`)} ${more && text(more)}`
}

let saying

/** Shows the result of an action in a live region, which screen readers announce. */
export function say (words) {
  const place = document.querySelector('#said')
  render(html`<p>${words}</p>`, place)
  clearTimeout(saying)
  saying = setTimeout(() => render('', place), SAID_MS)
}

/** Renders a button if the caller has the permission. It ignores clicks while busy and reports failures. */
export function button (label, act, { right = 'read', kind = '' } = {}) {
  async function press ({ currentTarget: pressed }) {
    if (pressed.ariaDisabled) return
    pressed.ariaDisabled = true
    try {
      await act(pressed)
    } catch (problem) {
      say(trouble(problem))
    } finally {
      pressed.ariaDisabled = null
    }
  }
  return may(right) ? html`<button type="button" class=${kind} @click=${press}>${label}</button>` : ''
}

// navigator.clipboard is unavailable on pages served without TLS.
function copy (value, pressed) {
  const source = Object.assign(document.createElement('pre'), { className: 'unseen', textContent: value })
  pressed.after(source)
  getSelection().selectAllChildren(source)
  if (document.execCommand('copy')) say(t('copied'))
  source.remove()
}

export const copyable = value => html`<div class="copyable"><code>${value}</code>${button(t('copy'), pressed => copy(value, pressed))}</div>`

/** Renders a source file of an example. */
export const snippet = (name, source) => html`
  <figure class="snippet">
    <figcaption><code>${name}</code>${button(t('copy'), pressed => copy(source, pressed))}</figcaption>
    <pre class="source" tabindex="0" role="region" aria-label=${name}>${source}</pre>
  </figure>`

/** Renders a shortened CID as a button that copies all of it. */
export const cidButton = cid => html`<button type="button" class="cid" title=${cid} aria-label="${t('copy')} ${short(cid)}"
  @click=${event => copy(cid, event.currentTarget)}>${short(cid)}</button>`

/** The base URL of the API that serves the console, for use in example commands. */
export const address = () => new URL('.', location).href.replace(/\/$/, '')

const quoted = value => /^[\w@:/.,=-]+$/.test(value) ? value : `'${value.replaceAll("'", "'\\''")}'`

/** Template tag for a copyable shell command. Each value is quoted as one argument. */
export const command = (strings, ...values) => copyable(String.raw(strings, ...values.map(quoted)))

/** Renders the command that enrolls an agent with a join token. */
export const joinCommand = () => location.protocol === 'https:'
  ? command`pinfold agent --server ${address()} --join-token-file join.token --ca authority.pem`
  : command`pinfold agent --server ${address()} --join-token-file join.token`
