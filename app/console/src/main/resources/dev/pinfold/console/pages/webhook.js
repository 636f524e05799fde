import { html } from '../lit-html/lit-html.js'
import { change, query } from '../core/api.js'
import { go, link } from '../core/place.js'
import { number, t, word } from '../core/text.js'
import { ago, badge, button, card, chips, facts, heading, ownerLink, quiet, reason, say, text, time } from '../parts/bits.js'
import { dialog, editDialog, tick } from '../parts/form.js'
import { live } from '../parts/live.js'
import { actions, PAGE, pager, table } from '../parts/table.js'
import { showSecret, targetOf, webhookFields, webhookOf, webhookStatus } from '../parts/webhooks.js'

const action = (label, act) => button(label, act, { right: 'pin' })

const edit = webhook => editDialog(t('webhook'), [webhookFields(webhook), tick('enabled', t('webhook.enabled'), webhook.enabled)], {
  target: targetOf(webhook),
  version: webhook.version,
  body: typed => ({ ...webhookOf(typed), enabled: Boolean(typed.enabled) })
})

async function rotate (webhook) {
  let rotated
  await dialog(t('webhook.rotate'), html`<p>${t('webhook.rotation')}</p>`, {
    label: t('webhook.rotate'),
    async act () {
      rotated = await change('POST', `${targetOf(webhook)}/rotate`)
    }
  })
  if (rotated) await showSecret(rotated)
}

const remove = webhook => dialog(t('action.remove'), html`<p><b>${text(webhook.url)}</b></p><p>${t('webhook.warning')}</p>`, {
  label: t('action.remove'),
  kind: 'danger',
  async act () {
    await change('DELETE', targetOf(webhook))
    go('webhooks', { owner: webhook.owner })
  }
})

async function replay (webhook, which) {
  const { replayed } = await change('POST', `${targetOf(webhook)}/replay`, which)
  say(t('webhook.replayed', { count: replayed }))
}

const view = webhook => card(text(webhook.description || t('details')), facts([
  ['URL', text(webhook.url)],
  [t('status'), webhookStatus(webhook)],
  [t('owner'), ownerLink(webhook.owner)],
  [t('events'), chips(webhook.events)],
  [t('webhook.pending'), number(webhook.pending)],
  [t('webhook.dropped'), webhook.dropped > 0 && number(webhook.dropped)],
  [t('created'), time(webhook.created)]
]), action(t('action.change'), () => edit(webhook)), action(t('webhook.rotate'), () => rotate(webhook)), action(t('action.remove'), () => remove(webhook)))

const deliveries = webhook => page => [table(page.deliveries, [
  [t('webhook.message'), one => html`<details><summary>${one.type}</summary><code>${one.id}</code><pre>${one.body}</pre></details>`, 'wide'],
  [t('status'), one => [badge(one.state === 'pending' && one.error ? 'retrying' : one.state), reason(one.error) || (one.status ? ` HTTP\u00a0${one.status}` : '')]],
  [t('webhook.attempts'), one => number(one.attempts), 'figure'],
  page.deliveries.some(one => one.replays) && [t('webhook.replays'), one => number(one.replays), 'figure'],
  [t('when'), one => ago(one.timestamp)],
  [t('webhook.last'), one => ago(one.last_attempt)],
  [t('due'), one => ago(one.next_attempt)],
  actions(one => one.state === 'pending' && !one.error ? '' : action(t('webhook.replay'), () => replay(webhook, { id: one.id })))
], t('deliveries.none')), pager(page.next)]

export default ({ owner, id, state = '', cursor }) => {
  const webhook = { owner, id }
  const log = `${targetOf(webhook)}/deliveries?${query({ state, token: cursor, max: PAGE })}`
  return html`
    ${heading(t('webhook'))}
    ${live(targetOf(webhook), view, { seconds: 5, absent: quiet(t('problem.webhook_not_found')) })}
    ${card(t('deliveries'), html`
      <div class="bar">${['', 'pending', 'failing'].map(one =>
        html`<a class="button" href=${link('webhook', { ...webhook, state: one })} aria-current=${one === state}>${one === 'failing' ? t('status.failed') : word('status', one, t('all'))}</a>`)}</div>
      ${live(log, deliveries(webhook), { seconds: 5, absent: '' })}`,
    action(t('webhook.test'), () => change('POST', `${targetOf(webhook)}/test`)),
    action(t('webhook.replay.failed'), () => replay(webhook, { state: 'failing' })))}`
}
