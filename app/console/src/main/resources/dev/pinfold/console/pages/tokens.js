import { html } from '../lit-html/lit-html.js'
import { isOperator, session } from '../core/api.js'
import { link } from '../core/place.js'
import { t } from '../core/text.js'
import { heading, quiet } from '../parts/bits.js'
import { tokenCard } from '../parts/tokens.js'

const ofOperator = () => html`
  ${heading(t('tokens'), html`<a href=${link('owners')}>${t('tokens.owners')}</a>`)}
  ${session().key ? '' : html`<p class="notice">${t('tokens.open')}</p>`}
  ${tokenCard(t('tokens.operators'))}`

export default () => isOperator() ? ofOperator() : [heading(t('tokens')), quiet(t('tokens.about')), tokenCard(t('tokens.own'), session().owner)]
