import { h } from '../ui/dom.js'
import { Ask, Opener, sends } from '../ui/form.js'
import { DetailPage, NameLink } from '../ui/layout.js'
import { count, counted, duration, offset, plus } from '../ui/numbers.js'
import { go, to } from '../ui/route.js'
import { useAhead, useServer } from '../ui/server.js'
import { Settings, settingsRequest } from '../ui/settings.js'
import { Empty, Facts, Loaded } from '../ui/states.js'
import { LongTable } from '../ui/table.js'
import { Tabs } from '../ui/tabs.js'
import { plain, Typed } from '../ui/text.js'
import { Reset } from './reset.js'

export function Group({ route }) {
  const [, id, tab = ''] = route.parts
  const from = useServer('group', { id }, 3000)
  useAhead(from, tab === 'settings' && settingsRequest('group', id))
  return h(
    DetailPage,
    { section: 'groups', sectionName: 'Groups', name: id },
    h(Loaded, { from, children: group => h(GroupTabs, { group, id, tab, reload: from.reload }) })
  )
}

function GroupTabs({ group, id, tab, reload }) {
  const { may, members } = group
  const pages = {
    '': ['Offsets', () => h(Offsets, { group, reload })],
    members: ['Members', () => h(Members, { members })]
  }
  if (may.seeConfigs)
    pages.settings = ['Settings', () => h(Settings, { type: 'group', name: id, mayAlter: may.alterConfigs })]
  return h(Tabs, { parts: ['groups', id], tab, pages })
}

function Offsets({ group, reload }) {
  const { id, may, offsets, members } = group
  const lag = offsets.reduce((sum, each) => plus(sum, each.lagRecords ?? 0), 0)
  return [
    h(
      'div',
      { key: 'bar', class: 'bar' },
      h(Facts, {
        facts: [
          ['Lag', counted(lag, 'record')],
          ['State', group.state],
          ['Members', count(members.length)],
          ['Type', group.type],
          ['Coordinator', group.coordinator == null ? '–' : `node ${group.coordinator}`]
        ]
      }),
      may.reset &&
        offsets.length > 0 &&
        h(Opener, { label: 'Reset offsets' }, onClose => h(Reset, { group, onClose, onDone: reload })),
      may.delete && h(Opener, { label: 'Delete', kind: 'danger' }, onClose => h(Delete, { id, onClose }))
    ),
    offsets.length === 0
      ? h(Empty, { key: 'none' }, 'This group has committed no offset.')
      : h(OffsetTable, { key: 'table', group })
  ]
}

const OffsetTable = ({ group }) =>
  h(LongTable, {
    caption: 'Offsets, largest lag first',
    noun: 'partition',
    rows: group.offsets.toSorted((a, b) => Number(b.lagRecords ?? 0) - Number(a.lagRecords ?? 0)),
    keyOf: each => `${each.partition} ${each.topic}`,
    columns: [
      { name: 'Topic', cell: each => h(NameLink, { section: 'topics', name: each.topic }) },
      { name: 'Partition', cell: each => each.partition, isNumber: true },
      { name: 'Lag', cell: each => count(each.lagRecords), isNumber: true },
      { name: 'Lag in time', cell: each => duration(each.lagMs), isNumber: true },
      {
        name: group.type === 'share' ? 'Start offset' : 'Committed',
        cell: each => offset(each.committed),
        isNumber: true
      },
      { name: 'End', cell: each => offset(each.end), isNumber: true }
    ]
  })

const Members = ({ members }) =>
  members.length === 0
    ? h(Empty, null, 'This group has no member.')
    : h(LongTable, {
        caption: 'Members',
        noun: 'member',
        rows: members,
        keyOf: each => each.id,
        columns: [
          { name: 'Client', cell: each => h(Typed, { text: each.clientId ?? '–' }) },
          { name: 'Host', cell: each => h(Typed, { text: each.host ?? '–' }) },
          { name: 'Partitions', cell: each => h(Assignment, { assignment: each.assignment }) },
          ...(members[0].tasks ? [{ name: 'Tasks', cell: each => h(Tasks, { tasks: each.tasks }) }] : []),
          { name: 'Member id', cell: each => h(Typed, { text: each.id }) },
          { name: 'Instance', cell: each => (each.instanceId == null ? '–' : h(Typed, { text: each.instanceId })) }
        ]
      })

function Assignment({ assignment }) {
  const item = ({ topic, partitions }) =>
    h('li', { key: topic }, h(Typed, { text: topic }), ': ', partitions.join(', '))
  return assignment.length === 0 ? 'none' : h('ul', { class: 'plain' }, assignment.map(item))
}

/** Of a member of a Streams group, by their role. */
function Tasks({ tasks }) {
  const roles = Object.entries(tasks).filter(([, names]) => names.length > 0)
  const item = ([role, names]) => h('li', { key: role }, `${role}: `, h(Typed, { text: names.join(', ') }))
  return roles.length === 0 ? 'none' : h('ul', { class: 'plain' }, roles.map(item))
}

function Delete({ id, onClose }) {
  const act = sends(
    'groups/delete',
    () => ({ id }),
    () => {
      go(to(['groups']))
      return `Group ${id} was deleted.`
    }
  )
  return h(
    Ask,
    { title: `Delete ${plain(id)}`, action: 'Delete', typed: id, act, onClose },
    h('p', null, 'Its committed offsets go. Consumers that join it again begin where auto.offset.reset says.')
  )
}
