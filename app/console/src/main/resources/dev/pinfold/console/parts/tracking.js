// Components shared by the list of tracked names and the page of one name.

import { html } from '../lit-html/lit-html.js'
import { t } from '../core/text.js'
import { badge, reason } from './bits.js'
import { field } from './form.js'

export const trackingStatus = ({ status, last_error: error }) => [badge(status), reason(error?.message)]

export const trackingFields = ({ interval, keep = 1, pin } = {}) => html`
  ${field('name', t('tracked.pin_name'), pin?.name, { hint: t('tracked.pin_name.hint') })}
  <div class="columns">
    ${field('interval', t('tracked.interval'), interval, { hint: t('tracked.interval.hint') })}
    ${field('keep', t('tracked.keep'), keep, { type: 'number', min: 1, required: true, hint: t('tracked.keep.hint') })}
  </div>`

/** Converts the values of `trackingFields` to a request body. `pin` replaces all options, so it repeats the existing ones. */
export const trackingOf = ({ interval, keep, name }, { pin } = {}) => ({
  interval: interval.trim() || undefined,
  keep: Number(keep),
  pin: name === (pin?.name ?? '') ? undefined : { ...pin, name }
})
