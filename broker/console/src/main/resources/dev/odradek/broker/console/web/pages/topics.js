import { h } from '../ui/dom.js'
import { Ask, Checkbox, Field, Opener, sends } from '../ui/form.js'
import { NameLink, Page } from '../ui/layout.js'
import { bytes, count } from '../ui/numbers.js'
import { go, to } from '../ui/route.js'
import { read as readSettings } from '../ui/settings.js'
import { Badge } from '../ui/states.js'
import { List } from '../ui/table.js'

export function Topics({ route, me }) {
  const { internal, troubled } = route.parameters
  return h(
    Page,
    { title: 'Topics' },
    h(List, {
      path: 'topics',
      noun: 'topic',
      route,
      ask: { internal, troubled },
      keyOf: topic => topic.name,
      empty: emptyText(troubled, me),
      columns: () => [
        { name: 'Name', cell: topic => h(NameLink, { section: 'topics', name: topic.name }) },
        { name: 'State', cell: topic => h(State, { topic }) },
        { name: 'Partitions', cell: topic => count(topic.partitions), isNumber: true },
        { name: 'Replicas', cell: topic => count(topic.replicationFactor), isNumber: true },
        { name: 'Size on this node', cell: topic => bytes(topic.size), isNumber: true },
        { name: 'Cleanup', cell: topic => topic.cleanupPolicy }
      ],
      bar: () => [
        h(Only, { key: 'troubled', route, name: 'troubled', label: 'Only those with problems' }),
        h(Only, { key: 'internal', route, name: 'internal', label: 'Internal topics too' }),
        me.may.createTopics &&
          h(Opener, { key: 'create', label: 'Create a topic', kind: 'main' }, onClose => h(Create, { onClose }))
      ]
    })
  )
}

function emptyText(onlyTroubled, me) {
  if (onlyTroubled) return 'Every partition has a leader and all its replicas in sync.'
  return me.user == null ? 'There is no topic yet.' : 'There is no topic that you may see.'
}

function Only({ route, name, label }) {
  const { parameters } = route
  const changed = event =>
    go(to(['topics'], { ...parameters, after: null, page: null, [name]: event.target.checked && 'true' }))
  return h(Checkbox, { label, checked: parameters[name] === 'true', onChange: changed })
}

function State({ topic }) {
  if (topic.offline > 0) return h(Badge, { kind: 'bad' }, `${count(topic.offline)} offline`)
  if (topic.underReplicated > 0) return h(Badge, { kind: 'warn' }, `${count(topic.underReplicated)} under-replicated`)
  return h('span', { class: 'fine' }, 'in sync')
}

function Create({ onClose }) {
  const body = ({ name, partitions, replicationFactor, settings }) => ({
    name,
    partitions: partitions === '' ? -1 : Number(partitions),
    replicationFactor: replicationFactor === '' ? -1 : Number(replicationFactor),
    configs: readSettings(settings)
  })
  const act = sends('topics/create', body, ({ name }) => {
    go(to(['topics', name]))
    return `Topic ${name} was created.`
  })
  return h(
    Ask,
    { title: 'Create a topic', action: 'Create', act, onClose },
    h(Field, { label: 'Name', name: 'name', required: true, maxLength: 249, autofocus: true }),
    h(Field, { label: 'Partitions', name: 'partitions', type: 'number', min: 1, placeholder: 'num.partitions' }),
    h(Field, {
      label: 'Replicas of each',
      name: 'replicationFactor',
      type: 'number',
      min: 1,
      placeholder: 'default.replication.factor'
    }),
    h(Field, {
      label: 'Settings',
      name: 'settings',
      lines: 3,
      placeholder: 'retention.ms=86400000',
      hint: 'One name=value on each line.'
    })
  )
}
