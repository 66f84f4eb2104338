import { Fragment, h, useState } from './dom.js'
import { Ask, Checkbox, Field, Opener, sends } from './form.js'
import { counted } from './numbers.js'
import { useServer } from './server.js'
import { Badge, Empty, Loaded } from './states.js'
import { LongTable, Search } from './table.js'
import { plain, Typed } from './text.js'

/** Lines of `name=value`, as an object. */
export function read(lines) {
  const settings = lines.split('\n').filter(line => line.trim() !== '')
  return Object.fromEntries(
    settings.map(line => {
      const at = line.indexOf('=')
      if (at < 1) throw new Error(`“${line}” is not name=value.`)
      return [line.slice(0, at).trim(), line.slice(at + 1).trim()]
    })
  )
}

export const settingsRequest = (type, name) => ['configs', { type, name }]

/**
 * The settings of a topic, a node, a group or what clients push, with where each value comes from.
 *
 * @param type as the API calls it
 * @param name of whose settings these are; empty for the default of all nodes
 */
export function Settings({ type, name, mayAlter }) {
  // A node may hear of a change a moment after the controller has confirmed it.
  const from = useServer(...settingsRequest(type, name), 5000)
  return h(Loaded, { from, children: ({ items }) => h(Items, { items, type, name, mayAlter, reload: from.reload }) })
}

function Items({ items, ...about }) {
  const [search, setSearch] = useState('')
  const [onlySet, setOnlySet] = useState(false)
  const wanted = search.toLowerCase()
  const found = items.filter(each => each.name.toLowerCase().includes(wanted) && !(onlySet && each.default))
  return [
    h(
      'div',
      { key: 'bar', class: 'bar' },
      h(Search, { label: 'Search settings', value: search, onSearch: setSearch }),
      h(Checkbox, { label: 'Only what is set', checked: onlySet, onChange: event => setOnlySet(event.target.checked) }),
      about.type === 'broker' &&
        about.mayAlter &&
        h(Opener, { label: 'Add a setting' }, onClose => h(Add, { ...about, onClose })),
      h('span', { class: 'total', role: 'status' }, counted(found.length, 'setting'))
    ),
    found.length > 0
      ? h(LongTable, {
          key: 'table',
          caption: 'Settings',
          noun: 'setting',
          rows: found,
          keyOf: each => each.name,
          columns: [
            { name: 'Name', cell: each => h(Name, { each }) },
            { name: 'Value', cell: each => h(Value, { each }) },
            { name: 'Source', cell: each => h(Badge, { kind: each.default ? '' : 'set' }, each.source) },
            { name: 'Change', cell: each => about.mayAlter && !each.readOnly && h(Change, { each, ...about }) }
          ]
        })
      : h(Empty, { key: 'empty' }, items.length === 0 ? 'Nothing is set.' : 'No setting is like that.')
  ]
}

/**
 * Adds a setting that is listed only once it is set: cluster-wide defaults, listener settings, replication throttles.
 */
function Add({ type, name, reload, onClose }) {
  const body = ({ setting, value }) => ({ type, name, set: { [setting.trim()]: value }, delete: [] })
  return h(
    Ask,
    {
      title: 'Add a setting',
      action: 'Add',
      act: sends('configs/alter', body, ({ set }) => `${Object.keys(set)} was set.`),
      onClose,
      onDone: reload
    },
    h(Field, { label: 'Name', name: 'setting', required: true, placeholder: 'log.retention.ms', autofocus: true }),
    h(Field, { label: 'Value', name: 'value' })
  )
}

/** The documentation is made when somebody opens it. */
function Name({ each }) {
  const [isOpen, setOpen] = useState(false)
  const name = h(Typed, { text: each.name })
  if (!each.documentation) return name
  return [
    h(
      'button',
      { key: 'name', type: 'button', class: 'more', 'aria-expanded': isOpen, onClick: () => setOpen(!isOpen) },
      name
    ),
    isOpen &&
      h('p', { key: 'documentation', class: 'documentation' }, h(Typed, { text: each.documentation, lines: true }))
  ]
}

function Value({ each }) {
  if (each.sensitive) return h('em', null, 'hidden')
  if (each.value == null) return h('em', null, 'none')
  return each.value === '' ? h('em', null, 'empty') : h('code', null, h(Typed, { text: each.value }))
}

/** The source of what is set for these themselves, and so can be taken away again. */
const ownSource = (type, name) => (type === 'broker' && name === '' ? 'all brokers' : type)

function Change({ each, type, name, reload }) {
  const isOwn = each.source === ownSource(type, name)
  const dialog = component => onClose => h(component, { each, type, name, onClose, onDone: reload })
  return h(
    Fragment,
    null,
    h(Opener, { label: 'Change', name: `Change ${plain(each.name)}` }, dialog(ChangeDialog)),
    isOwn && h(Opener, { label: 'Reset', name: `Reset ${plain(each.name)}` }, dialog(ResetDialog))
  )
}

function ChangeDialog({ each, type, name, ...dialog }) {
  const body = ({ value }) => ({ type, name, set: { [each.name]: value }, delete: [] })
  const act = sends('configs/alter', body, () => `${each.name} was changed.`)
  return h(
    Ask,
    { title: plain(each.name), action: 'Change', act, ...dialog },
    h(Field, {
      label: 'Value',
      name: 'value',
      defaultValue: each.sensitive ? '' : (each.value ?? ''),
      hint: each.type && `Type: ${each.type}`,
      autofocus: true
    })
  )
}

function ResetDialog({ each, type, name, ...dialog }) {
  const body = () => ({ type, name, set: {}, delete: [each.name] })
  const act = sends('configs/alter', body, () => `${each.name} was reset.`)
  return h(
    Ask,
    { title: `Reset ${plain(each.name)}`, action: 'Reset', act, ...dialog },
    h('p', null, 'The value goes, and what stands behind it holds again.')
  )
}
