import { useLayoutEffect, useState } from './dom.js'
import { parseJson, stringifyJson } from './json.js'
import { nonEmptyEntries } from './route.js'

const API = new URL('/console/api/', import.meta.url)

/** A response is overdue after this time. A node that is frozen or cut off causes no error for minutes. */
const OVERDUE_MS = 10_000

/** The longest time for which the node delays a long poll. */
const LONG_POLL_MS = 54_000

/** An error response, or a failure to reach the node. The message is shown to the user. */
export class ApiError extends Error {
  constructor(status, error, message) {
    super(message)
    this.status = status
    this.error = error
  }
}

/** Responses that `usePrefetch` has requested and `get` has not yet consumed, keyed by URL. */
const prefetched = new Map()

const urlOf = (path, parameters) =>
  new URL(`${path}?${new URLSearchParams(nonEmptyEntries(parameters))}`.replace(/\?$/, ''), API)

export function get(path, parameters = {}, signal = undefined) {
  const url = urlOf(path, parameters)
  const pending = prefetched.get(url.href)
  prefetched.delete(url.href)
  return pending?.finally(() => signal?.throwIfAborted()) ?? send(url, { signal })
}

/**
 * Prefetches what a component will `get` once `result` has loaded, so that the two requests run in parallel.
 *
 * @param request `[path, parameters]`, or false if there is nothing to prefetch
 */
export function usePrefetch(result, request) {
  const url = request && urlOf(...request)
  const isInitialLoad = !result.data && !result.failure && !document.hidden
  useLayoutEffect(() => {
    if (!url || !isInitialLoad) return undefined
    const pending = send(url, {})
    // The component that consumes the response reports the error.
    pending.catch(() => {})
    prefetched.set(url.href, pending)
    return () => prefetched.delete(url.href)
  }, [String(url), result.failure])
}

export function post(path, body = {}, signal = undefined) {
  return send(new URL(path, API), {
    signal,
    method: 'POST',
    headers: { 'Content-Type': 'application/json', 'X-Odradek-Console': '1' },
    body: stringifyJson(body)
  })
}

async function send(url, request) {
  let response
  let text
  try {
    response = await fetch(url, request)
    text = await response.text()
  } catch (e) {
    if (e.name === 'AbortError') throw e
    throw new ApiError(
      0,
      'NO_RESPONSE',
      `Could not connect to the node at ${location.host}. The node is down or unreachable.`
    )
  }
  dispatchEvent(new CustomEvent('metadata-state', { detail: response.headers.has('X-Odradek-Stale-Metadata') }))
  const body = parseBody(text)
  if (response.ok && body !== undefined) return body
  if (response.status === 401) dispatchEvent(new Event('login-needed'))
  throw new ApiError(
    response.status,
    body?.error ?? 'UNKNOWN',
    body?.message ?? `The request to ${url.pathname} failed with HTTP status ${response.status}. See the server log.`
  )
}

function parseBody(text) {
  try {
    return text === '' ? {} : parseJson(text)
  } catch {
    return undefined
  }
}

/** Whether the node marked its latest response as based on metadata that may be out of date. */
export function useStaleMetadata() {
  const [isStale, setStale] = useState(false)
  useLayoutEffect(() => {
    const onState = ({ detail }) => setStale(detail)
    addEventListener('metadata-state', onState)
    return () => removeEventListener('metadata-state', onState)
  }, [])
  return isStale
}

/**
 * The node's response for a path: `data` once it has arrived, its time `loadedMs`, `failure` if the last request failed,
 * and `isOverdue` if the current one takes too long. The request is repeated when the parameters change, after
 * `reload()`, and every `refreshMs`, but not while the page is hidden. After two responses with the same `changes`, the
 * node delays the next one until something changes. Nothing is requested while `path` is false.
 */
export function useServer(path, parameters = {}, refreshMs = 0) {
  const [state, setState] = useState({})
  const [reloadCount, setReloadCount] = useState(0)
  const key = JSON.stringify([path, parameters])
  // Use a layout effect, so that the request is in flight while the browser paints the loading state.
  useLayoutEffect(() => {
    if (!path) return undefined
    const abortController = new AbortController()
    let isInFlight = false
    let isRequestDue = true
    let timer
    let lastChanges
    let longPoll
    const markOverdue = () => setState(previous => ({ ...previous, isOverdue: true }))
    async function load() {
      isRequestDue = true
      if (document.hidden || isInFlight) return
      isInFlight = true
      isRequestDue = false
      timer = setTimeout(markOverdue, OVERDUE_MS + (longPoll ? LONG_POLL_MS : 0))
      try {
        const data = await (longPoll
          ? get(path, { ...parameters, after: lastChanges }, AbortSignal.any([abortController.signal, longPoll.signal]))
          : get(path, parameters, abortController.signal))
        longPoll =
          lastChanges != null && lastChanges === data.changes && !document.hidden ? new AbortController() : undefined
        lastChanges = data.changes
        setState({ key, data, loadedMs: Date.now() })
      } catch (failure) {
        if (abortController.signal.aborted) return
        if (failure.name !== 'AbortError') setState(previous => ({ ...previous, key, failure }))
        longPoll = undefined
      }
      clearTimeout(timer)
      isInFlight = false
      if (refreshMs > 0) timer = setTimeout(load, refreshMs)
    }
    const onVisibilityChange = () => {
      // Abort the long poll: a browser allows only a few connections per host, shared by all its tabs.
      longPoll?.abort()
      longPoll = undefined
      if (isRequestDue) load()
    }
    document.addEventListener('visibilitychange', onVisibilityChange)
    load()
    return () => {
      abortController.abort()
      clearTimeout(timer)
      document.removeEventListener('visibilitychange', onVisibilityChange)
    }
  }, [key, reloadCount])
  return { ...state, isStale: state.key !== key, reload: () => setReloadCount(n => n + 1) }
}
