import { html } from '../lit-html/lit-html.js'
import { distance, number, t } from '../core/text.js'

const WIDTH = 240
const HEIGHT = 60

/** Renders a small zero-based chart, with the latest and peak values also shown as text. */
export function plot (title, href, times, values) {
  const most = Math.max(...values)
  const x = at => WIDTH * (at - times[0]) / (times.at(-1) - times[0] || 1)
  const y = value => HEIGHT - 2 - (HEIGHT - 4) * value / (most || 1)
  const points = values.map((value, i) => `${x(times[i])},${y(value)}`).join(' ')
  return html`
    <a class="plot" href=${href}>
      <span>${title} <b>${number(values.at(-1))}</b></span>
      <svg viewBox="0 0 ${WIDTH} ${HEIGHT}" preserveAspectRatio="none" aria-hidden="true">
        <polygon points="0,${HEIGHT} ${points} ${WIDTH},${HEIGHT}"/><polyline points=${points}/>
      </svg>
      <small>${distance(times[0])} <span>${t('plot.most', { most })}</span></small>
    </a>`
}
