import { BrokerIds } from '../ui/brokers.js'
import { h } from '../ui/dom.js'
import { Pager } from '../ui/layout.js'
import { bytes, count, minus, offset } from '../ui/numbers.js'
import { InSync, isHanging, problemBadge } from '../ui/problems.js'
import { routeUrl } from '../ui/route.js'
import { Badge } from '../ui/states.js'
import { SortedTable, urlSorting } from '../ui/table.js'
import { rateColumns, remoteColumns, sizeOf } from '../ui/usage.js'

/** One page of a topic's partitions, which the server sorts. */
export function Partitions({ topic, route }) {
  const { name, may, partitions } = topic
  const { after } = route.parameters
  const pageAfter = last => routeUrl(route.parts, { ...route.parameters, after: last })
  return [
    h(SortedTable, {
      ...urlSorting(route),
      key: 'table',
      caption: 'Partitions',
      rows: partitions.items,
      keyOf: partition => partition.id,
      columns: [
        { name: 'Partition', cell: each => (may.read ? recordsLink(name, each.id) : each.id), sortKey: 'id' },
        { name: 'State', cell: partition => h(State, { partition }), sortKey: 'state' },
        { name: 'Leader', cell: each => brokersOf(each, hasLeader(each) ? [each.leader] : []), sortKey: 'leader' },
        { name: 'Replicas', cell: each => brokersOf(each, each.replicas) },
        { name: 'ISR', cell: each => brokersOf(each, each.isr) },
        { name: 'Start offset', cell: each => offset(each.start), isNumber: true, sortKey: 'start' },
        { name: 'End offset', cell: each => offset(each.end), isNumber: true, sortKey: 'end' },
        { name: 'Records', cell: recordCount, isNumber: true, sortKey: 'records' },
        { name: 'Size on disk', cell: each => sizeOf(each.usage), isNumber: true, sortKey: 'size' },
        ...remoteColumns(partitions.items),
        ...rateColumns('bytesIn')
      ]
    }),
    (after || partitions.next != null) &&
      h(
        Pager,
        { key: 'pager' },
        after && h('a', { href: pageAfter(null) }, 'First page'),
        partitions.next != null && h('a', { href: pageAfter(partitions.next) }, 'Next page')
      ),
    h(
      'p',
      { key: 'hint', class: 'hint' },
      'Sizes include all replicas. Record counts include transaction markers and compacted records. ' +
        'The traffic of a partition is estimated (≈) from log growth.'
    )
  ]
}

const hasLeader = partition => partition.leader != null && partition.leader >= 0
const recordCount = ({ start, end }) => (start == null || end == null ? '–' : count(minus(end, start)))
const recordsLink = (topic, partition) =>
  h('a', { href: routeUrl(['topics', topic, 'records'], { partition }) }, partition)

function brokersOf(partition, ids) {
  const kindOf = id => {
    if (partition.problems?.some(each => each.node === id && !isHanging(each))) return 'warn'
    if (id === partition.leader) return 'leader'
    return partition.isr.includes(id) ? undefined : 'warn'
  }
  const describe = id => ({ kind: kindOf(id), title: `Size on broker ${id}: ${bytes(partition.replicaSizes[id])}` })
  return h(BrokerIds, { ids, describe })
}

function State({ partition }) {
  if (!hasLeader(partition)) return h('span', { title: partition.offlineReason }, h(Badge, { kind: 'bad' }, 'offline'))
  if (partition.underMinIsr) return h(Badge, { kind: 'bad' }, 'below min ISR')
  const reported = problemBadge(partition.integrity, partition.problems?.some(isHanging))
  if (reported) return reported
  if (partition.underReplicated) return h(Badge, { kind: 'warn' }, 'under-replicated')
  return partition.reassigning ? h(Badge, { kind: 'set' }, 'reassigning') : h(InSync, partition)
}
