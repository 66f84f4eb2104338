import { DataDetails, DataPreview, FORMATS } from '../ui/bytes.js'
import { h, useLayoutEffect, useRef, useState } from '../ui/dom.js'
import { DialogButton, Field, FormDialog, formValues, postAction } from '../ui/form.js'
import { Pager } from '../ui/layout.js'
import { formatOffsets, liveRequest, useLive } from '../ui/live.js'
import { count, parseInteger, pluralize, time } from '../ui/numbers.js'
import { navigate, routeUrl } from '../ui/route.js'
import { useServer } from '../ui/server.js'
import { Empty, ErrorMessage, Loaded } from '../ui/states.js'
import { Table } from '../ui/table.js'
import { UntrustedText } from '../ui/text.js'

const LIMIT = 50
const HOUR_MS = 3_600_000

const START_POSITIONS = [
  ['last', 'latest records'],
  ['offset', 'offset'],
  ['time', 'timestamp'],
  ['live', 'live tail']
]

/** Returns the initial request of the records page for the given URL parameters. */
export function recordsRequest(topic, { partition, from = 'last', at, limit = LIMIT }) {
  if (from === 'live') return liveRequest(topic, partition)
  return [
    'records',
    from === 'places' ? { topic, limit, from: at } : { topic, partition, limit, [from]: from === 'last' ? limit : at }
  ]
}

export function Records({ topic, route }) {
  const { parameters } = route
  const { from = 'last', partition, as = '' } = parameters
  const [reloadCount, setReloadCount] = useState(0)
  return h(
    'div',
    null,
    h(QueryForm, { topic, parameters, reload: () => setReloadCount(n => n + 1) }),
    from === 'live'
      ? h(Live, { topic: topic.name, partition, format: as })
      : h(RecordPage, { key: reloadCount, topic: topic.name, parameters, format: as })
  )
}

function QueryForm({ topic, parameters, reload }) {
  const initialFrom = START_POSITIONS.some(([name]) => name === parameters.from) ? parameters.from : 'last'
  const [from, setFrom] = useState(initialFrom)
  const [failure, setFailure] = useState()
  const form = useRef()
  // When the URL changes, including through the browser history, it overrides the values in the form.
  useLayoutEffect(() => {
    form.current.reset()
    setFrom(initialFrom)
    setFailure(undefined)
  }, [JSON.stringify(parameters)])
  const url = routeUrl(['topics', topic.name, 'records'])
  function handleSubmit(event) {
    event.preventDefault()
    const fields = formValues(event.target)
    const at = parseStart(from, fields.at)
    if (from === 'offset' && fields.partition === '') {
      setFailure(new Error('Offsets are per partition: select a partition.'))
    } else if (at === null || Number.isNaN(at)) {
      setFailure(new Error(`“${fields.at}” is not a valid ${from}.`))
    } else {
      const query = { ...fields, at }
      const request = each => routeUrl([], recordsRequest(topic.name, each)[1])
      // If only the format changed, keep the displayed records instead of reading again.
      if (request(query) === request(parameters) && fields.as === (parameters.as ?? '')) reload()
      navigate(routeUrl(['topics', topic.name, 'records'], query))
    }
  }
  return h(
    'form',
    { ref: form, class: 'bar', onSubmit: handleSubmit, action: url },
    h(Field, {
      label: 'Partition',
      name: 'partition',
      type: 'number',
      min: 0,
      max: topic.partitions.total - 1,
      defaultValue: parameters.partition,
      placeholder: 'all'
    }),
    h(Field, {
      label: 'From',
      name: 'from',
      options: START_POSITIONS,
      defaultValue: initialFrom,
      onChange: event => setFrom(event.target.value)
    }),
    h(StartField, { from, parameters }),
    from !== 'live' &&
      h(Field, {
        label: 'Limit',
        name: 'limit',
        options: ['50', '100', '200', '500'],
        defaultValue: parameters.limit ?? String(LIMIT)
      }),
    h(Field, { label: 'Format', name: 'as', options: FORMATS, defaultValue: parameters.as ?? '' }),
    h('button', { class: 'main' }, 'Read'),
    topic.may.write &&
      h(DialogButton, { label: 'Produce record' }, onClose => h(Produce, { topic, onClose, onSuccess: reload })),
    failure && h(ErrorMessage, { failure })
  )
}

/** The offset or timestamp at which to start reading; undefined if `from` needs none. */
function parseStart(from, text) {
  if (from === 'time') return new Date(text).getTime()
  return from === 'offset' ? parseInteger(text) : undefined
}

/** The field for the offset or the time at which to start. Other kinds of start need none. */
function StartField({ from, parameters }) {
  const field = { key: from, name: 'at', required: true }
  const initial = fallback => (parameters.from === from ? parameters.at : fallback)
  switch (from) {
    case 'offset':
      return h(Field, { ...field, label: 'Offset', inputMode: 'numeric', defaultValue: initial('0') })
    case 'time': {
      const start = time(initial(Date.now() - HOUR_MS))
      const defaultValue = start.slice(0, 19).replace(' ', 'T')
      return h(Field, { ...field, label: 'Time', type: 'datetime-local', step: 1, defaultValue })
    }
    default:
      return null
  }
}

