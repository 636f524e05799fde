import { html } from '../lit-html/lit-html.js'
import { change, isOperator, path, query, session } from '../core/api.js'
import { go, link } from '../core/place.js'
import { number, t } from '../core/text.js'
import { button, heading, ownerLink, text } from '../parts/bits.js'
import { dialog } from '../parts/form.js'
import { live } from '../parts/live.js'
import { ownerField } from '../parts/owner-field.js'
import { PAGE, pager, table } from '../parts/table.js'
import { showSecret, webhookFields, webhookOf, webhookStatus } from '../parts/webhooks.js'

async function create (owner) {
  let made
  await dialog(t('webhook.create'), [ownerField(owner, { required: true }), webhookFields()], {
    label: t('create'),
    async act (typed) {
      made = await change('POST', path`owners/${typed.owner?.trim() ?? session().owner}/webhooks`, webhookOf(typed))
    }
  })
  if (!made) return
  await showSecret(made)
  go('webhook', { owner: made.owner, id: made.id })
}

const view = page => [table(page.webhooks, [
  ['URL', ({ owner, id, url, description }) =>
    html`<a href=${link('webhook', { owner, id })}><bdi class="clamp">${url}</bdi></a><small>${text(description)}</small>`, 'wide'],
  [t('status'), webhookStatus],
  isOperator() && [t('owner'), webhook => ownerLink(webhook.owner)],
  [t('webhook.pending'), webhook => number(webhook.pending), 'figure']
], t('webhooks.none')), pager(page.next)]

export default ({ owner, cursor }) => html`
  ${heading(t('webhooks'), ownerLink(owner), button(t('webhook.create'), () => create(owner), { right: 'pin', kind: 'primary' }))}
  <section class="card">
    ${live(owner ? path`owners/${owner}/webhooks` : `webhooks?${query({ after: cursor, max: PAGE })}`, view, { seconds: 10 })}
  </section>`
