import { html } from '../lit-html/lit-html.js'
import { change, query } from '../core/api.js'
import { go, link } from '../core/place.js'
import { number, t, units } from '../core/text.js'
import { badge, button, heading, ownerLink, stored } from '../parts/bits.js'
import { choice, dialog, field, form, submit } from '../parts/form.js'
import { live } from '../parts/live.js'
import { ownerField } from '../parts/owner-field.js'
import { extent, sortable } from '../parts/table.js'

const GIB = 3

/** Shows a byte limit in the largest unit that divides it, so that saving the form does not round it. */
function byteFields (bytes) {
  const powers = [0, 1, 2, GIB, 4, 5]
  const power = bytes ? powers.findLast(one => bytes % 1024 ** one === 0) : GIB
  return html`<div class="amount">
    ${field('bytes', t('quota.bytes'), bytes ? bytes / 1024 ** power : '', { type: 'number', min: 0.001, step: 'any', hint: t('quota.hint') })}
    ${choice('power', t('unit'), power, powers.map(one => [one, units()[one]]))}
  </div>`
}

export const quotaFields = (owner = {}) => [
  byteFields(owner.bytes_max),
  field('pins', t('quota.pins'), owner.pins_max || '', { type: 'number', min: 1, hint: t('quota.hint') }),
  field('rate', t('quota.rate'), owner.requests_per_second || '', { type: 'number', min: 1, hint: t('quota.hint') })
]

export const quota = typed => ({
  bytes_max: Math.ceil(typed.bytes * 1024 ** typed.power),
  pins_max: Number(typed.pins),
  requests_per_second: Number(typed.rate)
})

const limit = value => value ? number(value) : t('quota.none')

/** Column headings and cell renderers for an owner's status, usage and quota. */
export const figures = () => [
  [t('status'), owner => badge(owner.leaving ? 'leaving' : owner.suspended ? 'suspended' : 'active')],
  [t('storage.used'), stored, '', ['bytes', owner => owner.bytes]],
  [t('pins'), owner => html`<a href=${link('pins', { owner: owner.name })}>${number(owner.requests.total)}</a>`, '', ['pins', owner => owner.requests.total]],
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

const view = page => sortable(page.owners, [[t('owner'), owner => ownerLink(owner.name), '', ['name', owner => owner.name]], ...figures()], t('owners.empty'), page.next)

export default ({ sort }) => html`
  ${heading(t('owners'), button(t('owner.create'), create, { right: 'administer', kind: 'primary' }))}
  <section class="card">
    ${form(html`<div class="filters">${ownerField('', { required: true })}${submit(t('open'), '')}</div>`, typed => go('owner', { name: typed.owner.trim() }))}
    ${live(`owners?${query({ counts: true, ...extent('after') })}`, view, { seconds: sort ? 30 : 10 })}
  </section>`
