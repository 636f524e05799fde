// One tracked name with its versions.

import { html } from '../lit-html/lit-html.js'
import { change, path } from '../core/api.js'
import { go } from '../core/place.js'
import { number, t } from '../core/text.js'
import { ago, badge, button, card, facts, heading, ownerLink, pinLink, quiet, say, text, time } from '../parts/bits.js'
import { dialog, editDialog, tick } from '../parts/form.js'
import { live } from '../parts/live.js'
import { table } from '../parts/table.js'
import { trackingFields, trackingOf } from '../parts/tracking.js'

const targetOf = ({ id }) => path`tracked-names/${id}`

const action = (label, act) => button(label, act, { right: 'pin' })

async function refresh (name) {
  await change('POST', `${targetOf(name)}/refresh`)
  say(t('tracked.refreshing'))
}

const edit = name => editDialog(t('tracked'), [trackingFields(name), quiet(t('tracked.edit'))], {
  target: targetOf(name),
  version: name.version,
  body: typed => trackingOf(typed, name)
})

const remove = name => dialog(t('tracked.stop'), html`
  <p><b>${text(name.path)}</b></p>
  <p>${t('tracked.warning')}</p>
  ${tick('unpin', t('tracked.unpin'))}`, {
  label: t('tracked.stop'),
  kind: 'danger',
  async act ({ unpin }) {
    await change('DELETE', `${targetOf(name)}?unpin=${Boolean(unpin)}`)
    go('tracking')
  }
})

const failure = ({ last_error: error, current }) => error && html`
  <p class="notice">
    <b>${error.cid ? t('tracked.version_failed') : t('tracked.resolution_failed')}</b>
    <bdi lang="en">${error.message}</bdi> (${ago(error.at)}) ${current ? t('tracked.kept') : ''}
  </p>`

const versions = name => table([name.pending, ...name.versions].filter(Boolean).map((version, id) => ({ ...version, id })), [
  ['CID', pinLink, 'wide'],
  [t('status'), ({ cid, status }) => badge(status ?? (cid === name.current?.cid ? 'current' : 'previous'))],
  [t('created'), version => time(version.since)]
], t('tracked.no_versions'))

const view = name => html`
  ${failure(name)}
  ${card(text(name.path), facts([
    [t('status'), badge(name.status)],
    [t('owner'), ownerLink(name.owner)],
    [t('tracked.attempt'), name.refreshing ? t('tracked.refreshing') : ago(name.last_attempt)],
    [t('tracked.resolved'), ago(name.last_success)],
    [t('tracked.result'), name.resolved_cid && html`<code>${name.resolved_cid}</code>`],
    [t('tracked.interval'), name.interval],
    [t('tracked.keep'), number(name.keep)],
    [t('tracked.pin_name'), name.pin.name && text(name.pin.name)],
    [t('created'), time(name.created)]
  ]), name.status === 'removing' ? '' : [
    action(t('tracked.refresh'), () => refresh(name)), action(t('action.change'), () => edit(name)), action(t('tracked.stop'), () => remove(name))
  ])}
  ${card(t('tracked.versions'), versions(name))}`

export default ({ id = '' }) => [heading(t('tracked')), live(targetOf({ id }), view, { seconds: 5, absent: quiet(t('tracked.unknown')) })]
