import { h } from '../ui/dom.js'
import { Page } from '../ui/layout.js'
import { count, duration, offset, time } from '../ui/numbers.js'
import { useServer } from '../ui/server.js'
import { Badge, Empty, Loaded, Summary } from '../ui/states.js'
import { Table } from '../ui/table.js'

export function Quorum() {
  const result = useServer('quorum', {}, 2000)
  return h(Page, { title: 'Quorum' }, h(Loaded, { result, children: quorum => h(QuorumState, { quorum }) }))
}

const QuorumState = ({ quorum }) => [
  quorum.leaderId < 0 &&
    h(
      'ul',
      { key: 'problems', class: 'problems' },
      h('li', { class: 'bad' }, 'The quorum has no leader. Cluster metadata cannot be changed.')
    ),
  h(Summary, {
    key: 'summary',
    entries: [
      ['Leader', quorum.leaderId < 0 ? 'none' : `node ${quorum.leaderId}`],
      ['Leader epoch', String(quorum.epoch)],
      ['High watermark', String(quorum.highWatermark)]
    ]
  }),
  h('h2', { key: 'voters-title' }, 'Voters'),
  h(Replicas, { key: 'voters', caption: 'Voters', replicas: quorum.voters, leader: quorum.leaderId }),
  h('h2', { key: 'observers-title' }, 'Observers'),
  quorum.observers.length > 0
    ? h(Replicas, { key: 'observers', caption: 'Observers', replicas: quorum.observers })
    : h(Empty, { key: 'observers' }, 'No observers. All nodes are voters.')
]

const Replicas = ({ caption, replicas, leader }) =>
  h(Table, {
    caption,
    rows: replicas,
    keyOf: each => each.id,
    columns: [
      { name: 'Node', sortBy: each => each.id, cell: each => each.id },
      { name: 'Role', cell: each => (each.id === leader ? h(Badge, { kind: 'set' }, 'leader') : 'follower') },
      {
        name: 'Log end offset',
        sortBy: each => each.logEndOffset,
        cell: each => offset(each.logEndOffset),
        isNumber: true
      },
      { name: 'Lag', sortBy: each => each.lag, cell: each => count(each.lag), isNumber: true },
      { name: 'Last caught up', sortBy: each => each.lastCaughtUp, cell: each => caughtUp(each.lastCaughtUp) }
    ]
  })

const caughtUp = ms =>
  ms == null || ms < 0 ? '–' : `${time(ms)} (${duration(Math.max(0, Date.now() - Number(ms)))} ago)`