function RecordPage({ topic, parameters, format }) {
  const result = useServer(...recordsRequest(topic, parameters))
  return h(Loaded, { result, children: data => h(RecordPageContent, { topic, parameters, format, data }) })
}

function RecordPageContent({ topic, parameters, format, data }) {
  const { partition, from = 'last', limit = LIMIT } = parameters
  const { records, start, end, nextOffset, next } = data
  const rows = from === 'last' ? records.toReversed() : records
  const hasMore = next ? records.length === Number(limit) : nextOffset < end
  return [
    start != null &&
      h('p', { key: 'range' }, `Partition ${partition} has start offset ${start} and end offset ${end} (exclusive).`),
    rows.length > 0
      ? h(RecordTable, { key: 'rows', records: rows, format })
      : h(Empty, { key: 'empty' }, 'No records found.'),
    from !== 'last' && hasMore && h(NextRecords, { key: 'pager', topic, parameters, next, nextOffset })
  ]
}

/** Continues at `next`, an offset for each partition, or at `nextOffset` if only one partition is read. */
function NextRecords({ topic, parameters, next, nextOffset }) {
  const start = next ? { from: 'places', at: formatOffsets(next) } : { from: 'offset', at: nextOffset }
  const href = routeUrl(['topics', topic, 'records'], { ...parameters, ...start })
  return h(Pager, null, h('a', { href }, 'Next records'))
}

function Live({ topic, partition, format }) {
  const { records, failure, isLive } = useLive(topic, partition)
  return h(
    'div',
    null,
    failure ? h(ErrorMessage, { failure }) : h(LiveStatus, { isLive }),
    records.length > 0 && h(RecordTable, { records, format }),
    isLive && records.length === 0 && h(Empty, null, 'No records yet.')
  )
}

function LiveStatus({ isLive }) {
  const [kind, text] = isLive ? ['live', 'Live tail, newest record first.'] : ['loading', 'Loading…']
  return h('p', { class: kind, role: 'status' }, text)
}

const keyOf = record => `${record.partition}/${record.offset}`

function RecordTable({ records, format }) {
  const [open, setOpen] = useState([])
  const isOpen = record => open.includes(keyOf(record))
  const toggle = key => setOpen(open.includes(key) ? open.filter(each => each !== key) : [...open, key])
  return h(Table, {
    caption: 'Records',
    rows: records,
    keyOf,
    renderDetails: record => isOpen(record) && h(RecordDetails, { record, format }),
    columns: [
      { name: 'Offset', cell: record => String(record.offset), isNumber: true },
      { name: 'Partition', cell: record => record.partition, isNumber: true },
      { name: 'Timestamp', cell: record => h('time', null, time(record.timestamp)) },
      { name: 'Key', cell: record => h(DataPreview, { data: record.key }) },
      {
        name: 'Value',
        cell: record => h(ValueToggle, { record, isOpen: isOpen(record), onClick: () => toggle(keyOf(record)) })
      }
    ]
  })
}

const ValueToggle = ({ record, isOpen, onClick }) =>
  h(
    'button',
    { type: 'button', class: 'more', 'aria-expanded': isOpen, onClick },
    h(DataPreview, { data: record.value }),
    record.headers.length > 0 && h('small', null, ` ${pluralize(record.headers.length, 'header')}`)
  )

const RecordDetails = ({ record, format }) => [
  h('h2', { key: 'key' }, 'Key'),
  h(DataDetails, { key: 'of key', data: record.key, format }),
  h('h2', { key: 'value' }, 'Value'),
  h(DataDetails, { key: 'of value', data: record.value, format }),
  record.headers.map((header, i) => [
    h('h2', { key: `header ${i}` }, 'Header ', h(UntrustedText, { text: header.key })),
    h(DataDetails, { key: `of header ${i}`, data: header.value, format })
  ])
]

function Produce({ topic, ...dialog }) {
  const text = value => (value === '' ? null : { text: value })
  const body = ({ partition, key, value, isNull, headers }) => ({
    topic: topic.name,
    partition: parseInteger(partition),
    key: text(key),
    value: isNull ? null : { text: value },
    headers: headers
      .split('\n')
      .filter(line => line !== '')
      .map(line => {
        const [name, ...rest] = line.split('=')
        return { key: name, value: rest.length === 0 ? null : { text: rest.join('=') } }
      })
  })
  return h(
    FormDialog,
    {
      title: 'Produce record',
      action: 'Produce',
      onConfirm: postAction(
        'records/produce',
        body,
        (_, { partition, offset }) => `Produced a record to partition ${partition} at offset ${offset}.`
      ),
      ...dialog
    },
    h(Field, {
      label: 'Partition',
      name: 'partition',
      type: 'number',
      min: 0,
      max: topic.partitions.total - 1,
      placeholder: 'based on the key',
      hint: `0 to ${count(topic.partitions.total - 1)}`
    }),
    h(Field, { label: 'Key', name: 'key', hint: 'Leave empty for a null key.' }),
    h(Field, { label: 'Value', name: 'value', lines: 6 }),
    h(Field, {
      label: 'Null value (a tombstone, which deletes the key in a compacted topic)',
      name: 'isNull',
      type: 'checkbox'
    }),
    h(Field, { label: 'Headers', name: 'headers', lines: 2, hint: 'One name=value pair per line.' })
  )
}
