import { useLayoutEffect, useState } from './dom.js'
import { read, write } from './json.js'
import { given } from './route.js'

const API = new URL('/console/api/', import.meta.url)

/** The node refused, or did not answer. Its message is for the visitor. */
export class Failure extends Error {
  constructor(status, error, message) {
    super(message)
    this.status = status
    this.error = error
  }
}

/** Answers that `useAhead` has asked for and nobody has taken yet, by their address. */
const ahead = new Map()

const addressOf = (path, parameters) =>
  new URL(`${path}?${new URLSearchParams(given(parameters))}`.replace(/\?$/, ''), API)

export function get(path, parameters = {}, signal = undefined) {
  const address = addressOf(path, parameters)
  const asked = ahead.get(address.href)
  ahead.delete(address.href)
  return asked?.finally(() => signal?.throwIfAborted()) ?? answer(address, { signal })
}

/**
 * Prefetches what a component will `get` once `from` has loaded, so that the two requests run in parallel.
 *
 * @param request its path and parameters; false if there is none
 */
export function useAhead(from, request) {
  const address = request && addressOf(...request)
  const isFirst = !from.data && !from.failure && !document.hidden
  useLayoutEffect(() => {
    if (!address || !isFirst) return undefined
    const asked = answer(address, {})
    // Whoever takes it shows the failure.
    asked.catch(() => {})
    ahead.set(address.href, asked)
    return () => ahead.delete(address.href)
  }, [String(address), from.failure])
}

export function post(path, body = {}) {
  return answer(new URL(path, API), {
    method: 'POST',
    headers: { 'Content-Type': 'application/json', 'X-Odradek-Console': '1' },
    body: write(body)
  })
}

async function answer(address, request) {
  let response
  let text
  try {
    response = await fetch(address, request)
    text = await response.text()
  } catch (e) {
    if (e.name === 'AbortError') throw e
    throw new Failure(
      0,
      'NO_ANSWER',
      `The node does not answer at ${location.host}. Its process, or the way to it, is down.`
    )
  }
  const body = parsed(text)
  if (response.ok && body !== undefined) return body
  if (response.status === 401) dispatchEvent(new Event('login-needed'))
  throw new Failure(
    response.status,
    body?.error ?? 'UNKNOWN',
    body?.message ??
      `The answer to ${address.pathname} has status ${response.status} and no message. The node's log may say more.`
  )
}

function parsed(text) {
  try {
    return text === '' ? {} : read(text)
  } catch {
    return undefined
  }
}

/**
 * The node's response for a path: `data` once it has arrived, and `failure` if the last request failed. The request is
 * repeated when the parameters change, after `reload()`, and every `everyMs`, but not while the page is hidden. After
 * two responses with the same `changes`, the node delays the next one until something changes.
 */
export function useServer(path, parameters = {}, everyMs = 0) {
  const [state, setState] = useState({})
  const [turn, setTurn] = useState(0)
  const key = JSON.stringify([path, parameters])
  // The node answers while the browser still draws what is there without an answer.
  useLayoutEffect(() => {
    const end = new AbortController()
    let isAsking = false
    let isOwed = true
    let timer
    let seen
    let wait
    async function ask() {
      isOwed = true
      if (document.hidden || isAsking) return
      isAsking = true
      isOwed = false
      try {
        const data = await (wait
          ? get(path, { ...parameters, after: seen }, AbortSignal.any([end.signal, wait.signal]))
          : get(path, parameters, end.signal))
        wait = seen != null && seen === data.changes && !document.hidden ? new AbortController() : undefined
        seen = data.changes
        setState({ key, data })
      } catch (failure) {
        if (end.signal.aborted) return
        if (failure.name !== 'AbortError') setState(before => ({ ...before, key, failure }))
        wait = undefined
      }
      isAsking = false
      if (everyMs > 0) timer = setTimeout(ask, everyMs)
    }
    const looked = () => {
      // A browser has few connections to a node, for all its tabs together.
      wait?.abort()
      wait = undefined
      if (isOwed) ask()
    }
    document.addEventListener('visibilitychange', looked)
    ask()
    return () => {
      end.abort()
      clearTimeout(timer)
      document.removeEventListener('visibilitychange', looked)
    }
  }, [key, turn])
  return { ...state, isBehind: state.key !== key, reload: () => setTurn(n => n + 1) }
}
