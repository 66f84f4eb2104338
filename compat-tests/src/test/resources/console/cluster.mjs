// Tests that need several nodes and running clients: the cluster of `ConsoleClusterIT`, seen from a node that is not
// the active controller.
import assert from 'node:assert/strict'

/** Returns mouse actions and assertions for a page. */
export function mouse(page) {
  const dialog = page.getByRole('dialog')
  return {
    clickButton: name => page.getByRole('button', { name, exact: true }).click(),
    clickLink: name => page.getByRole('main').getByRole('link', { name, exact: true }).first().click(),
    fill: (label, text) => dialog.getByLabel(label, { exact: true }).fill(text),
    confirm: name => dialog.getByRole('button', { name, exact: true }).click(),
    expectError: text => dialog.getByRole('alert').filter({ hasText: text }).waitFor(),
    expectText: text => page.getByText(text).first().waitFor(),
    expectSummary: (name, value) =>
      page.locator('.summary div', { hasText: new RegExp(`^${name}${value}$`) }).waitFor(),
    /** Waits for a row whose cells match the given regular expressions, keyed by column name. */
    async expectRow(cells) {
      try {
        await page.waitForFunction(hasRow, cells, { polling: 50 })
      } catch (cause) {
        throw new Error(`no row matches ${JSON.stringify(cells)}:\n${await page.getByRole('main').innerText()}`, {
          cause
        })
      }
    }
  }
}

/** Runs in the browser. */
const hasRow = cells =>
  [...document.querySelectorAll('tbody tr')].some(tr => {
    const columns = [...tr.closest('table').rows[0].cells].map(each => each.textContent)
    return Object.entries(cells).every(([name, text]) =>
      new RegExp(`^(${text})$`).test(tr.cells[columns.indexOf(name)]?.innerText.trim())
    )
  })

const NONZERO_DURATION = '[1-9].* (ms|s|min)'

/**
 * The share group `workers` has a lag of 5 in the 20 records of `jobs`. The Streams group `counter` has consumed all of
 * `words`.
 */
export async function runningClients(page, driver) {
  const { clickButton, clickLink, fill, confirm, expectError, expectText, expectSummary, expectRow } = mouse(page)
  async function assertResetAndDeleteRejected(group) {
    await clickButton('Reset offsets')
    await confirm('Preview')
    await fill(`Type ${group} to reset`, group)
    await confirm('Reset')
    await expectError('stop them before resetting offsets')
    await confirm('Cancel')
    await clickButton('Delete')
    await fill(`Type ${group} to delete`, group)
    await confirm('Delete')
    await expectError('NON_EMPTY_GROUP')
    await confirm('Cancel')
  }

  await driver.goto('#/groups/workers')
  await expectRow({
    Topic: 'jobs',
    'Consumer lag': '5',
    'Time lag': NONZERO_DURATION,
    'Start offset': '\\d+',
    'End offset': '20',
    'Client ID': 'worker',
    Host: '127.0.0.1'
  })
  await driver.checkAll('share')
  await assertResetAndDeleteRejected('workers')
  await clickLink('Members')
  await expectRow({ 'Client ID': 'worker', Host: '127.0.0.1', Partitions: 'jobs: 0' })
  await clickLink('Settings')
  await expectRow({ Name: 'share.auto.offset.reset', Value: 'earliest', Source: 'group' })

  await driver.goto('#/groups/counter')
  for (const Partition of ['0', '1'])
    await expectRow({ Topic: 'words', Partition, 'Consumer lag': '0', 'Committed offset': '20' })
  await expectSummary('Type', 'streams')
  await assertResetAndDeleteRejected('counter')
  await clickLink('Members')
  await expectRow({
    'Client ID': 'counter-.*',
    Partitions: 'counter-spread-repartition: 0, 1\nwords: 0, 1',
    Tasks: 'active: 0_0, 0_1, 1_0, 1_1'
  })
  await driver.checkAll('streams-members')

  await clickLink('Groups')
  await expectRow({ 'Group ID': 'workers', Type: 'share', State: 'Stable', Members: '1', 'Consumer lag': '5' })
  await expectRow({ 'Group ID': 'counter', Type: 'streams', State: 'Stable', Members: '1', 'Consumer lag': '0' })
  await driver.checkAll('groups')

  await driver.goto('#/topics/jobs')
  await clickLink('Consumer groups')
  await expectRow({ 'Group ID': 'workers', 'Consumer lag': '5', 'Time lag': NONZERO_DURATION })
  await expectText('1 group')
  await driver.checkAll('topic-groups')

  await driver.goto('')
  for (const ID of ['1', '2', '3']) await expectRow({ ID, State: 'online' })
  await driver.goto('#/quorum')
  for (const Node of ['1', '2', '3']) await expectRow({ Node })
  await expectText('No observers are fetching.')
}

