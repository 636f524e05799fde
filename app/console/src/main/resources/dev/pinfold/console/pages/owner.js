import { html } from '../lit-html/lit-html.js'
import { ask, change, path } from '../core/api.js'
import { link } from '../core/place.js'
import { t, word } from '../core/text.js'
import { button, card, chips, copies, facts, heading, ownerLink, quiet, text, time } from '../parts/bits.js'
import { choice, dialog, editDialog, field, tick, typedDialog } from '../parts/form.js'
import { pinCount } from '../parts/job.js'
import { live } from '../parts/live.js'
import { ownerField } from '../parts/owner-field.js'
import { statesOf, stateTiles } from '../parts/summaries.js'
import { tokenCard } from '../parts/tokens.js'
import { figures, quota, quotaFields } from './owners.js'

const settingsDialog = (owner, title, content, body, confirm) => editDialog(title, content, { target: path`owners/${owner.name}`, version: owner.version, body, confirm })

const edit = owner => settingsDialog(owner, t('quota'), [quotaFields(owner), tick('suspended', t('owner.suspend'), owner.suspended)],
  typed => ({ ...quota(typed), suspended: Boolean(typed.suspended) }))

/** @param {object} [target] the new class; undefined for none */
const confirmClass = (owner, target) => dialog(`${t('class.change')}: ${pinCount(owner.requests.total, true)}`, html`
  ${facts([[t('class'), text(target?.name ?? t('class.none'))], [t('copies'), target && copies(target)]])}
  <p class="notice">${t('class.warning')} ${t('copies.warning')}</p>`, { label: t('class.change'), kind: 'danger', act () {} })

async function changeClass (owner) {
  const { classes } = await ask('GET', 'classes')
  if (!classes.length && !owner.class) return dialog(t('class'), quiet(t('classes.none')))
  const names = [...new Set([...classes.map(one => one.name), owner.class].filter(Boolean))]
  return settingsDialog(owner, t('class'), html`
    ${choice('class', t('class'), owner.class, [['', t('class.none')], ...names.map(name => [name, name])])}
    <div role="group" aria-label=${t('class.allowed')}>
      <p>${t('class.allowed')}</p>
      ${names.map(name => tick(`allow ${name}`, text(name), owner.allowed_classes?.includes(name)))}
    </div>`, typed => ({ class: typed.class, allowed_classes: names.filter(name => typed[`allow ${name}`]) }),
  changed => changed.class === undefined || !owner.requests.total || confirmClass(owner, classes.find(one => one.name === changed.class)))
}

const PERIODS = ['warm_after', 'cold_after']

const changeTier = owner => settingsDialog(owner, t('tier'), [
  choice('tier', t('tier'), owner.tier, ['', 'hot', 'warm', 'cold'].map(name => [name, word('tier', name || 'none')])),
  PERIODS.map(name => field(name, word('tier', name), owner[name] ?? '')),
  quiet(t('tier.hint'))
], ({ tier, ...typed }) => tier ? { tier, ...Object.fromEntries(PERIODS.map(name => [name, typed[name] ?? null])) } : { tier: null })

const remove = ({ name, requests }) => typedDialog(t('owner.remove'), html`
  <p>${t('owner.warning', { count: requests.total })}</p>
  ${ownerField('', { name: 'to', label: t('owner.heir') })}`, {
  phrase: name,
  label: t('action.remove'),
  act (typed) {
    return typed.to
      ? change('POST', path`owners/${name}/hand-over`, { to: typed.to })
      : change('DELETE', path`owners/${name}?with-pins=${requests.total > 0}&total=${requests.total}`)
  }
})

const view = ([owner, counted]) => html`
  <div class="tiles">${stateTiles(counted, owner.name)}</div>
  ${card(t('quota'), facts([
    ...figures().map(([name, figure]) => [name, figure(owner)]),
    [t('class'), [text(owner.class || t('class.none')), owner.class_changing ? quiet(t('class.changing')) : '']],
    [t('class.allowed'), chips(owner.allowed_classes ?? [])],
    [t('tier'), word('tier', owner.tier ?? 'none')],
    ...PERIODS.map(name => [word('tier', name), owner[name]]),
    [t('created'), time(owner.created)],
    [t('owner.heir'), ownerLink(owner.departure?.to)]
  ]), owner.leaving ? '' : [
    button(t('action.change'), () => edit(owner), { right: 'administer' }),
    button(t('class.change'), () => changeClass(owner), { right: 'administer' }),
    button(t('tier.change'), () => changeTier(owner), { right: 'administer' }),
    button(t('owner.remove'), () => remove(owner), { right: 'administer' })
  ])}
  ${owner.leaving ? '' : tokenCard(t('tokens'), owner.name)}`

export default ({ name }) => html`
  ${heading(text(name), ['usage', 'gateway', 'tracking', 'webhooks', 'events'].map(page => html`<a href=${link(page, { owner: name })}>${t(page)}</a>`))}
  ${live([path`owners/${name}`, statesOf(name)], view, { absent: quiet(t('problem.owner_not_found')) })}`
