import { h } from './dom.js'
import { NavLink } from './layout.js'
import { Empty } from './states.js'

/**
 * The tabs of one resource, each with its own URL.
 *
 * @param parts the path segments of the first tab
 * @param pages `[label, render function]` pairs, keyed by the last path segment
 */
export function Tabs({ parts, tab, pages }) {
  const page = pages[tab]
  const link = ([each, [name]]) =>
    h(NavLink, { key: each, parts: each === '' ? parts : [...parts, each], isCurrent: each === tab }, name)
  return [
    h('nav', { key: 'tabs', class: 'tabs', 'aria-label': 'Tabs' }, Object.entries(pages).map(link)),
    page
      ? h('div', { key: `of ${tab}` }, page[1]())
      : h(Empty, { key: 'none' }, 'This page does not exist, or you are not authorized to view it.')
  ]
}
