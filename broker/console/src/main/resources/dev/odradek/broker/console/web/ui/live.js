import { useLayoutEffect, useState } from './dom.js'
import { get } from './server.js'

const AT_FIRST = 50
const KEPT = 500
const WAIT_MS = 5000
const PAUSE_MS = 500

/**
 * The newest records of a topic as they come, newest first; nothing is asked while nobody looks.
 *
 * @param partition all of them where it is not given
 */
export function useLive(topic, partition) {
  const [state, setState] = useState({ records: [] })
  useLayoutEffect(() => {
    const end = new AbortController()
    const show = records =>
      setState(before => ({ records: [...records.toReversed(), ...before.records].slice(0, KEPT), isLive: true }))
    setState({ records: [] })
    follow(topic, partition, show, end.signal).catch(failure => {
      if (!end.signal.aborted) setState(before => ({ ...before, failure, isLive: false }))
    })
    return () => end.abort()
  }, [topic, partition])
  return state
}

export const liveRequest = (topic, partition) => ['records', { topic, partition, last: AT_FIRST, limit: AT_FIRST }]

async function follow(topic, partition, show, signal) {
  const last = await get(...liveRequest(topic, partition), signal)
  let next = partition == null ? last.next : { [partition]: last.nextOffset }
  show(last.records)
  while (!signal.aborted) {
    await somebodyLooks(signal)
    const answer = await get('records', { topic, from: places(next), maxWaitMs: WAIT_MS, limit: KEPT }, signal)
    next = answer.next
    if (answer.records.length > 0) show(answer.records)
    await new Promise(done => setTimeout(done, PAUSE_MS))
  }
}

/** Partitions and their offsets as the API takes them: `0:12,1:40`. */
export const places = next =>
  Object.entries(next)
    .map(([partition, offset]) => `${partition}:${offset}`)
    .join()

const somebodyLooks = signal =>
  new Promise(done => {
    const check = () => {
      if (document.hidden && !signal.aborted) return
      document.removeEventListener('visibilitychange', check)
      done()
    }
    document.addEventListener('visibilitychange', check)
    signal.addEventListener('abort', check)
    check()
  })
