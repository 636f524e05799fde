import { html, render } from '../lit-html/lit-html.js'
import { ask, change, query } from '../core/api.js'
import { number, t } from '../core/text.js'
import { ago, button, card, chips, command, facts, heading, pinLink, quiet, reason, text } from '../parts/bits.js'
import { field, form, submit, typedDialog } from '../parts/form.js'
import { live } from '../parts/live.js'
import { table } from '../parts/table.js'

/** The most CIDs that the API removes in one request. */
const BATCH = 100
const SHOWN_MAX = 200

const rule = ({ list, line, reason }) => text(`${list}:${line} ${reason ?? ''}`)

const filesView = ({ files, rules, rejected }) => files.length ? [
  facts([[t('denylist.rules'), number(rules)], [t('denylist.rejected'), number(rejected)]]),
  table(files.map((file, id) => ({ ...file, id })), [
    [t('denylist.file'), file => [text(file.path), reason(file.error)], 'wide'],
    [t('denylist.rules'), file => number(file.rules), 'figure'],
    [t('denylist.loaded'), file => ago(file.loaded)]
  ])
] : [quiet(t('denylist.none')), command`pinfold serve --set denylist.files=badbits.deny`]

function checkForm () {
  const result = Object.assign(document.createElement('div'), { role: 'status' })
  async function check (typed) {
    render('', result)
    const verdict = await ask('GET', `denylist/check?${query({ path: typed.path })}`)
    render(verdict.denied ? html`<p class="notice">${t('denylist.denied')} ${rule(verdict)}</p>` : html`<p>${t('denylist.allowed')}</p>`, result)
  }
  return [form(html`<div class="filters">${field('path', t('denylist.path'), '', { required: true })}${submit(t('denylist.check'), '')}</div>`, check), result]
}

/** Removes exactly the pins that the dry run found. */
const remove = (matches, show) => typedDialog(`${t('action.remove')}: ${t('pins.count', { count: matches.length })}`, html`<p>${t('denylist.warning')}</p>`, {
  phrase: matches.length,
  label: t('action.remove'),
  async act () {
    const done = { pins: 0, requests: 0, skipped: 0 }
    for (let from = 0; from < matches.length; from += BATCH) {
      const some = await change('POST', 'denylist/removals', { cids: matches.slice(from, from + BATCH).map(match => match.cid) })
      done.pins += some.pins
      done.requests += some.requests
      done.skipped += some.skipped.length
      show(html`<p>${t('denylist.removed', done)}</p>`)
    }
  }
})

const matchTable = matches => [table(matches.slice(0, SHOWN_MAX), [
  [t('pin'), pinLink],
  [t('denylist.rule'), match => [rule(match), match.peers.map(({ peer, error }) => reason(error && `${peer}: ${error}`))], 'wide'],
  [t('owners'), match => chips(match.owners)],
  [t('requests'), match => number(match.requests), 'figure'],
  [t('peers'), match => number(match.peers.length), 'figure']
], t('denylist.clean')), matches[SHOWN_MAX] && quiet(t('more', { count: matches.length - SHOWN_MAX }))]

function purgeCard () {
  const result = Object.assign(document.createElement('div'), { className: 'stack' })
  const show = content => render(content, result)
  async function dryRun () {
    const matches = []
    let scanned = 0
    let after
    show('')
    do {
      const page = await ask('GET', `denylist/matches?${query({ after })}`)
      matches.push(...page.matches)
      scanned += page.scanned
      after = page.next
      show(quiet(t('denylist.scanning', { scanned })))
      // The scan ends when the user leaves the page.
    } while (after && result.isConnected)
    show(html`
      <div class="bar">
        <p role="status">${t('denylist.found', { scanned, count: matches.length })}</p>
        ${matches.length ? button(t('denylist.remove'), () => remove(matches, show), { right: 'administer', kind: 'danger' }) : ''}
      </div>
      ${matchTable(matches)}`)
  }
  return card(t('denylist.pins'), [quiet(t('denylist.about')), result], button(t('import.check'), dryRun))
}

export default () => html`
  ${heading(t('denylist'))}
  ${card(t('denylist.files'), live('denylist', filesView, { seconds: 5 }))}
  ${card(t('denylist.lookup'), checkForm())}
  ${purgeCard()}`
