import { h } from '../ui/dom.js'
import { changesOf, DialogButton, Field, FormDialog, postAction } from '../ui/form.js'
import { Page } from '../ui/layout.js'
import { Readable } from '../ui/settings.js'
import { List } from '../ui/table.js'
import { escapeInvisible, UntrustedText } from '../ui/text.js'

const ENTITY_TYPES = [
  ['user', 'User', 'user'],
  ['client-id', 'Client ID', 'client ID'],
  ['ip', 'IP address', 'IP address']
]

const LIMITS = [
  ['producer_byte_rate', 'Producer byte rate (bytes/s)'],
  ['consumer_byte_rate', 'Consumer byte rate (bytes/s)'],
  ['request_percentage', 'Request time (% of one thread)'],
  ['controller_mutation_rate', 'Controller mutation rate (partitions/s)'],
  ['connection_creation_rate', 'Connection creation rate (connections/s, IP addresses only)']
]

const nameOf = entity =>
  ENTITY_TYPES.filter(([type]) => type in entity)
    .map(([type, , noun]) => (entity[type] === null ? `default ${noun}` : `${noun} ${entity[type]}`))
    .join(', ')

export function Quotas({ route, me }) {
  const canAlter = me.may.alterConfigs
  return h(
    Page,
    { title: 'Quotas' },
    h(List, {
      path: 'quotas',
      noun: 'quota',
      route,
      keyOf: quota => JSON.stringify(quota.entity),
      empty: 'No quotas are configured.',
      columns: reload => [
        { name: 'Entity', sortKey: 'entity', cell: quota => h(UntrustedText, { text: nameOf(quota.entity) }) },
        { name: 'Limits', cell: quota => h(Limits, { values: quota.values }) },
        { name: 'Actions', cell: quota => canAlter && h(Actions, { quota, onSuccess: reload }) }
      ],
      toolbar: reload =>
        canAlter &&
        h(DialogButton, { label: 'Set quota', kind: 'main' }, onClose => h(EditDialog, { onClose, onSuccess: reload }))
    })
  )
}

function Limits({ values }) {
  const item = ([name, value]) =>
    h('li', { key: name }, h('code', null, name), ` ${value}`, h(Readable, { name, value }))
  return h('ul', { class: 'plain' }, Object.entries(values).map(item))
}

function Actions({ quota, onSuccess }) {
  const subject = `quota for ${escapeInvisible(nameOf(quota.entity))}`
  return [
    h(DialogButton, { key: 'change', label: 'Edit', name: `Edit ${subject}` }, onClose =>
      h(EditDialog, { quota, onClose, onSuccess })
    ),
    h(DialogButton, { key: 'delete', label: 'Delete', name: `Delete ${subject}` }, onClose =>
      h(Delete, { quota, onClose, onSuccess })
    )
  ]
}

function EditDialog({ quota, ...dialog }) {
  const body = fields => {
    const entity = quota?.entity ?? entityOf(fields)
    const changes = changesOf(fields, Object.fromEntries(LIMITS.map(([name]) => [name, quota?.values[name]])))
    const set = Object.fromEntries(Object.entries(changes.set).map(([name, text]) => [name, Number(text)]))
    return { entity, ...changes, set }
  }
  return h(
    FormDialog,
    {
      title: quota ? `Quota for ${escapeInvisible(nameOf(quota.entity))}` : 'Set quota',
      action: 'Set',
      onConfirm: postAction('quotas/alter', body, ({ entity }) => `Set the quota for ${nameOf(entity)}.`),
      ...dialog
    },
    !quota && h('p', null, 'Enter a user, a client ID, both, or an IP address. Enter * to set the default quota.'),
    !quota && ENTITY_TYPES.map(([type, label]) => h(Field, { key: type, label, name: type })),
    LIMITS.map(([name, label]) =>
      h(Field, { key: name, label, name, type: 'number', min: 0, step: 'any', defaultValue: quota?.values[name] ?? '' })
    )
  )
}

function entityOf(fields) {
  const entered = ENTITY_TYPES.filter(([type]) => fields[type] !== '')
  if (entered.length === 0) throw new Error('Enter a user, a client ID or an IP address.')
  return Object.fromEntries(entered.map(([type]) => [type, fields[type] === '*' ? null : fields[type]]))
}

function Delete({ quota, ...dialog }) {
  const { entity, values } = quota
  const onConfirm = postAction(
    'quotas/alter',
    () => ({ entity, set: {}, delete: Object.keys(values) }),
    () => `Deleted the quota for ${nameOf(entity)}.`
  )
  return h(
    FormDialog,
    { title: 'Delete quota', action: 'Delete', confirmText: nameOf(entity), onConfirm, ...dialog },
    h(
      'p',
      null,
      'The next matching quota, such as the default, then applies. If there is none, clients are not throttled.'
    )
  )
}
