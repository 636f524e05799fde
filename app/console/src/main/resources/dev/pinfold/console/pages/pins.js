import { html } from '../lit-html/lit-html.js'
import { ask, isOperator, may, mayStartJobs, query } from '../core/api.js'
import { bare, isCid } from '../core/cids.js'
import { go, link } from '../core/place.js'
import { size, t, word } from '../core/text.js'
import { button, cidButton, heading, next, ownerLink, reason, time } from '../parts/bits.js'
import { area, choice, field, form, instant, lines, localTime, pair, submit } from '../parts/form.js'
import { pinCount, propose } from '../parts/job.js'
import { kindMark, loadKinds } from '../parts/kinds.js'
import { live } from '../parts/live.js'
import { ownerField } from '../parts/owner-field.js'
import { addPins, changeMany, priorities } from '../parts/pin-forms.js'
import { requestBadge, retryButton, STATES } from '../parts/summaries.js'
import { actions, extent, sortable } from '../parts/table.js'

/** Converts the values of the search form to an API filter. */
function filterOf ({ q: typed = '', match, owner, status, priority, tags, metadata, after, before }) {
  const q = match === 'exact' ? typed : typed.trim()
  const byCid = match === 'cid' || (!match && isCid(q))
  return query({
    owner: owner?.trim() || '*',
    ...(byCid ? { cid: bare(q) } : { name: q, match: q && (match || 'ipartial') }),
    [STATES.includes(status) ? 'state' : 'status']: status,
    priority,
    tag: lines(tags),
    meta: lines(metadata).length ? JSON.stringify(Object.fromEntries(lines(metadata).map(pair))) : '',
    after,
    before
  })
}

function search (values) {
  const statuses = [...new Set([...STATES, 'queued,pinning', values.status])].filter(Boolean)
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
    </details>`, typed => go('pins', { ...typed, sort: values.sort, after: instant(typed.after), before: instant(typed.before) }), 'card')
}

const bulk = (label, selection) => html`
  <div class="bar" role="group" aria-label=${label}>
    <span class="quiet">${label}</span>
    ${button(t('action.retry'), () => propose({ action: 'retry', ...selection }))}
    ${button(t('action.change'), () => changeMany(selection))}
    ${button(t('action.remove'), () => propose({ action: 'remove', ...selection }))}
  </div>`

const nameCell = ({ cid, name, error }) =>
  html`${kindMark(cid)}<a class="clamp" dir="auto" href=${link('pin', { cid })} title=${name}>${name.trim() ? name : t('unnamed')}</a>${reason(error)}`

const readKinds = async cids => (await ask('GET', `root-kinds?${query({ cid: cids.join() })}`)).kinds

/**
 * Creates the list view. It stops refreshing while pins are selected, so that all selected pins stay visible.
 *
 * @param {string} filter selects the same pins for a job
 */
function list (filter, empty) {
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
    const versions = Object.fromEntries(page.pins.filter(({ id }) => chosen.has(id)).map(({ id, version }) => [id, version]))
    const selection = chosen.size ? [t('chosen', { count: chosen.size }), { requests: [...chosen], versions }] : [t('matching'), { filter }]
    return html`
      ${mayStartJobs() && page.pins.length ? bulk(...selection) : ''}
      ${sortable(page.pins, shown => [
        mayStartJobs() && [
          html`<span class="unseen">${t('choose')}</span>${box(t('choose.all'), shown)}`,
          request => box(`${t('choose')} ${request.name || request.cid}`, [request]),
          'box'
        ],
        [t('name'), nameCell, 'wide named', ['name', request => request.name]],
        shown.some(request => request.tags.length) && [t('tags'), request => request.tags.join(', '), 'tags minor'],
        ['CID', request => cidButton(request.cid), 'bare'],
        [t('size'), request => request.size_bytes ? size(request.size_bytes) : '–', 'figure bare', ['size', request => request.size_bytes]],
        [t('status'), requestBadge, '', ['status', request => word('status', request.state)]],
        isOperator() && [t('owner'), request => ownerLink(request.owner), '', ['owner', request => request.owner]],
        [t('created'), request => time(request.created), 'minor', ['created', request => Date.parse(request.created)]],
        actions(request => request.error && retryButton(request.cid))
      ], empty, page.next, { partial: 'sort.newest', onShown: shown => loadKinds(shown.filter(({ state }) => state === 'pinned').map(({ cid }) => cid), readKinds, draw) })}`
  }
}

const isCounted = filter => [...new URLSearchParams(filter).keys()].every(name => ['owner', 'status', 'state'].includes(name))

/** Shows a count only if the server maintains one. Other counts need a scan; a job reports its own count. */
const count = filter => isCounted(filter)
  ? live(`pins/count?${filter}`, ({ count, exact }) => html`<h2>${pinCount(count, exact)}</h2>`, { seconds: 5 })
  : html`<a href=${link('pins')}>${t('search.clear')}</a>`

function matching (filter, values) {
  const empty = filter === filterOf({ owner: values.owner })
    ? next(t('pins.start'), t('upload.first'), link('upload', { owner: values.owner }))
    : next(t('pins.none'), t('pins.all'), link('pins'))
  return [
    count(filter),
    live(`pins?${filter}&${query({ errors: true, sizes: true, ...extent() })}`, list(filter, empty), { seconds: values.sort ? 30 : 5 })
  ]
}

export default values => html`
  ${heading(t('pins'), may('pin') ? html`<a class="button" href=${link('upload', { owner: values.owner })}>${t('upload.files')}</a>` : '',
    button(t('pins.add'), () => addPins(values.owner), { right: 'pin', kind: 'primary' }))}
  ${search(values)}
  <section class="card dense">${matching(filterOf(values), values)}</section>`
