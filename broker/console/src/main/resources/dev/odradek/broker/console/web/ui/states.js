import { h, useEffect, useState } from './dom.js'
import { escapeInvisible } from './text.js'

/** Shows an error message and its error code, if any. */
export const ErrorMessage = ({ failure }) =>
  h(
    'p',
    { class: 'problem', role: 'alert' },
    escapeInvisible(failure.message),
    failure.error && h('code', null, escapeInvisible(failure.error))
  )

/** Renders a `useServer` result: the error, if any, above the most recently loaded data. */
export function Loaded({ result, children }) {
  return h(
    'div',
    { class: 'loaded', 'aria-busy': result.isStale },
    result.failure && h(ErrorMessage, { failure: result.failure }),
    result.data ? children(result.data) : !result.failure && h('p', { class: 'loading', role: 'status' }, 'Loading…')
  )
}

export const Empty = ({ children }) => h('p', { class: 'empty' }, children)

/** @param kind `bad`, `warn`, `set` (highlighted), or undefined for the normal state */
export const Badge = ({ kind, children }) => h('span', { class: `badge ${kind ?? ''}` }, children)

/** A row of name-value pairs. */
export const Summary = ({ entries }) =>
  h(
    'dl',
    { class: 'summary' },
    entries.filter(Boolean).map(([name, value]) => h('div', { key: name }, h('dt', null, name), h('dd', null, value)))
  )

/** Shows a status message, which screen readers also announce. */
export const notify = text => dispatchEvent(new CustomEvent('notification', { detail: text }))

export function StatusMessage() {
  const [text, setText] = useState('')
  useEffect(() => {
    let timer
    const onNotification = ({ detail }) => {
      clearTimeout(timer)
      setText(escapeInvisible(detail))
      timer = setTimeout(() => setText(''), 8000)
    }
    addEventListener('notification', onNotification)
    return () => {
      clearTimeout(timer)
      removeEventListener('notification', onNotification)
    }
  }, [])
  return h('p', { class: 'notification', role: 'status' }, text)
}
