// Long uploads, which continue while the user visits other pages.

import { html, render } from '../lit-html/lit-html.js'
import { Problem } from '../core/api.js'
import { t } from '../core/text.js'
import { button, card, trouble } from './bits.js'

/** Runs one upload at a time, and shows its progress and result in `status`. */
export class Transfer {
  status = Object.assign(document.createElement('div'), { role: 'status' })
  isRunning = false
  #control
  #finished
  #texts

  /**
   * @param {{busy: string, stop: string, stopped: string}} texts the error code for a second upload, the label of the
   *   button that stops an upload, and the text for a stopped one
   */
  constructor (texts) {
    this.#texts = texts
    addEventListener('beforeunload', event => this.isRunning && !this.#control.signal.aborted && event.preventDefault())
    addEventListener('signout', ({ detail: stopping }) => {
      this.#control?.abort()
      stopping.push(this.#finished)
    })
  }

  /**
   * Renders `report(await act(signal, progress))`.
   *
   * @param {(signal: AbortSignal, progress: (share: number, details?: unknown) => void) => Promise<unknown>} act
   */
  async run (act, report) {
    if (this.isRunning) throw new Problem(0, { code: this.#texts.busy })
    const control = this.#control = new AbortController()
    const progress = (share, details) => render(card(t('transfer.running'),
      html`<progress aria-label=${t('progress')} value=${share}></progress>${details}`, button(this.#texts.stop, () => control.abort())), this.status)
    this.isRunning = true
    progress(0)
    this.status.scrollIntoView({ block: 'nearest' })
    try {
      this.#finished = act(control.signal, progress)
      render(report(await this.#finished), this.status)
    } catch (problem) {
      render(html`<p class="notice">${control.signal.aborted ? this.#texts.stopped : trouble(problem)}</p>`, this.status)
    } finally {
      this.isRunning = false
      dispatchEvent(new Event('changed'))
    }
  }
}
