import { html } from '../lit-html/lit-html.js'
import { ask, may, Problem, query } from '../core/api.js'
import { link } from '../core/place.js'
import { number, t } from '../core/text.js'
import { card, chips, command, facts, heading, pairs, quiet, trouble } from '../parts/bits.js'
import { area, field, form, submit } from '../parts/form.js'
import { ownerField } from '../parts/owner-field.js'
import { table } from '../parts/table.js'
import { Transfer } from '../parts/transfer.js'
import { eventList } from './events.js'

const transfer = new Transfer({ busy: 'too_many_imports', stop: t('stop'), stopped: t('import.stopped') })

function report (told, { dry, owner }) {
  const last = told.at(-1)
  const refusals = told.slice(0, -1).map(({ refused }, id) => ({ ...refused, code: refused.reason, id }))
  return card(dry ? t('import.checked') : t('import.ended'), html`
    ${last.done ? '' : html`<p class="notice">${last.lines ? t('import.broken', last) : ''} ${trouble(last)}</p>`}
    ${last.unused_columns ? html`<p class="notice">${t('import.unnamed', { columns: last.unused_columns.join(', ') })}</p>` : ''}
    ${last.ignored ? html`<p class="notice">${t('import.ignored', { names: last.ignored.join(', ') })}</p>` : ''}
    ${facts([
      [dry ? t('import.would') : t('import.imported'), number(last.imported)],
      [t('import.unchanged'), number(last.unchanged)],
      [t('import.refused'), number(last.refused)],
      [t('import.left'), pairs(last.left_out)],
      [t('import.form'), chips(Object.keys(last.forms))]
    ])}
    ${refusals.length ? table(refusals, [[t('import.line'), ({ line }) => number(line)], [t('details'), trouble, 'wide']]) : ''}
    ${last.refused > refusals.length ? quiet(t('more', { count: last.refused - refusals.length })) : ''}
    ${dry ? quiet(t('import.limits')) : ''}`,
  dry ? '' : html`<a href=${link('pins', { owner })}>${t('show.all')}</a>`)
}

function run (typed) {
  if (Boolean(typed.file.name) === Boolean(typed.list.trim())) throw new Problem(0, { code: 'file_or_list' })
  const target = `import?${query({ owner: typed.owner, 'dry-run': typed.dry, summary: true })}`
  const body = typed.file.name ? typed.file : typed.list
  return transfer.run((signal, progress) => ask('POST', target, { body, signal, progress }), told => report(told, typed))
}

function drop (event) {
  if (!event.dataTransfer.types.includes('Files')) return
  event.preventDefault()
  if (event.type === 'drop') event.currentTarget.querySelector('[type=file]').files = event.dataTransfer.files
}

const upload = () => html`
  <section class="card" @dragover=${drop} @drop=${drop}>
    ${form(html`
      <p>${t('import.about')}</p>
      ${field('file', t('import.file'), '', { type: 'file' })}
      ${area('list', t('import.paste'), '', { rows: 4 })}
      ${ownerField('', { hint: t('import.owner') })}
      <div class="bar">
        <button name="dry" value="true">${t('import.check')}</button>${submit(t('import.run'))}<button type="reset">${t('clear')}</button>
      </div>`, run)}
  </section>
  ${transfer.status}`

export default ({ cursor }) => html`
  ${heading(t('import'))}
  ${may('pin') ? upload() : ''}
  ${card(t('import.commands'), [command`pinfold import FILE`, command`pinfold import --from http://OLD:9094 --follow`])}
  ${card(t('import.past'), eventList({ kind: 'import_begun,import_ended', cursor }, t('import.none')))}`
