// Token management for one owner or, if no owner is given, for operators.

import { html } from '../lit-html/lit-html.js'
import { change, isOperator, may, path, session } from '../core/api.js'
import { link } from '../core/place.js'
import { t, word } from '../core/text.js'
import { badge, button, card, command, copyable, joinCommand, quiet, text, time } from './bits.js'
import { pinningUrl, UNKNOWN_URL } from './endpoint.js'
import { choice, dialog, field, instant } from './form.js'
import { live } from './live.js'
import { actions, sortable } from './table.js'

/** Renders the command that puts a new token to use. */
async function howToUse ({ token, right }, owner) {
  if (!owner) return right === 'join' ? [html`<p>${t('token.join')}</p>`, joinCommand()] : ''
  if (right === 'read') return ''
  const url = await pinningUrl()
  return [
    html`<p>${t('token.use')}</p>`,
    command`ipfs pin remote service add pinfold ${url} ${token}`,
    url === UNKNOWN_URL ? quiet(t('connect.unknown')) : isOperator() && !session().pinning_url ? quiet(t('token.address')) : ''
  ]
}

/** Splits a typed list. An empty field sets no limit. */
const limit = typed => typed?.match(/[^\s,]+/g) ?? undefined

async function create (owner) {
  const rights = owner ? ['pin', 'read'].filter(may) : ['read', 'pin', 'administer', 'join', 'peer']
  let made
  await dialog(t('token.create'), [
    field('label', t('token.label'), '', { required: !owner, hint: owner ? undefined : t('token.label.peer') }),
    choice('right', t('token.right'), rights[0], rights.map(right => [right, word('right', right)])),
    field('expires', t('expires'), '', { type: 'datetime-local', hint: isOperator() ? undefined : t('token.limits') }),
    field('networks', t('token.networks'), '', { hint: t('token.networks.hint') }),
    owner ? field('classes', t('classes'), '', { hint: t('token.classes.hint') }) : ''
  ], {
    label: t('create'),
    async act ({ label, right, expires, networks, classes }) {
      made = await change('POST', targetOf(owner), { label, right, expires_at: instant(expires), networks: limit(networks), classes: limit(classes) })
    }
  })
  if (made) await dialog(t('token'), html`<p>${t('token.once')}</p>${copyable(made.token)}${await howToUse(made, owner)}`)
}

const targetOf = owner => owner ? path`owners/${owner}/tokens` : 'tokens'

export const createButton = (owner, kind) => session().suspended ? '' : button(t('token.create'), () => create(owner), { right: isOperator() ? 'administer' : 'read', kind })

const isCurrent = token => token.id === session().token_id

/** Returns the other tokens that end with this one. If the caller's token is among them, it is spared with its descendants. */
const dependents = (token, tokens) => tokens.filter(one => one.created_by === token.id && !isCurrent(one))
  .flatMap(one => [one, ...dependents(one, tokens)])

/** An owner's read-only token can revoke only itself and its descendants. */
const mayRevoke = (token, tokens) => isOperator()
  ? may('administer')
  : may('pin') || isCurrent(token) || dependents({ id: session().token_id }, tokens).includes(token)

const nameOf = token => text(token.label || token.id)

function revoke (token, tokens) {
  const others = dependents(token, tokens)
  return dialog(t('token.revoke'), html`
    <p><b>${nameOf(token)}</b></p>
    <p>${t('token.warning')} ${!token.owner ? '' : isOperator() ? t('token.cascade.all') : isCurrent(token) ? t('token.cascade.own') : t('token.cascade')}</p>
    ${others.length ? html`<div class="notice">${t('token.dependents')}<ul>${others.map(one => html`<li>${nameOf(one)}</li>`)}</ul></div>` : ''}`, {
    label: t('token.revoke'), kind: 'danger', act: () => change('DELETE', path`tokens/${token.id}`)
  })
}

const creator = ({ created_by: id }, tokens) => id ? nameOf(tokens.find(one => one.id === id) ?? { id }) : t('token.by_operator')

const expiry = ({ expires_at: at }) => at ? [time(at), Date.parse(at) <= Date.now() ? [' ', badge('expired')] : ''] : t('token.never')

const limitsOf = ({ networks = [], classes = [] }) => [...networks, ...classes].join(', ')

const list = ({ tokens }) => sortable(tokens.toSorted((a, b) => Date.parse(b.created) - Date.parse(a.created)), [
  [t('token.label'), token => html`${text(token.label)} <code class="quiet">${token.id}</code>
    ${isCurrent(token) ? html`<span class="chip">${t('token.current')}</span>` : ''}`, 'wide', ['label', token => token.label ?? '']],
  [t('token.right'), token => word('right', token.right), '', ['right', token => word('right', token.right)]],
  tokens.some(token => limitsOf(token)) && [t('token.limited'), token => text(limitsOf(token))],
  tokens.some(token => token.created_by) && [t('token.creator'), token => creator(token, tokens)],
  [t('created'), token => time(token.created), '', ['created', token => Date.parse(token.created)]],
  [t('expires'), expiry, '', ['expires', token => Date.parse(token.expires_at) || Number.MAX_VALUE]],
  actions(token => mayRevoke(token, tokens) ? button(t('token.revoke'), () => revoke(token, tokens)) : '')
], t('tokens.none'))

export const tokenCard = (title, owner) => card(title, live(targetOf(owner), list, { seconds: 120, absent: '' }),
  isOperator() ? '' : html`<a href=${link('connect')}>${t('connect.how')}</a>`, createButton(owner))
