import { h } from '../ui/dom.js'
import { Ask, Field, Opener, sends } from '../ui/form.js'
import { Page } from '../ui/layout.js'
import { List } from '../ui/table.js'
import { plain, Typed } from '../ui/text.js'

const KINDS = [
  ['user', 'User'],
  ['client-id', 'Client id'],
  ['ip', 'IP address']
]

const LIMITS = [
  ['producer_byte_rate', 'Bytes produced a second'],
  ['consumer_byte_rate', 'Bytes fetched a second'],
  ['request_percentage', 'Time of request threads, in percent'],
  ['controller_mutation_rate', 'Partitions created or deleted a second'],
  ['connection_creation_rate', 'New connections a second (IP addresses only)']
]

const nameOf = entity =>
  KINDS.filter(([kind]) => kind in entity)
    .map(([kind, label]) =>
      entity[kind] === null ? `default ${label.toLowerCase()}` : `${label.toLowerCase()} ${entity[kind]}`
    )
    .join(', ')

export function Quotas({ route, me }) {
  const mayAlter = me.may.alterConfigs
  return h(
    Page,
    { title: 'Quotas' },
    h(List, {
      path: 'quotas',
      noun: 'quota',
      route,
      keyOf: quota => JSON.stringify(quota.entity),
      empty: 'There is no quota: clients take what they can get.',
      columns: reload => [
        { name: 'For', cell: quota => h(Typed, { text: nameOf(quota.entity) }) },
        { name: 'Limits', cell: quota => h(Limits, { values: quota.values }) },
        { name: 'Change', cell: quota => mayAlter && h(Actions, { quota, onDone: reload }) }
      ],
      bar: reload =>
        mayAlter && h(Opener, { label: 'Set a quota', kind: 'main' }, onClose => h(Alter, { onClose, onDone: reload }))
    })
  )
}

function Limits({ values }) {
  const item = ([name, value]) => h('li', { key: name }, h('code', null, name), ` ${value}`)
  return h('ul', { class: 'plain' }, Object.entries(values).map(item))
}

function Actions({ quota, onDone }) {
  const subject = `quota of ${plain(nameOf(quota.entity))}`
  return [
    h(Opener, { key: 'change', label: 'Change', name: `Change ${subject}` }, onClose =>
      h(Alter, { quota, onClose, onDone })
    ),
    h(Opener, { key: 'delete', label: 'Delete', name: `Delete ${subject}` }, onClose =>
      h(Delete, { quota, onClose, onDone })
    )
  ]
}

function Alter({ quota, ...dialog }) {
  const body = fields => {
    const entity = quota?.entity ?? entityOf(fields)
    const given = LIMITS.map(([name]) => name).filter(name => fields[name] !== '')
    return {
      entity,
      set: Object.fromEntries(given.map(name => [name, Number(fields[name])])),
      delete: Object.keys(quota?.values ?? {}).filter(name => !given.includes(name))
    }
  }
  return h(
    Ask,
    {
      title: quota ? `Quota of ${plain(nameOf(quota.entity))}` : 'Set a quota',
      action: 'Set',
      act: sends('quotas/alter', body, ({ entity }) => `The quota of ${nameOf(entity)} holds from now on.`),
      ...dialog
    },
    !quota &&
      h(
        'p',
        null,
        'For a user, a client id, both, or an IP address; * is the default of all that have none of their own.'
      ),
    !quota && KINDS.map(([kind, label]) => h(Field, { key: kind, label, name: kind })),
    LIMITS.map(([name, label]) =>
      h(Field, { key: name, label, name, type: 'number', min: 0, step: 'any', defaultValue: quota?.values[name] ?? '' })
    )
  )
}

function entityOf(fields) {
  const given = KINDS.filter(([kind]) => fields[kind] !== '')
  if (given.length === 0) throw new Error('Say for whom the quota is.')
  return Object.fromEntries(given.map(([kind]) => [kind, fields[kind] === '*' ? null : fields[kind]]))
}

function Delete({ quota, ...dialog }) {
  const { entity, values } = quota
  const act = sends(
    'quotas/alter',
    () => ({ entity, set: {}, delete: Object.keys(values) }),
    () => `The quota of ${nameOf(entity)} was deleted.`
  )
  return h(
    Ask,
    { title: 'Delete a quota', action: 'Delete', typed: nameOf(entity), act, ...dialog },
    h('p', null, 'Clients may then take what the defaults allow, or all that they can get.')
  )
}
