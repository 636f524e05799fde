// The modes of peers, and the progress of the transfers that follow from them.

import { html, render } from '../lit-html/lit-html.js'
import { ask, change, path, query } from '../core/api.js'
import { number, t, word } from '../core/text.js'
import { badge, button, card, facts, pinLink, quiet, time, trouble } from './bits.js'
import { dialog, field } from './form.js'
import { table } from './table.js'

const CIDS_SHOWN = 10

export const progress = (part, whole, format) => html`
  <progress aria-label=${t('progress')} max=${whole || 1} value=${part}></progress> ${t('part.of', { part: format(part), whole: format(whole) })}`

export const obstacleTable = (obstacles = []) => obstacles.length
  ? table(obstacles, [
    [t('obstacle'), one => html`<span lang="en">${one.message}</span>`, 'wide'],
    [t('pins'), one => number(one.pins), 'figure'],
    [t('obstacle.example'), one => one.example_cid ? pinLink({ cid: one.example_cid }) : '']
  ])
  : ''

/** Adds up the pages of a peer's outage impact, until the element is removed. */
async function showImpact (id, element) {
  const total = { unavailable: 0, short: 0, cids: [] }
  let after
  do {
    const page = await ask('GET', `outage-impact?${query({ peers: id, after })}`)
    total.unavailable += page.unavailable
    total.short += page.under_replicated
    total.cids = [...total.cids, ...page.cids].slice(0, CIDS_SHOWN)
    after = page.next
  } while (after && element.isConnected)
  render(html`<p class=${total.unavailable ? 'notice' : 'quiet'}>${t('impact', total)}</p>
    ${total.cids.map(cid => html`<p>${pinLink({ cid })}</p>`)}`, element)
}

function impact (id) {
  const element = Object.assign(document.createElement('div'), { role: 'status' })
  render(quiet(t('live.loading')), element)
  showImpact(id, element).catch(problem => render(html`<p class="notice">${trouble(problem)}</p>`, element))
  return element
}

const setMode = (id, mode, hours) => change('PUT', path`peers/${id}/mode`, { mode, duration: hours && `${hours}h` })

const propose = (id, mode) => dialog(word('mode', mode), [
  html`<p>${word('mode.about', mode)}</p>`,
  impact(id),
  mode === 'maintenance' ? field('hours', t('mode.hours'), 2, { type: 'number', min: 1, required: true }) : ''
], { label: word('mode', mode), act: typed => setMode(id, mode, typed.hours) })

export const modeCard = ({ id, mode, maintenance_until: until, drain }) => card(t('peer.mode'), [
  facts([
    [t('status'), [badge(mode), ' ', drain ? badge(drain.state) : '']],
    [t('mode.until'), until && time(until)],
    [t('progress'), drain && progress(drain.replicas_total - drain.replicas_left, drain.replicas_total, number)]
  ]),
  obstacleTable(drain?.obstacles)
], ['active', 'cordoned', 'maintenance', 'draining'].filter(other => other !== mode).map(other =>
  button(word('mode', other), () => other === 'active' ? setMode(id, other) : propose(id, other), { right: 'administer' })))
