import { h } from '../ui/dom.js'
import { Page } from '../ui/layout.js'
import { count, duration, offset, time } from '../ui/numbers.js'
import { useServer } from '../ui/server.js'
import { Badge, Empty, Loaded, Summary } from '../ui/states.js'
import { Table } from '../ui/table.js'

/** A replica that has not caught up for this time is down, cut off or too slow. */
const BEHIND_MS = 10_000

export function Quorum() {
  const result = useServer('quorum', {}, 2000)
  return h(Page, { title: 'Quorum' }, h(Loaded, { result, children: quorum => h(QuorumState, { quorum }) }))
}

const QuorumState = ({ quorum }) => [
  h(Summary, {
    key: 'summary',
    entries: [
      ['Leader', quorum.leaderId < 0 ? 'none' : `node ${quorum.leaderId}`],
      ['Leader epoch', String(quorum.epoch)],
      ['High watermark', offset(quorum.highWatermark)]
    ]
  }),
  h('h2', { key: 'voters-title' }, 'Voters'),
  h(Replicas, { key: 'voters', caption: 'Voters', replicas: quorum.voters, quorum }),
  h('h2', { key: 'observers-title' }, 'Observers'),
  quorum.observers.length > 0
    ? h(Replicas, { key: 'observers', caption: 'Observers', replicas: quorum.observers, quorum })
    : h(
        Empty,
        { key: 'observers' },
        quorum.leaderId < 0 ? 'Only a leader knows the observers.' : 'No observers are fetching.'
      )
]

const Replicas = ({ caption, replicas, quorum }) =>
  h(Table, {
    caption,
    rows: replicas,
    keyOf: each => each.id,
    columns: [
      { name: 'Node', sortBy: each => each.id, cell: each => each.id },
      { name: 'Role', cell: replica => h(Role, { replica, quorum }) },
      {
        name: 'Log end offset',
        sortBy: each => each.logEndOffset,
        cell: each => offset(each.logEndOffset),
        isNumber: true
      },
      { name: 'Lag', sortBy: each => each.lag, cell: each => count(each.lag), isNumber: true },
      { name: 'Last caught up', sortBy: each => each.lastCaughtUp, cell: each => caughtUp(each, quorum) }
    ]
  })

function Role({ replica, quorum }) {
  if (quorum.leaderId < 0) return 'unknown'
  if (replica.id === quorum.leaderId) return h(Badge, { kind: 'set' }, 'leader')
  const isBehind = replica.lastCaughtUp == null ? replica.lag !== 0 : behindMs(replica, quorum) > BEHIND_MS
  return ['follower ', isBehind && h(Badge, { kind: 'bad' }, 'behind')]
}

/** The leader is always caught up, so its timestamp is the current time on the clock that took the others. */
const behindMs = (replica, { voters }) => Math.max(0, ...voters.map(each => each.lastCaughtUp - replica.lastCaughtUp))

const caughtUp = (replica, quorum) =>
  replica.lastCaughtUp == null ? '–' : `${time(replica.lastCaughtUp)} (${duration(behindMs(replica, quorum))} ago)`
