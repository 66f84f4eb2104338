import { h } from '../ui/dom.js'
import { DialogButton, Field, FormDialog, postAction } from '../ui/form.js'
import { Page } from '../ui/layout.js'
import { List } from '../ui/table.js'
import { escapeInvisible, UntrustedText } from '../ui/text.js'

export function Users({ route, me }) {
  const canAlter = me.may.alterCluster
  return h(
    Page,
    { title: 'Users' },
    h(
      'p',
      null,
      'Users who authenticate with SASL/SCRAM. Passwords are stored as salted hashes and cannot be retrieved.'
    ),
    h(List, {
      path: 'users',
      noun: 'user',
      route,
      keyOf: user => user.name,
      empty: 'No users have SCRAM credentials.',
      columns: reload => [
        { name: 'Name', sortKey: 'name', cell: user => h(UntrustedText, { text: user.name }) },
        { name: 'Mechanisms', cell: user => h(Mechanisms, { user, canAlter, reload }) },
        {
          name: 'Actions',
          cell: user =>
            canAlter &&
            h(
              DialogButton,
              { label: 'Change password', name: `Change password for ${escapeInvisible(user.name)}` },
              onClose => h(PasswordDialog, { ...user, onClose, onSuccess: reload })
            )
        }
      ],
      toolbar: reload =>
        canAlter &&
        h(DialogButton, { label: 'Add user', kind: 'main' }, onClose =>
          h(PasswordDialog, { onClose, onSuccess: reload })
        )
    })
  )
}

function Mechanisms({ user, ...shared }) {
  const item = credential => h(Mechanism, { key: credential.mechanism, name: user.name, credential, ...shared })
  return h('ul', { class: 'plain' }, user.mechanisms.map(item))
}

function Mechanism({ name, credential: { mechanism, iterations }, canAlter, reload }) {
  const dialog = onClose => h(Delete, { name, mechanism, onClose, onSuccess: reload })
  return h(
    'li',
    null,
    `${mechanism}, ${iterations} iterations `,
    canAlter &&
      h(DialogButton, { label: 'Delete', name: `Delete ${mechanism} credential of ${escapeInvisible(name)}` }, dialog)
  )
}

function PasswordDialog({ name, mechanisms = [], onClose, onSuccess }) {
  const body = ({ iterations, ...fields }) => ({
    name,
    isNew: name === undefined,
    ...fields,
    ...(iterations && { iterations: Number(iterations) })
  })
  return h(
    FormDialog,
    {
      title: name === undefined ? 'Add user' : `Change password for ${escapeInvisible(name)}`,
      action: name === undefined ? 'Add' : 'Save',
      onConfirm: postAction('users/set', body, request => `Set the password for ${request.name}.`),
      onClose,
      onSuccess
    },
    name === undefined && h(Field, { label: 'Name', name: 'name', required: true, autofocus: true }),
    h(Field, {
      label: 'Mechanism',
      name: 'mechanism',
      options: ['SCRAM-SHA-512', 'SCRAM-SHA-256'],
      defaultValue: mechanisms.at(-1)?.mechanism,
      hint: mechanisms.length > 1 ? 'The other mechanism keeps its password.' : undefined
    }),
    h(Field, { label: 'Password', name: 'password', type: 'password', required: true, autocomplete: 'new-password' }),
    h(Field, {
      label: 'Iterations',
      name: 'iterations',
      type: 'number',
      min: 4096,
      max: 16_384,
      placeholder: name === undefined ? '4096' : 'unchanged'
    })
  )
}

function Delete({ name, mechanism, onClose, onSuccess }) {
  const onConfirm = postAction(
    'users/delete',
    () => ({ name, mechanism }),
    () => `Deleted the ${mechanism} credential of ${name}.`
  )
  return h(
    FormDialog,
    {
      title: `Delete ${mechanism} credential of ${escapeInvisible(name)}`,
      action: 'Delete',
      confirmText: name,
      onConfirm,
      onClose,
      onSuccess
    },
    h('p', null, 'The user can no longer authenticate with this mechanism. Existing connections stay open.')
  )
}
