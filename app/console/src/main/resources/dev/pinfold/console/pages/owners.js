import { html } from '../lit-html/lit-html.js'
import { change, query } from '../core/api.js'
import { go, link } from '../core/place.js'
import { number, t } from '../core/text.js'
import { badge, button, heading, ownerLink } from '../parts/bits.js'
import { dialog, field, form, submit } from '../parts/form.js'
import { live } from '../parts/live.js'
import { ownerField } from '../parts/owner-field.js'
import { PAGE, pager, table } from '../parts/table.js'

export const quotaFields = (owner = {}) => [
  field('pins', t('quota.pins'), owner.pins_max || '', { type: 'number', min: 1, hint: t('quota.hint') }),
  field('rate', t('quota.rate'), owner.requests_per_second || '', { type: 'number', min: 1, hint: t('quota.hint') })
]

export const quota = typed => ({ pins_max: Number(typed.pins), requests_per_second: Number(typed.rate) })

const limit = value => value ? number(value) : t('quota.none')

/** Column headings and cell renderers for an owner's status, usage and quota. */
export const figures = () => [
  [t('status'), owner => badge(owner.leaving ? 'leaving' : owner.suspended ? 'suspended' : 'active')],
  [t('pins'), owner => html`<a href=${link('pins', { owner: owner.name })}>${number(owner.requests.total)}</a>`],
  [t('quota.pins'), owner => limit(owner.pins_max)],
  [t('quota.rate'), owner => limit(owner.requests_per_second)]
]

const create = () => dialog(t('owner.create'), [field('name', t('name'), '', { required: true }), quotaFields()], {
  label: t('create'),
  async act (typed) {
    const { name } = await change('POST', 'owners', { name: typed.name.trim(), ...quota(typed) })
    go('owner', { name })
  }
})

const view = page => [table(page.owners, [[t('owner'), owner => ownerLink(owner.name), 'wide'], ...figures()]), pager(page.next)]

export default ({ cursor }) => html`
  ${heading(t('owners'), button(t('owner.create'), create, { right: 'administer', kind: 'primary' }))}
  <section class="card">
    ${form(html`<div class="filters">${ownerField('', { required: true })}${submit(t('open'), '')}</div>`, typed => go('owner', { name: typed.owner.trim() }))}
    ${live(`owners?${query({ after: cursor, counts: true, limit: PAGE })}`, view, { seconds: 10 })}
  </section>`
