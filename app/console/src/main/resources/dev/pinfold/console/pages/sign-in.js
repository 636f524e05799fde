import { html } from '../lit-html/lit-html.js'
import { isPublicPort, signIn } from '../core/api.js'
import { t } from '../core/text.js'
import { heading } from '../parts/bits.js'
import { field, form, submit } from '../parts/form.js'

export default () => html`
  <section class="card narrow">
    ${heading(t('sign.in'))}
    ${form([field('token', t('token'), '', { type: 'password', required: true, hint: isPublicPort() ? t('sign.hint.owners') : t('sign.hint') }), submit(t('sign.in'))],
      typed => signIn(typed.token.trim()))}
  </section>`
