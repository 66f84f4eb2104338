import { h } from './dom.js'
import { NavLink } from './layout.js'
import { Empty } from './states.js'

/**
 * Pages about one thing, each with an address.
 *
 * @param parts of the address of the first
 * @param pages by the last part of their address: a name, and what makes the page
 */
export function Tabs({ parts, tab, pages }) {
  const page = pages[tab]
  const link = ([each, [name]]) =>
    h(NavLink, { key: each, parts: each === '' ? parts : [...parts, each], isCurrent: each === tab }, name)
  return [
    h('nav', { key: 'tabs', class: 'tabs', 'aria-label': 'Parts of this page' }, Object.entries(pages).map(link)),
    page
      ? h('div', { key: `of ${tab}` }, page[1]())
      : h(Empty, { key: 'none' }, 'There is no such page, or you may not see it.')
  ]
}
