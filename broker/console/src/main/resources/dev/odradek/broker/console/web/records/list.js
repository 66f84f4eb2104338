import { h, useState } from '../ui/dom.js'
import { pluralize, time } from '../ui/numbers.js'
import { Badge } from '../ui/states.js'
import { Table } from '../ui/table.js'
import { ActionButton } from './action.js'
import { formatsOf, scalarOf } from './data.js'
import { RecordDetails, TRANSACTION_MARKS } from './details.js'
import { downloadCsv, downloadJson } from './export.js'
import { DataPreview } from './preview.js'

export const keyOf = record => `${record.partition}/${record.offset}`

/**
 * A table of records whose rows can be expanded, with buttons that download it.
 *
 * @param note a sentence about the list
 * @param highlight `{ text, matchCase }` of a search
 */
export function RecordList({ topic, records, parameters, note, highlight }) {
  const formats = formatsOf(parameters)
  const [open, setOpen] = useState([])
  const isOpen = record => open.includes(keyOf(record))
  const toggle = key => setOpen(open.includes(key) ? open.filter(each => each !== key) : [...open, key])
  const hasRecords = records.length > 0
  const columns = [
    { name: 'Offset', cell: record => String(record.offset), isNumber: true },
    { name: 'Partition', cell: record => record.partition, isNumber: true },
    { name: 'Timestamp', cell: record => h('time', null, time(record.timestamp)) },
    {
      name: 'Key',
      cell: record => !record.damaged && h(DataPreview, { data: record.key, format: formats.key, highlight })
    },
    {
      name: 'Value',
      cell: record =>
        h(ValueToggle, { record, formats, highlight, isOpen: isOpen(record), onClick: () => toggle(keyOf(record)) })
    }
  ]
  return [
    h(
      'div',
      { key: 'bar', class: 'list-bar' },
      h('p', null, note),
      hasRecords && h(ActionButton, { label: 'Download JSON', action: () => downloadJson(topic, records) }),
      hasRecords && h(ActionButton, { label: 'Download CSV', action: () => downloadCsv(topic, records) })
    ),
    hasRecords &&
      h(Table, {
        key: 'table',
        caption: 'Records',
        rows: records,
        keyOf,
        columns,
        renderDetails: record => isOpen(record) && h(RecordDetails, { topic, record, formats })
      })
  ]
}

const ValueToggle = ({ record, formats, highlight, isOpen, onClick }) =>
  h(
    'button',
    { type: 'button', class: 'more', 'aria-expanded': isOpen, onClick },
    marksOf(record, formats).map(({ kind, label }) => [h(Badge, { kind }, label), ' ']),
    (record.value || !record.damaged) && h(DataPreview, { data: record.value, format: formats.value, highlight }),
    record.headers.length > 0 &&
      h('small', null, ` ${pluralize(record.headers.length + (record.omittedHeaders ?? 0), 'header')}`)
  )

const isUndecoded = (data, format) => data?.decoded?.error && scalarOf(data, format) === undefined

const marksOf = ({ transaction, damaged, key, value }, formats) =>
  [
    TRANSACTION_MARKS[transaction],
    damaged && { kind: 'bad', label: 'damaged' },
    (isUndecoded(key, formats.key) || isUndecoded(value, formats.value)) && { kind: 'warn', label: 'not decoded' }
  ].filter(Boolean)
