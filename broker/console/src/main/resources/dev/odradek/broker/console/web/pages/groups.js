import { h } from '../ui/dom.js'
import { lagColumns } from '../ui/lag.js'
import { NameLink, Page } from '../ui/layout.js'
import { count, pluralize } from '../ui/numbers.js'
import { List } from '../ui/table.js'
import { UntrustedText } from '../ui/text.js'

export function Groups({ route, me }) {
  return h(
    Page,
    { title: 'Groups' },
    h(GroupList, {
      path: 'groups',
      route,
      empty: me.user == null ? 'No groups exist yet.' : 'There are no groups that you are authorized to view.'
    })
  )
}

function GroupGaps({ missing = [], missingOffsets = [], offlineShards }) {
  const problems = [
    offlineShards > 0 &&
      `The list is incomplete: __consumer_offsets has ${pluralize(offlineShards, 'offline partition')}, whose groups have no coordinator.`,
    missing.length > 0 && `The list is incomplete: no response from broker ${missing.join(', ')}.`,
    missingOffsets.length > 0 &&
      `Some groups or their lag are missing: broker ${missingOffsets.join(', ')} did not return their offsets.`
  ].filter(Boolean)
  return problems.length > 0 && h('p', { class: 'problem' }, problems.join(' '))
}

/** A list of groups with their lag. Takes the `path`, `query`, `route` and `empty` of a `List`. */
export const GroupList = list =>
  h(List, {
    ...list,
    noun: 'group',
    keyOf: group => group.id,
    renderHeader: data => h(GroupGaps, data),
    columns: () => [
      { name: 'Group ID', cell: group => h(NameLink, { section: 'groups', name: group.id }), sortKey: 'id' },
      ...lagColumns,
      { name: 'State', cell: group => group.state, sortKey: 'state' },
      { name: 'Members', cell: group => count(group.members), isNumber: true, sortKey: 'members' },
      { name: 'Type', cell: group => group.type, sortKey: 'type' },
      {
        name: 'Protocol',
        cell: group => (group.protocol ? h(UntrustedText, { text: group.protocol }) : '–'),
        sortKey: 'protocol'
      },
      { name: 'Coordinator', cell: group => group.coordinator ?? '–', isNumber: true, sortKey: 'coordinator' }
    ]
  })
