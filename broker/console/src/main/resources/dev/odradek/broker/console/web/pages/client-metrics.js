import { h } from '../ui/dom.js'
import { changesOf, DialogButton, Field, FormDialog, postAction } from '../ui/form.js'
import { Page } from '../ui/layout.js'
import { duration, formatMetric } from '../ui/numbers.js'
import { List } from '../ui/table.js'
import { Tabs } from '../ui/tabs.js'
import { escapeInvisible, UntrustedText } from '../ui/text.js'

const SETTINGS = ['metrics', 'interval.ms', 'match']

export function ClientMetrics({ route, me }) {
  const pages = {
    '': ['Subscriptions', () => h(Subscriptions, { route, me })],
    ...(me.may.describeCluster && { values: ['Values', () => h(Values, { route, me })] })
  }
  return h(Page, { title: 'Client metrics' }, h(Tabs, { parts: ['client-metrics'], tab: route.parts[1] ?? '', pages }))
}

function Values({ route, me }) {
  const pairs = attributes => Object.entries(attributes).map(pair => pair.join('='))
  return h(
    'div',
    null,
    h('p', null, `The latest metrics that clients pushed to node ${me.nodeId}. Each client pushes to one node.`),
    h(List, {
      path: 'client-metrics/values',
      noun: 'value',
      route,
      keyOf: each => JSON.stringify([each.instanceId, each.name, each.attributes, each.counter]),
      empty: 'No clients have pushed metrics to this node recently.',
      columns: () => [
        { name: 'Client ID', sortKey: 'clientId', cell: each => h(UntrustedText, { text: each.clientId }) },
        { name: 'Host', sortKey: 'host', cell: each => each.host },
        { name: 'Metric', sortKey: 'name', cell: each => h(UntrustedText, { text: each.name }) },
        { name: 'Attributes', cell: each => h(UntrustedText, { text: pairs(each.attributes).join(', ') || '–' }) },
        { name: 'Value', sortKey: 'value', cell: each => formatMetric(each.value), isNumber: true }
      ]
    })
  )
}

function Subscriptions({ route, me }) {
  const canAlter = me.may.alterConfigs
  return h(
    'div',
    null,
    h('p', null, 'Subscriptions define which clients push which metrics to the cluster.'),
    h(List, {
      path: 'client-metrics',
      noun: 'subscription',
      route,
      keyOf: each => each.name,
      empty: 'No subscriptions are configured.',
      columns: reload => [
        { name: 'Name', sortKey: 'name', cell: each => h(UntrustedText, { text: each.name }) },
        { name: 'Metrics', cell: each => h(ListValue, { text: each.metrics }) },
        { name: 'Push interval', cell: each => duration(each.intervalMs), isNumber: true },
        { name: 'Clients', cell: each => h(ListValue, { text: each.match, none: 'all' }) },
        { name: 'Actions', cell: subscription => canAlter && h(Actions, { subscription, onSuccess: reload }) }
      ],
      toolbar: reload =>
        canAlter &&
        h(DialogButton, { label: 'Add subscription', kind: 'main' }, onClose =>
          h(EditDialog, { onClose, onSuccess: reload })
        )
    })
  )
}

function Actions({ subscription, onSuccess }) {
  const { name } = subscription
  return [
    h(DialogButton, { key: 'change', label: 'Edit', name: `Edit ${escapeInvisible(name)}` }, onClose =>
      h(EditDialog, { subscription, onClose, onSuccess })
    ),
    h(DialogButton, { key: 'delete', label: 'Delete', name: `Delete ${escapeInvisible(name)}` }, onClose =>
      h(Delete, { name, onClose, onSuccess })
    )
  ]
}

/** Returns a list setting, which is an array or a comma-separated string, as a comma-separated string. */
const joinList = value => [value ?? []].flat().join(',')

const ListValue = ({ text, none = 'none' }) =>
  joinList(text) === '' ? none : h('code', null, h(UntrustedText, { text: joinList(text).replaceAll(',', ', ') }))

function EditDialog({ subscription, ...dialog }) {
  const body = ({ name = subscription?.name, ...fields }) => ({
    type: 'client-metrics',
    name,
    isNew: !subscription,
    ...changesOf(fields, {
      metrics: joinList(subscription?.metrics),
      'interval.ms': subscription?.intervalMs,
      match: joinList(subscription?.match)
    })
  })
  return h(
    FormDialog,
    {
      title: subscription ? escapeInvisible(subscription.name) : 'Add subscription',
      action: subscription ? 'Save' : 'Add',
      onConfirm: postAction('configs/alter', body, ({ name }) => `Saved subscription ${name}.`),
      ...dialog
    },
    !subscription && h(Field, { label: 'Name', name: 'name', required: true, autofocus: true }),
    h(Field, {
      label: 'Metrics',
      name: 'metrics',
      defaultValue: joinList(subscription?.metrics),
      placeholder: 'org.apache.kafka.producer.',
      hint: 'Comma-separated metric name prefixes, or * for all metrics.'
    }),
    h(Field, {
      label: 'Push interval (ms)',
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
      defaultValue: joinList(subscription?.match),
      placeholder: 'client_id=orders.*',
      hint: 'Leave empty to match all clients.'
    })
  )
}

function Delete({ name, ...dialog }) {
  const onConfirm = postAction(
    'configs/alter',
    () => ({ type: 'client-metrics', name, set: {}, delete: SETTINGS }),
    () => `Deleted subscription ${name}.`
  )
  return h(
    FormDialog,
    { title: `Delete ${escapeInvisible(name)}`, action: 'Delete', confirmText: name, onConfirm, ...dialog },
    h('p', null, 'Clients stop pushing the metrics of this subscription.')
  )
}
