import { Data, FORMATS, Glance } from '../ui/bytes.js'
import { h, useLayoutEffect, useRef, useState } from '../ui/dom.js'
import { Ask, Field, filled, Opener, sends } from '../ui/form.js'
import { Pager } from '../ui/layout.js'
import { liveRequest, places, useLive } from '../ui/live.js'
import { count, counted, time, whole } from '../ui/numbers.js'
import { go, to } from '../ui/route.js'
import { useServer } from '../ui/server.js'
import { Empty, Loaded, Problem } from '../ui/states.js'
import { Table } from '../ui/table.js'
import { Typed } from '../ui/text.js'

const LIMIT = 50
const HOUR_MS = 3_600_000

const FROM = [
  ['last', 'the last ones'],
  ['offset', 'an offset'],
  ['time', 'a time'],
  ['live', 'now on (live)']
]

/** What the page with these parameters asks first. */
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
  const [turn, setTurn] = useState(0)
  return h(
    'div',
    null,
    h(Choice, { topic, parameters, readAgain: () => setTurn(n => n + 1) }),
    from === 'live'
      ? h(Live, { topic: topic.name, partition, format: as })
      : h(Stored, { key: turn, topic: topic.name, parameters, format: as })
  )
}

function Choice({ topic, parameters, readAgain }) {
  const asked = FROM.some(([name]) => name === parameters.from) ? parameters.from : 'last'
  const [from, setFrom] = useState(asked)
  const [failure, setFailure] = useState()
  const form = useRef()
  // Another address, by the browser's history too, has the say again over what was filled in.
  useLayoutEffect(() => {
    form.current.reset()
    setFrom(asked)
    setFailure(undefined)
  }, [JSON.stringify(parameters)])
  const address = to(['topics', topic.name, 'records'])
  function submitted(event) {
    event.preventDefault()
    const fields = filled(event.target)
    const at = parseStart(from, fields.at)
    if (from === 'offset' && fields.partition === '') {
      setFailure(new Error('Each partition has offsets of its own: choose a partition.'))
    } else if (at === null || Number.isNaN(at)) {
      setFailure(new Error(`“${fields.at}” is no ${from}.`))
    } else {
      const wanted = { ...fields, at }
      const request = each => to([], recordsRequest(topic.name, each)[1])
      // Another format alone is for the records that are shown.
      if (request(wanted) === request(parameters) && fields.as === (parameters.as ?? '')) readAgain()
      go(to(['topics', topic.name, 'records'], wanted))
    }
  }
  return h(
    'form',
    { ref: form, class: 'bar', onSubmit: submitted, action: address },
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
      options: FROM,
      defaultValue: asked,
      onChange: event => setFrom(event.target.value)
    }),
    h(StartField, { from, parameters }),
    from !== 'live' &&
      h(Field, {
        label: 'At most',
        name: 'limit',
        options: ['50', '100', '200', '500'],
        defaultValue: parameters.limit ?? String(LIMIT)
      }),
    h(Field, { label: 'Show', name: 'as', options: FORMATS, defaultValue: parameters.as ?? '' }),
    h('button', { class: 'main' }, 'Read'),
    topic.may.write &&
      h(Opener, { label: 'Produce a record' }, onClose => h(Produce, { topic, onClose, onDone: readAgain })),
    failure && h(Problem, { failure })
  )
}

