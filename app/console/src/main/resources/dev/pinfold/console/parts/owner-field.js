import { html, render } from '../lit-html/lit-html.js'
import { ask, isOperator, query } from '../core/api.js'
import { t } from '../core/text.js'
import { field } from './form.js'

let made = 0

/** An owner input with autocompletion. It is shown to operators only, because an owner cannot act for another. */
export function ownerField (value, { name = 'owner', label = t('owner'), ...options } = {}) {
  const list = `owners-${made++}`
  function suggest ({ target: input }) {
    const show = owners => input.list && render(owners.map(owner => html`<option value=${owner.name}></option>`), input.list)
    // Suggestions are optional: if the request fails, the user can still type a name.
    ask('GET', `owners?${query({ after: input.value, limit: 10 })}`).then(page => show(page.owners), () => show([]))
  }
  return isOperator()
    ? html`<div @focusin=${suggest} @input=${suggest}>${field(name, label, value, { ...options, list })}<datalist id=${list}></datalist></div>`
    : ''
}
