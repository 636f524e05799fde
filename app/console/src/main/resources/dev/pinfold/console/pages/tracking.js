import { html } from '../lit-html/lit-html.js'
import { change, isOperator, query } from '../core/api.js'
import { go, link } from '../core/place.js'
import { t, word } from '../core/text.js'
import { ago, button, cidButton, heading, ownerLink, quiet } from '../parts/bits.js'
import { dialog, field } from '../parts/form.js'
import { live } from '../parts/live.js'
import { ownerField } from '../parts/owner-field.js'
import { extent, sortable } from '../parts/table.js'
import { trackingFields, trackingOf, trackingStatus } from '../parts/tracking.js'

/** The largest page of tracked names. */
const PAGE_MAX = 100

const create = owner => dialog(t('tracked.create'), [
  field('path', t('tracked.path'), '', { required: true, hint: t('tracked.path.hint') }),
  ownerField(owner, { hint: t('import.owner') }),
  trackingFields()
], {
  label: t('tracked.start'),
  async act (typed) {
    const { id } = await change('POST', 'tracked-names', { path: typed.path.trim(), owner: typed.owner?.trim() || undefined, ...trackingOf(typed) })
    go('tracked', { id })
  }
})

const view = page => sortable(page.tracked_names, [
  [t('name'), ({ id, path }) => html`<a href=${link('tracked', { id })}><bdi class="clamp">${path}</bdi></a>`, 'wide', ['path', name => name.path]],
  [t('status'), trackingStatus, '', ['status', name => word('status', name.status)]],
  [t('tracked.current'), ({ current }) => current ? cidButton(current.cid) : '–'],
  isOperator() && [t('owner'), name => ownerLink(name.owner), 'minor', ['owner', name => name.owner]],
  [t('tracked.resolved'), name => ago(name.last_success), '', ['resolved', name => Date.parse(name.last_success) || 0]]
], t('tracked.none'), page.next)

export default ({ owner }) => {
  const { limit: max, after } = extent('after', PAGE_MAX)
  return html`
    ${heading(t('tracking'), ownerLink(owner), button(t('tracked.create'), () => create(owner), { right: 'pin', kind: 'primary' }))}
    ${quiet(t('tracked.about'))}
    <section class="card">${live(`tracked-names?${query({ owner, after, max })}`, view, { seconds: 10 })}</section>`
}
