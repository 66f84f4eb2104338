import { h } from '../ui/dom.js'
import { NameLink, Page } from '../ui/layout.js'
import { count, duration } from '../ui/numbers.js'
import { List } from '../ui/table.js'
import { UntrustedText } from '../ui/text.js'

export function Groups({ route, me }) {
  return h(
    Page,
    { title: 'Groups' },
    h(List, {
      path: 'groups',
      noun: 'group',
      route,
      keyOf: group => group.id,
      empty: me.user == null ? 'No groups exist yet.' : 'There are no groups that you are authorized to view.',
      renderHeader: ({ missing = [] }) =>
        missing.length > 0 &&
        h('p', { class: 'problem' }, `The list is incomplete: no response from broker ${missing.join(', ')}.`),
      columns: () => [
        { name: 'Group ID', cell: group => h(NameLink, { section: 'groups', name: group.id }) },
        { name: 'Consumer lag', cell: group => count(group.lagRecords), isNumber: true },
        { name: 'Time lag', cell: group => duration(group.lagMs), isNumber: true },
        { name: 'State', cell: group => group.state },
        { name: 'Members', cell: group => count(group.members), isNumber: true },
        { name: 'Type', cell: group => group.type },
        { name: 'Protocol', cell: group => (group.protocol ? h(UntrustedText, { text: group.protocol }) : '–') },
        { name: 'Coordinator', cell: group => group.coordinator ?? '–', isNumber: true }
      ]
    })
  )
}
