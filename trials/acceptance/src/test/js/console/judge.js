// Judges how a page looks, and saves a screenshot of it.

import axe from 'axe-core'
import { check, equal, same } from '../shared/checks.mjs'

export const judge = ({ page }, name) => check(name, async () => {
  await page.screenshot({ path: `pictures/${name}.png`, fullPage: true, caret: 'initial' })
  if (!await page.evaluate(() => 'axe' in window)) await page.evaluate(axe.source)
  const { violations } = await page.evaluate(() => window.axe.run({ preload: false, rules: { 'target-size': { enabled: true } } }))
  same(violations.map(({ id, nodes }) => `${id}: ${nodes[0].html} ${nodes[0].failureSummary}`), [])
  same(await page.locator('html, .card, dialog').evaluateAll(all => all.filter(one => one.scrollWidth > one.clientWidth).map(one => one.innerText)), [])
  equal((await page.locator('body').innerText()).match(/undefined|NaN|\bnull\b|\bfalse\b|\[object/), null)
})

/** Judges the current page at phone width and then at desktop width. */
export async function judgeWidths (tab, name) {
  for (const width of [360, 1280]) {
    await tab.page.setViewportSize({ width, height: 800 })
    await judge(tab, `${width}-${name}`)
  }
}
