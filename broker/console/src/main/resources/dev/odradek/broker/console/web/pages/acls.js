import { h } from '../ui/dom.js'
import { DialogButton, Field, FormDialog, postAction } from '../ui/form.js'
import { Page } from '../ui/layout.js'
import { Badge } from '../ui/states.js'
import { List } from '../ui/table.js'
import { escapeInvisible, UntrustedText } from '../ui/text.js'

const RESOURCE_TYPES = ['TOPIC', 'GROUP', 'CLUSTER', 'TRANSACTIONAL_ID', 'DELEGATION_TOKEN', 'USER']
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

const displayName = name => name.toLowerCase().replaceAll('_', ' ')
const toOptions = names => names.map(name => [name, displayName(name)])

function describe({ principal, permission, operation, resourceType, name }) {
  return `${displayName(permission)} ${displayName(operation)} on ${displayName(resourceType)} ${name} for ${principal}`
}

export function Acls({ route, me }) {
  const canAlter = me.may.alterCluster && me.may.seeAcls
  return h(
    Page,
    { title: 'ACLs' },
    h(List, {
      path: 'acls',
      noun: 'ACL',
      route,
      keyOf: acl => JSON.stringify(acl),
      empty:
        'No ACLs are defined. If an authorizer is configured, only super users have access, ' +
        'unless allow.everyone.if.no.acl.found is true.',
      columns: reload => [
        { name: 'Principal', sortKey: 'principal', cell: acl => h(UntrustedText, { text: acl.principal }) },
        {
          name: 'Permission',
          sortKey: 'permission',
          cell: acl => h(Badge, { kind: acl.permission === 'DENY' ? 'warn' : '' }, displayName(acl.permission))
        },
        { name: 'Operation', sortKey: 'operation', cell: acl => displayName(acl.operation) },
        { name: 'Resource type', sortKey: 'resourceType', cell: acl => displayName(acl.resourceType) },
        { name: 'Resource name', sortKey: 'name', cell: acl => h(UntrustedText, { text: acl.name }) },
        { name: 'Pattern type', sortKey: 'pattern', cell: acl => displayName(acl.pattern) },
        { name: 'Host', sortKey: 'host', cell: acl => h(UntrustedText, { text: acl.host }) },
        {
          name: 'Actions',
          cell: acl =>
            canAlter &&
            h(DialogButton, { label: 'Delete', name: `Delete ACL: ${escapeInvisible(describe(acl))}` }, onClose =>
              h(Delete, { acl, onClose, onSuccess: reload })
            )
        }
      ],
      toolbar: reload =>
        canAlter &&
        h(DialogButton, { label: 'Create ACL', kind: 'main' }, onClose => h(Create, { onClose, onSuccess: reload }))
    })
  )
}

const Create = dialog =>
  h(
    FormDialog,
    {
      title: 'Create ACL',
      action: 'Create',
      onConfirm: postAction(
        'acls/create',
        acl => acl,
        acl => `Created ACL: ${describe(acl)}.`
      ),
      ...dialog
    },
    h(Field, {
      label: 'Principal',
      name: 'principal',
      required: true,
      pattern: '[^:]+:.+',
      placeholder: 'User:alice',
      hint: 'User:* matches all users.',
      autofocus: true
    }),
    h(Field, { label: 'Permission', name: 'permission', options: toOptions(['ALLOW', 'DENY']) }),
    h(Field, { label: 'Operation', name: 'operation', options: toOptions(OPERATIONS) }),
    h(Field, { label: 'Resource type', name: 'resourceType', options: toOptions(RESOURCE_TYPES) }),
    h(Field, {
      label: 'Resource name',
      name: 'name',
      required: true,
      hint: '* matches all resources. The cluster resource is named kafka-cluster.'
    }),
    h(Field, { label: 'Pattern type', name: 'pattern', options: toOptions(['LITERAL', 'PREFIXED']) }),
    h(Field, {
      label: 'Host',
      name: 'host',
      required: true,
      defaultValue: '*',
      hint: 'An IP address, or a network such as 10.0.0.0/8. * matches all hosts.'
    })
  )

function Delete({ acl, ...dialog }) {
  const onConfirm = postAction(
    'acls/delete',
    () => acl,
    () => 'Deleted the ACL.'
  )
  return h(
    FormDialog,
    { title: 'Delete ACL', action: 'Delete', confirmText: acl.principal, onConfirm, ...dialog },
    h('p', null, h(UntrustedText, { text: `ACL to delete: ${describe(acl)}.` }))
  )
}
