// Browser tests of the ways to log in. Arguments: `<test> <URL> <screenshot directory>`. `ConsoleLoginIT` passes the
// credentials in environment variables.
import assert from 'node:assert/strict'
import { withConsole } from './browser.mjs'

const [testName, base, screenshotDir] = process.argv.slice(2)
const { TOKEN, FOREIGN_TOKEN, TOKEN_ID, HMAC, CLIENT_PEM } = process.env

const button = (page, name) => page.getByRole('button', { name, exact: true })
const expectUser = (page, name) => page.locator('.about').getByText(name, { exact: true }).waitFor()

/** Returns the console's URL under a name that Chromium resolves to the loopback address. */
const named = name => base.replace('127.0.0.1', `${name}.localhost`)

async function submit(page, fields) {
  for (const [label, value] of Object.entries(fields)) await page.getByLabel(label, { exact: true }).fill(value)
  await page.keyboard.press('Enter')
}

const tests = {
  /** No listener authenticates, and the browser does not count as local. */
  async closed() {
    await withConsole({ base: named('kafka'), screenshotDir }, async (page, driver) => {
      await driver.goto('')
      await page.getByRole('alert').getByText('odradek.http.console.anonymous=everyone').waitFor()
      assert.equal(await page.locator('form').count(), 0)
      await driver.checkAll('closed')
    })
  },

  async everyone() {
    await withConsole({ base: named('kafka'), screenshotDir }, async (page, driver) => {
      for (const address of ['#/topics', '#/groups', '#/unknown', '']) {
        await driver.goto(address)
        await page.getByRole('note').getByText('No login').waitFor()
      }
      await driver.checkAll('everyone')

      // A page under a name that is not the node's stands for a site after DNS rebinding.
      await page.goto(`${named('other')}/health/live`)
      const statuses = await page.evaluate(() =>
        Promise.all(
          [{}, { 'X-Forwarded-Proto': 'https' }].map(
            async headers => (await fetch('/console/api/topics', { headers })).status
          )
        )
      )
      assert.deepEqual(statuses, [403, 401])
    })
  },

  /** The listener has PLAIN and OAUTHBEARER. */
  async oauth() {
    await withConsole({ base, screenshotDir }, async (page, driver) => {
      await driver.goto('')
      await driver.check('password')
      await button(page, 'OAuth token').click()
      await submit(page, { 'Access token': FOREIGN_TOKEN })
      await page.getByRole('alert').getByText('invalid or has expired').waitFor()
      await driver.checkAll('rejected')
      await submit(page, { 'Access token': TOKEN })
      await expectUser(page, 'User:orders')
      await button(page, 'Log out').click()
      await button(page, 'Log in').waitFor()

      // An OAuth proxy adds this header to each request.
      await page.setExtraHTTPHeaders({ Authorization: `Bearer ${FOREIGN_TOKEN}` })
      await page.reload()
      await page.getByRole('alert').getByText('The Authorization header was rejected').waitFor()
      await page.setExtraHTTPHeaders({ Authorization: `Bearer ${TOKEN}` })
      await page.reload()
      await expectUser(page, 'User:orders')
      assert.equal(await button(page, 'Log out').count(), 0)
    })
  },

  async certificate() {
    const clientCertificates = [{ origin: base, certPath: CLIENT_PEM, keyPath: CLIENT_PEM }]
    await withConsole({ base, screenshotDir, clientCertificates, ignoreHTTPSErrors: true }, async (page, driver) => {
      await driver.goto('#/topics')
      await expectUser(page, 'User:alice')
      assert.equal(await button(page, 'Log out').count(), 0)
    })
  },

  async delegation() {
    await withConsole({ base, screenshotDir }, async (page, driver) => {
      await driver.goto('#/topics')
      await page.getByText('Other ways to log in').click()
      await page.getByText('import the certificate into the browser').waitFor()
      await driver.checkAll('delegation')
      await submit(page, { 'Token ID': TOKEN_ID, HMAC })
      await expectUser(page, 'User:alice')
      await button(page, 'Create topic').waitFor()
    })
  }
}

await tests[testName]()
console.log('done')