/** The offset or timestamp at which to start reading; undefined if `from` needs none. */
function parseStart(from, text) {
  if (from === 'time') return new Date(text).getTime()
  return from === 'offset' ? whole(text) : undefined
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

function Stored({ topic, parameters, format }) {
  const from = useServer(...recordsRequest(topic, parameters))
  return h(Loaded, { from, children: data => h(StoredRecords, { topic, parameters, format, data }) })
}

function StoredRecords({ topic, parameters, format, data }) {
  const { partition, from = 'last', limit = LIMIT } = parameters
  const { records, start, end, nextOffset, next } = data
  const rows = from === 'last' ? records.toReversed() : records
  const hasMore = next ? records.length === Number(limit) : nextOffset < end
  return [
    start != null &&
      h('p', { key: 'range' }, `Partition ${partition} has offsets from ${start} to ${end}, the end not included.`),
    rows.length > 0
      ? h(Rows, { key: 'rows', records: rows, format })
      : h(Empty, { key: 'empty' }, 'There is no record there.'),
    from !== 'last' && hasMore && h(NextRecords, { key: 'pager', topic, parameters, next, nextOffset })
  ]
}

/** Continues at `next`, an offset for each partition, or at `nextOffset` if only one partition is read. */
function NextRecords({ topic, parameters, next, nextOffset }) {
  const start = next ? { from: 'places', at: places(next) } : { from: 'offset', at: nextOffset }
  const href = to(['topics', topic, 'records'], { ...parameters, ...start })
  return h(Pager, null, h('a', { href }, 'Next records'))
}

function Live({ topic, partition, format }) {
  const { records, failure, isLive } = useLive(topic, partition)
  return h(
    'div',
    null,
    failure ? h(Problem, { failure }) : h(LiveStatus, { isLive }),
    records.length > 0 && h(Rows, { records, format }),
    isLive && records.length === 0 && h(Empty, null, 'There is no record yet.')
  )
}

function LiveStatus({ isLive }) {
  const [kind, text] = isLive ? ['live', 'Live: the newest record is on top.'] : ['loading', 'Loading …']
  return h('p', { class: kind, role: 'status' }, text)
}

const keyOf = record => `${record.partition}/${record.offset}`

function Rows({ records, format }) {
  const [open, setOpen] = useState([])
  const isOpen = record => open.includes(keyOf(record))
  const toggle = key => setOpen(open.includes(key) ? open.filter(each => each !== key) : [...open, key])
  return h(Table, {
    caption: 'Records',
    rows: records,
    keyOf,
    below: record => isOpen(record) && h(Whole, { record, format }),
    columns: [
      { name: 'Offset', cell: record => String(record.offset), isNumber: true },
      { name: 'Partition', cell: record => record.partition, isNumber: true },
      { name: 'Time', cell: record => h('time', null, time(record.timestamp)) },
      { name: 'Key', cell: record => h(Glance, { data: record.key }) },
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
    h(Glance, { data: record.value }),
    record.headers.length > 0 && h('small', null, ` ${counted(record.headers.length, 'header')}`)
  )

const Whole = ({ record, format }) => [
  h('h2', { key: 'key' }, 'Key'),
  h(Data, { key: 'of key', data: record.key, format }),
  h('h2', { key: 'value' }, 'Value'),
  h(Data, { key: 'of value', data: record.value, format }),
  record.headers.map((header, i) => [
    h('h2', { key: `header ${i}` }, 'Header ', h(Typed, { text: header.key })),
    h(Data, { key: `of header ${i}`, data: header.value, format })
  ])
]

function Produce({ topic, ...dialog }) {
  const text = value => (value === '' ? null : { text: value })
  const body = ({ partition, key, value, isNull, headers }) => ({
    topic: topic.name,
    partition: whole(partition),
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
    Ask,
    {
      title: 'Produce a record',
      action: 'Produce',
      act: sends(
        'records/produce',
        body,
        (_, { partition, offset }) => `The record has offset ${offset} in partition ${partition}.`
      ),
      ...dialog
    },
    h(Field, {
      label: 'Partition',
      name: 'partition',
      type: 'number',
      min: 0,
      max: topic.partitions.total - 1,
      placeholder: 'by the key',
      hint: `0 to ${count(topic.partitions.total - 1)}`
    }),
    h(Field, { label: 'Key', name: 'key', hint: 'None when it is empty.' }),
    h(Field, { label: 'Value', name: 'value', lines: 6 }),
    h(Field, { label: 'No value: null, which deletes the key in a compacted topic', name: 'isNull', type: 'checkbox' }),
    h(Field, { label: 'Headers', name: 'headers', lines: 2, hint: 'One name=value on each line.' })
  )
}
