import { h } from '../ui/dom.js'
import { DialogButton, FormDialog, postAction } from '../ui/form.js'
import { DetailPage, NameLink } from '../ui/layout.js'
import { count, duration, offset, pluralize, plus } from '../ui/numbers.js'
import { navigate, routeUrl } from '../ui/route.js'
import { usePrefetch, useServer } from '../ui/server.js'
import { Settings, settingsRequest } from '../ui/settings.js'
import { Empty, Loaded, Summary } from '../ui/states.js'
import { LongTable } from '../ui/table.js'
import { Tabs } from '../ui/tabs.js'
import { escapeInvisible, UntrustedText } from '../ui/text.js'
import { ResetOffsets } from './reset.js'

export function Group({ route }) {
  const [, id, tab = ''] = route.parts
  const result = useServer('group', { id }, 3000)
  usePrefetch(result, tab === 'settings' && settingsRequest('group', id))
  return h(
    DetailPage,
    { section: 'groups', sectionName: 'Groups', name: id },
    h(Loaded, { result, children: group => h(GroupTabs, { group, id, tab, reload: result.reload }) })
  )
}

function GroupTabs({ group, id, tab, reload }) {
  const { may, members } = group
  const pages = {
    '': ['Offsets', () => h(Offsets, { group, reload })],
    members: ['Members', () => h(Members, { members })]
  }
  if (may.seeConfigs)
    pages.settings = ['Settings', () => h(Settings, { type: 'group', name: id, canAlter: may.alterConfigs })]
  return h(Tabs, { parts: ['groups', id], tab, pages })
}

function Offsets({ group, reload }) {
  const { id, may, offsets, members } = group
  const lag = offsets.reduce((sum, each) => plus(sum, each.lagRecords ?? 0), 0)
  return [
    h(
      'div',
      { key: 'bar', class: 'bar' },
      h(Summary, {
        entries: [
          ['Consumer lag', pluralize(lag, 'record')],
          ['State', group.state],
          ['Members', count(members.length)],
          ['Type', group.type],
          ['Coordinator', group.coordinator == null ? '–' : `node ${group.coordinator}`]
        ]
      }),
      may.reset &&
        offsets.length > 0 &&
        h(DialogButton, { label: 'Reset offsets' }, onClose => h(ResetOffsets, { group, onClose, onSuccess: reload })),
      may.delete && h(DialogButton, { label: 'Delete', kind: 'danger' }, onClose => h(Delete, { id, onClose }))
    ),
    offsets.length === 0
      ? h(Empty, { key: 'none' }, 'This group has no committed offsets.')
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
      { name: 'Consumer lag', cell: each => count(each.lagRecords), isNumber: true },
      { name: 'Time lag', cell: each => duration(each.lagMs), isNumber: true },
      {
        name: group.type === 'share' ? 'Start offset' : 'Committed offset',
        cell: each => offset(each.committed),
        isNumber: true
      },
      { name: 'End offset', cell: each => offset(each.end), isNumber: true }
    ]
  })

const Members = ({ members }) =>
  members.length === 0
    ? h(Empty, null, 'This group has no members.')
    : h(LongTable, {
        caption: 'Members',
        noun: 'member',
        rows: members,
        keyOf: each => each.id,
        columns: [
          { name: 'Client ID', cell: each => h(UntrustedText, { text: each.clientId ?? '–' }) },
          { name: 'Host', cell: each => h(UntrustedText, { text: each.host ?? '–' }) },
          { name: 'Partitions', cell: each => h(Assignment, { assignment: each.assignment }) },
          ...(members[0].tasks ? [{ name: 'Tasks', cell: each => h(Tasks, { tasks: each.tasks }) }] : []),
          { name: 'Member ID', cell: each => h(UntrustedText, { text: each.id }) },
          {
            name: 'Instance ID',
            cell: each => (each.instanceId == null ? '–' : h(UntrustedText, { text: each.instanceId }))
          }
        ]
      })

function Assignment({ assignment }) {
  const item = ({ topic, partitions }) =>
    h('li', { key: topic }, h(UntrustedText, { text: topic }), ': ', partitions.join(', '))
  return assignment.length === 0 ? 'none' : h('ul', { class: 'plain' }, assignment.map(item))
}

/** The tasks of a Streams group member, by role. */
function Tasks({ tasks }) {
  const roles = Object.entries(tasks).filter(([, names]) => names.length > 0)
  const item = ([role, names]) => h('li', { key: role }, `${role}: `, h(UntrustedText, { text: names.join(', ') }))
  return roles.length === 0 ? 'none' : h('ul', { class: 'plain' }, roles.map(item))
}

function Delete({ id, onClose }) {
  const onConfirm = postAction(
    'groups/delete',
    () => ({ id }),
    () => {
      navigate(routeUrl(['groups']))
      return `Deleted group ${id}.`
    }
  )
  return h(
    FormDialog,
    { title: `Delete ${escapeInvisible(id)}`, action: 'Delete', confirmText: id, onConfirm, onClose },
    h(
      'p',
      null,
      'This deletes the group and its committed offsets. Consumers that rejoin start according to auto.offset.reset.'
    )
  )
}
