// Uses the console in a browser. Arguments: `<test> <address> <folder for screenshots>`. The node has the topic
// `orders` with records in three partitions, the topic `odd` with markup in its records, the group `billing` with lag
// in `orders`, and a group whose name is markup.
import assert from 'node:assert/strict'
import { withConsole } from './browser.mjs'
import { movingReplicas, runningClients, stoppedClients } from './cluster.mjs'
import { CHANGES, Hands, VIEWS } from './keyboard.mjs'
import { measure } from './speed.mjs'

const [what, base, pictures] = process.argv.slice(2)

const MARKUP = '<img src=x onerror="document.title=`owned`">'
const PAGES = [
  '',
  'topics',
  'topics/orders',
  'topics/orders/records',
  'topics/orders/settings',
  'groups',
  'groups/billing',
  'groups/billing/members',
  'groups/billing/settings',
  'settings',
  'settings/node-1',
  'users',
  'acls',
  'quotas',
  'moves',
  'quorum',
  'client-metrics',
  'client-metrics/values'
]

const step = (name, act) => {
  console.log(name)
  return act()
}

const hide = (page, isHidden) =>
  page.evaluate(value => {
    Object.defineProperty(document, 'hidden', { value, configurable: true })
    document.dispatchEvent(new Event('visibilitychange'))
  }, isHidden)

