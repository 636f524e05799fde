import { html } from '../lit-html/lit-html.js'
import { ask, isOperator, may, Problem, query, send, session } from '../core/api.js'
import { link } from '../core/place.js'
import { size, t } from '../core/text.js'
import { cancel, discard, unfinished, upload } from '../core/tus.js'
import { ago, button, card, cidButton, command, gatewayLink, heading, pinLink, quiet, short, text, trouble } from '../parts/bits.js'
import { FileChooser } from '../parts/file-chooser.js'
import { choice, dialog, field, form, submit, tick } from '../parts/form.js'
import { live } from '../parts/live.js'
import { ownerField } from '../parts/owner-field.js'
import { actions, table } from '../parts/table.js'
import { Transfer } from '../parts/transfer.js'

const transfer = new Transfer({ busy: 'upload_running', stop: t('cancel'), stopped: t('upload.stopped') })

const NAMES_SHOWN = 10
const CIDS_MAX = 100

const report = ({ roots, earlier }) => card(t('upload.done'), [
  earlier.map(({ cid, name }) => html`<p class="notice">${t('upload.repeated')} ${pinLink({ cid, name })}</p>`),
  table(roots.map((root, id) => ({ ...root, id })), [
    [t('name'), ({ cid, file }) => html`<a href=${link('pin', { cid })}>${text(file || short(cid))}</a>`, 'wide'],
    ['CID', root => cidButton(root.cid), 'bare'],
    roots.some(root => root.url) && [t('gateway'), ({ cid, url }) => html`<div class="bar"><a href=${link('files', { cid })}>${t('files.browse')}</a>${gatewayLink(url)}</div>`, 'bare']
  ]),
  roots.some(root => root.url) ? '' : quiet(t('gateway.none'))
])

/** Screen readers announce changes of the status, so the counter, which changes constantly, is hidden from them. */
const details = (label, { sent, total, problem }) => html`
  <p class="quiet" aria-hidden="true">${text(label)}: ${t('part.of', { part: size(sent), whole: size(total) })}</p>
  ${problem
    ? html`<p class="notice">${t('upload.interrupted')} ${problem.message ? trouble(problem) : ''}</p>`
    : sent === total ? quiet(t('upload.finishing')) : ''}`

/** Returns the files to upload, or undefined if the user cancels. Hidden ones are left out unless the user includes them. */
async function withoutHidden (files) {
  const hiddenPart = ({ path }) => path.match(/^(.*?\/)??\.[^/]*/)?.[0]
  const hidden = [...new Set(files.map(hiddenPart).filter(Boolean))].sort()
  let chosen = hidden.length ? undefined : files
  if (hidden.length) {
    await dialog(t('upload.hidden'), html`
      <p>${t('upload.hidden.about')}</p>
      <ul>${hidden.slice(0, NAMES_SHOWN).map(name => html`<li>${text(name)}</li>`)}</ul>
      ${hidden.length > NAMES_SHOWN ? quiet(t('more', { count: hidden.length - NAMES_SHOWN })) : ''}
      ${tick('hidden', t('upload.hidden.include'))}`, {
      label: t('continue'),
      act (typed) {
        chosen = typed.hidden ? files : files.filter(file => !hiddenPart(file))
      }
    })
  }
  return chosen
}

/** Returns the pins of an upload's roots that existed before the upload started, by the server's clock. */
async function earlierPins (roots, owner, started) {
  const cid = roots.slice(0, CIDS_MAX).map(root => root.cid).join()
  // The upload has succeeded even if this notice cannot be read.
  const page = await ask('GET', `pins?${query({ owner: owner || '*', cid, before: started, limit: NAMES_SHOWN })}`).catch(() => ({ pins: [] }))
  return page.pins.filter(pin => pin.keyed)
}

async function start (chooser, { owner, name, format }) {
  const { files: all, label, roots } = chooser
  const files = await withoutHidden(all)
  if (!files) return
  if (!files.length) throw new Problem(0, { code: 'no_files' })
  const parameters = query({ owner, name: name || (roots.length === 1 ? roots[0] : ''), format: format === 'car' ? format : '', wrap: format === 'wrap' })
  const started = new Date((await send('GET', 'uploads')).getResponseHeader('Date') ?? Date.now()).toISOString()
  return transfer.run(async (signal, progress) => {
    drawUnfinished()
    const result = await upload({ label, parameters, files }, signal, state => progress(state.sent / state.total, details(label, state)))
    if (chooser.files === all) chooser.choose([])
    return { ...result, earlier: await earlierPins(result.roots, owner, started) }
  }, report)
}

const uploadForm = (chooser, owner) => form(html`
  ${chooser.view()}
  <div class="columns">
    ${choice('format', t('upload.format'), 'files', [['files', t('upload.each')], ['wrap', t('upload.wrap')], ['car', t('upload.car')]])}
    ${field('name', t('name'), '', { hint: t('upload.name') })}
    ${ownerField(owner, { hint: t('import.owner') })}
  </div>
  <div class="bar">${submit(t('upload.run'))}</div>`, typed => start(chooser, typed), 'card')

const drawUnfinished = () => dispatchEvent(new Event('changed'))

/** This browser also knows the uploads that an operator has started for other owners. */
function unfinishedCard ({ uploads: listed }) {
  const own = unfinished()
  const others = listed.filter(({ id }) => !own.some(({ target }) => target.includes(id)))
  const uploads = [...own, ...others.map(one => ({ id: one.id, label: one.name || one.id, total: one.reserved_bytes, created: one.created_at }))]
  return uploads.length && !transfer.isRunning
    ? card(t('upload.unfinished'), [quiet(t('upload.continue')), table(uploads, [
      [t('name'), one => text(one.label), 'wide'],
      [t('size'), one => size(one.total), 'figure'],
      [t('created'), one => ago(one.created)],
      actions(one => button(t('upload.discard'), () => one.target ? discard(one).then(drawUnfinished) : cancel(one)))
    ])])
    : ''
}

const disabled = () => card(t('upload.off'), [quiet(t('upload.how')), isOperator() ? command`pinfold serve --set ipfs.add-api=http://127.0.0.1:5001` : ''])

export default ({ owner }) => {
  const chooser = new FileChooser()
  return html`
    ${heading(t('upload'), isOperator() ? '' : html`<a href=${link('connect')}>${t('upload.api')}</a>`)}
    ${may('pin') ? live('uploads', ({ enabled }) => enabled ? uploadForm(chooser, owner) : disabled(), { seconds: 300 }) : quiet(session().suspended ? t('problem.owner_suspended') : t('problem.right_missing'))}
    ${transfer.status}
    ${may('pin') ? live('unfinished-uploads', unfinishedCard, { seconds: 30 }) : ''}
    ${isOperator() ? card(t('upload.commands'), command`pinfold add --wait PATH`) : ''}`
}
