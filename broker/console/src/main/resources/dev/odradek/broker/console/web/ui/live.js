import { useLayoutEffect, useState } from './dom.js'
import { get } from './server.js'

const INITIAL_RECORDS = 50
const MAX_RECORDS = 500
const MAX_WAIT_MS = 5000
const POLL_INTERVAL_MS = 500

/**
 * Tails a topic and returns its latest records, newest first. Polling pauses while the page is hidden.
 *
 * @param partition the partition to tail, or undefined for all partitions
 */
export function useLive(topic, partition) {
  const [state, setState] = useState({ records: [] })
  useLayoutEffect(() => {
    const abortController = new AbortController()
    const onRecords = records =>
      setState(previous => ({
        records: [...records.toReversed(), ...previous.records].slice(0, MAX_RECORDS),
        isLive: true
      }))
    setState({ records: [] })
    tail(topic, partition, onRecords, abortController.signal).catch(failure => {
      if (!abortController.signal.aborted) setState(previous => ({ ...previous, failure, isLive: false }))
    })
    return () => abortController.abort()
  }, [topic, partition])
  return state
}

export const liveRequest = (topic, partition) => [
  'records',
  { topic, partition, last: INITIAL_RECORDS, limit: INITIAL_RECORDS }
]

async function tail(topic, partition, onRecords, signal) {
  const last = await get(...liveRequest(topic, partition), signal)
  let next = partition == null ? last.next : { [partition]: last.nextOffset }
  onRecords(last.records)
  while (!signal.aborted) {
    await waitUntilVisible(signal)
    const response = await get(
      'records',
      { topic, from: formatOffsets(next), maxWaitMs: MAX_WAIT_MS, limit: MAX_RECORDS },
      signal
    )
    next = response.next
    if (response.records.length > 0) onRecords(response.records)
    await new Promise(resolve => setTimeout(resolve, POLL_INTERVAL_MS))
  }
}

/** Formats offsets by partition for the API, such as `0:12,1:40`. */
export const formatOffsets = next =>
  Object.entries(next)
    .map(([partition, offset]) => `${partition}:${offset}`)
    .join()

const waitUntilVisible = signal =>
  new Promise(resolve => {
    const check = () => {
      if (document.hidden && !signal.aborted) return
      document.removeEventListener('visibilitychange', check)
      resolve()
    }
    document.addEventListener('visibilitychange', check)
    signal.addEventListener('abort', check)
    check()
  })
