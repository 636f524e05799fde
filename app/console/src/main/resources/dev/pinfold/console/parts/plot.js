import { html } from '../lit-html/lit-html.js'
import { dateAs, number } from '../core/text.js'

const WIDTH = 240
const HEIGHT = 80

/** Returns the top of an axis for these values: a round number whose half is round too. */
function ceiling (most, base) {
  const unit = base ** Math.floor(Math.log(Math.max(1, most)) / Math.log(base))
  const power = 10 ** Math.floor(Math.log10(Math.max(1, most / unit)))
  return [2, 4, 6, 8, 10].map(step => step * power * unit).find(top => top >= most) ?? most
}

/**
 * Renders a zero-based chart with both axes, and its latest value as text.
 *
 * @param {{format?: (value: number) => string, base?: number, clock?: Intl.DateTimeFormatOptions}} options the format of
 *   values, the ratio between their units, and the format of times
 */
export function plot (title, href, times, values, { format = number, base = 1000, clock = { timeStyle: 'short' } } = {}) {
  const top = ceiling(Math.max(...values), base)
  const length = times.at(-1) - times[0]
  // A single sample is drawn as a level line.
  const samples = length ? values.map((value, i) => [(times[i] - times[0]) / length, value]) : [[0, values[0]], [1, values[0]]]
  const points = samples.map(([x, value]) => `${WIDTH * x},${HEIGHT * (1 - value / top)}`).join(' ')
  return html`
    <figure class="plot">
      <figcaption><a href=${href}>${title}</a> <b>${format(values.at(-1))}</b></figcaption>
      <small class="axis-y">${[top, top / 2, 0].map(value => html`<span>${format(value)}</span>`)}</small>
      <svg viewBox="0 0 ${WIDTH} ${HEIGHT}" preserveAspectRatio="none" aria-hidden="true">
        <path d="M0 0H${WIDTH}M0 ${HEIGHT / 2}H${WIDTH}M0 0V${HEIGHT}H${WIDTH}"/>
        <polygon points="0,${HEIGHT} ${points} ${WIDTH},${HEIGHT}"/><polyline points=${points}/>
      </svg>
      <small class="axis-x">${[times[0], times.at(-1)].map(at => html`<span>${dateAs(at, clock)}</span>`)}</small>
    </figure>`
}
