import { h } from './dom.js'
import { to } from './route.js'
import { Typed } from './text.js'

/** A page and its heading, which takes the focus after a navigation. */
export const Page = ({ title, children }) => h('div', null, h('h1', { tabIndex: -1 }, title), children)

/** The page of one topic or group. Its heading links to the list in `section`. */
export function DetailPage({ section, sectionName, name, children }) {
  const title = [h('a', { href: to([section]) }, sectionName), ' / ', h(Typed, { text: name })]
  return h(Page, { title }, children)
}

/** A link to the page of one topic or group. */
export const NameLink = ({ section, name }) => h('a', { href: to([section, name]) }, h(Typed, { text: name }))

/** A link in a menu or a row of tabs. */
export const NavLink = ({ parts, isCurrent, children }) =>
  h('a', { href: to(parts), 'aria-current': isCurrent ? 'page' : undefined }, children)

/** The links to the other pages of a list. */
export const Pager = ({ children }) => h('nav', { class: 'pager', 'aria-label': 'Pages' }, children)
