import { Acls } from './pages/acls.js'
import { Balancer } from './pages/balancer.js'
import { ClientMetrics } from './pages/client-metrics.js'
import { Group } from './pages/group.js'
import { Groups } from './pages/groups.js'
import { Login, OpenAccessWarning } from './pages/login.js'
import { Manual } from './pages/manual.js'
import { NodeSettings } from './pages/nodes.js'
import { OldClients } from './pages/old-clients.js'
import { Overview } from './pages/overview.js'
import { Quorum } from './pages/quorum.js'
import { Quotas } from './pages/quotas.js'
import { Reassignments } from './pages/reassignments.js'
import { Subject } from './pages/subject.js'
import { Subjects } from './pages/subjects.js'
import { Topic } from './pages/topic.js'
import { Topics } from './pages/topics.js'
import { Transactions } from './pages/transactions.js'
import { Users } from './pages/users.js'
import { h, render, useEffect, useLayoutEffect, useRef, useState } from './ui/dom.js'
import { keepFocus } from './ui/focus.js'
import { PageIcon } from './ui/icons.js'
import { NavLink, Page } from './ui/layout.js'
import { routeUrl, useRoute } from './ui/route.js'
import { RunbookLink } from './ui/runbooks.js'
import { post, useServer, useStaleMetadata } from './ui/server.js'
import { Loaded, notify, Outdated, StatusMessage } from './ui/states.js'
import { escapeInvisible, UntrustedText } from './ui/text.js'
import { Theme } from './ui/theme.js'

/**
 * The pages, keyed by the first segment of their URL. `detail` is the page of the item that the second segment names.
 * The menu omits a page that `isUnlisted`, or if the user lacks its `permission`.
 */
const PAGES = {
  '': { name: 'Overview', component: Overview },
  topics: { name: 'Topics', component: Topics, detail: Topic },
  groups: { name: 'Groups', component: Groups, detail: Group },
  transactions: { name: 'Transactions', component: Transactions },
  schemas: { name: 'Schemas', component: Subjects, detail: Subject, permission: 'seeSchemas' },
  settings: { name: 'Settings', component: NodeSettings, permission: 'seeConfigs' },
  users: { name: 'Users', component: Users, permission: 'seeUsers' },
  acls: { name: 'ACLs', component: Acls, permission: 'seeAcls' },
  quotas: { name: 'Quotas', component: Quotas, permission: 'seeQuotas' },
  moves: { name: 'Reassignments', component: Reassignments, permission: 'seeMoves' },
  balancer: { name: 'Balancer', component: Balancer, permission: 'seeMoves' },
  quorum: { name: 'Quorum', component: Quorum, permission: 'seeQuorum' },
  'client-metrics': { name: 'Client metrics', component: ClientMetrics, permission: 'seeConfigs' },
  'old-clients': { name: 'Old clients', component: OldClients, permission: 'describeCluster' },
  manual: { name: 'Manual', component: Manual, isUnlisted: true }
}

function Console() {
  const isStale = useStaleMetadata()
  const me = useServer('me')
  useEffect(() => {
    addEventListener('login-needed', me.reload)
    return () => removeEventListener('login-needed', me.reload)
  }, [])
  const content = session =>
    session.loginNeeded
      ? h(Login, { session, onSuccess: me.reload })
      : h(Shell, { key: session.user, me: session, isStale, reload: me.reload })
  return h(Loaded, { result: me, children: content })
}

function Shell({ me, isStale, reload }) {
  const route = useRoute()
  const [first = '', name] = route.parts
  const page = PAGES[first]
  const content = useRef()
  const path = JSON.stringify(route.parts.slice(0, 2))
  useTitle([name, page?.name])
  useFocus(content, path)
  const Content = name != null && page?.detail ? page.detail : (page?.component ?? NotFound)
  return h(
    'div',
    { class: 'shell' },
    h('button', { type: 'button', class: 'skip', onClick: () => content.current.focus() }, 'Skip to main content'),
    h(Sidebar, { me, first, reload }),
    h(
      'main',
      { ref: content, tabIndex: -1 },
      me.openToEveryone && h(OpenAccessWarning),
      isStale && h(StaleMetadataWarning, { me }),
      h(Outdated.Provider, { value: isStale }, h(Content, { key: page?.detail ? path : first, route, me }))
    ),
    h(StatusMessage)
  )
}

const StaleMetadataWarning = ({ me }) =>
  h(
    'p',
    { class: 'problem banner', role: 'alert' },
    h('strong', null, `Node ${me.nodeId} has no contact with an active controller. `),
    'The quorum is lost, or this node is cut off. Brokers, leaders, ISRs and settings are shown as last known, and cannot be changed from here. ',
    h(RunbookLink, { problem: 'NODE_DISCONNECTED' })
  )

function Sidebar({ me, first, reload }) {
  const [isOpen, setOpen] = useState(false)
  useLayoutEffect(() => setOpen(false), [first])
  return h(
    'header',
    { class: isOpen ? 'side open' : 'side' },
    h(
      'a',
      { class: 'home', href: routeUrl([]) },
      h('img', { src: '/console/spool.svg', alt: '', width: 22, height: 22 }),
      'Odradek'
    ),
    h('button', { type: 'button', class: 'menu', 'aria-expanded': isOpen, onClick: () => setOpen(!isOpen) }, 'Menu'),
    h(Menu, { me, current: first }),
    h(About, { me, reload })
  )
}

function Menu({ me, current }) {
  const visiblePages = Object.entries(PAGES).filter(
    ([, { permission, isUnlisted }]) => !isUnlisted && (permission === undefined || me.may[permission])
  )
  const link = ([path, { name }]) =>
    h(
      NavLink,
      { key: path, parts: path === '' ? [] : [path], isCurrent: path === current },
      h(PageIcon, { path }),
      name
    )
  return h('nav', { 'aria-label': 'Main navigation' }, visiblePages.map(link))
}

function About({ me, reload }) {
  const logout = async () => {
    await post('logout').catch(failure => notify(failure.message))
    reload()
  }
  return h(
    'div',
    { class: 'about' },
    h('span', null, `Node ${me.nodeId}, Odradek ${me.version} (${me.commit})`),
    h('span', { class: 'cluster' }, 'Cluster ', h('code', null, h(UntrustedText, { text: me.clusterId }))),
    me.user != null && h('span', null, h(UntrustedText, { text: me.user })),
    h(Theme),
    me.canLogOut && h('button', { type: 'button', onClick: logout }, 'Log out')
  )
}

const NotFound = () =>
  h(Page, { title: 'Page not found' }, h('p', null, h('a', { href: routeUrl([]) }, 'Go to the overview')))

function useTitle(names) {
  const title = [...names.filter(Boolean).map(escapeInvisible), 'Odradek'].join(' – ')
  useEffect(() => {
    document.title = title
  }, [title])
}

/** Moves the focus to the heading of the new page after a navigation, for keyboard and screen reader users. */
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

document.getElementById('starting').remove()
keepFocus()
render(h(Console), document.body)
