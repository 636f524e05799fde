// Forms, on a page or in a dialog.

import { html, nothing, render } from '../lit-html/lit-html.js'
import { change, Problem } from '../core/api.js'
import { t } from '../core/text.js'
import { say, trouble } from './bits.js'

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
 * Shows a modal dialog. Without `act` it is informational. It stays open if `act` returns false. A request cannot be
 * recalled, so if the dialog is closed while `act` runs, its result is still awaited and shown.
 *
 * @param {{label?: string, kind?: string, act?: (typed: object, initial: object) => unknown}} options `initial` has the values
 *   with which the form was opened
 * @returns {Promise<boolean>} whether the user confirmed and `act` succeeded
 */
export async function dialog (title, content, { label, act, kind } = {}) {
  const shown = document.body.appendChild(document.createElement('dialog'))
  let running
  let isCancelled = false
  function cancel () {
    isCancelled = true
    shown.close()
  }
  async function confirm (typed) {
    running = (async () => await act(typed, initial) !== false)()
    try {
      if (await running) shown.close('done')
    } finally {
      running = undefined
    }
  }
  shown.ariaLabel = title
  shown.oncancel = cancel
  render(form(html`
    <h2>${title}</h2>
    ${content}
    <div class="bar">
      <button type="button" @click=${cancel}>${act ? t('cancel') : t('close')}</button>
      ${act && submit(label, kind)}
    </div>`, confirm), shown)
  const initial = Object.fromEntries(new FormData(shown.querySelector('form')))
  shown.showModal()
  await new Promise(resolve => shown.addEventListener('close', resolve))
  shown.remove()
  if (!running) return shown.returnValue === 'done'
  try {
    const isDone = await running
    if (isDone && isCancelled) say(t('cancel.late', { action: title }))
    return isDone
  } catch (problem) {
    say(trouble(problem))
    return false
  }
}

/**
 * Shows a dialog that edits a resource. It sends only the fields that the user has changed, with the version that was read.
 *
 * @param {{target: string, version: number, body: (typed: object) => object, confirm?: (changed: object) => Promise<boolean>}} options
 */
export const editDialog = (title, content, { target, version, body, confirm = () => true }) => dialog(title, content, {
  label: t('save'),
  async act (typed, initial) {
    const before = body(initial)
    const changed = Object.fromEntries(Object.entries(body(typed)).filter(([name, value]) => JSON.stringify(value) !== JSON.stringify(before[name])))
    if (!Object.keys(changed).length) return say(t('unchanged'))
    if (!await confirm(changed)) return false
    await change('PATCH', target, changed, version)
    say(t('saved'))
  }
})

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
