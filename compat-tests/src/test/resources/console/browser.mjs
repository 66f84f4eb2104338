// A browser for tests of the console. Any error in the browser fails the test, and each page can be checked and saved
// as a screenshot.
import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { createRequire } from 'node:module'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

const require = createRequire(`${process.env.CLIENTS}/`)
const { chromium } = require('playwright-core')
const axe = readFileSync(require.resolve('axe-core/axe.min.js'), 'utf8')

const WIDE = { width: 1280, height: 900 }
const NARROW = { width: 390, height: 900 }
const AFAR_MS = 200

const FLAGS = [
  '--headless',
  '--disable-gpu',
  '--disable-quic',
  '--no-first-run',
  '--disable-background-networking',
  '--disable-component-update',
  '--disable-sync'
]

/** Opens the console, and closes it after `test`. */
export async function withConsole({ base, pictures }, test) {
  const profile = mkdtempSync(join(tmpdir(), 'odradek-browser-'))
  const context = await chromium.launchPersistentContext(profile, {
    executablePath: process.env.CHROMIUM,
    args: FLAGS,
    chromiumSandbox: process.getuid() !== 0,
    viewport: WIDE
  })
  try {
    context.setDefaultTimeout(30_000)
    mkdirSync(pictures, { recursive: true })
    const page = context.pages()[0]
    const faults = []
    page.on('pageerror', error => faults.push(error.stack))
    page.on('console', message => {
      // Refusals of the node are part of the test, and the browser writes each of them down.
      if (message.type() === 'error' && !message.text().startsWith('Failed to load resource'))
        faults.push(message.text())
    })
    const look = new Look(page, base, pictures, faults)
    await test(page, look)
    assert.equal(faults.join('\n'), '', 'what went wrong in the browser')
  } finally {
    await context.close()
    rmSync(profile, { recursive: true, force: true, maxRetries: 5 })
  }
}

/** Waits until the page has heard of the link that was followed last, and has all answers that it needs for it. */
export async function isLoaded(page) {
  await page.evaluate(() => new Promise(done => requestAnimationFrame(() => setTimeout(done))))
  await page.waitForFunction(() => !document.querySelector('.loading, [aria-busy=true]'))
}

class Look {
  constructor(page, base, pictures, faults) {
    Object.assign(this, { page, base, pictures, faults, shown: 0 })
  }

  /** Goes to an address of the console, and waits until all of it is there. */
  async at(address) {
    await this.page.goto(`${this.base}/${address}`)
    await this.isThere()
  }

  async isThere() {
    await this.page.locator('h1').first().waitFor()
    await isLoaded(this.page)
  }

  /** Delays responses from now on, so that a test that does not wait for one fails every time, not occasionally. */
  async fromAfar() {
    const browser = await this.page.context().newCDPSession(this.page)
    await browser.send('Network.enable')
    await browser.send('Network.emulateNetworkConditions', {
      offline: false,
      latency: AFAR_MS,
      downloadThroughput: -1,
      uploadThroughput: -1
    })
  }

  /** Keeps a picture, and notes what axe finds in anybody's way. */
  async check(name, rules) {
    await this.isThere()
    await this.picture(name)
    const options = { resultTypes: ['violations'], ...(rules && { runOnly: rules }) }
    const { violations } = await this.page.evaluate(`${axe}; axe.run(document, ${JSON.stringify(options)})`)
    for (const { id, help, nodes } of violations) {
      this.faults.push(
        `${name}: ${help} (${id})\n${nodes.map(node => `  ${node.html}\n  ${node.failureSummary}`).join('\n')}`
      )
    }
  }

  picture(name) {
    return this.page.screenshot({ path: join(this.pictures, `${String(++this.shown).padStart(2, '0')}-${name}.png`) })
  }

  /** The same in light and dark, and on a narrow screen, which only tables may be wider than. */
  async checkAll(name) {
    await this.check(name)
    await this.page.emulateMedia({ colorScheme: 'dark' })
    await this.check(`${name}-dark`, ['color-contrast'])
    await this.page.emulateMedia({ colorScheme: 'light' })
    await this.page.setViewportSize(NARROW)
    await this.picture(`${name}-narrow`)
    if (await this.page.evaluate(() => document.documentElement.scrollWidth > innerWidth))
      this.faults.push(`${name} is too wide`)
    await this.page.setViewportSize(WIDE)
  }
}
