// <pf-live>: a page section that polls API resources. If a poll fails or is slow, it shows the
// last response and its age.

import { html, render } from '../lit-html/lit-html.js'
import { ask, session } from '../core/api.js'
import { distance, t } from '../core/text.js'
import { trouble } from './bits.js'

const SLOW_MS = 3_000
const PAUSE_MS_MAX = 300_000

/**
 * @param {string | string[]} target the API path and query; with several, `view` receives an array of responses
 * @param {(answer: any, draw: () => void) => unknown} view
 * @param {{seconds?: number, absent?: unknown}} options the polling interval, and the content to show after a 404 or a
 *   function that returns it
 */
export const live = (target, view, options) =>
  html`<pf-live .source=${{ target, view, seconds: 3, ...options }}></pf-live>`

customElements.define('pf-live', class extends HTMLElement {
  #last
  #problem
  #reading
  #timer
  #clock

  connectedCallback () {
    addEventListener('changed', this.#read)
    document.addEventListener('visibilitychange', this.#read)
    this.#clock = setInterval(() => (this.#problem || this.#isSlow()) && this.#draw(), 1000)
    this.#read()
    this.#draw()
  }

  disconnectedCallback () {
    removeEventListener('changed', this.#read)
    document.removeEventListener('visibilitychange', this.#read)
    clearInterval(this.#clock)
    this.#stop()
  }

  #stop () {
    clearTimeout(this.#timer)
    this.#reading?.control.abort()
    this.#reading = undefined
  }

  #isSlow = () => Date.now() - this.#reading?.since > SLOW_MS

  #read = async () => {
    this.#stop()
    if (document.hidden) return
    const reading = this.#reading = { since: Date.now(), control: new AbortController() }
    const { target } = this.source
    const get = one => ask('GET', one, { signal: reading.control.signal })
    const { answer, problem } = await (Array.isArray(target) ? Promise.all(target.map(get)) : get(target))
      .then(answer => ({ answer }), problem => ({ problem }))
    if (reading !== this.#reading) return
    const isAbsent = problem?.status === 404 && problem.code !== 'no_answer' && 'absent' in this.source
    this.#reading = undefined
    this.#problem = isAbsent ? undefined : problem
    if (!this.#problem) this.#last = { answer, isAbsent, at: Date.now() }
    // Slow requests are polled less often.
    const rest = Math.min(PAUSE_MS_MAX, (problem ? 1 : 4) * (Date.now() - reading.since))
    this.#timer = setTimeout(this.#read, Math.max(1000 * this.source.seconds, rest))
    this.#draw()
  }

  #draw = () => {
    // A response can arrive between a sign-out and the reload that follows it.
    if (!session()) return
    const last = this.#last
    const { view, absent } = this.source
    const why = this.#problem ? trouble(this.#problem) : this.#isSlow() && t('live.slow')
    this.ariaBusy = !last && !this.#problem
    render(html`
      ${why ? html`<p class="notice"><span role="status">${why}</span> ${last && t('live.age', { age: distance(last.at) })}</p>` : ''}
      ${last || why ? '' : html`<p class="quiet">${t('live.loading')}</p>`}
      ${last && (!last.isAbsent ? view(last.answer, this.#draw) : typeof absent === 'function' ? absent() : absent)}`, this)
  }
})
