// Token management for one owner or, if no owner is given, for operators.

import { html } from '../lit-html/lit-html.js'
import { ask, change, path } from '../core/api.js'
import { here } from '../core/place.js'
import { t, word } from '../core/text.js'
import { address, button, card, command, copyable, quiet, text, time } from './bits.js'
import { choice, dialog, field, instant } from './form.js'
import { live } from './live.js'
import { actions, PAGE, pager, table } from './table.js'

/** Returns the address of the Pinning Service API as this browser would reach it. */
async function pinningUrl () {
  // The token is shown only once, so it must be shown even if this request fails.
  const { pinning_url: url } = await ask('GET', 'server').catch(() => ({}))
  return url?.replace(/\/\/(0\.0\.0\.0|\[::\])(?=:)/, `//${location.hostname}`) ?? 'PINNING_API_URL'
}

/** Renders the command that puts a new token to use. */
async function howToUse ({ token, right }, owner) {
  if (owner) {
    return [html`<p>${t('token.use')}</p>`, command`ipfs pin remote service add pinfold ${await pinningUrl()} ${token}`, quiet(t('token.address'))]
  }
  return right === 'join' ? [html`<p>${t('token.join')}</p>`, command`pinfold agent --server ${address()} --join-token-file join.token`] : ''
}

async function create (target, owner) {
  const rights = owner ? ['pin', 'read'] : ['read', 'pin', 'administer', 'join', 'peer']
  let made
  await dialog(t('token.create'), [
    field('label', t('token.label'), '', { required: !owner }),
    choice('right', t('token.right'), rights[0], rights.map(right => [right, word('right', right)])),
    field('expires', t('expires'), '', { type: 'datetime-local' })
  ], {
    label: t('create'),
    async act ({ label, right, expires }) {
      made = await change('POST', target, { label, right, expires_at: instant(expires) })
    }
  })
  if (made) await dialog(t('token'), html`<p>${t('token.once')}</p>${copyable(made.token)}${await howToUse(made, owner)}`)
}

const revoke = token => dialog(t('token.revoke'), html`<p><b>${text(token.label || token.id)}</b></p><p>${t('token.warning')}</p>`, {
  label: t('token.revoke'), kind: 'danger', act: () => change('DELETE', path`tokens/${token.id}`)
})

function list ({ tokens }) {
  const left = tokens.filter(token => token.id > (here().values.cursor ?? ''))
  return [table(left.slice(0, PAGE), [
    [t('token.label'), token => html`${text(token.label)} <code class="quiet">${token.id}</code>`, 'wide'],
    [t('token.right'), token => word('right', token.right)],
    [t('created'), token => time(token.created)],
    [t('expires'), token => time(token.expires_at)],
    actions(token => button(t('token.revoke'), () => revoke(token), { right: 'administer' }))
  ], t('tokens.none')), pager(left[PAGE] && left[PAGE - 1].id)]
}

export function tokenCard (title, owner) {
  const target = owner ? path`owners/${owner}/tokens` : 'tokens'
  return card(title, live(target, list, { seconds: 30, absent: '' }),
    button(t('token.create'), () => create(target, owner), { right: 'administer' }))
}
