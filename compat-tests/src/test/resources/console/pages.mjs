// Browser tests of the console. Arguments: `<test> <URL> <screenshot directory>`. The node must have the topic `orders`
// with records in three partitions, the topic `odd` with markup in its records, the group `billing` with lag on
// `orders`, and a group whose ID is markup.
import assert from 'node:assert/strict'
import { IS_FIREFOX, withConsole } from './browser.mjs'
import { reassignPartitions, runningClients, stoppedClients } from './cluster.mjs'
import { useWithoutLogin } from './compose.mjs'
import { editExactly } from './edits.mjs'
import { CHANGES, Keyboard, VIEWS } from './keyboard.mjs'
import { maintainTopics, showProblems } from './maintenance.mjs'
import { assertMarkedStale, consoleFrozen, oneNodeDown, quorumLost } from './outage.mjs'
import { browseRecords, unavailablePartition, withheldDamage } from './records.mjs'
import { manageSchemas } from './schemas.mjs'
import { measure } from './speed.mjs'
import { frozenBroker, kafkaBroker, tablesAndCharts } from './usage.mjs'

const [testName, base, screenshotDir] = process.argv.slice(2)

const MARKUP = '<img src=x onerror="document.title=`owned`">'
const PAGES = [
  '',
  'topics',
  'topics/orders',
  'topics/orders/records',
  'topics/orders/groups',
  'topics/orders/transactions',
  'topics/orders/settings',
  'groups',
  'groups/billing',
  'groups/billing/members',
  'groups/billing/settings',
  'transactions',
  'settings',
  'settings/node-1',
  'users',
  'acls',
  'quotas',
  'moves',
  'balancer',
  'quorum',
  'client-metrics',
  'client-metrics/values',
  'old-clients'
]

const step = (name, action) => {
  console.log(name)
  return action()
}

const setHidden = (page, isHidden) =>
  page.evaluate(value => {
    Object.defineProperty(document, 'hidden', { value, configurable: true })
    document.dispatchEvent(new Event('visibilitychange'))
  }, isHidden)

async function captureEveryPage(driver, verify = () => {}) {
  for (const each of PAGES) {
    await driver.goto(`#/${each}`)
    await verify(driver.page)
    await driver.screenshot(each.replaceAll('/', '-') || 'overview')
  }
}

