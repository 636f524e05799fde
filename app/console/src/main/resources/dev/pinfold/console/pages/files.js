// Browses a pin through the gateway. Content appears only as an image, audio, video or plain text, so none of it can run.

import { html, render } from '../lit-html/lit-html.js'
import { ask, isOperator, path as route, Problem } from '../core/api.js'
import { Content } from '../core/gateway.js'
import { link, sharesOrigin } from '../core/place.js'
import { date, size, t } from '../core/text.js'
import { cidText, resolve } from '../core/unixfs.js'
import { button, card, cidButton, command, facts, heading, quiet, short, text, trouble } from '../parts/bits.js'
import { kindMark, loadKinds } from '../parts/kinds.js'
import { sharing } from '../parts/sharing.js'
import { sortable } from '../parts/table.js'

const LISTING_BYTES_MAX = 4 * 2 ** 20
const TEXT_BYTES_MAX = 64 * 2 ** 10
const IMAGE_BYTES_MAX = 20 * 2 ** 20

const place = (cid, segments) => link('files', { cid, path: segments.join('/') })

const breadcrumbs = (cid, segments) => html`
  <nav class="crumbs" aria-label=${t('files.path')}>${[short(cid), ...segments].map((name, depth) => depth < segments.length
    ? html`<a href=${place(cid, segments.slice(0, depth))}>${text(name)}</a><span aria-hidden="true">/</span>`
    : html`<b>${text(name)}</b>`)}</nav>`

/** A path cannot express these names. */
const isReachable = name => !/^\.{0,2}$|\//.test(name)

/** A raw block is always a file. */
const readKinds = (content, entries) => async cids => Object.fromEntries(await Promise.all(entries.filter(({ cid }) => cids.includes(cid)).map(async ({ cid, name }) =>
  [cid, !cid.startsWith('bafk') && await content.hasDirectory(name) ? 'directory' : 'file'])))

function listing (content, { entries, isComplete }, root, segments) {
  const rows = entries.toSorted((a, b) => a.name < b.name ? -1 : 1).map((entry, id) => ({ ...entry, id }))
  const element = document.createElement('div')
  const nameCell = ({ name, cid }) => [kindMark(cidText(cid)), isReachable(name)
    ? html`<a class="clamp" dir="auto" href=${place(root, [...segments, name])}>${name}</a>`
    : text(name)]
  function onShown (shown) {
    const reachable = shown.filter(({ name }) => isReachable(name)).map(({ name, cid }) => ({ name, cid: cidText(cid) }))
    loadKinds(reachable.map(({ cid }) => cid), readKinds(content, reachable), draw)
  }
  const draw = () => render(sortable(rows, [
    [t('name'), nameCell, 'wide named', ['name', entry => entry.name]],
    ['CID', entry => cidButton(cidText(entry.cid)), 'bare'],
    [t('size'), entry => size(entry.size), 'figure bare', ['size', entry => entry.size]]
  ], t('files.empty'), undefined, { onShown }), element)
  draw()
  return [isComplete ? '' : html`<p class="notice">${t('files.partial', { count: entries.length })}</p>`, element]
}

function unplayable ({ target }) {
  target.hidden = true
  target.nextElementSibling.hidden = false
}

/** An excerpt may end within a character. */
const isText = bytes => !/[\0-\b\uFFFD]/.test(new TextDecoder().decode(bytes, { stream: true }))

async function preview (content, type, length, name) {
  const fallback = html`<p class="quiet" hidden>${t('files.unplayable')}</p>`
  if (type.startsWith('image/') && length <= IMAGE_BYTES_MAX) {
    return html`<img class="preview" crossorigin="anonymous" src=${content.source} alt=${name} @error=${unplayable}>${fallback}`
  }
  if (type.startsWith('video/')) {
    return html`<video class="preview" crossorigin="anonymous" controls preload="metadata" src=${content.source} @error=${unplayable}></video>${fallback}`
  }
  if (type.startsWith('audio/')) {
    return html`<audio crossorigin="anonymous" controls preload="metadata" src=${content.source} @error=${unplayable}></audio>${fallback}`
  }
  if (!length || type.startsWith('image/')) return quiet(t('files.no_preview'))
  const { bytes } = await content.read(TEXT_BYTES_MAX, { headers: { Range: `bytes=0-${Math.min(length, TEXT_BYTES_MAX) - 1}` } })
  // Many text files have a media type outside text/.
  if (!type.startsWith('text/') && !isText(bytes)) return quiet(t('files.no_preview'))
  return html`
    <pre class="source" tabindex="0" role="region" aria-label=${name}>${new TextDecoder().decode(bytes)}</pre>
    ${length > bytes.length ? quiet(t('files.excerpt', { size: size(bytes.length) })) : ''}`
}

async function file (content, node, name) {
  const { headers } = await content.read(0, { method: 'HEAD' })
  const type = headers.get('Content-Type')?.split(';')[0] ?? ''
  const length = Number(headers.get('Content-Length') ?? NaN)
  return [facts([['CID', cidButton(cidText(node.cid))], [t('size'), size(length)], [t('files.type'), type]]), await preview(content, type, length, name)]
}

const noGateway = () => card(t('files.off'), isOperator()
  ? [quiet(t('files.off.operator')), command`pinfold serve --set gateway.listen=127.0.0.1:8081 --set ipfs.gateway-url=http://127.0.0.1:8081`]
  : quiet(t('files.off.owner')))

async function view (cid, segments) {
  const { gateway_url: gateway } = await ask('GET', 'uploads')
  if (!gateway) return noGateway()
  if (sharesOrigin(gateway)) throw new Problem(0, { code: 'gateway_same_origin' })
  if (!segments.every(isReachable)) throw new Problem(0, { code: 'invalid_path' })
  const content = await Content.open(gateway, cid, segments)
  // Selects the blocks along the path, and then all shards of a directory or the first block of a file.
  const { bytes } = await content.read(LISTING_BYTES_MAX, { parameters: { format: 'car', 'dag-scope': 'entity', 'entity-bytes': '0:0' } })
  const node = resolve(bytes, content.root, segments)
  const isDirectory = node.kind === 'directory'
  const name = segments.at(-1) ?? (await ask('GET', route`pins/${cid}`)).requests.find(request => request.name)?.name ?? ''
  return html`
    <section class="card ${isDirectory ? 'dense' : ''}">
      <div class="bar"><h2>${isDirectory ? t('files.count', { count: node.entries.length }) : t('files.preview')}</h2>${sharing(content, name, isDirectory)}</div>
      ${isDirectory ? listing(content, node, cid, segments) : node.kind === 'file' ? await file(content, node, name || cid) : quiet(t('files.other'))}
      ${content.expires ? quiet(t('files.signed', { time: date(content.expires) })) : ''}
    </section>`
}

export default ({ cid = '', path = '' }) => {
  const segments = path.split('/').filter(Boolean)
  const body = document.createElement('div')
  // Unlike other sections, this one is not polled: content never changes, and each read counts as egress.
  async function load () {
    body.ariaBusy = true
    render(quiet(t('live.loading')), body)
    render(await view(cid, segments).catch(problem =>
      html`<div class="notice bar" role="alert"><span>${trouble(problem)}</span>${button(t('action.retry'), load)}</div>`), body)
    body.ariaBusy = null
  }
  load()
  return [heading(t('files'), html`<a href=${link('pin', { cid })}>${t('files.pin')}</a>`), breadcrumbs(cid, segments), body]
}