const tests = {
  /** Every page, with nothing that keeps anybody out. */
  async pages() {
    await withConsole({ base, pictures }, async (page, look) => {
      for (const each of PAGES) {
        await step(each, async () => {
          await look.at(`#/${each}`)
          if (each.endsWith('records')) await page.locator('.more').first().click()
          await look.checkAll(each.replaceAll('/', '-') || 'overview')
          await new Hands(page).reachAll()
        })
      }
    })
  },

  /** Every action, by mouse. */
  async actions() {
    await withConsole({ base, pictures }, async (page, look) => {
      const button = name => page.getByRole('button', { name, exact: true })
      const fill = (label, text) => page.getByRole('dialog').getByLabel(label, { exact: true }).fill(text)
      const confirm = name => page.getByRole('dialog').getByRole('button', { name, exact: true }).click()
      const said = text => page.locator('.said', { hasText: text }).waitFor()
      const row = text => page.getByRole('row').filter({ hasText: text })
      const isGone = text => row(text).first().waitFor({ state: 'detached' })

      await step('create a topic', async () => {
        await look.at('#/topics')
        await button('Create a topic').click()
        await fill('Name', 'no such name!')
        await confirm('Create')
        await page.getByRole('alert').waitFor()
        await look.check('refused')
        await fill('Name', 'made')
        await fill('Partitions', '2')
        await fill('Settings', 'retention.ms=86400000')
        await confirm('Create')
        await said('made was created')
        await page.getByRole('heading', { name: 'made' }).waitFor()
      })
      await step('more partitions', async () => {
        await button('Add partitions').click()
        await fill('Partitions in all', '3')
        await look.check('partitions')
        await confirm('Add')
        await row('2').nth(0).waitFor()
        await page.waitForFunction(() => document.querySelectorAll('tbody tr').length === 3)
      })
      await step('settings of the topic', async () => {
        await page.getByRole('link', { name: 'Settings' }).last().click()
        const is = value =>
          row(value)
            .filter({ has: button('Change retention.ms') })
            .waitFor()
        await is('86400000')
        await button('Change retention.ms').click()
        await fill('Value', 'ever')
        await confirm('Change')
        await page.getByRole('alert').waitFor()
        await fill('Value', '3600000')
        await confirm('Change')
        await is('3600000')
        await button('Reset retention.ms').click()
        await confirm('Reset')
        await is('604800000')
      })
      await step('produce and read', async () => {
        await page.getByRole('link', { name: 'Records' }).click()
        await page.getByText('There is no record there.').waitFor()
        await page.getByLabel('From').selectOption('live')
        await button('Read').click()
        await page.getByText('There is no record yet.').waitFor()
        await button('Produce a record').click()
        await fill('Partition', '1')
        await fill('Key', 'a key')
        await fill('Value', '{"big":9007199254740993}')
        await fill('Headers', `trace=${MARKUP}`)
        await look.check('produce')
        await confirm('Produce')
        await row('a key').locator('.more').click()
        await page.getByText('"big": 9007199254740993').waitFor()
        await page.getByText(MARKUP).waitFor()
        await look.check('live')
      })
      await step('the last records, again', async () => {
        await look.at('#/topics/made/records')
        await button('Produce a record').click()
        await fill('Key', 'a later key')
        await confirm('Produce')
        await row('a later key').waitFor()
        await Promise.all([page.waitForResponse(/api\/records\?/), button('Read').click()])
      })
      await step('records from an offset', async () => {
        await look.at('#/topics/orders/records')
        await page.getByLabel('From').selectOption('offset')
        await page.getByRole('textbox', { name: 'Offset' }).fill('5')
        await button('Read').click()
        await page.getByText('choose a partition').waitFor()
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
        await page.getByLabel('Show').selectOption('hex')
        await button('Read').click()
        await page.locator('.more').first().click()
        await page.getByText('000000  6f 72 64 65 72').first().waitFor()
      })
      await step('delete a topic', async () => {
        await look.at('#/topics?search=made')
        await page.getByRole('link', { name: 'made' }).click()
        await button('Delete').click()
        assert.ok(await page.getByRole('dialog').getByRole('button', { name: 'Delete' }).isDisabled())
        await fill('Type made to delete', 'made')
        await look.check('delete')
        await confirm('Delete')
        await said('made was deleted')
        await isGone('made')
      })
      await step('reset a group', async () => {
        await look.at('#/groups/billing')
        await row('50').first().waitFor()
        await button('Reset offsets').click()
        await page.getByRole('dialog').getByLabel('To', { exact: true }).selectOption('shift')
        await fill('Records', '-5')
        await fill('Partitions', '0')
        await confirm('Preview')
        await row('-5').waitFor()
        await look.check('preview')
        await fill('Type billing to reset', 'billing')
        await confirm('Reset')
        await row('55').first().waitFor()
      })
      await step('delete a group', async () => {
        await button('Delete').click()
        await fill('Type billing to delete', 'billing')
        await confirm('Delete')
        await said('billing was deleted')
      })
      await step('users', async () => {
        await look.at('#/users')
        await button('Add a user').click()
        await fill('Name', MARKUP)
        await fill('Password', 'secret')
        await look.check('user')
        await confirm('Add')
        await row(MARKUP).waitFor()
        await button(`New password for ${MARKUP}`).click()
        await fill('Password', 'another')
        await confirm('Change')
        await said('logs in with the new password')
        await button(`Delete SCRAM-SHA-512 of ${MARKUP}`).click()
        await page.getByRole('dialog').getByRole('textbox').fill(MARKUP)
        await confirm('Delete')
        await isGone(MARKUP)
      })
      await step('quotas', async () => {
        await look.at('#/quotas')
        await button('Set a quota').click()
        await fill('User', 'alice')
        await fill('Client id', '*')
        await fill('Bytes produced a second', '1048576')
        await look.check('quota')
        await confirm('Set')
        await row('user alice, default client id').waitFor()
        await button('Change quota of user alice, default client id').click()
        await fill('Bytes produced a second', '')
        await fill('Bytes fetched a second', '2097152')
        await confirm('Set')
        await row('consumer_byte_rate 2097152').waitFor()
        await button('Delete quota of user alice, default client id').click()
        await page.getByRole('dialog').getByRole('textbox').fill('user alice, default client id')
        await confirm('Delete')
        await isGone('alice')
      })
      await step('metrics of clients', async () => {
        await look.at('#/client-metrics')
        await button('Add a subscription').click()
        await fill('Name', 'producers')
        await fill('Metrics', 'org.apache.kafka.producer.')
        await confirm('Add')
        await row('org.apache.kafka.producer.').waitFor()
        await button('Change producers').click()
        await fill('Interval in ms', '60000')
        await confirm('Change')
        await row('1 min').waitFor()
        await button('Delete producers').click()
        await page.getByRole('dialog').getByRole('textbox').fill('producers')
        await confirm('Delete')
        await isGone('producers')
        await page.getByRole('link', { name: 'Values' }).click()
        await row('org.apache.kafka.producer.connection.count').filter({ hasText: 'pusher' }).waitFor()
        await look.checkAll('values')
      })
      await step('settings of a node', async () => {
        await look.at('#/settings/node-1')
        await page.getByLabel('Search settings').fill('cleaner.threads')
        await button('Change log.cleaner.threads').click()
        await fill('Value', '2')
        await confirm('Change')
        await button('Reset log.cleaner.threads').click()
        await confirm('Reset')
        await said('was reset')
      })
      await step('settings of all nodes', async () => {
        await page.getByRole('link', { name: 'All nodes' }).click()
        await page.locator('[aria-current]', { hasText: 'All nodes' }).waitFor()
        await button('Add a setting').click()
        await fill('Name', 'log.retention.ms')
        await fill('Value', '86400000')
        await confirm('Add')
        await row('86400000').filter({ hasText: 'all brokers' }).waitFor()
      })
    })
  },

  /** Replicas on their way, which takes more nodes than one. */
  moves: () => withConsole({ base, pictures }, movingReplicas),

  /** A page that nobody looks at asks nothing, and goes on when somebody does. */
  async hidden() {
    await withConsole({ base, pictures }, async (page, look) => {
      let asked = 0
      page.on('request', () => asked++)
      await page.clock.install()
      await look.at('')
      await hide(page, true)
      const before = asked
      await page.clock.runFor(60_000)
      assert.equal(asked, before)
      const again = page.waitForRequest(/overview/)
      await hide(page, false)
      await again
    })
  },

  /** After two equal responses the overview lets the node delay the next one, for as long as the page is visible. */
  async resting() {
    await withConsole({ base, pictures }, async (page, look) => {
      const waits = request => request.url().endsWith('overview?after=7')
      await page.route(/api\/overview/, async route => {
        if (!waits(route.request()))
          await route.fulfill({ json: { ...(await (await route.fetch()).json()), changes: 7 } })
      })
      await Promise.all([page.waitForRequest(waits), look.at('')])
      await Promise.all([page.waitForEvent('requestfailed', waits), hide(page, true)])
      await Promise.all([page.waitForResponse(/overview$/), hide(page, false)])
      assert.equal(await page.locator('.problem').count(), 0)
    })
  },

  /** `alice` may do everything, `eve` nothing. */
  async login() {
    await withConsole({ base, pictures }, async (page, look) => {
      const button = name => page.getByRole('button', { name, exact: true })
      const dialog = page.getByRole('dialog')
      const hands = new Hands(page)
      async function login(user, password) {
        await hands.hasFocus('User')
        await hands.type(user)
        await hands.fill('Password', password)
        await hands.keys.press('Enter')
      }
      await step('wrong password', async () => {
        await look.at('#/acls')
        await login('alice', 'wrong')
        await page.getByRole('alert').waitFor()
        await look.check('refused')
        await hands.hasFocus('Password')
        await hands.tabTo('User', 'Shift+Tab')
      })
      await step('ACLs', async () => {
        await login('alice', 'alice-secret')
        await hands.hasFocus('ACLs')
        await button('Create an ACL').click()
        await dialog.getByLabel('Principal').fill(`User:${MARKUP}`)
        await dialog.getByLabel('Name').fill('orders')
        await look.check('acl')
        await dialog.getByRole('button', { name: 'Create' }).click()
        await page.getByRole('row').filter({ hasText: MARKUP }).getByRole('button').click()
        await dialog.getByRole('textbox').fill(`User:${MARKUP}`)
        await dialog.getByRole('button', { name: 'Delete' }).click()
        await page.getByText('There is no ACL.').waitFor()
      })
      await step('a user who may do nothing', async () => {
        await hands.enter('Log out')
        await login('eve', 'eve-secret')
        await page.getByRole('alert').waitFor()
        await look.at('#/topics')
        await page.getByText('There is no topic that you may see.').waitFor()
        assert.equal(await button('Create a topic').count(), 0)
        assert.equal(await page.getByRole('link', { name: 'ACLs' }).count(), 0)
        await look.check('eve')
      })
    })
  },

  /** Every action without a mouse. */
  async keyboard() {
    await withConsole({ base, pictures }, async (page, look) => {
      const hands = new Hands(page)
      await look.at('')
      await look.fromAfar()
      for (const [name, act] of Object.entries(VIEWS)) await step(name, () => act(hands))
      for (const [path, act] of Object.entries(CHANGES)) {
        await step(path, async () => {
          const done = page.waitForResponse(response => response.ok() && response.url().endsWith(`/api/${path}`))
          await Promise.all([done, act(hands)])
        })
      }
    })
  },

  speed: () => withConsole({ base, pictures }, measure),

  running: () => withConsole({ base, pictures }, runningClients),

  stopped: () => withConsole({ base, pictures }, stoppedClients),

  /** What people and programs have typed stays text. */
  async text() {
    await withConsole({ base, pictures }, async (page, look) => {
      const isText = async () => {
        assert.equal(await page.locator('img[src=x]').count(), 0)
        assert.doesNotMatch(await page.title(), /^owned/)
      }
      await look.at('#/topics/odd/records')
      await page.getByText(MARKUP).first().waitFor()
      for (const each of await page.locator('.more').all()) await each.click()
      await look.check('records')
      await page.getByText('U+202E').first().waitFor()
      await page.getByText('U+0000').first().waitFor()
      await isText()
      await look.at(`#/groups?search=${encodeURIComponent('<IMG')}`)
      await page.getByRole('link', { name: MARKUP }).click()
      await page.getByRole('heading', { name: MARKUP }).waitFor()
      await look.check('group')
      await isText()
      await look.at(`#/topics/${encodeURIComponent(MARKUP)}`)
      await page.getByRole('alert').waitFor()
      await isText()
      await look.at(`#/${encodeURIComponent(MARKUP)}/%`)
      await page.getByRole('heading', { name: 'There is no such page' }).waitFor()
      await isText()
    })
  }
}

await tests[what]()
console.log('done')