const tests = {
  /** Checks the accessibility of every page. */
  async pages() {
    await withConsole({ base, screenshotDir }, async (page, driver) => {
      for (const each of PAGES) {
        await step(each, async () => {
          await driver.goto(`#/${each}`)
          if (each.endsWith('records')) await page.locator('.more').first().click()
          await driver.checkAll(each.replaceAll('/', '-') || 'overview')
          if (!IS_FIREFOX) await new Keyboard(page).assertAllReachable()
        })
      }
    })
  },

  /** Performs every action with the mouse. */
  async actions() {
    await withConsole({ base, screenshotDir }, async (page, driver) => {
      const button = name => page.getByRole('button', { name, exact: true })
      const fill = async (label, text) => {
        const field = page.getByRole('dialog').getByLabel(label, { exact: true })
        // In Firefox, Playwright fails to select the old value of a number field.
        await field.press('Control+a')
        await field.press('Delete')
        await field.fill(text)
      }
      const confirm = name => page.getByRole('dialog').getByRole('button', { name, exact: true }).click()
      const expectNotification = text => page.locator('.notification', { hasText: text }).waitFor()
      const row = text => page.getByRole('row').filter({ hasText: text })
      const expectNoRow = text => row(text).first().waitFor({ state: 'detached' })

      await step('create a topic', async () => {
        await driver.goto('#/topics')
        await button('Create topic').click()
        await fill('Name', 'no such name!')
        await confirm('Create')
        await page.getByRole('alert').waitFor()
        await driver.check('rejected')
        await fill('Name', 'made')
        await fill('Partitions', '2')
        await fill('Settings', 'retention.ms=86400000')
        await confirm('Create')
        await expectNotification('Created topic made')
        await page.getByRole('heading', { name: 'made' }).waitFor()
      })
      await step('add partitions', async () => {
        await button('Add partitions').click()
        await fill('Total partitions', '3')
        await driver.check('partitions')
        await confirm('Add')
        await row('2').nth(0).waitFor()
        await page.waitForFunction(() => document.querySelectorAll('tbody tr').length === 3)
      })
      await step('topic settings', async () => {
        await page.getByRole('link', { name: 'Settings' }).last().click()
        const expectValue = value =>
          row(value)
            .filter({ has: button('Edit retention.ms') })
            .waitFor()
        await expectValue('86400000')
        await button('Edit retention.ms').click()
        await fill('Value', 'ever')
        await confirm('Save')
        await page.getByRole('alert').waitFor()
        await fill('Value', '3600000')
        await confirm('Save')
        await expectValue('3600000')
        await button('Reset retention.ms').click()
        await confirm('Reset')
        await expectValue('604800000')
      })
      await step('produce and read', async () => {
        await page.getByRole('link', { name: 'Records' }).click()
        await page.getByText('No records found.').waitFor()
        await page.getByLabel('From').selectOption('live')
        await button('Read').click()
        await page.getByText('No records yet.').waitFor()
        await button('Produce record').click()
        await fill('Partition', '1')
        await fill('Key', 'a key')
        await fill('Value', '{"big":9007199254740993}')
        await fill('Headers', `trace=${MARKUP}`)
        await driver.check('produce')
        await confirm('Produce')
        await row('a key').locator('.more').click()
        await page.getByText('"big": 9007199254740993').waitFor()
        await page.getByText(MARKUP).waitFor()
        await driver.check('live')
      })
      await step('reload the latest records', async () => {
        await driver.goto('#/topics/made/records')
        await button('Produce record').click()
        await fill('Key', 'a later key')
        await confirm('Produce')
        await row('a later key').waitFor()
        await Promise.all([page.waitForResponse(/api\/records\?/), button('Read').click()])
      })
      await step('records from an offset', async () => {
        await driver.goto('#/topics/orders/records')
        await page.getByLabel('From').selectOption('offset')
        await page.getByRole('textbox', { name: 'Offset' }).fill('5')
        await button('Read').click()
        await page.getByText('select a partition').waitFor()
        await page.getByLabel('Partition').fill('0')
        await button('Read').click()
        await row('order-5').first().waitFor()
        await page.getByRole('link', { name: 'Next records' }).click()
        await row('order-55').first().waitFor()
        await page.goBack()
        await row('order-6').first().waitFor()
        await page.getByLabel('From').selectOption('time')
        await button('Read').click()
        await row('order-0').first().waitFor()
        await page.getByLabel('Value format').selectOption('hex')
        await button('Read').click()
        await page.locator('.more').first().click()
        await page.getByText('000000  6f 72 64 65 72').first().waitFor()
      })
      await step('delete a topic', async () => {
        await driver.goto('#/topics?search=made')
        await page.getByRole('link', { name: 'made' }).click()
        await button('Delete').click()
        assert.ok(await page.getByRole('dialog').getByRole('button', { name: 'Delete' }).isDisabled())
        await fill('Type made to delete', 'made')
        await driver.check('delete')
        await confirm('Delete')
        await expectNotification('Deleted topic made')
        await expectNoRow('made')
      })
      await step('reset offsets', async () => {
        await driver.goto('#/groups/billing')
        await row('50').first().waitFor()
        await button('Reset offsets').click()
        await page.getByRole('dialog').getByLabel('Reset to', { exact: true }).selectOption('shift')
        await fill('Shift by', '-5')
        await fill('Partitions', '0')
        await confirm('Preview')
        await row('-5').waitFor()
        await driver.check('preview')
        await fill('Type billing to reset', 'billing')
        await confirm('Reset')
        await row('55').first().waitFor()
      })
      await step('delete a group', async () => {
        await button('Delete').click()
        await fill('Type billing to delete', 'billing')
        await confirm('Delete')
        await expectNotification('Deleted group billing')
      })
      await step('users', async () => {
        await driver.goto('#/users')
        await button('Add user').click()
        await fill('Name', MARKUP)
        await fill('Password', 'secret')
        await driver.check('user')
        await confirm('Add')
        await row(MARKUP).waitFor()
        await button(`Change password for ${MARKUP}`).click()
        await fill('Password', 'another')
        await confirm('Save')
        await expectNotification('Set the password for')
        await button(`Delete SCRAM-SHA-512 credential of ${MARKUP}`).click()
        await page.getByRole('dialog').getByRole('textbox').fill(MARKUP)
        await confirm('Delete')
        await expectNoRow(MARKUP)
      })
      await step('quotas', async () => {
        await driver.goto('#/quotas')
        await button('Set quota').click()
        await fill('User', 'alice')
        await fill('Client ID', '*')
        await fill('Producer byte rate (bytes/s)', '1048576')
        await driver.check('quota')
        await confirm('Set')
        await row('user alice, default client ID').waitFor()
        await button('Edit quota for user alice, default client ID').click()
        await fill('Producer byte rate (bytes/s)', '')
        await fill('Consumer byte rate (bytes/s)', '2097152')
        await confirm('Set')
        await row('consumer_byte_rate 2097152').waitFor()
        await button('Delete quota for user alice, default client ID').click()
        await page.getByRole('dialog').getByRole('textbox').fill('user alice, default client ID')
        await confirm('Delete')
        await expectNoRow('alice')
      })
      await step('client metrics', async () => {
        await driver.goto('#/client-metrics')
        await button('Add subscription').click()
        await fill('Name', 'producers')
        await fill('Metrics', 'org.apache.kafka.producer.')
        await confirm('Add')
        await row('org.apache.kafka.producer.').waitFor()
        await button('Edit producers').click()
        await fill('Push interval (ms)', '60000')
        await confirm('Save')
        await row('1 min').waitFor()
        await button('Delete producers').click()
        await page.getByRole('dialog').getByRole('textbox').fill('producers')
        await confirm('Delete')
        await expectNoRow('producers')
        await page.getByRole('link', { name: 'Values' }).click()
        await row('org.apache.kafka.producer.connection.count').filter({ hasText: 'pusher' }).waitFor()
        await driver.checkAll('values')
      })
      await step('broker settings', async () => {
        await driver.goto('#/settings/node-1')
        await page.getByLabel('Search settings').fill('cleaner.threads')
        await button('Edit log.cleaner.threads').click()
        await fill('Value', '2')
        await confirm('Save')
        await button('Reset log.cleaner.threads').click()
        await confirm('Reset')
        await expectNotification('Reset log.cleaner.threads')
      })
      await step('cluster-wide broker settings', async () => {
        await page.getByRole('link', { name: 'All brokers' }).click()
        await page.locator('[aria-current]', { hasText: 'All brokers' }).waitFor()
        await button('Add setting').click()
        await fill('Name', 'log.retention.ms')
        await fill('Value', '86400000')
        await confirm('Add')
        await row('86400000').filter({ hasText: 'all brokers' }).waitFor()
      })
    })
  },

  /** Reassigns partitions, which requires several nodes. */
  moves: () => withConsole({ base, screenshotDir }, reassignPartitions),

  edits: () => withConsole({ base, screenshotDir }, editExactly),

  compose: () => withConsole({ base, screenshotDir }, useWithoutLogin),

  tables: () => withConsole({ base, screenshotDir }, tablesAndCharts),

  kafka: () => withConsole({ base, screenshotDir }, kafkaBroker),

  frozen: () => withConsole({ base, screenshotDir }, frozenBroker),

  degraded: () =>
    withConsole({ base, screenshotDir }, async (page, driver) => {
      await oneNodeDown(page, driver)
      await captureEveryPage(driver)
      await consoleFrozen(page, driver)
    }),

  leaderless: () =>
    withConsole({ base, screenshotDir }, async (page, driver) => {
      await quorumLost(page, driver)
      await captureEveryPage(driver, assertMarkedStale)
    }),

  /** A hidden page sends no requests, and resumes polling when it becomes visible. */
  async hidden() {
    await withConsole({ base, screenshotDir }, async (page, driver) => {
      let requestCount = 0
      page.on('request', () => requestCount++)
      await page.clock.install()
      await driver.goto('')
      await setHidden(page, true)
      const before = requestCount
      await page.clock.runFor(60_000)
      assert.equal(requestCount, before)
      const nextRequest = page.waitForRequest(/overview/)
      await setHidden(page, false)
      await nextRequest
    })
  },

  /** After two equal responses the overview lets the node delay the next one, for as long as the page is visible. */
  async resting() {
    await withConsole({ base, screenshotDir }, async (page, driver) => {
      const isLongPoll = request => request.url().endsWith('overview?after=7')
      await page.route(/api\/overview/, async route => {
        if (!isLongPoll(route.request()))
          await route.fulfill({ json: { ...(await (await route.fetch()).json()), changes: 7 } })
      })
      await Promise.all([page.waitForRequest(isLongPoll), driver.goto('')])
      await Promise.all([page.waitForEvent('requestfailed', isLongPoll), setHidden(page, true)])
      await Promise.all([page.waitForResponse(/overview$/), setHidden(page, false)])
      assert.equal(await page.locator('.problem').count(), 0)
    })
  },

  /** `alice` has all permissions, and `eve` has none. */
  async login() {
    await withConsole({ base, screenshotDir }, async (page, driver) => {
      const button = name => page.getByRole('button', { name, exact: true })
      const dialog = page.getByRole('dialog')
      const keyboard = new Keyboard(page)
      async function login(user, password) {
        await keyboard.expectFocus('User')
        await keyboard.type(user)
        await keyboard.fill('Password', password)
        await keyboard.keys.press('Enter')
      }
      await step('wrong password', async () => {
        await driver.goto('#/acls')
        await login('alice', 'wrong')
        await page.getByRole('alert').waitFor()
        await driver.check('rejected')
        await keyboard.expectFocus('Password')
        await keyboard.tabTo('User', 'Shift+Tab')
      })
      await step('ACLs', async () => {
        await login('alice', 'alice-secret')
        await keyboard.expectFocus('ACLs')
        await button('Create ACL').click()
        await dialog.getByLabel('Principal').fill(`User:${MARKUP}`)
        await dialog.getByLabel('Resource name').fill('orders')
        await driver.check('acl')
        await dialog.getByRole('button', { name: 'Create' }).click()
        await page.getByRole('row').filter({ hasText: MARKUP }).getByRole('button').click()
        await dialog.getByRole('textbox').fill(`User:${MARKUP}`)
        await dialog.getByRole('button', { name: 'Delete' }).click()
        await page.getByText('No ACLs are defined.').waitFor()
      })
      await step('a user without permissions', async () => {
        await keyboard.enter('Log out')
        await login('eve', 'eve-secret')
        await page.getByRole('alert').waitFor()
        await driver.goto('#/topics')
        await page.getByText('There are no topics that you are authorized to view.').waitFor()
        assert.equal(await button('Create topic').count(), 0)
        assert.equal(await page.getByRole('link', { name: 'ACLs' }).count(), 0)
        await driver.check('eve')
      })
    })
  },

  /** Performs every action with the keyboard only. */
  async keyboard() {
    await withConsole({ base, screenshotDir }, async (page, driver) => {
      const keyboard = new Keyboard(page)
      await driver.goto('')
      await driver.addLatency()
      for (const [name, action] of Object.entries(VIEWS)) await step(name, () => action(keyboard))
      for (const [path, action] of Object.entries(CHANGES)) {
        await step(path, async () => {
          const succeeded = page.waitForResponse(response => response.ok() && response.url().endsWith(`/api/${path}`))
          await Promise.all([succeeded, action(keyboard)])
        })
      }
    })
  },

  records: () => withConsole({ base, screenshotDir }, browseRecords),

  withheld: () => withConsole({ base, screenshotDir }, withheldDamage),

  unavailable: () => withConsole({ base, screenshotDir }, unavailablePartition),

  problems: () => withConsole({ base, screenshotDir }, showProblems),

  maintenance: () => withConsole({ base, screenshotDir }, maintainTopics),

  speed: () => withConsole({ base, screenshotDir }, measure),

  running: () => withConsole({ base, screenshotDir }, runningClients),

  stopped: () => withConsole({ base, screenshotDir }, stoppedClients),

  schemas: () => withConsole({ base, screenshotDir }, manageSchemas),

  /** Untrusted text is never interpreted as markup. */
  async text() {
    await withConsole({ base, screenshotDir }, async (page, driver) => {
      const assertNotInterpreted = async () => {
        assert.equal(await page.locator('img[src=x]').count(), 0)
        assert.doesNotMatch(await page.title(), /^owned/)
      }
      await driver.goto('#/topics/odd/records')
      await page.getByText(MARKUP).first().waitFor()
      for (const each of await page.locator('.more').all()) await each.click()
      await driver.check('records')
      await page.getByText('U+202E').first().waitFor()
      await page.getByText('U+0000').first().waitFor()
      await assertNotInterpreted()
      await driver.goto(`#/groups?search=${encodeURIComponent('<IMG')}`)
      await page.getByRole('link', { name: MARKUP }).click()
      await page.getByRole('heading', { name: MARKUP }).waitFor()
      await driver.check('group')
      await assertNotInterpreted()
      await driver.goto(`#/topics/${encodeURIComponent(MARKUP)}`)
      await page.getByRole('alert').waitFor()
      await assertNotInterpreted()
      await driver.goto(`#/${encodeURIComponent(MARKUP)}/%`)
      await page.getByRole('heading', { name: 'Page not found' }).waitFor()
      await assertNotInterpreted()
    })
  }
}

await tests[testName]()
console.log('done')
