import { h, useEffect, useState } from './dom.js'
import { plain } from './text.js'

/** What went wrong, in the node's words. */
export const Problem = ({ failure }) =>
  h(
    'p',
    { class: 'problem', role: 'alert' },
    plain(failure.message),
    failure.error && h('code', null, plain(failure.error))
  )

/** What `useServer` gave: the failure, if there is one, above what is known. */
export function Loaded({ from, children }) {
  return h(
    'div',
    { class: 'loaded', 'aria-busy': from.isBehind },
    from.failure && h(Problem, { failure: from.failure }),
    from.data ? children(from.data) : !from.failure && h('p', { class: 'loading', role: 'status' }, 'Loading …')
  )
}

export const Empty = ({ children }) => h('p', { class: 'empty' }, children)

/** @param kind `bad`, `warn`, or nothing for what is as it should be */
export const Badge = ({ kind, children }) => h('span', { class: `badge ${kind ?? ''}` }, children)

/** Names and their values, side by side. */
export const Facts = ({ facts }) =>
  h(
    'dl',
    { class: 'facts' },
    facts.filter(Boolean).map(([name, value]) => h('div', { key: name }, h('dt', null, name), h('dd', null, value)))
  )

/** Tells everybody, screen readers too, that something was done. */
export const say = text => dispatchEvent(new CustomEvent('said', { detail: text }))

export function Said() {
  const [text, setText] = useState('')
  useEffect(() => {
    let timer
    const said = ({ detail }) => {
      clearTimeout(timer)
      setText(plain(detail))
      timer = setTimeout(() => setText(''), 8000)
    }
    addEventListener('said', said)
    return () => {
      clearTimeout(timer)
      removeEventListener('said', said)
    }
  }, [])
  return h('p', { class: 'said', role: 'status' }, text)
}
