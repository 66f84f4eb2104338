// Browser tests of the record browser. ConsoleRecordsIT creates the records.
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { waitUntilLoaded } from './browser.mjs'

const ORDERS = 130
const LARGE = `${'x'.repeat(200_000)}the end`

function controls(page) {
  const button = name => page.getByRole('button', { name, exact: true })
  const row = key => page.getByRole('row').filter({ has: page.getByRole('cell', { name: key, exact: true }) })
  return {
    button,
    row,
    keys: () => page.locator('tbody td:nth-child(4)').allTextContents(),
    expand: key => row(key).first().locator('.more').click(),
    expectText: text => page.getByText(text).first().waitFor(),
    async search(text) {
      await page.getByLabel('Search', { exact: true }).fill(text)
      await button('Read').click()
    },
    async download(name) {
      const [file] = await Promise.all([page.waitForEvent('download'), button(name).click()])
      return readFileSync(await file.path(), 'utf8')
    }
  }
}

const STEPS = {
  async 'page backward and forward'(page, driver, { keys, expand, expectText }) {
    const follow = async name => {
      await Promise.all([page.waitForResponse(/api\/records\?/), page.getByRole('link', { name }).click()])
      await waitUntilLoaded(page)
      return keys()
    }
    await driver.goto('#/topics/orders/records')
    await expectText('{id: 129, customer: {…}, items: […], status: "paid", payment: 9007199254740993}')
    const pages = [await keys(), await follow('Older records'), await follow('Older records')]
    assert.deepEqual(
      pages.flat(),
      Array.from({ length: ORDERS }, (_, i) => `order-${ORDERS - 1 - i}`)
    )
    assert.equal(await page.getByRole('link', { name: 'Older records' }).count(), 0)
    assert.deepEqual(await follow('Newer records'), pages[1])
    await expand('order-78')
    await driver.checkAll('page')
  },

  async search(page, driver, { button, keys, search, expectText }) {
    await search('REFUNDED')
    await expectText('Complete.')
    assert.deepEqual(await keys(), ['order-127', 'order-87', 'order-47', 'order-7'])
    assert.equal(await page.locator('mark').first().textContent(), 'refunded')
    await driver.checkAll('search')
    await page.getByLabel('Match case').check()
    await button('Read').click()
    await expectText('No records found.')
    await page.getByLabel('RE2 pattern').check()
    await search('(')
    await expectText('RE2 pattern was rejected')
    await search('^order-12[89]$')
    await expectText('2 matches')
  },

  async 'cancel and continue a search'(page, driver, { button, keys, expectText }) {
    await driver.goto('#/topics/orders/records?text=k%C3%96ln')
    await expectText('50 matches')
    await page.route(/records\/search/, () => {}, { times: 1 })
    await Promise.all([page.waitForRequest(/records\/search/), button('Continue').click()])
    await expectText('Searching…')
    await Promise.all([page.waitForEvent('requestfailed'), button('Cancel').click()])
    await driver.check('paused')
    await button('Continue').click()
    await expectText('100 matches')
    await button('Continue').click()
    await expectText('Complete.')
    assert.equal(new Set(await keys()).size, ORDERS)
  },

  async 'list the records of many partitions'(_page, driver, { row }) {
    await driver.goto('#/topics/wide/records')
    await row('far').waitFor()
  },

  async 'search decoded records'(_page, driver, { expectText }) {
    await driver.goto('#/topics/__transaction_state/records?text=transactionTimeoutMs')
    await expectText('Complete.')
    await expectText('600000')
  },

  async 'mark transactions, damage and decoding errors'(page, driver, { row, expand, expectText }) {
    await driver.goto('#/topics/odd/records')
    await row('first try').getByText('aborted').waitFor()
    await row('second try').getByText('open transaction').waitFor()
    await expand('schema')
    await expectText('Shown undecoded.')
    await expectText('00 00 00 00 07 64 61 74 61')
    await page.getByRole('button', { name: 'damaged' }).click()
    await expectText('The records at offsets 0 to 0 cannot be read. The checksum of the batch is')
    await expectText('Raw batch')
    await driver.checkAll('marks')
  },

  async 'copy and download'(page, driver, { button, expand, download, expectText }) {
    await page.context().grantPermissions(['clipboard-read', 'clipboard-write'])
    await driver.goto('#/topics/odd/records?text=the+end&in=value')
    const clipboard = await page.evaluateHandle(() => navigator.clipboard)
    const copied = () => clipboard.evaluate(each => each.readText())
    await expand('large')
    await expectText('Truncated.')
    assert.equal(await download('Download value'), LARGE)
    assert.equal(JSON.parse(await download('Download record')).value.text, LARGE)
    await button('Copy value').click()
    await expectText('Copied the value.')
    assert.equal(await copied(), LARGE)
    // Browsers have no Clipboard API on pages that are served without TLS.
    await page.evaluate(() => Object.defineProperty(navigator, 'clipboard', { value: undefined }))
    await button('Copy key').click()
    await expectText('Copied the key.')
    assert.equal(await copied(), 'large')

    await driver.goto('#/topics/odd/records?from=first')
    const records = JSON.parse(await download('Download JSON'))
    assert.deepEqual(
      records.slice(1, 4).map(each => each.value.text),
      [LARGE, '=1+1;@SUM(A1)', '<html><script>alert(1)</script>']
    )
    assert.equal(records.at(-2).transaction, 'aborted')
    assert.ok((await download('Download CSV')).includes(`"'9007199254740993","text","'=1+1;'@SUM(A1)"`))
  },

  async resend(page, driver, { button, expand, download, expectText }) {
    const dialog = page.getByRole('dialog')
    await driver.goto('#/topics/orders/records?text=order-127&in=key')
    await expand('order-127')
    const original = JSON.parse(await download('Download record'))
    await button('Resend').click()
    await driver.checkAll('resend')
    await dialog.getByLabel('Topic').fill('wide')
    await dialog.getByLabel('Key', { exact: true }).fill('second attempt')
    await dialog.getByRole('button', { name: 'Resend' }).click()
    await expectText('Resent the record to partition')
    await driver.goto('#/topics/wide/records?text=second+attempt')
    await expand('second attempt')
    const copy = JSON.parse(await download('Download record'))
    assert.deepEqual([copy.value, copy.headers], [original.value, original.headers])
  }
}

