// An owner's gateway settings and signed links.

import { html } from '../lit-html/lit-html.js'
import { ask, change, isOperator, path, Problem, session } from '../core/api.js'
import { Content } from '../core/gateway.js'
import { link } from '../core/place.js'
import { size, t } from '../core/text.js'
import { button, card, copyable, egressNotice, facts, heading, ownerLink, pinLink, quiet, stored, text, time } from '../parts/bits.js'
import { dialog, editDialog, field, instant, localTime, tick } from '../parts/form.js'
import { live } from '../parts/live.js'

const MIB = 1024 ** 2
const GIB = 1024 ** 3
const HOUR_MS = 3_600_000

const settingsDialog = ({ owner, version }, title, content, body) => editDialog(title, content, { target: path`owners/${owner}/gateway`, version, body })

const editAccess = settings => settingsDialog(settings, t('gateway.access'), [
  settings.host ? field('site', t('gateway.site'), settings.site ?? '', { hint: t('gateway.site.hint') }) : '',
  tick('restricted', t('gateway.restrict'), settings.access === 'restricted'),
  quiet(t('gateway.secrecy'))
], typed => ({ site: typed.site, access: typed.restricted ? 'restricted' : 'public' }))

const limitField = (name, label, value) => field(name, label, value || '', { type: 'number', min: 0, step: 'any', hint: t('quota.hint') })

const editLimits = settings => settingsDialog(settings, t('gateway.limits'), [
  field('host', t('gateway.host'), settings.host ?? ''),
  field('aliases', t('gateway.aliases'), settings.aliases.join(', '), { hint: t('gateway.aliases.hint') }),
  limitField('max', t('egress.max'), settings.egress_bytes_max / GIB),
  limitField('rate', t('egress.rate'), settings.egress_bytes_per_second / MIB)
], typed => ({
  host: typed.host.trim(),
  aliases: typed.aliases.split(/[\s,]+/).filter(Boolean),
  egress_bytes_max: Math.ceil(typed.max * GIB),
  egress_bytes_per_second: Math.ceil(typed.rate * MIB)
}))

/** Only the gateway can resolve a path. A link is still valid if the gateway fails for another reason. */
async function requirePath (signed) {
  const { gateway_url: gateway } = await ask('GET', 'uploads')
  const problem = gateway && await new Content(gateway, signed).read(0, { method: 'HEAD' }).catch(failure => failure)
  if (problem?.status === 404) throw new Problem(404, { code: 'no_such_path' })
}

async function createLink (owner) {
  let created
  await dialog(t('links.create'), [
    field('path', t('links.path'), '', { required: true }),
    field('expires', t('expires'), localTime(Date.now() + HOUR_MS), { type: 'datetime-local', required: true })
  ], {
    label: t('links.sign'),
    async act (typed) {
      const signed = await change('POST', path`owners/${owner}/links`, { path: typed.path.trim(), expires_at: instant(typed.expires) })
      await requirePath(signed)
      created = signed
    }
  })
  if (created) await dialog(t('links'), [copyable(created.url ?? created.path), facts([[t('expires'), time(created.expires_at)]])])
}

const revokeLinks = owner => dialog(t('links.revoke'), html`<p>${t('links.warning')}</p>`, {
  label: t('links.revoke'),
  kind: 'danger',
  act: () => change('DELETE', path`owners/${owner}/links`)
})

const view = settings => html`
  ${egressNotice(settings)}
  ${card(t('gateway.settings'), facts([
    [t('owner'), ownerLink(settings.owner)],
    [t('gateway.access'), settings.access === 'restricted' ? t('gateway.restricted') : t('gateway.public')],
    [t('gateway.host'), text(settings.host ?? '–')],
    [t('gateway.aliases'), text(settings.aliases.join(', ') || '–')],
    [t('gateway.site'), settings.site && (settings.site_cid ? pinLink({ cid: settings.site_cid, name: settings.site }) : t('gateway.site.missing', settings))],
    [t('egress.month'), stored({ bytes: settings.egress_bytes, bytes_max: settings.egress_bytes_max })],
    [t('egress.second'), settings.egress_bytes_per_second ? size(settings.egress_bytes_per_second) : t('quota.none')]
  ]), button(t('action.change'), () => editAccess(settings), { right: 'pin' }),
  isOperator() ? button(t('gateway.limits'), () => editLimits(settings), { right: 'administer' }) : '')}
  ${card(t('links'), quiet(t('links.about')),
    button(t('links.create'), () => createLink(settings.owner), { right: 'pin' }),
    button(t('links.revoke'), () => revokeLinks(settings.owner), { right: 'pin' }))}`

export default ({ owner = session().owner ?? '' }) => html`
  ${heading(t('gateway'), html`<a href=${link('usage', { owner })}>${t('usage.monthly')}</a>`)}
  ${live('uploads', ({ gateway_url: url }) => url ? card(t('addresses'), copyable(`${url}/ipfs/`)) : html`<p class="notice">${t('gateway.unknown')}</p>`, { seconds: 300 })}
  ${live(path`owners/${owner}/gateway`, view, { seconds: 10, absent: quiet(t('problem.owner_not_found')) })}`
