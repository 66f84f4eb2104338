import { h, useState } from '../ui/dom.js'
import { Ask, Field } from '../ui/form.js'
import { minus, whole } from '../ui/numbers.js'
import { post } from '../ui/server.js'
import { LongTable } from '../ui/table.js'
import { plain, Typed } from '../ui/text.js'

const TO = [
  ['earliest', 'the earliest record'],
  ['latest', 'the end'],
  ['time', 'a time'],
  ['offset', 'an offset'],
  ['shift', 'so many records on or back']
]

/** Two steps: what would become of each offset, then the change. */
export function Reset({ group, onClose, onDone }) {
  const [planned, setPlanned] = useState()
  const { id } = group
  const title = `Reset offsets of ${plain(id)}`
  if (planned) {
    const act = async () => {
      const { offsets } = await post('groups/reset', { ...planned.request, preview: false })
      return `${offsets.length} offsets of ${id} were reset.`
    }
    return h(
      Ask,
      { key: 'act', title, action: 'Reset', typed: id, act, onClose, onDone },
      h(Preview, { offsets: planned.offsets })
    )
  }
  return h(Plan, { key: 'plan', group, title, onClose, onPlanned: setPlanned })
}

function Plan({ group, title, onClose, onPlanned }) {
  const [to, setTo] = useState('earliest')
  const topics = [...new Set(group.offsets.map(each => each.topic))]
  const act = async ({ topic, partitions, value }) => {
    const request = {
      id: group.id,
      topics: (topic === '' ? topics : [topic]).map(each => ({ topic: each, partitions: partitionsOf(partitions) })),
      to: { [to]: goal(to, value) }
    }
    const { offsets } = await post('groups/reset', { ...request, preview: true })
    onPlanned({ request, offsets })
  }
  return h(
    Ask,
    { title, action: 'Preview', act, onClose },
    h(Field, {
      label: 'Topic',
      name: 'topic',
      options: [['', 'all of them'], ...topics.map(each => [each, plain(each)])]
    }),
    h(Field, {
      label: 'Partitions',
      name: 'partitions',
      placeholder: 'all',
      pattern: '[0-9, ]*',
      hint: 'Numbers with commas between them.'
    }),
    h(Field, { label: 'To', options: TO, value: to, onChange: event => setTo(event.target.value) }),
    h(TargetField, { to })
  )
}

/** The field for the time, the offset or the shift. The other targets need none. */
function TargetField({ to }) {
  const field = { name: 'value', required: true }
  const number = { ...field, key: 'number', pattern: '-?[0-9]+' }
  switch (to) {
    case 'time':
      return h(Field, { ...field, key: 'time', label: 'Time', type: 'datetime-local', step: 1 })
    case 'offset':
      return h(Field, { ...number, label: 'Offset' })
    case 'shift':
      return h(Field, { ...number, label: 'Records', hint: 'Less than 0 goes back.' })
    default:
      return null
  }
}

const partitionsOf = text => (text.trim() === '' ? null : text.split(/[, ]+/).filter(Boolean).map(Number))

function goal(to, value) {
  if (to === 'time') return new Date(value).getTime()
  return value === undefined ? true : whole(value)
}

const Preview = ({ offsets }) =>
  h(LongTable, {
    caption: 'What becomes of each offset',
    noun: 'partition',
    rows: offsets,
    keyOf: each => `${each.partition} ${each.topic}`,
    columns: [
      { name: 'Topic', cell: each => h(Typed, { text: each.topic }) },
      { name: 'Partition', cell: each => each.partition, isNumber: true },
      { name: 'From', cell: each => (each.from == null ? 'none' : String(each.from)), isNumber: true },
      { name: 'To', cell: each => String(each.to), isNumber: true },
      { name: 'Change', cell: each => (each.from == null ? '–' : signed(minus(each.to, each.from))), isNumber: true }
    ]
  })

const signed = n => (n > 0 ? `+${n}` : String(n))
