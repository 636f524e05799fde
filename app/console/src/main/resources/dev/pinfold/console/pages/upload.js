import { html } from '../lit-html/lit-html.js'
import { may, query } from '../core/api.js'
import { link } from '../core/place.js'
import { t } from '../core/text.js'
import { card, cidButton, command, gatewayLink, heading, quiet, short, text } from '../parts/bits.js'
import { choice, field, form, submit } from '../parts/form.js'
import { live } from '../parts/live.js'
import { ownerField } from '../parts/owner-field.js'
import { table } from '../parts/table.js'
import { drop, Transfer } from '../parts/transfer.js'

const transfer = new Transfer({ busy: 'upload_running', stopped: t('upload.stopped') })

const report = ({ roots }) => card(t('upload.done'), [
  table(roots.map((root, id) => ({ ...root, id })), [
    [t('name'), ({ cid, file }) => html`<a href=${link('pin', { cid })}>${text(file || short(cid))}</a>`, 'wide'],
    ['CID', root => cidButton(root.cid), 'bare'],
    [t('gateway'), root => root.url ? gatewayLink(root.url) : '–']
  ]),
  roots.some(root => root.url) ? '' : quiet(t('gateway.none'))
])

function send ({ owner, name, format }, sent) {
  const files = [...sent.elements.file.files]
  const body = new FormData()
  for (const file of files) body.append('file', file)
  const options = { owner, name: name || (files.length === 1 ? files[0].name : ''), format: format === 'car' ? format : '', wrap: format === 'wrap' }
  return transfer.run(`uploads?${query(options)}`, body, report)
}

const uploadForm = owner => html`
  <section class="card" @dragover=${drop} @drop=${drop}>
    ${form(html`
      ${field('file', t('upload.files'), '', { type: 'file', required: true, multiple: true })}
      <div class="columns">
        ${choice('format', t('upload.format'), 'files', [['files', t('upload.each')], ['wrap', t('upload.wrap')], ['car', t('upload.car')]])}
        ${field('name', t('name'), '', { hint: t('upload.name') })}
        ${ownerField(owner, { hint: t('import.owner') })}
      </div>
      <div class="bar">${submit(t('upload.run'))}</div>`, send)}
  </section>`

const disabled = () => card(t('upload.off'), [quiet(t('upload.how')), command`pinfold serve --set ipfs.add-api=http://127.0.0.1:5001`])

export default ({ owner }) => html`
  ${heading(t('upload'))}
  ${may('pin') ? live('uploads', ({ enabled }) => enabled ? uploadForm(owner) : disabled(), { seconds: 300 }) : quiet(t('problem.right_missing'))}
  ${transfer.status}
  ${card(t('upload.commands'), command`pinfold add --wait PATH`)}`