export async function browseRecords(page, driver) {
  for (const [name, step] of Object.entries(STEPS)) {
    console.log(name)
    await step(page, driver, controls(page))
  }
}

/** The leader of `odd` verifies an offset that is fetched repeatedly. */
export async function withheldDamage(page, driver) {
  const { row, expectText } = controls(page)
  const url = `${driver.base}/console/api/records?topic=odd&partition=0&offset=0`
  const deadlineMs = Date.now() + 30_000
  while (!(await (await page.request.get(url)).text()).includes('withholds')) {
    assert.ok(Date.now() < deadlineMs, 'the leader has not found the damage')
  }
  await driver.goto('#/topics/odd/records')
  await row('large').waitFor()
  await page.getByRole('button', { name: 'damaged' }).click()
  await expectText('The leader withholds these damaged records')
  assert.equal(await page.getByText('Raw batch').count(), 0)
  await driver.check('withheld')
}

/** The leader of partition 1 of `orders` does not respond. */
export async function unavailablePartition(page, driver) {
  const { button, keys, search, expectText } = controls(page)
  await driver.goto('#/topics/orders/records')
  await expectText('Partition 1 is not included. Broker 2 did not respond')
  assert.equal((await keys())[0], 'order-128')
  await driver.checkAll('unavailable')
  await search('order-12')
  await expectText('Incomplete.')
  await button('Retry the missing partitions').waitFor()
  assert.ok((await keys()).includes('order-12'))
}
