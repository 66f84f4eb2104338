// A browser for tests of the console. Any error in the browser fails the test, and each page can be checked and saved
// as a screenshot.
import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { createRequire } from 'node:module'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

const require = createRequire(`${process.env.CLIENTS}/`)
const { chromium, firefox } = require('playwright-core')
const axe = readFileSync(require.resolve('axe-core/axe.min.js'), 'utf8')

const WIDE = { width: 1280, height: 900 }
const NARROW = { width: 360, height: 900 }
const LATENCY_MS = 200

const FLAGS = [
  '--headless',
  '--disable-gpu',
  '--disable-quic',
  '--no-first-run',
  '--disable-background-networking',
  '--disable-component-update',
  '--disable-sync'
]

/** In Firefox, Playwright cannot emulate a theme or a slow network, and Tab does not return from the browser's own controls. */
export const IS_FIREFOX = 'FIREFOX' in process.env

const EXPECTED_ERRORS = [
  // Tests provoke error responses on purpose, and the browser logs each one.
  /^Failed to load resource/,
  // The hash of `body {}`, a style that Playwright adds for each screenshot in Firefox.
  /sha256-YjaKGiklmzC6wjXA513HAMmzus8VE61XCOT\+SmwNZWA=/
]

function launch(profile, options) {
  return IS_FIREFOX
    ? firefox.launchPersistentContext(profile, {
        channel: 'moz-firefox',
        executablePath: process.env.FIREFOX,
        // Keeps it from contacting its vendor.
        firefoxUserPrefs: { 'network.dns.disabled': true },
        ...options
      })
    : chromium.launchPersistentContext(profile, {
        executablePath: process.env.CHROMIUM,
        args: FLAGS,
        chromiumSandbox: process.getuid() !== 0,
        ...options
      })
}

/**
 * Opens the console in a new browser, runs `test` and closes the browser.
 *
 * @param options additional options of the Playwright context
 */
export async function withConsole({ base, screenshotDir, ...options }, test) {
  const profile = mkdtempSync(join(tmpdir(), 'odradek-browser-'))
  const context = await launch(profile, { viewport: WIDE, ...options })
  try {
    context.setDefaultTimeout(30_000)
    mkdirSync(screenshotDir, { recursive: true })
    const page = context.pages()[0]
    const errors = []
    const onError = text => EXPECTED_ERRORS.some(expected => expected.test(text)) || errors.push(text)
    page.on('pageerror', error => onError(error.stack))
    page.on('console', message => message.type() === 'error' && onError(message.text()))
    const driver = new ConsoleDriver(page, base, screenshotDir, errors)
    // A page that never renders shows only as a timeout, so print the possible causes.
    const failedRequests = []
    page.on('requestfailed', request => failedRequests.push(`${request.url()}: ${request.failure().errorText}`))
    page.on('response', response => {
      if (response.status() >= 400) failedRequests.push(`${response.url()}: HTTP ${response.status()}`)
    })
    try {
      await test(page, driver)
    } catch (failure) {
      console.error(['Errors in the browser:', ...errors, ...failedRequests].join('\n'))
      throw failure
    }
    assert.equal(errors.join('\n'), '', 'errors in the browser')
  } finally {
    await context.close()
    rmSync(profile, { recursive: true, force: true, maxRetries: 5 })
  }
}

/** Waits until the page has handled the last navigation and received all the responses that it needs. */
export async function waitUntilLoaded(page) {
  await page.evaluate(() => new Promise(resolve => requestAnimationFrame(() => setTimeout(resolve))))
  await page.waitForFunction(() => !document.querySelector('.loading, [aria-busy=true]'))
}

class ConsoleDriver {
  constructor(page, base, screenshotDir, errors) {
    Object.assign(this, { page, base, screenshotDir, errors, screenshotCount: 0 })
  }

  /** Navigates to a console URL and waits until the page has loaded. */
  async goto(address) {
    await this.page.goto(`${this.base}/${address}`)
    await this.waitForPage()
  }

  async waitForPage() {
    await this.page.locator('h1').first().waitFor()
    await waitUntilLoaded(this.page)
  }

  /** Delays responses from now on, so that a test that does not wait for one fails every time, not occasionally. */
  async addLatency() {
    const browser = await this.page.context().newCDPSession(this.page)
    await browser.send('Network.enable')
    await browser.send('Network.emulateNetworkConditions', {
      offline: false,
      latency: LATENCY_MS,
      downloadThroughput: -1,
      uploadThroughput: -1
    })
  }

  /** Saves a screenshot and records the accessibility violations that axe finds. */
  async check(name, rules) {
    await this.waitForPage()
    await this.screenshot(name)
    const options = { resultTypes: ['violations'], ...(rules && { runOnly: rules }) }
    const { violations } = await this.page.evaluate(`${axe}; axe.run(document, ${JSON.stringify(options)})`)
    for (const { id, help, nodes } of violations) {
      this.errors.push(
        `${name}: ${help} (${id})\n${nodes.map(node => `  ${node.html}\n  ${node.failureSummary}`).join('\n')}`
      )
    }
  }

  screenshot(name) {
    return this.page.screenshot({
      path: join(this.screenshotDir, `${String(++this.screenshotCount).padStart(2, '0')}-${name}.png`)
    })
  }

  /** Runs `check` in the light and dark themes, then checks that only tables overflow a narrow screen. */
  async checkAll(name) {
    await this.check(name)
    if (!IS_FIREFOX) {
      await this.page.emulateMedia({ colorScheme: 'dark' })
      await this.check(`${name}-dark`, ['color-contrast'])
      await this.page.emulateMedia({ colorScheme: 'light' })
    }
    await this.page.setViewportSize(NARROW)
    await this.screenshot(`${name}-narrow`)
    if (await this.page.evaluate(() => document.documentElement.scrollWidth > innerWidth))
      this.errors.push(`${name} is too wide`)
    await this.page.setViewportSize(WIDE)
  }
}
