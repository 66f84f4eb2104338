import { h } from './dom.js'
import { count } from './numbers.js'
import { routeUrl } from './route.js'
import { RunbookLink } from './runbooks.js'
import { Badge, Healthy } from './states.js'
import { UntrustedText } from './text.js'

/**
 * Returns an entry of a `ProblemList`.
 *
 * @param severity `bad` or `warn`
 * @param kind selects the runbook
 */
export const problem = (severity, kind, text, link) => ({ severity, kind, text, link })

export const isHanging = ({ kind }) => kind === 'TRANSACTION_HANGING'

/** Returns the entries for the `problems` of a response. */
export const reportedProblems = (problems = []) =>
  problems.map(({ kind, critical, text, total, items }) => ({
    ...problem(critical ? 'bad' : 'warn', kind, text),
    items,
    total
  }))

function Place({ item }) {
  const { node, topic, partition, offset, detail } = item
  if (node == null) return h('div', null, h(UntrustedText, { text: detail }))
  if (topic == null) return h('div', null, h(UntrustedText, { text: `Node ${node}${detail && ': '}${detail}` }))
  const href = isHanging(item)
    ? routeUrl(['topics', topic, 'transactions'])
    : routeUrl(['topics', topic], { sort: 'state' })
  return h(
    'div',
    null,
    h('a', { href }, h(UntrustedText, { text: `${topic}-${partition}` })),
    ` on broker ${node}`,
    offset != null && `, at offset ${offset}`
  )
}

const Places = ({ items = [], total }) =>
  items.length > 0 &&
  h(
    'div',
    { class: 'places' },
    items.map(item => h(Place, { item })),
    total > items.length && `and ${count(total - items.length)} more`
  )

/** Lists problems with their runbooks, the severe ones first. */
export function ProblemList({ problems }) {
  const entry = ({ severity, kind, text, link, ...places }) =>
    h(
      'li',
      { key: text, class: severity },
      h(UntrustedText, { text }),
      ' ',
      link,
      ' ',
      h(RunbookLink, { problem: kind }),
      h(Places, places)
    )
  const sorted = ['bad', 'warn'].flatMap(severity => problems.filter(each => each.severity === severity))
  return sorted.length > 0 && h('ul', { class: 'problems', 'aria-label': 'Problems' }, sorted.map(entry))
}

const nodeList = ids => `${ids.length === 1 ? 'node' : 'nodes'} ${ids.join(', ')}`

/** Returns the entries for the nodes whose report is missing, from the `problemGaps.unknown` of a response. */
export const missingReports = (unknown = []) =>
  [...Map.groupBy(unknown, each => each.reason)].map(([reason, nodes]) =>
    problem(
      'warn',
      'REPORT_MISSING',
      `Damage on ${nodeList(nodes.map(each => each.node))} is unknown: ${nodes.length === 1 ? 'it' : 'each'} ${reason}.`
    )
  )

export const UncheckedNodes = ({ gaps }) =>
  gaps?.unchecked.length > 0 &&
  h(
    'p',
    { class: 'notes' },
    `Damage on ${nodeList(gaps.unchecked)} would not be shown here: Apache Kafka and older Odradek releases do not report it.`
  )

/** Returns the badge for the reported problems of a topic or partition, or undefined if it has none. */
export function problemBadge(integrity, hasProblems) {
  if (integrity === 'unreadable') return h(Badge, { kind: 'bad' }, 'unreadable records')
  if (integrity === 'damaged') return h(Badge, { kind: 'warn' }, 'damaged file')
  if (hasProblems) return h(Badge, { kind: 'bad' }, 'hanging transaction')
  return integrity === 'store_failing' ? h(Badge, { kind: 'bad' }, 'remote storage failing') : undefined
}

/** The state of a topic or partition that has a full ISR and no reported problem. */
export function InSync({ integrity }) {
  if (integrity === 'unknown') return h('span', { title: 'The report of a broker is missing' }, 'unknown')
  return integrity === 'unchecked'
    ? h(
        Healthy,
        { kind: '' },
        h('span', { title: 'A broker runs software that reports no damage' }, 'in sync, unchecked')
      )
    : h(Healthy, null, 'in sync')
}
