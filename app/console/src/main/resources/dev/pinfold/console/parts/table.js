// Paginated and sortable tables.

import { html, nothing } from '../lit-html/lit-html.js'
import { repeat } from '../lit-html/directives/repeat.js'
import { here, link } from '../core/place.js'
import { language, t } from '../core/text.js'
import { quiet } from './bits.js'

/** The number of rows per page. */
export const PAGE = 25

/** The largest page of the API. Its lists have a fixed order, so the browser sorts one such page. */
const SORTED_MAX = 1_000

/**
 * @typedef {[heading: unknown, cell: (row: any) => unknown, kind?: string, order?: [id: string, key: (row: any) => string | number]]} Column
 *   a column with an `order` can be sorted
 */

/** Each click selects the next of: ascending, descending, the default order. */
function header ([name, , kind, [id] = []]) {
  const { page, values } = here()
  const [direction, next] = values.sort === id ? ['ascending', `-${id}`] : values.sort === `-${id}` ? ['descending', ''] : [nothing, id]
  return id
    ? html`<th scope="col" class=${kind} aria-sort=${direction}><a class="sort" href=${link(page, { ...values, sort: next, cursor: '' })}>${name}</a></th>`
    : html`<th scope="col" class=${kind}>${name}</th>`
}

/**
 * Renders a table. Rows are keyed, so a focused button keeps its focus when other rows are added or removed.
 *
 * @param {Array<false | Column>} columns
 */
export function table (rows, columns, empty = t('nothing')) {
  if (!rows.length) return typeof empty === 'string' ? quiet(empty) : empty
  const shown = columns.filter(Boolean)
  const cells = row => shown.map(([name, cell, kind]) =>
    html`<td class=${kind} data-name=${typeof name === 'string' ? name : ''}>${cell(row)}</td>`)
  return html`
    <table>
      <thead><tr>${shown.map(header)}</tr></thead>
      <tbody>${repeat(rows, (row, index) => row.id ?? row.cid ?? row.name ?? index, row => html`<tr>${cells(row)}</tr>`)}</tbody>
    </table>`
}

export const actions = cell => [html`<span class="unseen">${t('actions')}</span>`, cell, 'actions']

/** Maps the link of a page to the link of the previous page, because cursors only move forward. */
const before = new Map()

export function pager (cursor) {
  const { page, values } = here()
  if (!cursor && !values.cursor) return ''
  const now = link(page, values)
  const next = link(page, { ...values, cursor })
  return html`
    <nav class="bar" aria-label=${t('pages')}>
      ${values.cursor && html`<a class="button" href=${link(page, { ...values, cursor: '' })}>${t('page.first')}</a>`}
      ${before.get(now) && html`<a class="button" href=${before.get(now)}>${t('page.previous')}</a>`}
      ${cursor && html`<a class="button" href=${next} @click=${() => before.set(next, now)}>${t('page.next')}</a>`}
    </nav>`
}

/** Returns the API parameters that read the rows for `sortable`. `name` is the API's name for the cursor. */
export function extent (name = 'cursor', most = SORTED_MAX) {
  const { sort, cursor } = here().values
  return sort ? { limit: most } : { limit: PAGE, [name]: cursor }
}

function sorted (rows, columns, sort) {
  const [, key] = columns.map(column => column && column[3]).find(order => order && order[0] === sort?.replace(/^-/, '')) ?? []
  if (!key) return rows
  const { compare } = new Intl.Collator(language, { numeric: true })
  const sign = sort.startsWith('-') ? -1 : 1
  return rows.map(row => [key(row) ?? 0, row]).sort(([a], [b]) => sign * (typeof a === 'string' ? compare(a, b) : a - b)).map(([, row]) => row)
}

/**
 * Renders a table with its pager, in the order that the user has chosen.
 *
 * @param {Array<false | Column> | ((shown: any[]) => Array<false | Column>)} columns
 * @param {string | null} [next] the cursor in the response to `extent`; omit it if `rows` is a whole list
 * @param {{partial?: string, onShown?: (shown: any[]) => void}} options the key of the text that says which rows a partial
 *   sort covers, and a function that receives the rows on the page
 */
export function sortable (rows, columns, empty, next, { partial = 'sort.first', onShown } = {}) {
  const { sort, cursor } = here().values
  const columnsOf = shown => typeof columns === 'function' ? columns(shown) : columns
  const isPage = !sort && next !== undefined
  const from = Number(cursor) || 0
  const shown = isPage ? rows : sorted(rows, columnsOf(rows), sort).slice(from, from + PAGE)
  onShown?.(shown)
  if (isPage) return [table(rows, columnsOf(rows), empty), pager(next)]
  return html`
    ${next ? html`<p class="notice">${t(partial, { count: rows.length })}</p>` : ''}
    ${table(shown, columnsOf(shown), empty)}
    ${pager(from + PAGE < rows.length ? from + PAGE : null)}`
}
