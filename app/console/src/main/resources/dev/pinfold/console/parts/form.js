// Forms, on a page or in a dialog.

import { html, nothing, render } from '../lit-html/lit-html.js'
import { Problem } from '../core/api.js'
import { t } from '../core/text.js'
import { trouble } from './bits.js'

const labelled = (label, control, hint) => html`<label>${label} ${control} ${hint && html`<small>${hint}</small>`}</label>`

export const field = (name, label, value = '', { type = 'text', required, hint, multiple, min = nothing, step = nothing, list = nothing } = {}) =>
  labelled(label, html`<input name=${name} type=${type} value=${value} min=${min} step=${step} list=${list} ?required=${required} ?multiple=${multiple}
    dir="auto" autocomplete=${type === 'password' ? 'current-password' : 'off'} autocapitalize="off" spellcheck="false">`, hint)

export const area = (name, label, value = '', { required, hint, rows = 2 } = {}) =>
  labelled(label, html`<textarea name=${name} rows=${rows} .defaultValue=${value} ?required=${required} spellcheck="false"></textarea>`, hint)

/** @param {Array<[value: string, words: string]>} options */
export const choice = (name, label, value, options) => labelled(label, html`<select name=${name}>
  ${options.map(([one, words]) => html`<option value=${one} ?selected=${one === value}>${words}</option>`)}</select>`)

export const tick = (name, label, checked) =>
  html`<label class="tick"><input type="checkbox" name=${name} ?checked=${checked}> ${label}</label>`

export const submit = (label, kind = 'primary') => html`<button class=${kind}>${label}</button>`

/** Returns the non-blank lines of a text area. */
export const lines = (typed = '') => typed.split(/\r?\n/).filter(line => line.trim())

/** Splits a line such as `album=2024` into key and value. */
export const pair = line => line.match(/^([^=]*)=?(.*)$/s).slice(1)

/** Formats a time for a `datetime-local` input. `instant` is the inverse. */
export function localTime (time) {
  const at = new Date(time ?? NaN)
  return isNaN(at) ? '' : new Date(at - at.getTimezoneOffset() * 60_000).toISOString().slice(0, 16)
}
export const instant = typed => typed ? new Date(typed).toISOString() : undefined

/** Renders a form that allows one submission at a time. On failure it shows the error and keeps the input. */
export function form (content, act, kind = '') {
  async function send (event) {
    event.preventDefault()
    const sent = event.currentTarget
    if (sent.ariaBusy) return
    sent.ariaBusy = true
    render('', sent.lastElementChild)
    try {
      await act(Object.fromEntries(new FormData(sent, event.submitter)), sent)
    } catch (problem) {
      render(html`<p class="notice">${trouble(problem)}</p>`, sent.lastElementChild)
      sent.lastElementChild.scrollIntoView({ block: 'nearest' })
    } finally {
      sent.ariaBusy = null
    }
  }
  return html`<form class=${kind} @submit=${send}>${content}<div role="alert"></div></form>`
}

/**
 * Shows a modal dialog. Without `act` it is informational. It stays open if `act` returns false.
 *
 * @returns {Promise<boolean>} whether the user confirmed and `act` succeeded
 */
export function dialog (title, content, { label, act, kind } = {}) {
  const shown = document.body.appendChild(document.createElement('dialog'))
  shown.ariaLabel = title
  render(form(html`
    <h2>${title}</h2>
    ${content}
    <div class="bar">
      <button type="button" @click=${() => shown.close()}>${act ? t('cancel') : t('close')}</button>
      ${act && submit(label, kind)}
    </div>`, async (...typed) => await act(...typed) === false || shown.close('done')), shown)
  shown.showModal()
  return new Promise(resolve => shown.addEventListener('close', () => {
    shown.remove()
    resolve(shown.returnValue === 'done')
  }))
}

/** Shows a dialog for a destructive action, which runs only after the user has typed `phrase`. */
export const typedDialog = (title, content, { phrase, label, act }) =>
  dialog(title, [content, field('confirmation', t('confirm.type', { phrase: String(phrase) }), '', { required: true })], {
    label,
    kind: 'danger',
    act (typed) {
      if (typed.confirmation.trim() !== String(phrase)) throw new Problem(0, { code: 'not_confirmed' })
      return act(typed)
    }
  })
