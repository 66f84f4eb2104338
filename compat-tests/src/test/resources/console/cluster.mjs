// Tests that need several nodes and running clients: the cluster of `ConsoleClusterIT`, seen from a node that is not
// the active controller.
import assert from 'node:assert/strict'

/** What a person with a mouse does and sees. */
function mouse(page) {
  const dialog = page.getByRole('dialog')
  return {
    press: name => page.getByRole('button', { name, exact: true }).click(),
    follow: name => page.getByRole('main').getByRole('link', { name, exact: true }).first().click(),
    fill: (label, text) => dialog.getByLabel(label, { exact: true }).fill(text),
    confirm: name => dialog.getByRole('button', { name, exact: true }).click(),
    refused: text => dialog.getByRole('alert').filter({ hasText: text }).waitFor(),
    shown: text => page.getByText(text).first().waitFor(),
    fact: (name, value) => page.locator('.facts div', { hasText: new RegExp(`^${name}${value}$`) }).waitFor(),
    /** Waits for a row whose cells match expressions, by the names of their columns. */
    async row(cells) {
      try {
        await page.waitForFunction(hasRow, cells, { polling: 50 })
      } catch (cause) {
        throw new Error(`no row is ${JSON.stringify(cells)}:\n${await page.getByRole('main').innerText()}`, { cause })
      }
    }
  }
}

/** Runs in the browser. */
const hasRow = cells =>
  [...document.querySelectorAll('tbody tr')].some(row => {
    const columns = [...row.closest('table').rows[0].cells].map(each => each.textContent)
    return Object.entries(cells).every(([name, text]) =>
      new RegExp(`^(${text})$`).test(row.cells[columns.indexOf(name)]?.innerText.trim())
    )
  })

const SOME_TIME = '[1-9].* (ms|s|min)'

/** The share group `workers` has 5 of the 20 `jobs` left, and the Streams group `counter` has read all `words`. */
export async function runningClients(page, look) {
  const { press, follow, fill, confirm, refused, shown, fact, row } = mouse(page)
  async function staysAsItIs(group) {
    await press('Reset offsets')
    await confirm('Preview')
    await fill(`Type ${group} to reset`, group)
    await confirm('Reset')
    await refused('stop them first')
    await confirm('Cancel')
    await press('Delete')
    await fill(`Type ${group} to delete`, group)
    await confirm('Delete')
    await refused('NON_EMPTY_GROUP')
    await confirm('Cancel')
  }

  await look.at('#/groups/workers')
  await row({ Topic: 'jobs', Lag: '5', 'Lag in time': SOME_TIME, 'Start offset': '\\d+', End: '20' })
  await look.checkAll('share')
  await staysAsItIs('workers')
  await follow('Members')
  await row({ Client: 'worker', Host: '127.0.0.1', Partitions: 'jobs: 0' })
  await follow('Settings')
  await row({ Name: 'share.auto.offset.reset', Value: 'earliest', Source: 'group' })

  await look.at('#/groups/counter')
  for (const Partition of ['0', '1']) await row({ Topic: 'words', Partition, Lag: '0', Committed: '20' })
  await fact('Type', 'streams')
  await staysAsItIs('counter')
  await follow('Members')
  await row({
    Client: 'counter-.*',
    Partitions: 'counter-spread-repartition: 0, 1\nwords: 0, 1',
    Tasks: 'active: 0_0, 0_1, 1_0, 1_1'
  })
  await look.checkAll('streams-members')

  await follow('Groups')
  await row({ Id: 'workers', Type: 'share', State: 'Stable', Members: '1', Lag: '5' })
  await row({ Id: 'counter', Type: 'streams', State: 'Stable', Members: '1', Lag: '0' })
  await look.checkAll('groups')

  await look.at('')
  for (const Id of ['1', '2', '3']) await row({ Id, State: 'alive' })
  await look.at('#/quorum')
  for (const Node of ['1', '2', '3']) await row({ Node })
  await shown('Every node votes.')
}

/** Both groups have lost their members. */
export async function stoppedClients(page, look) {
  const { press, fill, confirm, shown, fact, row } = mouse(page)
  for (const [group, Topic] of Object.entries({ workers: 'jobs', counter: 'words' })) {
    await look.at(`#/groups/${group}`)
    await fact('State', 'Empty')
    await press('Reset offsets')
    await page.getByRole('dialog').getByLabel('Topic').selectOption(Topic)
    await page.getByRole('dialog').getByLabel('To', { exact: true }).selectOption('offset')
    await fill('Offset', '2')
    await confirm('Preview')
    await row({ Topic, Partition: '0', To: '2' })
    await fill(`Type ${group} to reset`, group)
    await confirm('Reset')
    await row({ Topic, Partition: '0', Lag: '18', 'Lag in time': SOME_TIME })
    await press('Delete')
    await fill(`Type ${group} to delete`, group)
    await confirm('Delete')
    await shown(`${group} was deleted`)
  }
  await shown('No consumer has joined a group yet.')
}

/** `heavy` has 4 MiB on node 3 alone, and its replicas are throttled once there is a rate. */
export async function movingReplicas(page, look) {
  const { press, fill, confirm, refused, shown, row } = mouse(page)
  const RATE = 'leader.replication.throttled.rate'
  async function move(replicas) {
    await look.at('#/moves')
    await press('Move a partition')
    await fill('Topic', 'heavy')
    await fill('Partition', '0')
    await fill('Replicas', replicas)
    await confirm('Move')
  }
  async function isOn(nodes) {
    await shown('No replica is on its way')
    await look.at('#/topics/heavy')
    await row({ Partition: '0', State: 'in sync', Replicas: nodes, End: '256' })
  }

  await look.at('#/settings/node-3')
  await press('Add a setting')
  await fill('Name', RATE)
  await fill('Value', '40000')
  await confirm('Add')
  await shown('was set')
  await page.getByLabel('Search settings').fill(RATE)
  await row({ Name: RATE, Value: '40000' })

  await move('9')
  await refused('INVALID_REPLICA_ASSIGNMENT')
  await look.check('refused')
  await confirm('Cancel')

  await move('1')
  await row({ Topic: 'heavy', Coming: '1', Going: '3', Copied: 'node 1: .*iB of 4.* MiB' })
  const bar = page.getByRole('progressbar')
  const before = await bar.evaluate(each => each.position)
  assert.ok(before > 0 && before < 1, `${before} is copied`)
  await look.checkAll('moving')
  await page.waitForFunction(part => document.querySelector('progress')?.position > part, before, { polling: 50 })
  await press('Cancel the move of heavy, partition 0')
  await confirm('Cancel the move')
  await isOn('3')

  await move('2, 1')
  await row({ Topic: 'heavy', Copied: 'node 1: .* of 4.* MiB\nnode 2: .* of 4.* MiB' })
  await look.at('#/settings/node-3')
  await page.getByLabel('Search settings').fill(RATE)
  await press(`Reset ${RATE}`)
  await confirm('Reset')
  await shown('was reset')
  await look.at('#/moves')
  await isOn('2, 1')
}
