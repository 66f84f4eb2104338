import { h, useLayoutEffect, useRef, useState } from '../ui/dom.js'
import { bytes, count, duration, pluralize } from '../ui/numbers.js'
import { post } from '../ui/server.js'
import { Empty, ErrorMessage } from '../ui/states.js'
import { RecordList } from './list.js'
import { pause } from './pause.js'
import { identify, isNewestFirst, LIMIT, searchRequest } from './query.js'
import { Unavailable, Unordered } from './unavailable.js'

// A search is a series of short requests, each with the cursor of the previous one. It pauses at any of the limits
// below, or when it has found a page of matches, until the user continues it.

const MAX_RUN_MS = 30_000
const MAX_RUN_BYTES = 4 * 1024 ** 3
const BUSY_RETRY_MS = 1000

const START = {
  records: [],
  unavailable: [],
  skippedCursors: [],
  passedOffsets: 0,
  remainingOffsets: 0,
  scannedRecords: 0,
  scannedBytes: 0,
  undecodedRecords: 0,
  elapsedMs: 0
}

export function Search({ topic, parameters }) {
  const { search, cancel, resume } = useSearch(topic.name, parameters)
  const { text, regex, matchCase } = parameters
  const direction = isNewestFirst(parameters) ? -1 : 1
  const records = search.records.toSorted(
    (a, b) => direction * (compare(a.timestamp, b.timestamp) || compare(a.offset, b.offset))
  )
  const highlight = text && !regex ? { text, matchCase } : undefined
  return h(
    'div',
    null,
    search.failure && h(ErrorMessage, { failure: search.failure }),
    h(Progress, { search, hasText: Boolean(text), cancel, resume }),
    h(Unavailable, { partitions: search.unavailable }),
    search.unordered && h(Unordered),
    search.undecodedRecords > 0 &&
      h(
        'p',
        { class: 'notes' },
        `${pluralize(search.undecodedRecords, 'record')} could not be decoded, so only the raw bytes were searched.`
      ),
    h(RecordList, { topic: topic.name, records, parameters, highlight }),
    records.length === 0 && search.cursor === null && h(Empty, null, 'No records found.')
  )
}

const compare = (a, b) => Number(a > b) - Number(a < b)

function Progress({ search, hasText, cancel, resume }) {
  const { isRunning, cursor, passedOffsets, remainingOffsets, records, failure } = search
  if (failure?.status === 400 && cursor === undefined) return null
  const total = passedOffsets + remainingOffsets
  const fraction = cursor === null ? 1 : passedOffsets / Math.max(1, total)
  const found = hasText
    ? `${count(records.length)} ${records.length === 1 ? 'match' : 'matches'}`
    : `${count(records.length)} shown`
  const work = `${pluralize(search.scannedRecords, 'record')} (${bytes(search.scannedBytes)}) read in ${duration(search.elapsedMs)}`
  const action = nextAction(search)
  return h(
    'div',
    { class: 'search-progress' },
    h('progress', { value: fraction, 'aria-label': 'Search progress' }),
    h(
      'p',
      null,
      h('strong', { role: 'status' }, describe(search)),
      ` ${found}; ${Math.floor(100 * fraction)}%, ${work}.`
    ),
    action && h('button', { type: 'button', onClick: isRunning ? cancel : resume }, action)
  )
}

function describe({ isRunning, isWaiting, cursor, unavailable }) {
  if (isRunning) return isWaiting ? 'Waiting for a quota or for other searches…' : 'Searching…'
  if (cursor !== null) return 'Paused.'
  return unavailable.length > 0 ? 'Incomplete.' : 'Complete.'
}

function nextAction({ isRunning, cursor, skippedCursors }) {
  if (isRunning) return 'Cancel'
  if (cursor !== null) return 'Continue'
  return skippedCursors.length > 0 && 'Retry the missing partitions'
}

/** Starts the search. Its `cursor` is undefined before the first step, and null after the last. */
function useSearch(topic, parameters) {
  const [search, setSearch] = useState({ ...START, isRunning: true })
  const abortController = useRef()
  function start(from) {
    abortController.current = new AbortController()
    const { signal } = abortController.current
    const update = changes => signal.aborted || setSearch(previous => ({ ...previous, ...changes }))
    setSearch({ ...from, isRunning: true, isWaiting: false, failure: undefined })
    run(searchRequest(topic, parameters), Number(parameters.limit ?? LIMIT), from, update, signal).then(
      () => update({ isRunning: false }),
      failure => update({ isRunning: false, failure })
    )
  }
  useLayoutEffect(() => {
    start(START)
    return () => abortController.current.abort()
  }, [topic, identify(parameters)])
  function cancel() {
    abortController.current.abort()
    setSearch(previous => ({ ...previous, isRunning: false }))
  }
  const retry = { cursor: search.skippedCursors.join(), skippedCursors: [], unavailable: [] }
  return { search, cancel, resume: () => start(search.cursor === null ? { ...search, ...retry } : search) }
}

/** Runs steps until the search is complete or reaches a limit. */
async function run(request, limit, from, update, signal) {
  const startedAt = performance.now()
  let totals = from
  const runMs = () => performance.now() - startedAt
  const wanted = () => limit - (totals.records.length - from.records.length)
  while (
    totals.cursor !== null &&
    wanted() > 0 &&
    runMs() < MAX_RUN_MS &&
    totals.scannedBytes - from.scannedBytes < MAX_RUN_BYTES
  ) {
    let waitMs = BUSY_RETRY_MS
    try {
      const step = await post('records/search', { ...request, cursor: totals.cursor, limit: wanted() }, signal)
      totals = addStep(totals, step)
      waitMs = step.cursor === null ? 0 : step.throttleMs
      update(totals)
    } catch (failure) {
      if (failure.status !== 429) throw failure
    }
    update({ isWaiting: waitMs > 0, elapsedMs: from.elapsedMs + runMs() })
    if (waitMs > 0) await pause(waitMs, signal)
  }
}

const addStep = (totals, step) => ({
  cursor: step.cursor,
  unordered: step.unordered,
  records: [...totals.records, ...step.records],
  unavailable: [...totals.unavailable, ...step.unavailable],
  skippedCursors: [...totals.skippedCursors, step.skippedCursor].filter(Boolean),
  passedOffsets: totals.passedOffsets + Number(step.passedOffsets),
  remainingOffsets: Number(step.remainingOffsets),
  scannedRecords: totals.scannedRecords + step.scannedRecords,
  scannedBytes: totals.scannedBytes + step.scannedBytes,
  undecodedRecords: totals.undecodedRecords + step.undecodedRecords
})
