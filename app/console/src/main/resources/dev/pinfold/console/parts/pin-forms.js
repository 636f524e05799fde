// Dialogs that add, change and remove pins.

import { html } from '../lit-html/lit-html.js'
import { change, isOperator, path, session } from '../core/api.js'
import { pastedPins } from '../core/cids.js'
import { go } from '../core/place.js'
import { t, word } from '../core/text.js'
import { say, text } from './bits.js'
import { area, choice, dialog, field, instant, lines, localTime, pair, tick } from './form.js'
import { propose } from './job.js'
import { ownerField } from './owner-field.js'

export const priorities = () => ['critical', 'high', 'normal', 'low'].map(one => [one, word('priority', one)])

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
    ${choice('priority', t('priority'), request?.priority, [['', '–'], ...priorities()])}
    ${isOperator() ? [
      field('min', t('copies.min'), request?.replication_min, { type: 'number', min: -1, hint: t('hint.copies') }),
      field('max', t('copies.max'), request?.replication_max, { type: 'number', min: -1 })
    ] : ''}
  </div>`

/** Builds a patch from the fields that the user modified. `request` is absent for new pins and bulk edits. */
function edit (typed, request) {
  const differs = (name, before) => (typed[name] ?? String(before ?? '')) !== String(before ?? '')
  const replicates = differs('min', request?.replication_min) || differs('max', request?.replication_max)
  const factor = value => replicates && value ? Number(value) : undefined
  const expiry = differs('expires', localTime(request?.expire_at))
  const tags = lines(typed.tags)
  const metadata = new Map(lines(typed.metadata).map(pair))
  return {
    name: request && differs('name', request.name.replace(/[\r\n]/g, '')) ? typed.name : undefined,
    expire_at: expiry ? instant(typed.expires) : undefined,
    never_expire: Boolean(typed.keep) || (expiry && !typed.expires),
    priority: (differs('priority', request?.priority) && typed.priority) || undefined,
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
    const made = await change('POST', 'requests', { owner, cid, change: { ...edit(typed), name } })
    go('pin', { cid: made.cid })
  }
})

export const changeRequest = request => dialog(t('action.change'), [field('name', t('name'), request.name), specFields(request)], {
  label: t('save'),
  async act (typed) {
    await change('PATCH', path`requests/${request.id}`, edit(typed, request))
    say(t('saved'))
  }
})

export const changeMany = selection => dialog(t('action.change'), html`
  <p>${t('change.about')}</p>
  ${specFields()}
  <div class="columns">${area('untag', t('tags.remove'))} ${area('unset', t('metadata.remove'))}</div>
  ${tick('keep', t('expires.never'))}`, {
  label: t('continue'),
  act: typed => propose({ action: 'change', ...selection, change: edit(typed) })
})

export const removeRequest = request => dialog(t('action.remove'), html`
  <p><b>${text(request.name || request.cid)}</b></p><p>${t('remove.warning')}</p>`, {
  label: t('action.remove'),
  kind: 'danger',
  async act () {
    await change('DELETE', path`requests/${request.id}`)
    say(t('removed'))
  }
})
