import { h } from '../ui/dom.js'
import { bytes, count, duration, percent } from '../ui/numbers.js'
import { Badge } from '../ui/states.js'
import { LongTable } from '../ui/table.js'
import { UntrustedText } from '../ui/text.js'
import { rateColumns } from '../ui/usage.js'

// The tables of nodes and their disks on the overview.

const DISK_USAGE_WARNING = 0.9

const numberColumn = (name, sortBy, format = count) => ({
  name,
  cell: row => format(sortBy(row)),
  isNumber: true,
  sortBy
})

const textColumn = (name, sortBy) => ({ name, cell: row => h(UntrustedText, { text: sortBy(row) ?? '–' }), sortBy })

const idColumn = (name, sortBy) => ({ name, cell: sortBy, sortBy })

const Section = ({ caption, ...table }) => [
  h('h2', { key: 'title' }, caption),
  h(LongTable, { key: 'table', caption, ...table })
]

export function Nodes({ nodes }) {
  const hasUsage = nodes.some(node => node.usage)
  return h(Section, {
    caption: 'Nodes',
    noun: 'node',
    rows: nodes,
    keyOf: node => node.id,
    columns: [
      idColumn('ID', node => node.id),
      { name: 'State', cell: nodeState, sortBy: node => node.alive },
      nodes.some(node => node.software) && {
        name: 'Software',
        cell: node => h('span', { title: node.software?.commit }, softwareOf(node)),
        sortBy: softwareOf
      },
      textColumn('Address', node => (node.host == null ? null : `${node.host}:${node.port}`)),
      nodes.some(node => node.rack != null) && textColumn('Rack', node => node.rack),
      { name: 'Roles', cell: node => node.roles.join(', '), sortBy: node => node.roles.join() },
      numberColumn('Leaders', node => node.leaders),
      numberColumn('Replicas', node => node.replicas),
      hasUsage && numberColumn('Size', node => node.usage?.size, bytes),
      hasUsage && numberColumn('Uptime', node => node.usage?.uptimeMs, duration)
    ].filter(Boolean)
  })
}

const softwareOf = ({ software }) => (software ? `${software.name} ${software.version ?? ''}`.trim() : 'unknown')

function nodeState(node) {
  if (node.alive === false) return h(Badge, { kind: 'bad' }, 'down')
  if (node.unreachable) return h(Badge, { kind: 'bad' }, 'not responding')
  return node.alive ? h(Badge, { kind: 'good' }, 'online') : 'unknown'
}

export const Load = ({ nodes }) =>
  h(Section, {
    caption: 'Load by broker',
    noun: 'broker',
    rows: nodes.filter(node => node.usage),
    keyOf: node => node.id,
    columns: [
      idColumn('Broker', node => node.id),
      ...rateColumns('bytesIn', 'bytesOut', 'recordsIn', 'requests'),
      numberColumn('Connections', node => node.usage.connections),
      numberColumn('CPU', node => node.usage.cpu, percent),
      numberColumn('Heap used', node => node.usage.heapUsed, bytes)
    ]
  })

/** Returns the directories of all nodes. Those of this node are known even while it is fenced. */
export function disksOf(data, ownId) {
  const own = data.disks.map(disk => ({ ...disk, offline: disk.failure != null, stalled: disk.stalledMs > 0 }))
  return data.nodes.flatMap(({ id, usage, metadataDisk }) =>
    [...(id === ownId ? own : (usage?.disks ?? [])), metadataDisk && { ...metadataDisk, isMetadata: true }]
      .filter(Boolean)
      .map(disk => ({ ...disk, broker: id }))
  )
}

const usedFraction = disk => (disk.total > 0 ? 1 - disk.free / disk.total : null)

const ago = ms => (ms == null ? 'unknown' : `${duration(ms)} ago`)

export const isNearlyFull = disk => usedFraction(disk) > DISK_USAGE_WARNING

export const Disks = ({ disks }) =>
  h(Section, {
    caption: 'Log directories',
    noun: 'disk',
    rows: disks,
    keyOf: disk => `${disk.broker} ${disk.path}`,
    columns: [
      idColumn('Node', disk => disk.broker),
      textColumn('Log directory', disk => (disk.isMetadata ? `${disk.path} (metadata)` : disk.path)),
      { name: 'Disk usage', cell: diskState, sortBy: usedFraction },
      numberColumn('Log size', disk => disk.usedByLogs, bytes),
      numberColumn('Free', disk => disk.free, bytes),
      numberColumn('Capacity', disk => disk.total, bytes),
      disks.some(disk => disk.damagedLogs > 0) && numberColumn('Damaged logs', disk => disk.damagedLogs),
      numberColumn('Last scrub', disk => disk.lastScrubAgeMs, ago)
    ].filter(Boolean)
  })

function diskState(disk) {
  if (disk.offline || disk.stalled) return h(Badge, { kind: 'bad' }, disk.offline ? 'offline' : 'stalled')
  if (usedFraction(disk) == null) return 'unknown'
  return h(
    'span',
    { class: isNearlyFull(disk) ? 'used bad' : 'used' },
    h(
      'svg',
      { viewBox: '0 0 100 8', preserveAspectRatio: 'none', 'aria-hidden': true },
      h('rect', { width: 100 * usedFraction(disk), height: 8 })
    ),
    percent(usedFraction(disk))
  )
}
