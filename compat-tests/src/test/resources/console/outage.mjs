// Tests that an outage looks like one, on the cluster of `ConsoleOutageIT` as seen from node 1.
import assert from 'node:assert/strict'
import { mouse } from './cluster.mjs'

/** Node 3 is down. It has the only replica of `orders-2`, and `heavy` is being reassigned to it. */
export async function oneNodeDown(page, driver) {
  const { expectRow, expectSummary, expectText } = mouse(page)
  await driver.goto('#/topics/orders')
  await expectRow({ Partition: '2', State: 'offline', 'End offset': '–' })
  await expectRow({ Partition: '1', State: 'below min ISR' })
  await driver.goto('#/topics')
  await expectRow({ Name: 'heavy', State: '1 reassigning', Replicas: '1' })
  await driver.goto('#/groups/billing')
  await expectText('no offset is committed')
  await expectSummary('Consumer lag', 'unknown')
  await driver.goto('#/quorum')
  await expectRow({ Node: '3', Role: 'follower behind' })
  await driver.goto('#/moves')
  await page.getByText('stuck for').waitFor({ timeout: 90_000 })
  await expectText('Broker 3 is down.')
  await driver.goto('')
  await expectSummary('Brokers online', '2 of 3')
  await expectText('1 move stuck')
  const onOverview = await diskPercentages(page, 'Log directories')
  await driver.goto('#/balancer')
  const all = [...onOverview, ...(await diskPercentages(page, 'Brokers'))]
  assert.ok(all.length === 4 && Math.max(...all) - Math.min(...all) <= 2, `the usage of one disk is shown as ${all}`)
}

const diskPercentages = async (page, name) =>
  (await page.getByRole('table', { name }).innerText()).match(/\d+(?=%)/g).map(Number)

/** Node 2 is down too, and no controller is left to fence it. */
export async function quorumLost(page, driver) {
  const { expectRow, expectSummary } = mouse(page)
  await driver.goto('')
  await expectSummary('Active controller', 'none')
  await expectSummary('Brokers online', '1 of 3')
  await expectRow({ ID: '2', State: 'not responding' })
  await driver.check('overview')
}

export async function assertMarkedStale(page) {
  await page.getByText('has no contact with an active controller').waitFor()
  assert.equal(await page.locator('.badge.good', { hasNotText: 'online' }).count(), 0)
}

/** The node that serves the page stops responding, without closing its connections. */
export async function consoleFrozen(page, driver) {
  const { expectRow, expectText } = mouse(page)
  await driver.goto('#/topics/orders')
  await expectRow({ Partition: '0', State: 'in sync' })
  await page.route(/api\/topic/, () => {})
  await expectText('This page is out of date')
  await expectRow({ Partition: '0', State: 'unknown' })
  await driver.check('frozen')
}
