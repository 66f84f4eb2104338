import { h, useLayoutEffect, useState } from '../ui/dom.js'
import { get } from '../ui/server.js'
import { Empty, ErrorMessage } from '../ui/states.js'
import { keyOf, RecordList } from './list.js'
import { pause } from './pause.js'
import { formatOffsets, recordsRequest } from './query.js'
import { Unavailable, withOmitted } from './unavailable.js'

const MAX_RECORDS = 500
const MAX_WAIT_MS = 5000
const POLL_INTERVAL_MS = 500

/** Tails a topic. Polling pauses while the page is hidden. */
export function Live({ topic, parameters }) {
  const { partition } = parameters
  const { records, next, unavailable, failure } = useLive(topic.name, partition)
  return h(
    'div',
    null,
    failure && h(ErrorMessage, { failure }),
    !failure && !next && h('p', { class: 'loading', role: 'status' }, 'Loading…'),
    next && h(Unavailable, { partitions: withOmitted(unavailable, next, topic, partition) }),
    next &&
      h(RecordList, { topic: topic.name, records, parameters, note: !failure && 'Live tail, newest record first.' }),
    next && !failure && records.length === 0 && h(Empty, null, 'No records yet.')
  )
}

function useLive(topic, partition) {
  const [state, setState] = useState({ records: [] })
  useLayoutEffect(() => {
    const abortController = new AbortController()
    setState({ records: [] })
    tail(topic, partition, setState, abortController.signal).catch(failure => {
      if (!abortController.signal.aborted) setState(previous => ({ ...previous, failure }))
    })
    return () => abortController.abort()
  }, [topic, partition])
  return state
}

async function tail(topic, partition, onChange, signal) {
  let response = await get(...recordsRequest(topic, { partition, from: 'live' }), signal)
  let records = []
  while (!signal.aborted) {
    const { next, unavailable } = response
    records = [...response.records.toReversed(), ...(await refreshOpen(topic, records, signal))].slice(0, MAX_RECORDS)
    onChange({ records, next, unavailable })
    await pause(POLL_INTERVAL_MS, signal)
    await waitUntilVisible(signal)
    response = await get('records', { ...pageAt(topic, next), maxWaitMs: MAX_WAIT_MS }, signal)
  }
}

const pageAt = (topic, offsets) => ({ topic, from: formatOffsets(offsets), skipDeleted: true, limit: MAX_RECORDS })

/** Reads the records of open transactions again, because most of them commit or abort a moment after they arrive. */
async function refreshOpen(topic, records, signal) {
  const open = records.filter(({ transaction }) => transaction === 'open' || transaction === 'unknown')
  if (open.length === 0) return records
  // The list is newest first, so the last entry of each partition is its lowest offset.
  const offsets = Object.fromEntries(open.map(({ partition, offset }) => [partition, offset]))
  const current = await get('records', pageAt(topic, offsets), signal)
  const byKey = new Map(current.records.map(record => [keyOf(record), record]))
  return records.map(record => byKey.get(keyOf(record)) ?? record)
}

const waitUntilVisible = signal =>
  new Promise(resolve => {
    const check = () => {
      if (document.hidden && !signal.aborted) return
      document.removeEventListener('visibilitychange', check)
      signal.removeEventListener('abort', check)
      resolve()
    }
    document.addEventListener('visibilitychange', check)
    signal.addEventListener('abort', check)
    check()
  })
