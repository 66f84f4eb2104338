import { Chart } from '../ui/chart.js'
import { h, useEffect, useState } from '../ui/dom.js'
import { Page } from '../ui/layout.js'
import { bytes, count, counted, duration } from '../ui/numbers.js'
import { to } from '../ui/route.js'
import { useServer } from '../ui/server.js'
import { Badge, Facts, Loaded } from '../ui/states.js'
import { Table } from '../ui/table.js'
import { Typed } from '../ui/text.js'

const EVERY_MS = 3000
/** A resting node answers once a minute; after a longer pause nobody has looked. */
const PAUSE_SECONDS = 65
const SPAN_MS = 5 * 60_000
const DISK_FULL = 0.9

/** What the node has counted, while this page was looked at. */
let samples = []

export function Overview() {
  const from = useServer('overview', {}, EVERY_MS)
  const [, drawn] = useState(0)
  const self = from.data?.self
  useEffect(() => {
    if (!self) return
    const at = performance.now()
    samples = [...samples.filter(each => at - each.at < SPAN_MS), { at, self }]
    drawn(at)
  }, [self])
  return h(Page, { title: 'Overview' }, h(Loaded, { from, children: data => h(Cluster, { data }) }))
}

function Cluster({ data }) {
  return [
    h(Troubles, { key: 'troubles', data }),
    h(Facts, {
      key: 'facts',
      facts: [
        ['Topics', h('a', { href: to(['topics']) }, count(data.topics))],
        ['Partitions', count(data.partitions)],
        ['Under-replicated', count(data.underReplicated)],
        ['Offline', count(data.offline)],
        ['Groups', h('a', { href: to(['groups']) }, count(data.groups))],
        ['Active controller', data.controllerId == null || data.controllerId < 0 ? 'none' : `node ${data.controllerId}`]
      ]
    }),
    data.self && h(Throughput, { key: 'throughput', self: data.self }),
    h(Nodes, { key: 'nodes', nodes: data.nodes }),
    data.disks.length > 0 && h(Disks, { key: 'disks', disks: data.disks })
  ]
}

const Nodes = ({ nodes }) => [
  h('h2', { key: 'title' }, 'Nodes'),
  h(Table, {
    key: 'table',
    caption: 'Nodes',
    rows: nodes,
    keyOf: node => node.id,
    columns: [
      { name: 'Id', cell: node => node.id, isNumber: true },
      { name: 'State', cell: nodeState },
      { name: 'Address', cell: node => node.host != null && h(Typed, { text: `${node.host}:${node.port}` }) },
      { name: 'Rack', cell: node => (node.rack == null ? '–' : h(Typed, { text: node.rack })) },
      { name: 'Roles', cell: node => node.roles.join(', ') },
      { name: 'Leaders', cell: node => count(node.leaders), isNumber: true },
      { name: 'Replicas', cell: node => count(node.replicas), isNumber: true }
    ]
  })
]

function nodeState(node) {
  if (node.alive === false) return h(Badge, { kind: 'bad' }, 'down')
  return node.alive ? 'alive' : 'unknown'
}

const isStalled = disk => !disk.failure && disk.stalledMs > 0

function diskState(disk) {
  if (disk.failure) return h(Badge, { kind: 'bad' }, 'offline')
  return isStalled(disk) ? h(Badge, { kind: 'bad' }, 'stalled') : h(Used, { part: usedPart(disk) })
}

const Disks = ({ disks }) => [
  h('h2', { key: 'title' }, 'Disks of this node'),
  h(Table, {
    key: 'table',
    caption: 'Disks of this node',
    rows: disks,
    keyOf: disk => disk.path,
    columns: [
      { name: 'Log directory', cell: disk => h(Typed, { text: disk.path }) },
      { name: 'Logs', cell: disk => bytes(disk.usedByLogs), isNumber: true },
      { name: 'Free', cell: disk => bytes(disk.free), isNumber: true },
      { name: 'Size', cell: disk => bytes(disk.total), isNumber: true },
      { name: 'In use', cell: diskState }
    ]
  })
]

const usedPart = disk => (disk.total > 0 ? 1 - disk.free / disk.total : 0)

function Used({ part }) {
  const percent = Math.round(part * 100)
  return h(
    'span',
    { class: part > DISK_FULL ? 'used bad' : 'used' },
    h(
      'svg',
      { viewBox: '0 0 100 8', preserveAspectRatio: 'none', 'aria-hidden': true },
      h('rect', { width: percent, height: 8 })
    ),
    `${percent} %`
  )
}

/** What somebody should do something about, worst first. */
function Troubles({ data }) {
  const down = data.nodes.filter(node => node.alive === false).map(node => node.id)
  const topics = h('a', { href: to(['topics'], { troubled: true, internal: true }) }, 'Show the topics')
  const troubles = [
    data.offline > 0 && [
      'bad',
      `${counted(data.offline, 'partition')} offline: no leader serves producers and consumers.`,
      topics
    ],
    down.length > 0 && ['bad', `Down: node ${down.join(', ')}.`],
    ...data.disks
      .filter(disk => disk.failure)
      .map(disk => ['bad', `Log directory ${disk.path} is offline: ${disk.failure}`]),
    ...data.disks
      .filter(isStalled)
      .map(disk => ['bad', `Log directory ${disk.path} is stalled: its disk does not respond.`]),
    data.underReplicated > 0 && [
      'warn',
      `${counted(data.underReplicated, 'partition')} under-replicated: a replica is behind or down.`,
      topics
    ],
    ...data.disks
      .filter(disk => usedPart(disk) > DISK_FULL)
      .map(disk => ['warn', `Only ${bytes(disk.free)} left for ${disk.path}.`])
  ].filter(Boolean)
  return troubles.length === 0
    ? h('p', { class: 'fine' }, 'Every partition has a leader and all its replicas in sync.')
    : h(
        'ul',
        { class: 'troubles', 'aria-label': 'Problems' },
        troubles.map(([kind, text, link]) => h('li', { key: text, class: kind }, h(Typed, { text }), ' ', link))
      )
}

const CHARTS = [
  { name: 'Bytes in', of: self => self.bytesIn, format: rate => `${bytes(rate)}/s`, base: 1024 },
  { name: 'Bytes out', of: self => self.bytesOut, format: rate => `${bytes(rate)}/s`, base: 1024 },
  { name: 'Records in', of: self => self.messagesIn, format: rate => `${count(rate)}/s` },
  { name: 'Requests', of: self => self.requests, format: rate => `${count(rate)}/s` },
  { name: 'Processor time', of: self => self.processCpuMs, format: msPerSecond => `${(msPerSecond / 10).toFixed(0)} %` }
]

function Throughput({ self }) {
  return [
    h('h2', { key: 'title' }, 'This node'),
    h(
      'div',
      { key: 'charts', class: 'charts' },
      CHARTS.map(({ of, ...chart }) => h(Chart, { key: chart.name, ...chart, spanMs: SPAN_MS, points: rates(of) }))
    ),
    h(Facts, {
      key: 'facts',
      facts: [
        ['Connections', count(self.connections)],
        ['Heap in use', bytes(self.heapUsed)],
        ['Up for', duration(self.uptimeMs)]
      ]
    })
  ]
}

/** Per second; null after a pause, or where the node has begun to count anew. */
function rates(of) {
  return samples.slice(1).map((sample, i) => {
    const before = samples[i]
    const seconds = (sample.at - before.at) / 1000
    const grown = Number(of(sample.self)) - Number(of(before.self))
    return { at: sample.at, value: seconds > PAUSE_SECONDS || grown < 0 ? null : grown / seconds }
  })
}
