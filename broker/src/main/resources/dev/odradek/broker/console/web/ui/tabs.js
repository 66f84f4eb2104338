import { h } from './dom.js'
import { to } from './route.js'
import { Empty } from './states.js'

/**
 * Pages about one thing, each with an address.
 *
 * @param parts of the address of the first
 * @param pages by the last part of their address: a name, and what makes the page
 */
export function Tabs({ parts, tab, pages }) {
  const page = pages[tab]
  return [
    h(
      'nav',
      { key: 'tabs', class: 'tabs', 'aria-label': 'Parts of this page' },
      Object.entries(pages).map(([each, [name]]) =>
        h(
          'a',
          {
            key: each,
            href: to(each === '' ? parts : [...parts, each]),
            'aria-current': each === tab ? 'page' : undefined
          },
          name
        )
      )
    ),
    page
      ? h('div', { key: `of ${tab}` }, page[1]())
      : h(Empty, { key: 'none' }, 'There is no such page, or you may not see it.')
  ]
}
