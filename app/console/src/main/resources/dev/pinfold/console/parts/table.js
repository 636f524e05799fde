// Paginated tables.

import { html } from '../lit-html/lit-html.js'
import { repeat } from '../lit-html/directives/repeat.js'
import { here, link } from '../core/place.js'
import { t } from '../core/text.js'
import { quiet } from './bits.js'

/** The number of rows per page. */
export const PAGE = 25

/**
 * Renders a table. Rows are keyed, so a focused button keeps its focus when other rows are added or removed.
 *
 * @param {Array<false | [heading: unknown, cell: (row: any) => unknown, kind?: string]>} columns
 */
export function table (rows, columns, empty = t('nothing')) {
  if (!rows.length) return typeof empty === 'string' ? quiet(empty) : empty
  const shown = columns.filter(Boolean)
  const cells = row => shown.map(([name, cell, kind]) =>
    html`<td class=${kind} data-name=${typeof name === 'string' ? name : ''}>${cell(row)}</td>`)
  return html`
    <table>
      <thead><tr>${shown.map(([name, , kind]) => html`<th scope="col" class=${kind}>${name}</th>`)}</tr></thead>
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
