import { h } from '../ui/dom.js'
import { Ask, Field, Opener, sends } from '../ui/form.js'
import { DetailPage, Pager } from '../ui/layout.js'
import { bytes, count, minus, offset } from '../ui/numbers.js'
import { go, to } from '../ui/route.js'
import { useAhead, useServer } from '../ui/server.js'
import { Settings, settingsRequest } from '../ui/settings.js'
import { Badge, Facts, Loaded } from '../ui/states.js'
import { Table } from '../ui/table.js'
import { Tabs } from '../ui/tabs.js'
import { plain } from '../ui/text.js'
import { Records, recordsRequest } from './records.js'

export function Topic({ route }) {
  const [, name, tab = ''] = route.parts
  const { after } = route.parameters
  const from = useServer('topic', { name, after: tab === '' ? after : undefined }, 5000)
  useAhead(
    from,
    tab === 'records' ? recordsRequest(name, route.parameters) : tab === 'settings' && settingsRequest('topic', name)
  )
  return h(
    DetailPage,
    { section: 'topics', sectionName: 'Topics', name },
    h(Loaded, { from, children: topic => h(TopicTabs, { topic, name, tab, route, reload: from.reload }) })
  )
}

function TopicTabs({ topic, name, tab, route, reload }) {
  const { may } = topic
  const pages = { '': ['Partitions', () => h(Partitions, { topic, route, reload })] }
  if (may.read) pages.records = ['Records', () => h(Records, { topic, route })]
  if (may.seeConfigs)
    pages.settings = ['Settings', () => h(Settings, { type: 'topic', name, mayAlter: may.alterConfigs })]
  return h(Tabs, { parts: ['topics', name], tab, pages })
}

function Partitions({ topic, route, reload }) {
  const { name, may, partitions } = topic
  const { after } = route.parameters
  return [
    h(
      'div',
      { key: 'bar', class: 'bar' },
      h(Facts, {
        facts: [
          ['Partitions', count(partitions.total)],
          ['Id', h('code', null, topic.id)]
        ]
      }),
      may.alter &&
        h(Opener, { label: 'Add partitions' }, onClose => h(AddPartitions, { topic, onClose, onDone: reload })),
      may.delete && h(Opener, { label: 'Delete', kind: 'danger' }, onClose => h(Delete, { name, onClose }))
    ),
    h(Table, {
      key: 'table',
      caption: 'Partitions',
      rows: partitions.items,
      keyOf: each => each.id,
      columns: [
        { name: 'Partition', cell: each => (may.read ? recordsLink(name, each.id) : each.id), isNumber: true },
        { name: 'State', cell: each => h(State, { each }) },
        { name: 'Leader', cell: each => (hasLeader(each) ? each.leader : 'none'), isNumber: true },
        { name: 'Replicas', cell: each => each.replicas.join(', ') },
        { name: 'In sync', cell: each => each.isr.join(', ') },
        { name: 'Start', cell: each => offset(each.start), isNumber: true },
        { name: 'End', cell: each => offset(each.end), isNumber: true },
        { name: 'Records', cell: recordCount, isNumber: true },
        { name: 'Size on this node', cell: each => bytes(each.size), isNumber: true }
      ]
    }),
    (after || partitions.next != null) &&
      h(
        Pager,
        { key: 'pager' },
        after && h('a', { href: to(['topics', name]) }, 'First page'),
        partitions.next != null && h('a', { href: to(['topics', name], { after: partitions.next }) }, 'Next page')
      )
  ]
}

const hasLeader = partition => partition.leader != null && partition.leader >= 0
const recordCount = ({ start, end }) => (start == null || end == null ? '–' : count(minus(end, start)))
const recordsLink = (topic, partition) => h('a', { href: to(['topics', topic, 'records'], { partition }) }, partition)

function State({ each }) {
  if (!hasLeader(each)) return h(Badge, { kind: 'bad' }, 'offline')
  const behind = each.replicas.filter(id => !each.isr.includes(id))
  return behind.length > 0
    ? h(Badge, { kind: 'warn' }, `behind: ${behind.join(', ')}`)
    : h('span', { class: 'fine' }, 'in sync')
}

function AddPartitions({ topic, ...dialog }) {
  const { name, partitions } = topic
  const act = sends(
    'topics/partitions',
    ({ count }) => ({ name, count: Number(count) }),
    ({ count }) => `${name} gets ${count} partitions.`
  )
  return h(
    Ask,
    { title: 'Add partitions', action: 'Add', act, ...dialog },
    h('p', null, 'Records with a key may go to another partition than before. Partitions cannot be taken away again.'),
    h(Field, {
      label: 'Partitions in all',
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
  const act = sends(
    'topics/delete',
    () => ({ name }),
    () => {
      go(to(['topics']))
      return `Topic ${name} was deleted.`
    }
  )
  return h(
    Ask,
    { title: `Delete ${plain(name)}`, action: 'Delete', typed: name, act, onClose },
    h('p', null, 'All its records go, on every node. They cannot be had back.')
  )
}
