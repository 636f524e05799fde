// Drives tabs of a real browser, finding elements as a user does: by role, label and text.

import { execSync } from 'node:child_process'
import { chromium } from 'playwright-core'
import { check, finish, same } from '../shared/checks.mjs'

const browser = await chromium.launch({ executablePath: execSync('command -v chromium', { encoding: 'utf8' }).trim(), args: ['--disable-gpu'] })

/** Errors of scripts, breaches of the policy, and requests that leave the console's address. */
const faults = []

export class Tab {
  /** Opens the console in a profile of its own, and signs in if there is a token. `mayRequest` allows further URLs. */
  static async open (url, token, { mayRequest, ...options } = {}) {
    const tab = await Tab.of(await browser.newContext({ locale: 'en-US', timezoneId: 'Asia/Kolkata', ...options }), url, mayRequest)
    if (token) await tab.signIn(token)
    return tab
  }

  static async of (context, url, mayRequest = () => false) {
    const page = await context.newPage()
    page.setDefaultTimeout(Number(process.env.PATIENCE_MS ?? 120_000))
    page.on('pageerror', error => faults.push(error.stack))
    const tab = Object.assign(new Tab(), { page, context, url, acceptsLeaving: false })
    page.on('dialog', dialog => tab.acceptsLeaving && dialog.type() === 'beforeunload' ? dialog.accept() : faults.push(dialog.message()))
    page.on('console', said => said.type() === 'error' && !said.text().startsWith('Failed to load') && faults.push(said.text()))
    page.on('request', request => request.url().startsWith(url) || mayRequest(request.url()) || faults.push(request.url()))
    await page.goto(url)
    return tab
  }

  async signIn (token) {
    await this.page.locator('[type=password]').fill(token)
    await this.page.keyboard.press('Enter')
    await this.page.locator('header nav a').first().waitFor({ state: 'attached' })
  }

  /** The dialog on top, or the page. */
  get #front () {
    return this.page.locator('body, dialog[open]').last()
  }

  /** Does what leads to another page, and waits until that has read all its parts. */
  async turn (act) {
    const before = await this.page.locator('main').elementHandle()
    await act()
    await before.waitForElementState('hidden')
    await this.page.locator('[aria-busy=true]').first().waitFor({ state: 'detached' })
  }

  visit = place => this.turn(() => this.page.goto(`${this.url}#/${place}${place.includes('?') ? '&' : '?'}visit=${Date.now()}`))

  follow = (name, within = this.#front) => this.turn(() => within.getByRole('link', { name }).first().click())

  press = (name, within = this.#front) => within.getByRole('button', { name, exact: true }).first().click()

  /** Presses the button that ends a dialog. */
  async confirm (title, name) {
    const dialog = this.page.getByRole('dialog', { name: title, exact: true })
    await this.press(name, dialog)
    await dialog.waitFor({ state: 'detached' })
  }

  field = label => this.#front.getByLabel(label).first()

  sees = (words, within = this.#front) => within.getByText(words).filter({ visible: true }).first().waitFor()

  misses = words => this.page.getByText(words).first().waitFor({ state: 'detached' })

  card = name => this.page.locator('section', { has: this.page.getByRole('heading', { name, exact: true }) })

  row = words => this.page.locator('tbody tr', { hasText: words })

  names = () => this.page.locator('tbody :is(a.clamp, a .clamp)').allTextContents()

  async search (fields) {
    await this.visit('pins')
    await this.page.getByText('More filters').click()
    for (const [label, value] of Object.entries(fields)) {
      await (value.label ? this.field(label).selectOption(value) : this.field(label).fill(value))
    }
    await this.turn(() => this.press('Search'))
    return this.names()
  }
}

export async function end () {
  await check('no script failed, the policy held, nothing went elsewhere', () => same(faults, []))
  await browser.close()
  finish()
}
