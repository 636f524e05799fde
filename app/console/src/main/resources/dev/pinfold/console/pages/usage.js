// The usage ledger for one calendar month (UTC).

import { html } from '../lit-html/lit-html.js'
import { isOperator, query } from '../core/api.js'
import { go, link } from '../core/place.js'
import { dateAs, number, size, t, word } from '../core/text.js'
import { command, heading, next, quiet, text } from '../parts/bits.js'
import { choice, form, submit } from '../parts/form.js'
import { live } from '../parts/live.js'
import { ownerField } from '../parts/owner-field.js'
import { plot } from '../parts/plot.js'
import { extent, sortable } from '../parts/table.js'

const MONTHS = 24
const DAY_MS = 86_400_000
const GIB = 1024 ** 3

const day = time => new Date(time).toISOString().slice(0, 10)

/** Returns the first and last days of the recent months, newest first. */
function months () {
  const now = new Date()
  return Array.from({ length: MONTHS }, (_, back) => {
    const at = (later, date) => day(Date.UTC(now.getUTCFullYear(), now.getUTCMonth() - back + later, date))
    return { id: at(0, 1).slice(0, 7), from: at(0, 1), to: at(1, 0) }
  })
}

/** The API omits days without usage. */
function dailyPlots ({ from, to }, { owner, days }) {
  const first = Date.parse(from)
  const times = Array.from({ length: (Date.parse(to) - first) / DAY_MS + 1 }, (_, n) => first + n * DAY_MS)
  const series = name => times.map(at => days.find(one => one.day === day(at))?.[name] ?? 0)
  const clock = { month: 'short', day: 'numeric', timeZone: 'UTC' }
  return html`<div class="plots">
    ${plot(t('storage.used'), link('pins', { owner }), times, series('bytes'), { format: size, base: 1024, clock })}
    ${plot(t('pins'), link('pins', { owner }), times, series('pins'), { clock })}
    ${days.some(one => one.egress_bytes) ? plot(t('egress'), link('gateway', { owner }), times, series('egress_bytes'), { format: size, base: 1024, clock }) : ''}
  </div>`
}

const byClass = ({ classes = [] }) => classes.some(one => one.class)
  ? classes.map(one => html`<br><small>${text(one.class ?? t('class.none'))}: ${number(one.byte_hours / GIB)}</small>`)
  : ''

const byTier = ({ tiers = [] }, amount) => tiers.some(one => one.tier)
  ? tiers.map(one => html`<br><small>${word('tier', one.tier ?? 'none')}: ${amount(one)}</small>`)
  : ''

const by = name => [name, row => row[name]]

const view = month => page => html`
  ${page.complete ? '' : html`<p class="notice">${t('usage.incomplete')}</p>`}
  ${page.owners[0]?.days ? dailyPlots(page, page.owners[0]) : ''}
  ${sortable(page.owners.map(row => ({ ...row, id: row.owner_id })), [
    [t('owner'), row => row.removed ? t('usage.removed', row) : html`<a href=${link('usage', { month: month.id, owner: row.owner })}>${row.owner}</a>`, 'wide', ['owner', row => row.owner]],
    [t('pins'), row => number(row.pins), 'figure', by('pins')],
    [t('storage.used'), row => [size(row.bytes), byTier(row, one => size(one.bytes))], 'figure', by('bytes')],
    [t('usage.peak'), row => size(row.peak_bytes), 'figure', by('peak_bytes')],
    [t('usage.byte_hours'), row => [number(row.byte_hours / GIB), byClass(row), byTier(row, one => number(one.byte_hours / GIB))], 'figure', by('byte_hours')],
    [t('usage.pin_hours'), row => number(row.pin_hours), 'figure', by('pin_hours')],
    [t('egress'), row => size(row.egress_bytes), 'figure', by('egress_bytes')]
  ], page.next ? t('usage.skipped') : next(t('usage.none', { since: page.ledger_since }), t('pins.first'), link('pins')), page.next)}
  ${quiet(page.closed_through >= month.to ? t('usage.closed') : t('usage.open'))}`

export default ({ month: id, owner }) => {
  const all = months()
  const month = all.find(one => one.id === id) ?? all[0]
  const target = `usage?${query({ from: month.from, to: month.to, owner, daily: Boolean(owner) || !isOperator(), ...extent('after') })}`
  return html`
    ${heading(t('usage'))}
    ${form(html`<div class="filters">
      ${ownerField(owner)}
      ${choice('month', t('usage.month'), month.id, all.map(one => [one.id, dateAs(one.from, { year: 'numeric', month: 'long', timeZone: 'UTC' })]))}
      ${submit(t('show'))}
    </div>`, typed => go('usage', typed), 'card')}
    <section class="card">
      ${live(target, view(month), { seconds: 30 })}
      ${isOperator() ? command`pinfold report usage --month ${month.id} --to usage.csv` : ''}
    </section>`
}
