// Tests of sorting, of the figures of the whole cluster, and of the other details of tables and charts.
import assert from 'node:assert/strict'
import { waitUntilLoaded } from './browser.mjs'
import { mouse } from './cluster.mjs'
import { Keyboard } from './keyboard.mjs'

const firstCell = table => table.locator('tbody th').first().innerText()
const sortOrder = (table, name) => table.getByRole('columnheader', { name, exact: true }).getAttribute('aria-sort')

/** Runs against the stub, where `orders` has the most records and `topic-9999` is on the last page. */
export async function tablesAndCharts(page, driver) {
  const { clickButton, clickLink, expectRow, expectText } = mouse(page)
  const keyboard = new Keyboard(page)

  await driver.goto('#/topics')
  const topics = page.getByRole('table')
  await clickLink('Next page')
  await expectText('Page 2')
  await clickButton('Size on disk')
  await expectText('Page 1')
  assert.equal(await firstCell(topics), 'orders')
  assert.equal(await sortOrder(topics, 'Size on disk'), 'descending')
  await keyboard.tabTo('Name', 'Shift+Tab')
  for (const [order, first] of Object.entries({ ascending: 'degraded', descending: 'topic-9999' })) {
    await keyboard.keys.press('Enter')
    await waitUntilLoaded(page)
    assert.deepEqual([await sortOrder(topics, 'Name'), await firstCell(topics)], [order, first])
    await keyboard.expectFocus('Name')
  }
  await page.reload()
  await clickLink('Next page')
  await expectRow({ Name: 'topic-9949' })

  await driver.goto('')
  await expectText('exclude broker 3: it is down.')
  await expectText('No traffic is reported by broker 2')
  const load = page.getByRole('table', { name: 'Load by broker' })
  for (const order of ['descending', 'ascending']) {
    await load.getByRole('button', { name: 'Connections' }).click()
    assert.equal(await sortOrder(load, 'Connections'), order)
    assert.equal(await firstCell(load), '1', 'unknown values come last')
  }
  const nodes = page.getByRole('table', { name: 'Nodes' })
  await nodes.getByRole('button', { name: 'State' }).click()
  assert.equal(await firstCell(nodes), '3')
  await page.getByRole('img', { name: /^Bytes in: .* in the last 1 h$/ }).hover()
  await expectText(/Bytes in, (29|30) min.* ago/)

  await page.context().grantPermissions(['clipboard-read', 'clipboard-write'])
  await clickButton('Copy the addresses of SASL_SSL')
  await expectText('Copied the addresses of SASL_SSL.')
  assert.equal(await page.evaluate(() => navigator.clipboard.readText()), 'kafka-1:9094,kafka-2:9094')
  // A page that another machine serves over plain HTTP has no clipboard API.
  await page.evaluate(() => (navigator.clipboard.writeText = undefined))
  await clickButton('Copy the addresses of INTERNAL')
  await expectText('Copied the addresses of INTERNAL.')
  assert.equal(await page.evaluate(() => navigator.clipboard.readText()), 'kafka-1:9092,kafka-2:9092')

  await driver.goto('#/topics/orders/settings')
  await expectRow({ Name: 'retention.ms', Value: '604800000 \\(7 d\\)' })
  await expectRow({ Name: 'max.message.bytes', Value: '1048588 \\(1 MiB\\)' })

  const brokers = Array.from({ length: 100 }, (_, i) => ({ id: i + 1, roles: ['broker'] }))
  await page.route('**/overview?brief=true', route => route.fulfill({ json: { nodes: brokers } }))
  await driver.goto('#/settings')
  await page.getByLabel('Broker', { exact: true }).selectOption('2')
  await clickButton('Show settings')
  await page.getByRole('link', { name: 'Broker 2' }).waitFor()
  const tabs = page.getByRole('navigation', { name: 'Tabs' }).getByRole('link')
  assert.deepEqual(await tabs.allInnerTexts(), ['All brokers', 'Broker 2'])
  await driver.checkAll('settings of many brokers')
}

/** Topic `orders` is empty. Its partition 0 is on Odradek (broker 1), and its partition 1 on Kafka (broker 2). */
export async function kafkaBroker(page, driver) {
  const { expectRow, expectSummary, expectText } = mouse(page)
  async function produce(partition) {
    const response = await page.request.post(`${driver.base}/console/api/records/produce`, {
      headers: { 'X-Odradek-Console': '1' },
      data: { topic: 'orders', partition, value: { text: 'x'.repeat(10_000) } }
    })
    assert.ok(response.ok(), await response.text())
  }

  await driver.goto('#/topics/orders')
  await expectRow({ Partition: '1', 'Start offset': '0', 'End offset': '0', 'Size on disk': '0 B' })
  await driver.goto('')
  await expectRow({ ID: '2', Software: 'Apache Kafka [34][.][0-9]' })
  await expectText('No traffic is reported by broker 2')
  await expectRow({ Broker: '2', 'Bytes in': '≈ 0 B/s', 'Bytes out': '–' })
  for (const partition of [0, 1, 1]) await produce(partition)
  await driver.goto('#/topics')
  await driver.goto('')
  await expectRow({ Broker: '2', 'Bytes in': '≈ [1-9].*B/s' })
  await expectRow({ Node: '2', 'Log size': '19.7 KiB', Capacity: '.*iB' })
  await expectSummary('Records', '3')
  await driver.checkAll('overview')
  await driver.goto('#/topics/orders')
  await expectRow({ Partition: '1', 'Start offset': '0', Records: '2', 'Size on disk': '19.7 KiB' })
}

/** Broker 2 no longer responds. */
export async function frozenBroker(page, driver) {
  const { expectRow, expectText } = mouse(page)
  await driver.goto('#/topics')
  await expectText(/exclude broker 2: it (did not respond|is down)/)
  await expectRow({ Name: 'orders', Records: '≥ 1', 'Size on disk': '≥ 9.8\\d KiB' })
  await driver.checkAll('topics')
  await driver.goto('')
  await expectText('exclude broker 2')
  await driver.checkAll('overview')
}
