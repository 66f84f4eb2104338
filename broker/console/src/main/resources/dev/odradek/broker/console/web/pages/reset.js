import { h, useState } from '../ui/dom.js'
import { Field, FormDialog } from '../ui/form.js'
import { minus, parseInteger, pluralize } from '../ui/numbers.js'
import { post } from '../ui/server.js'
import { LongTable } from '../ui/table.js'
import { escapeInvisible, UntrustedText } from '../ui/text.js'

const RESET_TARGETS = [
  ['earliest', 'earliest offset'],
  ['latest', 'latest offset'],
  ['time', 'date and time'],
  ['offset', 'specific offset'],
  ['shift', 'current offset, shifted']
]

/** Resets the offsets of a group in two steps: a preview of the new offsets, then the change. */
export function ResetOffsets({ group, onClose, onSuccess }) {
  const [plan, setPlan] = useState()
  const { id } = group
  const title = `Reset offsets of ${escapeInvisible(id)}`
  if (plan) {
    const onConfirm = async () => {
      const { offsets } = await post('groups/reset', { ...plan.request, preview: false })
      return `Reset ${pluralize(offsets.length, 'offset')} of group ${id}.`
    }
    return h(
      FormDialog,
      { key: 'confirm', title, action: 'Reset', confirmText: id, onConfirm, onClose, onSuccess },
      h(Preview, { offsets: plan.offsets })
    )
  }
  return h(PlanDialog, { key: 'plan', group, title, onClose, onPlanned: setPlan })
}

function PlanDialog({ group, title, onClose, onPlanned }) {
  const [to, setTo] = useState('earliest')
  const topics = [...new Set(group.offsets.map(each => each.topic))]
  const onConfirm = async ({ topic, partitions, value }) => {
    const request = {
      id: group.id,
      topics: (topic === '' ? topics : [topic]).map(each => ({ topic: each, partitions: parsePartitions(partitions) })),
      to: { [to]: targetValue(to, value) }
    }
    const { offsets } = await post('groups/reset', { ...request, preview: true })
    onPlanned({ request, offsets })
  }
  return h(
    FormDialog,
    { title, action: 'Preview', onConfirm, onClose },
    h(Field, {
      label: 'Topic',
      name: 'topic',
      options: [['', 'all topics'], ...topics.map(each => [each, escapeInvisible(each)])]
    }),
    h(Field, {
      label: 'Partitions',
      name: 'partitions',
      placeholder: 'all',
      pattern: '[0-9, ]*',
      hint: 'Comma-separated partition numbers.'
    }),
    h(Field, { label: 'Reset to', options: RESET_TARGETS, value: to, onChange: event => setTo(event.target.value) }),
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
      return h(Field, { ...number, label: 'Shift by', hint: 'Number of records. A negative number shifts backward.' })
    default:
      return null
  }
}

const parsePartitions = text => (text.trim() === '' ? null : text.split(/[, ]+/).filter(Boolean).map(Number))

function targetValue(to, value) {
  if (to === 'time') return new Date(value).getTime()
  return value === undefined ? true : parseInteger(value)
}

const Preview = ({ offsets }) =>
  h(LongTable, {
    caption: 'Preview of the new offsets',
    noun: 'partition',
    rows: offsets,
    keyOf: each => `${each.partition} ${each.topic}`,
    columns: [
      { name: 'Topic', cell: each => h(UntrustedText, { text: each.topic }) },
      { name: 'Partition', cell: each => each.partition, isNumber: true },
      { name: 'Current offset', cell: each => (each.from == null ? 'none' : String(each.from)), isNumber: true },
      { name: 'New offset', cell: each => String(each.to), isNumber: true },
      { name: 'Change', cell: each => (each.from == null ? '–' : signed(minus(each.to, each.from))), isNumber: true }
    ]
  })

const signed = n => (n > 0 ? `+${n}` : String(n))
