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
      const { offsets } = await post('groups/reset', { id, ...exactRequest(plan.offsets) })
      return `Reset ${pluralize(offsets.length, 'offset')} of group ${id}.`
    }
    return h(
      FormDialog,
      { key: 'confirm', title, action: 'Reset', confirmText: id, onConfirm, onClose, onSuccess },
      h(Preview, { offsets: plan.offsets }),
      plan.skipped > 0 &&
        h('p', null, `The shift skips ${pluralize(plan.skipped, 'partition')} without a committed offset.`)
    )
  }
  return h(PlanDialog, { key: 'plan', group, title, onClose, onPlanned: setPlan })
}

/** Names each previewed offset, so that neither new records nor a repeated request can change the result. */
function exactRequest(previewed) {
  const byTopic = [...Map.groupBy(previewed, each => each.topic)]
  const targetsOf = rows => Object.fromEntries(rows.map(each => [each.partition, each.to]))
  return {
    topics: byTopic.map(([topic, rows]) => ({ topic, partitions: rows.map(each => each.partition) })),
    to: { offsets: Object.fromEntries(byTopic.map(([topic, rows]) => [topic, targetsOf(rows)])) }
  }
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
    const plan = await post('groups/reset', { ...request, preview: true })
    if (plan.offsets.length === 0) throw new Error('None of these partitions has a committed offset.')
    onPlanned(plan)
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
