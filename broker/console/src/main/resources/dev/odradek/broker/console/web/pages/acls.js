import { h } from '../ui/dom.js'
import { Ask, Field, Opener, sends } from '../ui/form.js'
import { Page } from '../ui/layout.js'
import { Badge } from '../ui/states.js'
import { List } from '../ui/table.js'
import { plain, Typed } from '../ui/text.js'

const RESOURCES = ['TOPIC', 'GROUP', 'CLUSTER', 'TRANSACTIONAL_ID', 'DELEGATION_TOKEN', 'USER']
const OPERATIONS = [
  'READ',
  'WRITE',
  'DESCRIBE',
  'CREATE',
  'DELETE',
  'ALTER',
  'DESCRIBE_CONFIGS',
  'ALTER_CONFIGS',
  'CLUSTER_ACTION',
  'IDEMPOTENT_WRITE',
  'CREATE_TOKENS',
  'DESCRIBE_TOKENS',
  'TWO_PHASE_COMMIT',
  'ALL'
]

const words = name => name.toLowerCase().replaceAll('_', ' ')
const choices = names => names.map(name => [name, words(name)])

function sentence({ principal, permission, operation, resourceType, name }) {
  const may = permission === 'DENY' ? 'may not' : 'may'
  return `${principal} ${may} ${words(operation)} ${words(resourceType)} ${name}`
}

export function Acls({ route, me }) {
  const mayAlter = me.may.alterCluster && me.may.seeAcls
  return h(
    Page,
    { title: 'ACLs' },
    h(List, {
      path: 'acls',
      noun: 'ACL',
      route,
      keyOf: acl => JSON.stringify(acl),
      empty:
        'There is no ACL. With an authorizer, only super users may do anything then, ' +
        'unless allow.everyone.if.no.acl.found is true.',
      columns: reload => [
        { name: 'Principal', cell: acl => h(Typed, { text: acl.principal }) },
        {
          name: 'Permission',
          cell: acl => h(Badge, { kind: acl.permission === 'DENY' ? 'warn' : '' }, words(acl.permission))
        },
        { name: 'Operation', cell: acl => words(acl.operation) },
        { name: 'Resource', cell: acl => words(acl.resourceType) },
        { name: 'Name', cell: acl => h(Typed, { text: acl.name }) },
        { name: 'Pattern', cell: acl => words(acl.pattern) },
        { name: 'Host', cell: acl => h(Typed, { text: acl.host }) },
        {
          name: 'Change',
          cell: acl =>
            mayAlter &&
            h(Opener, { label: 'Delete', name: `Delete: ${plain(sentence(acl))}` }, onClose =>
              h(Delete, { acl, onClose, onDone: reload })
            )
        }
      ],
      bar: reload =>
        mayAlter &&
        h(Opener, { label: 'Create an ACL', kind: 'main' }, onClose => h(Create, { onClose, onDone: reload }))
    })
  )
}

const Create = dialog =>
  h(
    Ask,
    {
      title: 'Create an ACL',
      action: 'Create',
      act: sends(
        'acls/create',
        acl => acl,
        acl => `From now on ${sentence(acl)}.`
      ),
      ...dialog
    },
    h(Field, {
      label: 'Principal',
      name: 'principal',
      required: true,
      pattern: '[^:]+:.+',
      placeholder: 'User:alice',
      hint: 'User:* is everybody.',
      autofocus: true
    }),
    h(Field, { label: 'Permission', name: 'permission', options: choices(['ALLOW', 'DENY']) }),
    h(Field, { label: 'Operation', name: 'operation', options: choices(OPERATIONS) }),
    h(Field, { label: 'Resource', name: 'resourceType', options: choices(RESOURCES) }),
    h(Field, {
      label: 'Name',
      name: 'name',
      required: true,
      hint: '* is every name; that of the cluster is kafka-cluster.'
    }),
    h(Field, { label: 'Pattern', name: 'pattern', options: choices(['LITERAL', 'PREFIXED']) }),
    h(Field, { label: 'Host', name: 'host', required: true, defaultValue: '*' })
  )

function Delete({ acl, ...dialog }) {
  const act = sends(
    'acls/delete',
    () => acl,
    () => 'The ACL was deleted.'
  )
  return h(
    Ask,
    { title: 'Delete an ACL', action: 'Delete', typed: acl.principal, act, ...dialog },
    h('p', null, h(Typed, { text: `${sentence(acl)}.` }))
  )
}
