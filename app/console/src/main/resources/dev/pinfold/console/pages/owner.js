import { html } from '../lit-html/lit-html.js'
import { change, path } from '../core/api.js'
import { link } from '../core/place.js'
import { t } from '../core/text.js'
import { button, card, facts, heading, ownerLink, quiet, text, time } from '../parts/bits.js'
import { dialog, tick, typedDialog } from '../parts/form.js'
import { live } from '../parts/live.js'
import { ownerField } from '../parts/owner-field.js'
import { retryingOf, statusTiles } from '../parts/summaries.js'
import { tokenCard } from '../parts/tokens.js'
import { figures, quota, quotaFields } from './owners.js'

const edit = owner => dialog(t('quota'), [quotaFields(owner), tick('suspended', t('owner.suspend'), owner.suspended)], {
  label: t('save'),
  act: typed => change('PATCH', path`owners/${owner.name}`, { ...quota(typed), suspended: Boolean(typed.suspended) })
})

const remove = ({ name, requests }) => typedDialog(t('owner.remove'), html`
  <p>${t('owner.warning', { count: requests.total })}</p>
  ${ownerField('', { name: 'to', label: t('owner.heir') })}`, {
  phrase: name,
  label: t('action.remove'),
  act (typed) {
    return typed.to
      ? change('POST', path`owners/${name}/hand-over`, { to: typed.to })
      : change('DELETE', path`owners/${name}?with-pins=${requests.total > 0}`)
  }
})

const view = ([owner, retrying]) => html`
  <div class="tiles">${statusTiles(owner.requests, retrying, owner.name)}</div>
  ${card(t('quota'), facts([
    ...figures().map(([name, figure]) => [name, figure(owner)]),
    [t('created'), time(owner.created)],
    [t('owner.heir'), ownerLink(owner.departure?.to)]
  ]), owner.leaving ? '' : [
    button(t('action.change'), () => edit(owner), { right: 'administer' }),
    button(t('owner.remove'), () => remove(owner), { right: 'administer' })
  ])}`

export default ({ name }) => html`
  ${heading(text(name), ['usage', 'webhooks', 'events'].map(page => html`<a href=${link(page, { owner: name })}>${t(page)}</a>`))}
  ${live([path`owners/${name}`, retryingOf(name)], view, { absent: quiet(t('problem.owner_not_found')) })}
  ${tokenCard(t('tokens'), name)}`
