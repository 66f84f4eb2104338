import { h } from '../ui/dom.js'
import { Page } from '../ui/layout.js'
import { time } from '../ui/numbers.js'
import { List } from '../ui/table.js'
import { UntrustedText } from '../ui/text.js'
import { brokerList, missingBrokers } from '../ui/usage.js'

export const OldClients = ({ route }) =>
  h(
    Page,
    { title: 'Old clients' },
    h(
      'p',
      null,
      'These clients send request versions that Odradek serves and Kafka 4 rejects. Each broker lists those that it has served since it started.'
    ),
    h(List, {
      path: 'old-clients',
      noun: 'client',
      route,
      keyOf: each => JSON.stringify([each.clientId, each.user, each.address]),
      empty: 'No broker has served an old client since it started.',
      renderHeader: data => h(Gaps, data),
      columns: () => [
        { name: 'Client ID', sortKey: 'clientId', cell: each => h(UntrustedText, { text: each.clientId || '–' }) },
        { name: 'User', sortKey: 'user', cell: each => h(UntrustedText, { text: each.user }) },
        { name: 'Address', sortKey: 'address', cell: each => each.address },
        { name: 'Request versions', cell: each => each.requests.map(text => h('div', { key: text }, text)) },
        { name: 'Last seen', sortKey: 'lastSeen', cell: each => time(each.lastSeen) },
        { name: 'Brokers', cell: each => each.brokers.join(', ') }
      ]
    })
  )

function Gaps({ missing, truncated }) {
  const notes = missingBrokers(missing).map(brokers => `Old clients are unknown for ${brokers}.`)
  if (truncated.length > 0)
    notes.push(`The list is truncated for ${brokerList(truncated)}. The server log names more clients.`)
  return (
    notes.length > 0 &&
    h(
      'ul',
      { class: 'notes', 'aria-label': 'Missing clients' },
      notes.map(text => h('li', { key: text }, text))
    )
  )
}
