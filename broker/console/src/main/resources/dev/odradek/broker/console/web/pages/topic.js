import { h } from '../ui/dom.js'
import { DialogButton, Field, FormDialog, postAction } from '../ui/form.js'
import { DetailPage, Pager } from '../ui/layout.js'
import { bytes, count, minus, offset } from '../ui/numbers.js'
import { remoteColumns } from '../ui/remote.js'
import { navigate, routeUrl } from '../ui/route.js'
import { usePrefetch, useServer } from '../ui/server.js'
import { Settings, settingsRequest } from '../ui/settings.js'
import { Badge, Loaded, Summary } from '../ui/states.js'
import { Table } from '../ui/table.js'
import { Tabs } from '../ui/tabs.js'
import { escapeInvisible } from '../ui/text.js'
import { Records, recordsRequest } from './records.js'

export function Topic({ route }) {
  const [, name, tab = ''] = route.parts
  const { after } = route.parameters
  const result = useServer('topic', { name, after: tab === '' ? after : undefined }, 5000)
  usePrefetch(
    result,
    tab === 'records' ? recordsRequest(name, route.parameters) : tab === 'settings' && settingsRequest('topic', name)
  )
  return h(
    DetailPage,
    { section: 'topics', sectionName: 'Topics', name },
    h(Loaded, { result, children: topic => h(TopicTabs, { topic, name, tab, route, reload: result.reload }) })
  )
}

function TopicTabs({ topic, name, tab, route, reload }) {
  const { may } = topic
  const pages = { '': ['Partitions', () => h(Partitions, { topic, route, reload })] }
  if (may.read) pages.records = ['Records', () => h(Records, { topic, route })]
  if (may.seeConfigs)
    pages.settings = ['Settings', () => h(Settings, { type: 'topic', name, canAlter: may.alterConfigs })]
  return h(Tabs, { parts: ['topics', name], tab, pages })
}

function Partitions({ topic, route, reload }) {
  const { name, may, partitions } = topic
  const { after } = route.parameters
  return [
    h(
      'div',
      { key: 'bar', class: 'bar' },
      h(Summary, {
        entries: [
          ['Partitions', count(partitions.total)],
          ['Topic ID', h('code', null, topic.id)]
        ]
      }),
      may.alter &&
        h(DialogButton, { label: 'Add partitions' }, onClose =>
          h(AddPartitions, { topic, onClose, onSuccess: reload })
        ),
      may.delete && h(DialogButton, { label: 'Delete', kind: 'danger' }, onClose => h(Delete, { name, onClose }))
    ),
    h(Table, {
      key: 'table',
      caption: 'Partitions',
      rows: partitions.items,
      keyOf: partition => partition.id,
      columns: [
        {
          name: 'Partition',
          cell: partition => (may.read ? recordsLink(name, partition.id) : partition.id),
          isNumber: true
        },
        { name: 'State', cell: partition => h(State, { partition }) },
        { name: 'Leader', cell: partition => (hasLeader(partition) ? partition.leader : 'none'), isNumber: true },
        { name: 'Replicas', cell: partition => partition.replicas.join(', ') },
        { name: 'ISR', cell: partition => partition.isr.join(', ') },
        { name: 'Start offset', cell: partition => offset(partition.start), isNumber: true },
        { name: 'End offset', cell: partition => offset(partition.end), isNumber: true },
        { name: 'Records', cell: recordCount, isNumber: true },
        { name: 'Size on this node', cell: partition => bytes(partition.size), isNumber: true },
        ...remoteColumns(partitions.items)
      ]
    }),
    (after || partitions.next != null) &&
      h(
        Pager,
        { key: 'pager' },
        after && h('a', { href: routeUrl(['topics', name]) }, 'First page'),
        partitions.next != null && h('a', { href: routeUrl(['topics', name], { after: partitions.next }) }, 'Next page')
      )
  ]
}

const hasLeader = partition => partition.leader != null && partition.leader >= 0
const recordCount = ({ start, end }) => (start == null || end == null ? '–' : count(minus(end, start)))
const recordsLink = (topic, partition) =>
  h('a', { href: routeUrl(['topics', topic, 'records'], { partition }) }, partition)

function State({ partition }) {
  if (!hasLeader(partition)) return h(Badge, { kind: 'bad' }, 'offline')
  const outOfSync = partition.replicas.filter(id => !partition.isr.includes(id))
  return outOfSync.length > 0
    ? h(Badge, { kind: 'warn' }, `under-replicated (not in ISR: ${outOfSync.join(', ')})`)
    : h('span', { class: 'healthy' }, 'in sync')
}

function AddPartitions({ topic, ...dialog }) {
  const { name, partitions } = topic
  const onConfirm = postAction(
    'topics/partitions',
    ({ count }) => ({ name, count: Number(count) }),
    ({ count }) => `Increased the partition count of ${name} to ${count}.`
  )
  return h(
    FormDialog,
    { title: 'Add partitions', action: 'Add', onConfirm, ...dialog },
    h('p', null, 'Keys may map to different partitions afterward. The partition count cannot be decreased.'),
    h(Field, {
      label: 'Total partitions',
      name: 'count',
      type: 'number',
      min: partitions.total + 1,
      defaultValue: partitions.total + 1,
      required: true,
      autofocus: true
    })
  )
}

function Delete({ name, onClose }) {
  const onConfirm = postAction(
    'topics/delete',
    () => ({ name }),
    () => {
      navigate(routeUrl(['topics']))
      return `Deleted topic ${name}.`
    }
  )
  return h(
    FormDialog,
    { title: `Delete ${escapeInvisible(name)}`, action: 'Delete', confirmText: name, onConfirm, onClose },
    h('p', null, 'This deletes the topic and all its records from every broker. It cannot be undone.')
  )
}
