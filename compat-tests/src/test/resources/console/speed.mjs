// Measures the load time of each console page on the cluster of `ConsoleSpeedIT`.
import assert from 'node:assert/strict'

const ROUNDS = 10
const LOADS = 5

/** Each page with its minimum row count when fully loaded. Consecutive pages share no content. */
const PAGES = {
  '': 3,
  topics: 50,
  'topics/topic-00006': 10,
  'topics?search=99': 50,
  'topics/topic-00006/records': 50,
  'topics?troubled=true': 0,
  'topics/topic-00007/records': 50,
  'topics?sort=size&descending=true': 50,
  groups: 50,
  'topics/topic-00006/groups': 1,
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

/** Runs in the browser before the console loads. `waitForPaint()` waits for the first frame with the complete page. */
function installPaintTimer() {
  const isComplete = () => document.querySelector('h1') && !document.querySelector('.loading, [aria-busy=true]')
  // The DOM at the start of a frame is painted in that frame, and a task queued then runs after the paint.
  const frame = () =>
    new Promise(resolve =>
      requestAnimationFrame(() => {
        const snapshot = isComplete() && {
          rows: document.querySelectorAll('tbody tr').length,
          problem: document.querySelector('.problem')?.textContent
        }
        setTimeout(() => resolve(snapshot))
      })
    )
  window.waitForPaint = async start => {
    while (performance.now() - start < 30_000) {
      const snapshot = await frame()
      if (snapshot) return { ...snapshot, ms: performance.now() - start }
    }
    throw new Error(`${location.hash} did not load within 30 s`)
  }
  window.loaded = window.waitForPaint(0)
}

/** Runs in the browser. */
async function navigate(route) {
  const link = document.createElement('a')
  link.href = `#/${route}`
  const start = performance.now()
  link.click()
  await new Promise(resolve => addEventListener('hashchange', resolve, { once: true }))
  return window.waitForPaint(start)
}

const median = times => times.toSorted((a, b) => a - b)[Math.floor(times.length / 2)]
const print = (name, times) =>
  console.log(
    name.padEnd(44) +
      [times[0], median(times), Math.max(...times.slice(1))].map(ms => ms.toFixed(0).padStart(6)).join('')
  )

/** Prints the load times, and fails if a page lacks rows or shows a problem. */
export async function measure(page, driver) {
  await page.addInitScript(installPaintTimer)
  await driver.goto('#/nowhere')
  const login = await page.evaluate(() => window.loaded)
  await page.getByLabel('User').fill('alice')
  await page.getByLabel('Password').fill('alice-secret')
  await page.keyboard.press('Enter')
  await page.getByRole('heading', { name: 'Page not found' }).waitFor()

  const times = new Map(Object.keys(PAGES).map(route => [route, []]))
  for (let i = 0; i < ROUNDS; i++) {
    for (const [route, minRows] of Object.entries(PAGES)) {
      const { ms, rows, problem } = await page.evaluate(navigate, route)
      assert.ok(rows >= minRows && !problem, `${route} has ${rows} rows: ${problem}`)
      times.get(route).push(ms)
    }
  }
  console.log('Time from click until all rows are painted, in ms: first, median, maximum excluding the first')
  for (const [route, each] of times) print(route || 'overview', each)

  console.log(`Full page load including static files, in ms. Login page in a new browser: ${login.ms.toFixed(0)}`)
  for (const route of ['', 'topics', 'groups']) {
    await page.evaluate(navigate, route)
    const loads = []
    for (let i = 0; i < LOADS; i++) {
      await page.reload({ waitUntil: 'commit' })
      loads.push((await page.evaluate(() => window.loaded)).ms)
    }
    print(`reload ${route || 'overview'}`, loads)
  }
}
