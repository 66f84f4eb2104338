import { h } from '../ui/dom.js'
import { NameLink, Page } from '../ui/layout.js'
import { count, duration } from '../ui/numbers.js'
import { List } from '../ui/table.js'
import { Typed } from '../ui/text.js'

export function Groups({ route, me }) {
  return h(
    Page,
    { title: 'Groups' },
    h(List, {
      path: 'groups',
      noun: 'group',
      route,
      keyOf: group => group.id,
      empty: me.user == null ? 'No consumer has joined a group yet.' : 'There is no group that you may see.',
      above: ({ missing = [] }) =>
        missing.length > 0 &&
        h('p', { class: 'problem' }, `Without those of node ${missing.join(', ')}, which did not answer.`),
      columns: () => [
        { name: 'Id', cell: group => h(NameLink, { section: 'groups', name: group.id }) },
        { name: 'Lag', cell: group => count(group.lagRecords), isNumber: true },
        { name: 'Lag in time', cell: group => duration(group.lagMs), isNumber: true },
        { name: 'State', cell: group => group.state },
        { name: 'Members', cell: group => count(group.members), isNumber: true },
        { name: 'Type', cell: group => group.type },
        { name: 'Protocol', cell: group => (group.protocol ? h(Typed, { text: group.protocol }) : '–') },
        { name: 'Coordinator', cell: group => group.coordinator ?? '–', isNumber: true }
      ]
    })
  )
}
