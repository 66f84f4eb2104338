import { Fragment, h, useState } from './dom.js'
import { Checkbox, DialogButton, Field, FormDialog, postAction } from './form.js'
import { pluralize } from './numbers.js'
import { useServer } from './server.js'
import { Badge, Empty, Loaded } from './states.js'
import { LongTable, Search } from './table.js'
import { escapeInvisible, UntrustedText } from './text.js'
import { readableValue } from './units.js'

/** Parses `name=value` lines into an object. */
export function parseSettings(lines) {
  const settings = lines.split('\n').filter(line => line.trim() !== '')
  return Object.fromEntries(
    settings.map(line => {
      const at = line.indexOf('=')
      if (at < 1) throw new Error(`“${line}” is not in name=value format.`)
      return [line.slice(0, at).trim(), line.slice(at + 1).trim()]
    })
  )
}

export const settingsRequest = (type, name) => ['configs', { type, name }]

/**
 * Lists the settings of a topic, broker, group or client metrics subscription, with the source of each value.
 *
 * @param type the resource type, as named in the API
 * @param name the resource name; empty for the cluster-wide broker defaults
 */
export function Settings({ type, name, canAlter }) {
  // Poll, because a broker may apply a change shortly after the controller has acknowledged it.
  const result = useServer(...settingsRequest(type, name), 5000)
  return h(Loaded, {
    result,
    children: ({ items }) => h(SettingsTable, { items, type, name, canAlter, reload: result.reload })
  })
}

function SettingsTable({ items, ...resource }) {
  const [search, setSearch] = useState('')
  const [hideDefaults, setHideDefaults] = useState(false)
  const query = search.toLowerCase()
  const matches = items.filter(
    setting => setting.name.toLowerCase().includes(query) && !(hideDefaults && setting.default)
  )
  return [
    h(
      'div',
      { key: 'bar', class: 'bar' },
      h(Search, { label: 'Search settings', value: search, onSearch: setSearch }),
      h(Checkbox, {
        label: 'Hide defaults',
        checked: hideDefaults,
        onChange: event => setHideDefaults(event.target.checked)
      }),
      resource.type === 'broker' &&
        resource.canAlter &&
        h(DialogButton, { label: 'Add setting' }, onClose => h(AddDialog, { ...resource, onClose })),
      h('span', { class: 'total', role: 'status' }, pluralize(matches.length, 'setting'))
    ),
    matches.length > 0
      ? h(LongTable, {
          key: 'table',
          caption: 'Settings',
          noun: 'setting',
          isStacked: true,
          rows: matches,
          keyOf: setting => setting.name,
          columns: [
            { name: 'Name', cell: setting => h(Name, { setting }), sortBy: setting => setting.name },
            { name: 'Value', cell: setting => h(Value, { setting }) },
            {
              name: 'Source',
              cell: setting => h(Badge, { kind: setting.default ? '' : 'set' }, setting.source),
              sortBy: setting => setting.source
            },
            {
              name: 'Actions',
              cell: setting => resource.canAlter && !setting.readOnly && h(Actions, { setting, ...resource })
            }
          ]
        })
      : h(Empty, { key: 'empty' }, items.length === 0 ? 'No settings are configured.' : 'No matching settings.')
  ]
}

/**
 * Adds a setting that is listed only once it is set: cluster-wide defaults, listener settings, replication throttles.
 */
function AddDialog({ type, name, reload, onClose }) {
  const body = ({ setting, value }) => ({ type, name, set: { [setting.trim()]: value }, delete: [] })
  return h(
    FormDialog,
    {
      title: 'Add setting',
      action: 'Add',
      onConfirm: postAction('configs/alter', body, ({ set }) => `Set ${Object.keys(set)}.`),
      onClose,
      onSuccess: reload
    },
    h(Field, { label: 'Name', name: 'setting', required: true, placeholder: 'log.retention.ms', autofocus: true }),
    h(Field, { label: 'Value', name: 'value' })
  )
}

/** The name of a setting. Its documentation is rendered only when expanded. */
function Name({ setting }) {
  const [isOpen, setOpen] = useState(false)
  const name = h(UntrustedText, { text: setting.name })
  if (!setting.documentation) return name
  return [
    h(
      'button',
      { key: 'name', type: 'button', class: 'more', 'aria-expanded': isOpen, onClick: () => setOpen(!isOpen) },
      name
    ),
    isOpen &&
      h(
        'p',
        { key: 'documentation', class: 'documentation' },
        h(UntrustedText, { text: setting.documentation, lines: true })
      )
  ]
}

function Value({ setting }) {
  if (setting.sensitive) return h('em', null, 'hidden')
  if (setting.value == null) return h('em', null, 'none')
  if (setting.value === '') return h('em', null, 'empty')
  return [h('code', null, h(UntrustedText, { text: setting.value })), h(Readable, setting)]
}

/** Repeats the value of a setting or quota in a readable unit, if it has one. */
export function Readable({ name, value }) {
  const text = readableValue(name, value)
  return text && h('span', { class: 'readable' }, ` (${text})`)
}

/** Returns the source of values that are set on this resource itself and can therefore be reset. */
const overrideSource = (type, name) => (type === 'broker' && name === '' ? 'all brokers' : type)

function Actions({ setting, type, name, reload }) {
  const isOverride = setting.source === overrideSource(type, name)
  const dialog = component => onClose => h(component, { setting, type, name, onClose, onSuccess: reload })
  return h(
    Fragment,
    null,
    h(DialogButton, { label: 'Edit', name: `Edit ${escapeInvisible(setting.name)}` }, dialog(EditDialog)),
    isOverride &&
      h(DialogButton, { label: 'Reset', name: `Reset ${escapeInvisible(setting.name)}` }, dialog(ResetDialog))
  )
}

const PEM_SETTING = /ssl\.(keystore\.(key|certificate\.chain)|truststore\.certificates)$/

function EditDialog({ setting, type, name, ...dialog }) {
  const current = setting.value ?? ''
  // The field turns every line ending into a line feed.
  const lineEnding = /\r\n?|\n/.exec(current)?.[0]
  const body = ({ value }) => ({
    type,
    name,
    set: { [setting.name]: value.replaceAll('\n', lineEnding ?? '\n') },
    delete: []
  })
  const onConfirm = postAction('configs/alter', body, () => `Updated ${setting.name}.`)
  return h(
    FormDialog,
    { title: escapeInvisible(setting.name), action: 'Save', onConfirm, ...dialog },
    h(Field, {
      label: 'Value',
      name: 'value',
      defaultValue: current,
      lines: lineEnding || PEM_SETTING.test(setting.name) ? 6 : undefined,
      // Saving the empty field would erase the hidden value.
      required: setting.sensitive,
      hint: setting.type && `Type: ${setting.type}`,
      autofocus: true
    })
  )
}

function ResetDialog({ setting, type, name, ...dialog }) {
  const body = () => ({ type, name, set: {}, delete: [setting.name] })
  const onConfirm = postAction('configs/alter', body, () => `Reset ${setting.name}.`)
  return h(
    FormDialog,
    { title: `Reset ${escapeInvisible(setting.name)}`, action: 'Reset', onConfirm, ...dialog },
    h('p', null, 'This deletes the override. The setting reverts to its inherited or default value.')
  )
}
