// Dialogs that add, change and remove pins.

import { html } from '../lit-html/lit-html.js'
import { ask, change, isOperator, path, session } from '../core/api.js'
import { pastedPins } from '../core/cids.js'
import { go } from '../core/place.js'
import { t, word } from '../core/text.js'
import { say, text } from './bits.js'
import { area, choice, dialog, editDialog, field, instant, lines, localTime, pair, tick } from './form.js'
import { propose } from './job.js'
import { ownerField } from './owner-field.js'

const PRIORITIES = ['critical', 'high', 'normal', 'low']

export const priorities = () => PRIORITIES.map(one => [one, word('priority', one)])

/** A request keeps a higher priority that an operator has given it. */
const allowedPriorities = request => priorities().filter(([one], rank) => rank >= PRIORITIES.indexOf(session().priority_max) || one === request?.priority)

// Values that would not survive a round trip through a text area are hidden and left unchanged.
const isLine = value => value.trim() && !/[\r\n]/.test(value)
const shownTags = request => (request?.tags ?? []).filter(isLine)
const shownMetadata = request => Object.entries(request?.metadata ?? {})
  .filter(([key, value]) => !key.includes('=') && isLine(key + value))

const specFields = request => html`
  <div class="columns">
    ${area('tags', t('tags'), shownTags(request).join('\n'), { hint: t('hint.lines') })}
    ${area('metadata', t('metadata'), shownMetadata(request).map(entry => entry.join('=')).join('\n'), { hint: t('hint.pairs') })}
    ${field('expires', t('expires'), localTime(request?.expire_at), { type: 'datetime-local' })}
    ${choice('priority', t('priority'), request?.priority, [...request ? [] : [['', '–']], ...allowedPriorities(request)])}
    ${isOperator() ? [
      field('min', t('copies.min'), request?.replication_min, { type: 'number', min: -1, hint: request ? t('hint.copies.edit') : t('hint.copies') }),
      field('max', t('copies.max'), request?.replication_max, { type: 'number', min: -1 })
    ] : ''}
  </div>`

/** Builds a patch. Without a `request`, as for new pins and bulk edits, empty fields are omitted. */
function edit (typed, request) {
  const factor = value => value || (request && value === '') ? Number(value) : undefined
  const tags = lines(typed.tags)
  const metadata = new Map(lines(typed.metadata).map(pair))
  return {
    name: typed.name,
    expire_at: instant(typed.expires),
    never_expire: Boolean(typed.keep || (request && !typed.expires)),
    priority: typed.priority || undefined,
    replication_min: factor(typed.min),
    replication_max: factor(typed.max),
    add_tags: tags.filter(tag => !request?.tags.includes(tag)),
    remove_tags: [...lines(typed.untag), ...shownTags(request).filter(tag => !tags.includes(tag))],
    metadata: Object.fromEntries([...metadata].filter(([key, value]) => request?.metadata[key] !== value)),
    remove_metadata: [...lines(typed.unset), ...shownMetadata(request).map(([key]) => key).filter(key => !metadata.has(key))]
  }
}

export const addPins = owner => dialog(t('pins.add'), html`
  ${area('pins', t('add.lines'), '', { required: true, rows: 4, hint: t('add.hint') })}
  ${ownerField(owner, { required: true })}
  <details><summary>${t('add.more')}</summary>${specFields()}</details>`, {
  label: t('action.add'),
  async act (typed) {
    const owner = typed.owner ?? session().owner
    const pins = pastedPins(typed.pins)
    if (pins.length !== 1) return propose({ action: 'add', owner, pins, change: edit(typed) })
    const [{ cid, name }] = pins
    const made = await change('POST', 'requests', { owner, cid, unless_pinned: true, change: { ...edit(typed), name } })
    go('pin', { cid: made.cid })
  }
})

/** The default factor, 0, may be lower than the current one. */
const mayLoseReplicas = ({ replication_max: before }, { replication_max: after }) => after >= 0 && (before < 0 || after < before)

const isSite = async ({ owner, name }) => Boolean(name) && (await ask('GET', path`owners/${owner}/gateway`)).site === name

const siteWarning = () => html`<p class="notice">${t('site.warning')}</p>`

const warn = (label, warning) => dialog(label, warning, { label, kind: 'danger', act () {} })

export const changeRequest = request => editDialog(t('action.change'), [field('name', t('name'), request.name), specFields(request)], {
  target: path`requests/${request.id}`,
  version: request.version,
  body: typed => edit(typed, request),
  confirm: async changed => (!mayLoseReplicas(request, changed) || await warn(t('copies.lower'), html`<p class="notice">${t('copies.warning')}</p>`)) &&
    (changed.name === undefined || !await isSite(request) || warn(t('site.rename'), siteWarning()))
})

export const changeMany = selection => dialog(t('action.change'), html`
  <p>${t('change.about')}</p>
  ${specFields()}
  <div class="columns">${area('untag', t('tags.remove'))} ${area('unset', t('metadata.remove'))}</div>
  ${tick('keep', t('expires.never'))}`, {
  label: t('continue'),
  act: typed => propose({ action: 'change', ...selection, change: edit(typed) })
})

export const removeRequest = async request => dialog(t('action.remove'), html`
  <p><b>${text(request.name || request.cid)}</b></p><p>${t('remove.warning')}</p>${await isSite(request) ? siteWarning() : ''}`, {
  label: t('action.remove'),
  kind: 'danger',
  async act () {
    await change('DELETE', path`requests/${request.id}`, undefined, request.version)
    say(t('removed'))
  }
})
