import { html } from '../lit-html/lit-html.js'
import { change, path } from '../core/api.js'
import { go } from '../core/place.js'
import { size, t } from '../core/text.js'
import { button, card, chips, copyable, facts, heading, pairs, quiet, text, time } from '../parts/bits.js'
import { dialog } from '../parts/form.js'
import { propose } from '../parts/job.js'
import { live } from '../parts/live.js'
import { failures } from '../parts/summaries.js'
import { figures } from './peers.js'

const remove = id => dialog(t('peer.remove'), html`<p>${t('peer.warning')}</p>`, {
  label: t('action.remove'),
  kind: 'danger',
  async act () {
    await change('DELETE', path`peers/${id}`)
    go('peers')
  }
})

const view = peer => card(text(peer.name || t('unnamed')), facts([
  ...figures().map(([name, figure]) => [name, figure(peer)]),
  [t('used'), size(peer.ipfs.repo_bytes)],
  [t('tags'), pairs(peer.tags)],
  [t('addresses'), chips(peer.ipfs.addresses)],
  [t('peer.agent'), text(peer.agent_version)],
  [t('peer.joined'), time(peer.joined)]
]), failures(peer.placements) ? button(t('retry.all'), () => propose({ action: 'retry', failing: true, peer: peer.id }), { right: 'pin' }) : '')

export default ({ id }) => html`
  ${heading(t('peer'), button(t('peer.remove'), () => remove(id), { right: 'administer' }))}
  ${copyable(id)}
  ${live(path`peers/${id}`, view, { absent: quiet(t('peer.unknown')) })}`
