import { Acls } from './pages/acls.js'
import { ClientMetrics } from './pages/client-metrics.js'
import { Group } from './pages/group.js'
import { Groups } from './pages/groups.js'
import { Login } from './pages/login.js'
import { Moves } from './pages/moves.js'
import { NodeSettings } from './pages/nodes.js'
import { Overview } from './pages/overview.js'
import { Quorum } from './pages/quorum.js'
import { Quotas } from './pages/quotas.js'
import { Topic } from './pages/topic.js'
import { Topics } from './pages/topics.js'
import { Users } from './pages/users.js'
import { h, render, useEffect, useLayoutEffect, useRef, useState } from './ui/dom.js'
import { keepFocus } from './ui/focus.js'
import { NavLink, Page } from './ui/layout.js'
import { to, useRoute } from './ui/route.js'
import { post, useServer } from './ui/server.js'
import { Loaded, Said, say } from './ui/states.js'
import { plain, Typed } from './ui/text.js'
import { Theme } from './ui/theme.js'

/**
 * The pages by the first segment of their URL. `one` is the page of the item that the second segment names. `may` is
 * the permission without which the menu omits the page.
 */
const PAGES = {
  '': { name: 'Overview', all: Overview },
  topics: { name: 'Topics', all: Topics, one: Topic },
  groups: { name: 'Groups', all: Groups, one: Group },
  settings: { name: 'Settings', all: NodeSettings, may: 'seeConfigs' },
  users: { name: 'Users', all: Users, may: 'seeUsers' },
  acls: { name: 'ACLs', all: Acls, may: 'seeAcls' },
  quotas: { name: 'Quotas', all: Quotas, may: 'seeQuotas' },
  moves: { name: 'Moves', all: Moves, may: 'seeMoves' },
  quorum: { name: 'Quorum', all: Quorum, may: 'seeQuorum' },
  'client-metrics': { name: 'Client metrics', all: ClientMetrics, may: 'seeConfigs' }
}

function Console() {
  const me = useServer('me')
  useEffect(() => {
    addEventListener('login-needed', me.reload)
    return () => removeEventListener('login-needed', me.reload)
  }, [])
  const content = known =>
    known.loginNeeded
      ? h(Login, { obstacle: known.loginObstacle, onDone: me.reload })
      : h(Shell, { key: known.user, me: known, reload: me.reload })
  return h(Loaded, { from: me, children: content })
}

function Shell({ me, reload }) {
  const route = useRoute()
  const [first = '', name] = route.parts
  const page = PAGES[first]
  const content = useRef()
  const path = JSON.stringify(route.parts.slice(0, 2))
  useTitle([name, page?.name])
  useFocus(content, path)
  const Content = name != null && page?.one ? page.one : (page?.all ?? Nowhere)
  return h(
    'div',
    { class: 'shell' },
    h('button', { type: 'button', class: 'skip', onClick: () => content.current.focus() }, 'Skip to the page'),
    h(Side, { me, first, reload }),
    h('main', { ref: content, tabIndex: -1 }, h(Content, { key: page?.one ? path : first, route, me })),
    h(Said)
  )
}

function Side({ me, first, reload }) {
  const [isOpen, setOpen] = useState(false)
  useLayoutEffect(() => setOpen(false), [first])
  return h(
    'header',
    { class: isOpen ? 'side open' : 'side' },
    h(
      'a',
      { class: 'home', href: to([]) },
      h('img', { src: '/console/spool.svg', alt: '', width: 22, height: 22 }),
      'Odradek'
    ),
    h('button', { type: 'button', class: 'menu', 'aria-expanded': isOpen, onClick: () => setOpen(!isOpen) }, 'Menu'),
    h(Menu, { me, current: first }),
    h(About, { me, reload })
  )
}

function Menu({ me, current }) {
  const offered = Object.entries(PAGES).filter(([, { may }]) => may === undefined || me.may[may])
  const link = ([path, { name }]) =>
    h(NavLink, { key: path, parts: path === '' ? [] : [path], isCurrent: path === current }, name)
  return h('nav', { 'aria-label': 'Pages of the console' }, offered.map(link))
}

function About({ me, reload }) {
  const logout = async () => {
    await post('logout').catch(failure => say(failure.message))
    reload()
  }
  return h(
    'div',
    { class: 'about' },
    h('span', null, `Node ${me.nodeId}, Odradek ${me.version}`),
    h('span', { class: 'cluster' }, 'Cluster ', h(Typed, { text: me.clusterId })),
    me.user != null && h('span', null, h(Typed, { text: me.user })),
    h(Theme),
    me.user != null && h('button', { type: 'button', onClick: logout }, 'Log out')
  )
}

const Nowhere = () =>
  h(Page, { title: 'There is no such page' }, h('p', null, h('a', { href: to([]) }, 'To the overview')))

function useTitle(names) {
  const title = [...names.filter(Boolean).map(plain), 'Odradek'].join(' – ')
  useEffect(() => {
    document.title = title
  }, [title])
}

/** Who follows a link gets to the new page's title, with keyboard and screen reader, too. */
function useFocus(content, path) {
  const isFirst = useRef(true)
  useLayoutEffect(() => {
    if (!isFirst.current) {
      content.current.querySelector('h1')?.focus()
      scrollTo(0, 0)
    }
    isFirst.current = false
  }, [path])
}

keepFocus()
render(h(Console), document.body)
