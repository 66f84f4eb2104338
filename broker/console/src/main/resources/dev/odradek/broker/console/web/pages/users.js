import { h } from '../ui/dom.js'
import { Ask, Field, Opener, sends } from '../ui/form.js'
import { Page } from '../ui/layout.js'
import { List } from '../ui/table.js'
import { plain, Typed } from '../ui/text.js'

export function Users({ route, me }) {
  const mayAlter = me.may.alterCluster
  return h(
    Page,
    { title: 'Users' },
    h('p', null, 'Those who log in by SASL/SCRAM. Passwords are kept as salted hashes, and nobody can read them.'),
    h(List, {
      path: 'users',
      noun: 'user',
      route,
      keyOf: user => user.name,
      empty: 'No user has a SCRAM password.',
      columns: reload => [
        { name: 'Name', cell: user => h(Typed, { text: user.name }) },
        { name: 'Mechanisms', cell: user => h(Mechanisms, { user, mayAlter, reload }) },
        {
          name: 'Change',
          cell: user =>
            mayAlter &&
            h(Opener, { label: 'New password', name: `New password for ${plain(user.name)}` }, onClose =>
              h(Password, { name: user.name, onClose, onDone: reload })
            )
        }
      ],
      bar: reload =>
        mayAlter &&
        h(Opener, { label: 'Add a user', kind: 'main' }, onClose => h(Password, { onClose, onDone: reload }))
    })
  )
}

function Mechanisms({ user, ...shared }) {
  const item = credential => h(Mechanism, { key: credential.mechanism, name: user.name, credential, ...shared })
  return h('ul', { class: 'plain' }, user.mechanisms.map(item))
}

function Mechanism({ name, credential: { mechanism, iterations }, mayAlter, reload }) {
  const dialog = onClose => h(Delete, { name, mechanism, onClose, onDone: reload })
  return h(
    'li',
    null,
    `${mechanism}, ${iterations} iterations `,
    mayAlter && h(Opener, { label: 'Delete', name: `Delete ${mechanism} of ${plain(name)}` }, dialog)
  )
}

function Password({ name, onClose, onDone }) {
  const body = ({ iterations, ...fields }) => ({
    name,
    ...fields,
    ...(iterations && { iterations: Number(iterations) })
  })
  return h(
    Ask,
    {
      title: name === undefined ? 'Add a user' : `New password for ${plain(name)}`,
      action: name === undefined ? 'Add' : 'Change',
      act: sends('users/set', body, sent => `${sent.name} logs in with the new password from now on.`),
      onClose,
      onDone
    },
    name === undefined && h(Field, { label: 'Name', name: 'name', required: true, autofocus: true }),
    h(Field, { label: 'Mechanism', name: 'mechanism', options: ['SCRAM-SHA-512', 'SCRAM-SHA-256'] }),
    h(Field, { label: 'Password', name: 'password', type: 'password', required: true, autocomplete: 'new-password' }),
    h(Field, { label: 'Iterations', name: 'iterations', type: 'number', min: 4096, max: 16_384, placeholder: '4096' })
  )
}

function Delete({ name, mechanism, onClose, onDone }) {
  const act = sends(
    'users/delete',
    () => ({ name, mechanism }),
    () => `${mechanism} of ${name} was deleted.`
  )
  return h(
    Ask,
    { title: `Delete ${mechanism} of ${plain(name)}`, action: 'Delete', typed: name, act, onClose, onDone },
    h('p', null, 'The user can no longer log in with it. Connections that are open stay.')
  )
}
