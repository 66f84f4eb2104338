import { Chart } from '../ui/chart.js'
import { h, useEffect, useState } from '../ui/dom.js'
import { Page } from '../ui/layout.js'
import { bytes, count, duration, pluralize } from '../ui/numbers.js'
import { routeUrl } from '../ui/route.js'
import { useServer } from '../ui/server.js'
import { Badge, Loaded, Summary } from '../ui/states.js'
import { Table } from '../ui/table.js'
import { UntrustedText } from '../ui/text.js'

const REFRESH_MS = 3000
/** An idle node responds to the long poll once a minute. A longer gap means that the page was not visible. */
const MAX_GAP_SECONDS = 65
const SPAN_MS = 5 * 60_000
const DISK_USAGE_WARNING = 0.9

/** Samples of the node's counters, collected while this page is visible. */
let samples = []

export function Overview() {
  const result = useServer('overview', {}, REFRESH_MS)
  const [, rerender] = useState(0)
  const self = result.data?.self
  useEffect(() => {
    if (!self) return
    const at = performance.now()
    samples = [...samples.filter(each => at - each.at < SPAN_MS), { at, self }]
    rerender(at)
  }, [self])
  return h(Page, { title: 'Overview' }, h(Loaded, { result, children: data => h(Cluster, { data }) }))
}

function Cluster({ data }) {
  return [
    h(Problems, { key: 'problems', data }),
    h(Summary, {
      key: 'summary',
      entries: [
        ['Topics', h('a', { href: routeUrl(['topics']) }, count(data.topics))],
        ['Partitions', count(data.partitions)],
        ['Under-replicated', count(data.underReplicated)],
        ['Offline', count(data.offline)],
        ['Groups', h('a', { href: routeUrl(['groups']) }, count(data.groups))],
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
      { name: 'ID', cell: node => node.id, isNumber: true },
      { name: 'State', cell: nodeState },
      { name: 'Address', cell: node => node.host != null && h(UntrustedText, { text: `${node.host}:${node.port}` }) },
      { name: 'Rack', cell: node => (node.rack == null ? '–' : h(UntrustedText, { text: node.rack })) },
      { name: 'Roles', cell: node => node.roles.join(', ') },
      { name: 'Leaders', cell: node => count(node.leaders), isNumber: true },
      { name: 'Replicas', cell: node => count(node.replicas), isNumber: true }
    ]
  })
]

function nodeState(node) {
  if (node.alive === false) return h(Badge, { kind: 'bad' }, 'down')
  return node.alive ? 'online' : 'unknown'
}

const isStalled = disk => !disk.failure && disk.stalledMs > 0

function diskState(disk) {
  if (disk.failure) return h(Badge, { kind: 'bad' }, 'offline')
  return isStalled(disk) ? h(Badge, { kind: 'bad' }, 'stalled') : h(DiskUsage, { fraction: usedFraction(disk) })
}

const Disks = ({ disks }) => [
  h('h2', { key: 'title' }, 'Log directories on this node'),
  h(Table, {
    key: 'table',
    caption: 'Log directories on this node',
    rows: disks,
    keyOf: disk => disk.path,
    columns: [
      { name: 'Log directory', cell: disk => h(UntrustedText, { text: disk.path }) },
      { name: 'Log size', cell: disk => bytes(disk.usedByLogs), isNumber: true },
      { name: 'Free', cell: disk => bytes(disk.free), isNumber: true },
      { name: 'Capacity', cell: disk => bytes(disk.total), isNumber: true },
      { name: 'Disk usage', cell: diskState }
    ]
  })
]

const usedFraction = disk => (disk.total > 0 ? 1 - disk.free / disk.total : 0)

function DiskUsage({ fraction }) {
  const percent = Math.round(fraction * 100)
  return h(
    'span',
    { class: fraction > DISK_USAGE_WARNING ? 'used bad' : 'used' },
    h(
      'svg',
      { viewBox: '0 0 100 8', preserveAspectRatio: 'none', 'aria-hidden': true },
      h('rect', { width: percent, height: 8 })
    ),
    `${percent}%`
  )
}

/** Lists the problems that need attention, most severe first. */
function Problems({ data }) {
  const down = data.nodes.filter(node => node.alive === false).map(node => node.id)
  const topics = h('a', { href: routeUrl(['topics'], { troubled: true, internal: true }) }, 'Show topics')
  const problems = [
    data.offline > 0 && [
      'bad',
      `${pluralize(data.offline, 'partition')} offline: no leader is available for producers and consumers.`,
      topics
    ],
    down.length > 0 && ['bad', `Nodes down: ${down.join(', ')}.`],
    ...data.disks
      .filter(disk => disk.failure)
      .map(disk => ['bad', `Log directory ${disk.path} is offline: ${disk.failure}`]),
    ...data.disks
      .filter(isStalled)
      .map(disk => ['bad', `Log directory ${disk.path} is stalled: the disk is not responding.`]),
    data.remoteFailure != null && ['bad', data.remoteFailure],
    data.underReplicated > 0 && [
      'warn',
      `${pluralize(data.underReplicated, 'partition')} under-replicated: at least one replica is not in the ISR.`,
      topics
    ],
    ...data.disks
      .filter(disk => usedFraction(disk) > DISK_USAGE_WARNING)
      .map(disk => ['warn', `Log directory ${disk.path} is low on disk space: ${bytes(disk.free)} free.`])
  ].filter(Boolean)
  return problems.length === 0
    ? h('p', { class: 'healthy' }, 'No offline or under-replicated partitions.')
    : h(
        'ul',
        { class: 'problems', 'aria-label': 'Problems' },
        problems.map(([kind, text, link]) => h('li', { key: text, class: kind }, h(UntrustedText, { text }), ' ', link))
      )
}

const CHARTS = [
  { name: 'Bytes in', counter: self => self.bytesIn, format: rate => `${bytes(rate)}/s`, base: 1024 },
  { name: 'Bytes out', counter: self => self.bytesOut, format: rate => `${bytes(rate)}/s`, base: 1024 },
  { name: 'Records in', counter: self => self.messagesIn, format: rate => `${count(rate)}/s` },
  { name: 'Requests', counter: self => self.requests, format: rate => `${count(rate)}/s` },
  { name: 'CPU usage', counter: self => self.processCpuMs, format: msPerSecond => `${(msPerSecond / 10).toFixed(0)}%` }
]

function Throughput({ self }) {
  return [
    h('h2', { key: 'title' }, 'This node'),
    h(
      'div',
      { key: 'charts', class: 'charts' },
      CHARTS.map(({ counter, ...chart }) =>
        h(Chart, { key: chart.name, ...chart, spanMs: SPAN_MS, points: rates(counter) })
      )
    ),
    h(Summary, {
      key: 'summary',
      entries: [
        ['Connections', count(self.connections)],
        ['Heap used', bytes(self.heapUsed)],
        ['Uptime', duration(self.uptimeMs)]
      ]
    })
  ]
}

/** Returns the per-second rates of a counter. A rate is null after a gap or a counter reset. */
function rates(counter) {
  return samples.slice(1).map((sample, i) => {
    const previous = samples[i]
    const seconds = (sample.at - previous.at) / 1000
    const delta = Number(counter(sample.self)) - Number(counter(previous.self))
    return { at: sample.at, value: seconds > MAX_GAP_SECONDS || delta < 0 ? null : delta / seconds }
  })
}
