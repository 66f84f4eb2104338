// How long each page of the console takes, on the cluster of `ConsoleSpeedIT`.
import assert from 'node:assert/strict'

const ROUNDS = 10
const LOADS = 5
const LIMIT_MS = 100

/** Every page, and the rows that it has at least when all of it is there. None has anything of the page before it. */
const PAGES = {
  '': 3,
  topics: 50,
  'topics/topic-00006': 10,
  'topics?search=99': 50,
  'topics/topic-00006/records': 50,
  'topics?troubled=true': 0,
  'topics/topic-00007/records': 50,
  groups: 50,
  'groups/wide': 50,
  'groups/group-00006': 10,
  'groups/wide/members': 1,
  settings: 0,
  'groups/wide/settings': 10,
  'settings/node-1': 50,
  'topics/topic-00006/settings': 30,
  users: 50,
  'topics/topic-00007/records?from=time&at=0': 50,
  acls: 50,
  'topics/topic-00007/records?from=live': 50,
  quotas: 50,
  moves: 50,
  'client-metrics': 50,
  quorum: 1,
  'client-metrics/values': 50
}

/** Runs in the browser, before the console: `drawn()` waits for the frame that has all of a page. */
function watch() {
  const isWhole = () => document.querySelector('h1') && !document.querySelector('.loading, [aria-busy=true]')
  // What is there when a frame begins is in it, and a task from there runs when it is painted.
  const frame = () =>
    new Promise(done =>
      requestAnimationFrame(() => {
        const seen = isWhole() && {
          rows: document.querySelectorAll('tbody tr').length,
          problem: document.querySelector('.problem')?.textContent
        }
        setTimeout(() => done(seen))
      })
    )
  window.drawn = async start => {
    while (performance.now() - start < 30_000) {
      const seen = await frame()
      if (seen) return { ...seen, ms: performance.now() - start }
    }
    throw new Error(`${location.hash} does not come`)
  }
  window.loaded = window.drawn(0)
}

/** Runs in the browser. */
async function follow(address) {
  const link = document.createElement('a')
  link.href = `#/${address}`
  const start = performance.now()
  link.click()
  await new Promise(done => addEventListener('hashchange', done, { once: true }))
  return window.drawn(start)
}

const median = times => times.toSorted((a, b) => a - b)[Math.floor(times.length / 2)]
const print = (name, times) =>
  console.log(
    name.padEnd(44) +
      [times[0], median(times), Math.max(...times.slice(1))].map(ms => ms.toFixed(0).padStart(6)).join('')
  )

/** Prints the times, and fails where the median of a page is above the limit. */
export async function measure(page, look) {
  await page.addInitScript(watch)
  await look.at('#/nowhere')
  const login = await page.evaluate(() => window.loaded)
  await page.getByLabel('User').fill('alice')
  await page.getByLabel('Password').fill('alice-secret')
  await page.keyboard.press('Enter')
  await page.getByRole('heading', { name: 'There is no such page' }).waitFor()

  const times = new Map(Object.keys(PAGES).map(address => [address, []]))
  for (let i = 0; i < ROUNDS; i++) {
    for (const [address, rowsMin] of Object.entries(PAGES)) {
      const { ms, rows, problem } = await page.evaluate(follow, address)
      assert.ok(rows >= rowsMin && !problem, `${address} has ${rows} rows: ${problem}`)
      times.get(address).push(ms)
    }
  }
  console.log('ms from the click until all rows are drawn: first, median, longest after the first')
  for (const [address, each] of times) print(address || 'overview', each)

  console.log(`ms with the console's own files; the login, in a new browser: ${login.ms.toFixed(0)}`)
  for (const address of ['', 'topics', 'groups']) {
    await page.evaluate(follow, address)
    const loads = []
    for (let i = 0; i < LOADS; i++) {
      await page.reload({ waitUntil: 'commit' })
      loads.push((await page.evaluate(() => window.loaded)).ms)
    }
    print(`reload ${address || 'overview'}`, loads)
  }
  assert.deepEqual(
    [...times.keys()].filter(address => median(times.get(address)) > LIMIT_MS),
    [],
    `pages take more than ${LIMIT_MS} ms`
  )
}
