// Long uploads, which continue while the user visits other pages.

import { html, render } from '../lit-html/lit-html.js'
import { ask, Problem } from '../core/api.js'
import { t } from '../core/text.js'
import { button, card, trouble } from './bits.js'

/** Runs one upload at a time, and shows its progress and result in `status`. */
export class Transfer {
  status = Object.assign(document.createElement('div'), { role: 'status' })
  #isRunning = false
  #busy
  #stopped

  /** @param {{busy: string, stopped: string}} texts the error code for a second upload, and the text for a stopped one */
  constructor ({ busy, stopped }) {
    this.#busy = busy
    this.#stopped = stopped
    addEventListener('beforeunload', event => this.#isRunning && event.preventDefault())
  }

  /** Posts `body` and renders `report(response)`. */
  async run (target, body, report) {
    if (this.#isRunning) throw new Problem(0, { code: this.#busy })
    const control = new AbortController()
    const progress = share => render(card(t('transfer.running'),
      html`<progress aria-label=${t('progress')} value=${share}></progress>`, button(t('stop'), () => control.abort())), this.status)
    this.#isRunning = true
    progress(0)
    try {
      render(report(await ask('POST', target, { body, signal: control.signal, progress })), this.status)
    } catch (problem) {
      render(html`<p class="notice">${control.signal.aborted ? this.#stopped : trouble(problem)}</p>`, this.status)
    } finally {
      this.#isRunning = false
      dispatchEvent(new Event('changed'))
    }
  }
}

/** Handles `dragover` and `drop` on an element that contains a file input. */
export function drop (event) {
  if (!event.dataTransfer.types.includes('Files')) return
  event.preventDefault()
  if (event.type === 'drop') event.currentTarget.querySelector('[type=file]').files = event.dataTransfer.files
}