/** Both groups are empty. */
export async function stoppedClients(page, driver) {
  const { clickButton, fill, confirm, expectText, expectSummary, expectRow } = mouse(page)
  for (const [group, Topic] of Object.entries({ workers: 'jobs', counter: 'words' })) {
    await driver.goto(`#/groups/${group}`)
    await expectSummary('State', 'Empty')
    await clickButton('Reset offsets')
    await page.getByRole('dialog').getByLabel('Topic').selectOption(Topic)
    await page.getByRole('dialog').getByLabel('Reset to', { exact: true }).selectOption('offset')
    await fill('Offset', '2')
    await confirm('Preview')
    await expectRow({ Topic, Partition: '0', 'New offset': '2' })
    await fill(`Type ${group} to reset`, group)
    await confirm('Reset')
    await expectRow({ Topic, Partition: '0', 'Consumer lag': '18', 'Time lag': NONZERO_DURATION })
    await clickButton('Delete')
    await fill(`Type ${group} to delete`, group)
    await confirm('Delete')
    await expectText(`Deleted group ${group}`)
  }
  await expectText('No groups exist yet.')
}

/** Topic `heavy` has 4 MiB and one replica, on broker 3. Its replication is throttled once a rate is set. */
export async function reassignPartitions(page, driver) {
  const { clickButton, fill, confirm, expectError, expectText, expectRow } = mouse(page)
  const RATE = 'leader.replication.throttled.rate'
  async function reassign(replicas) {
    await driver.goto('#/moves')
    await clickButton('Reassign partition')
    await fill('Topic', 'heavy')
    await fill('Partition', '0')
    await fill('Replicas', replicas)
    await confirm('Reassign')
  }
  async function expectReplicas(nodes) {
    await expectText('No reassignments are in progress')
    await driver.goto('#/topics/heavy')
    await expectRow({ Partition: '0', State: 'in sync', Replicas: nodes, 'End offset': '256' })
  }

  await driver.goto('#/settings/node-3')
  await clickButton('Add setting')
  await fill('Name', RATE)
  await fill('Value', '40000')
  await confirm('Add')
  await expectText(`Set ${RATE}.`)
  await page.getByLabel('Search settings').fill(RATE)
  await expectRow({ Name: RATE, Value: '40000 \\(39.1 KiB/s\\)' })

  await reassign('9')
  await expectError('INVALID_REPLICA_ASSIGNMENT')
  await driver.check('rejected')
  await confirm('Cancel')

  await reassign('1')
  await expectRow({
    Topic: 'heavy',
    'Adding replicas': '1',
    'Removing replicas': '3',
    Progress: 'broker 1: .*iB of 4.* MiB'
  })
  const bar = page.getByRole('progressbar')
  const before = await bar.evaluate(each => each.position)
  assert.ok(before > 0 && before < 1, `expected partial progress, but was ${before}`)
  await driver.checkAll('reassigning')
  await page.waitForFunction(position => document.querySelector('progress')?.position > position, before, {
    polling: 50
  })
  await clickButton('Cancel reassignment of heavy, partition 0')
  await confirm('Cancel reassignment')
  await expectReplicas('3')

  await reassign('2, 1')
  await expectRow({ Topic: 'heavy', Progress: 'broker 1: .* of 4.* MiB\nbroker 2: .* of 4.* MiB' })
  await driver.goto('#/settings/node-3')
  await page.getByLabel('Search settings').fill(RATE)
  await clickButton(`Reset ${RATE}`)
  await confirm('Reset')
  await expectText(`Reset ${RATE}.`)
  await driver.goto('#/moves')
  await expectReplicas('2, 1')
}
