import { html } from '../lit-html/lit-html.js'
import { isOperator, may, query } from '../core/api.js'
import { go, link } from '../core/place.js'
import { t, word } from '../core/text.js'
import { badge, button, chips, heading, ownerLink, pinLink, reason, time } from '../parts/bits.js'
import { area, choice, field, form, instant, lines, localTime, pair, submit } from '../parts/form.js'
import { pinCount, propose } from '../parts/job.js'
import { live } from '../parts/live.js'
import { ownerField } from '../parts/owner-field.js'
import { addPins, bare, changeMany, priorities } from '../parts/pin-forms.js'
import { retryButton, STATUSES } from '../parts/summaries.js'
import { actions, PAGE, pager, table } from '../parts/table.js'

const CID = /^(Qm\w{44}|ba[a-z2-7]{48,}|[kz][a-zA-Z\d]{45,}|f01[\da-f]{64,})$/

/** Converts the values of the search form to an API filter. */
function filterOf ({ q = '', match, owner, status, priority, tags, metadata, after, before }) {
  const isCid = match === 'cid' || (!match && CID.test(bare(q)))
  return query({
    owner: owner || '*',
    ...(isCid ? { cid: bare(q) } : { name: q, match: q && (match || 'ipartial') }),
    status,
    priority,
    tag: lines(tags),
    meta: lines(metadata).length ? JSON.stringify(Object.fromEntries(lines(metadata).map(pair))) : '',
    after,
    before
  })
}

function search (values) {
  const statuses = [...new Set([...STATUSES, 'queued,pinning', values.status])].filter(Boolean)
    .map(some => [some, some.split(',').map(status => word('status', status)).join(', ')])
  const isNarrow = ['match', 'priority', 'tags', 'metadata', 'after', 'before'].some(name => values[name])
  return form(html`
    <div class="filters">
      ${field('q', t('search.for'), values.q, { type: 'search' })}
      ${ownerField(values.owner)}
      ${choice('status', t('status'), values.status, [['', t('any')], ...statuses])}
      ${submit(t('search'))}
    </div>
    <details ?open=${isNarrow}>
      <summary>${t('search.more')}</summary>
      <div class="columns">
        ${choice('match', t('match'), values.match, [['', t('match.ipartial')], ...['iprefix', 'exact', 'cid'].map(how => [how, word('match', how)])])}
        ${choice('priority', t('priority'), values.priority, [['', t('any')], ...priorities()])}
        ${field('after', t('created.after'), localTime(values.after), { type: 'datetime-local' })}
        ${field('before', t('created.before'), localTime(values.before), { type: 'datetime-local' })}
        ${area('tags', t('tags'), values.tags, { hint: t('hint.lines') })}
        ${area('metadata', t('metadata'), values.metadata, { hint: t('hint.pairs') })}
      </div>
    </details>`, typed => go('pins', { ...typed, after: instant(typed.after), before: instant(typed.before) }), 'card')
}

const bulk = (label, selection) => html`
  <div class="bar" role="group" aria-label=${label}>
    <span class="quiet">${label}</span>
    ${button(t('action.retry'), () => propose({ action: 'retry', ...selection }))}
    ${button(t('action.change'), () => changeMany(selection))}
    ${button(t('action.remove'), () => propose({ action: 'remove', ...selection }))}
  </div>`

/** Creates the list view. It stops refreshing while pins are selected, so that all selected pins stay visible. */
function list (filter) {
  const chosen = new Set()
  let page
  return (newest, draw) => {
    if (!chosen.size) page = newest
    function box (label, requests) {
      function choose ({ target }) {
        for (const { id } of requests) chosen[target.checked ? 'add' : 'delete'](id)
        draw()
      }
      return html`<input type="checkbox" aria-label=${label} .checked=${requests.every(({ id }) => chosen.has(id))} @change=${choose}>`
    }
    const selection = chosen.size ? [t('chosen', { count: chosen.size }), { requests: [...chosen] }] : [t('matching'), { filter }]
    return html`
      ${may('pin') && page.pins.length ? bulk(...selection) : ''}
      ${table(page.pins, [
        may('pin') && [
          html`<span class="unseen">${t('choose')}</span>${box(t('choose.all'), page.pins)}`,
          request => box(`${t('choose')} ${request.name || request.cid}`, [request]),
          'box'
        ],
        [t('pin'), request => [pinLink(request), ' ', chips(request.tags.slice(0, 3))], 'wide'],
        [t('status'), request => [badge(request.status), reason(request.error)]],
        isOperator() && [t('owner'), request => ownerLink(request.owner)],
        [t('created'), request => time(request.created)],
        actions(request => request.error && retryButton(request.cid))
      ], t('pins.none'))}
      ${pager(page.next)}`
  }
}

/** Shows a count only if the server maintains one. Other counts need a scan; a job reports its own count. */
const count = filter => [...new URLSearchParams(filter).keys()].every(name => ['owner', 'status'].includes(name))
  ? live(`pins/count?${filter}`, ({ count, exact }) => html`<h2>${pinCount(count, exact)}</h2>`, { seconds: 5 })
  : html`<a href=${link('pins')}>${t('search.clear')}</a>`

export default values => {
  const filter = filterOf(values)
  return html`
    ${heading(t('pins'), button(t('pins.add'), () => addPins(values.owner), { right: 'pin', kind: 'primary' }))}
    ${search(values)}
    <section class="card">
      ${count(filter)}
      ${live(`pins?${filter}&${query({ errors: true, limit: PAGE, cursor: values.cursor })}`, list(filter), { seconds: 5 })}
    </section>`
}
