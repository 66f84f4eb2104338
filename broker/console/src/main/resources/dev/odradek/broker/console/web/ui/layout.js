import { h } from './dom.js'
import { routeUrl } from './route.js'
import { UntrustedText } from './text.js'

/** A page and its heading, which takes the focus after a navigation. */
export const Page = ({ title, children }) => h('div', null, h('h1', { tabIndex: -1 }, title), children)

/** The page of one topic or group. Its heading links to the list in `section`. */
export function DetailPage({ section, sectionName, name, children }) {
  const title = [h('a', { href: routeUrl([section]) }, sectionName), ' / ', h(UntrustedText, { text: name })]
  return h(Page, { title }, children)
}

/** A link to the page of one topic or group. */
export const NameLink = ({ section, name }) =>
  h('a', { href: routeUrl([section, name]) }, h(UntrustedText, { text: name }))

/** A link in a menu or a row of tabs. */
export const NavLink = ({ parts, isCurrent, children }) =>
  h('a', { href: routeUrl(parts), 'aria-current': isCurrent ? 'page' : undefined }, children)

/** The links to the other pages of a list. */
export const Pager = ({ children }) => h('nav', { class: 'pager', 'aria-label': 'Pagination' }, children)
