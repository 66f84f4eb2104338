import { h } from '../ui/dom.js'
import { Ask, Field, Opener, sends } from '../ui/form.js'
import { Page } from '../ui/layout.js'
import { duration, measured } from '../ui/numbers.js'
import { List } from '../ui/table.js'
import { Tabs } from '../ui/tabs.js'
import { plain, Typed } from '../ui/text.js'

const SETTINGS = ['metrics', 'interval.ms', 'match']

export function ClientMetrics({ route, me }) {
  const pages = {
    '': ['Subscriptions', () => h(Subscriptions, { route, me })],
    ...(me.may.describeCluster && { values: ['Values', () => h(Values, { route, me })] })
  }
  return h(
    Page,
    { title: 'Metrics of clients' },
    h(Tabs, { parts: ['client-metrics'], tab: route.parts[1] ?? '', pages })
  )
}

function Values({ route, me }) {
  const pairs = attributes => Object.entries(attributes).map(pair => pair.join('='))
  return h(
    'div',
    null,
    h('p', null, `What clients have pushed to node ${me.nodeId} last. Each client pushes to one node.`),
    h(List, {
      path: 'client-metrics/values',
      noun: 'value',
      route,
      keyOf: each => JSON.stringify([each.instanceId, each.name, each.attributes, each.counter]),
      empty: 'No client has pushed metrics to this node lately.',
      columns: () => [
        { name: 'Client', cell: each => h(Typed, { text: each.clientId }) },
        { name: 'Host', cell: each => each.host },
        { name: 'Metric', cell: each => h(Typed, { text: each.name }) },
        { name: 'Attributes', cell: each => h(Typed, { text: pairs(each.attributes).join(', ') || '–' }) },
        { name: 'Value', cell: each => measured(each.value), isNumber: true }
      ]
    })
  )
}

function Subscriptions({ route, me }) {
  const mayAlter = me.may.alterConfigs
  return h(
    'div',
    null,
    h('p', null, 'Which clients are asked to push which of their metrics to the cluster.'),
    h(List, {
      path: 'client-metrics',
      noun: 'subscription',
      route,
      keyOf: each => each.name,
      empty: 'No client is asked for metrics.',
      columns: reload => [
        { name: 'Name', cell: each => h(Typed, { text: each.name }) },
        { name: 'Metrics', cell: each => h(Lines, { text: each.metrics }) },
        { name: 'Every', cell: each => duration(each.intervalMs), isNumber: true },
        { name: 'Clients', cell: each => h(Lines, { text: each.match, none: 'all' }) },
        { name: 'Change', cell: subscription => mayAlter && h(Actions, { subscription, onDone: reload }) }
      ],
      bar: reload =>
        mayAlter &&
        h(Opener, { label: 'Add a subscription', kind: 'main' }, onClose => h(Alter, { onClose, onDone: reload }))
    })
  )
}

function Actions({ subscription, onDone }) {
  const { name } = subscription
  return [
    h(Opener, { key: 'change', label: 'Change', name: `Change ${plain(name)}` }, onClose =>
      h(Alter, { subscription, onClose, onDone })
    ),
    h(Opener, { key: 'delete', label: 'Delete', name: `Delete ${plain(name)}` }, onClose =>
      h(Delete, { name, onClose, onDone })
    )
  ]
}

/** Settings that are lists come as an array, or with commas. */
const listed = value => [value ?? []].flat().join(',')

const Lines = ({ text, none = 'none' }) =>
  listed(text) === '' ? none : h('code', null, h(Typed, { text: listed(text).replaceAll(',', ', ') }))

function Alter({ subscription, ...dialog }) {
  const body = ({ name = subscription?.name, ...fields }) => ({
    type: 'client-metrics',
    name,
    set: Object.fromEntries(SETTINGS.filter(each => fields[each] !== '').map(each => [each, fields[each]])),
    delete: subscription ? SETTINGS.filter(each => fields[each] === '') : []
  })
  return h(
    Ask,
    {
      title: subscription ? plain(subscription.name) : 'Add a subscription',
      action: subscription ? 'Change' : 'Add',
      act: sends('configs/alter', body, ({ name }) => `${name} holds from now on.`),
      ...dialog
    },
    !subscription && h(Field, { label: 'Name', name: 'name', required: true, autofocus: true }),
    h(Field, {
      label: 'Metrics',
      name: 'metrics',
      defaultValue: listed(subscription?.metrics),
      placeholder: 'org.apache.kafka.producer.',
      hint: 'Beginnings of names, with commas; * is all.'
    }),
    h(Field, {
      label: 'Interval in ms',
      name: 'interval.ms',
      type: 'number',
      min: 100,
      max: 3_600_000,
      defaultValue: subscription?.intervalMs,
      placeholder: '300000'
    }),
    h(Field, {
      label: 'Clients',
      name: 'match',
      defaultValue: listed(subscription?.match),
      placeholder: 'client_id=orders.*',
      hint: 'All of them when it is empty.'
    })
  )
}

function Delete({ name, ...dialog }) {
  const act = sends(
    'configs/alter',
    () => ({ type: 'client-metrics', name, set: {}, delete: SETTINGS }),
    () => `${name} was deleted.`
  )
  return h(
    Ask,
    { title: `Delete ${plain(name)}`, action: 'Delete', typed: name, act, ...dialog },
    h('p', null, 'Clients are no longer asked for these metrics.')
  )
}
