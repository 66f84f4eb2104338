import { h, useLayoutEffect, useRef, useState } from '../ui/dom.js'
import { DialogButton, Field, formValues } from '../ui/form.js'
import { parseInteger, time } from '../ui/numbers.js'
import { navigate, routeUrl } from '../ui/route.js'
import { ErrorMessage } from '../ui/states.js'
import { FORMATS, formatsOf } from './data.js'
import { Produce } from './produce.js'

// The form above the records, and the requests for its URL parameters. `from` is one of START_POSITIONS, or `places` or
// `before` for a page that starts or ends at the offsets in `at`.

export const LIMIT = 50
const HOUR_MS = 3_600_000

const START_POSITIONS = [
  ['last', 'latest records'],
  ['first', 'earliest records'],
  ['offset', 'offset'],
  ['time', 'timestamp'],
  ['live', 'live tail']
]

const SCOPES = [
  ['', 'key, value, headers'],
  ['key', 'key'],
  ['value', 'value'],
  ['headers', 'headers']
]

const FORMAT_LABELS = { key: 'Key format', value: 'Value format', headers: 'Header format' }

export const isSearch = ({ text, from }) => Boolean(text) && from !== 'live'

/** Returns the initial request of the records page, or false for a search, which cannot be prefetched. */
export function recordsRequest(topic, parameters) {
  const { partition, from = 'last', at, limit = LIMIT } = parameters
  if (isSearch(parameters)) return false
  if (from === 'live') return ['records', { topic, partition, limit: LIMIT, before: 'end' }]
  const neighbor = { places: { from: at, skipDeleted: true }, before: { before: at } }[from]
  return ['records', { topic, partition, limit, ...(neighbor ?? forwardStart(from, at) ?? { before: 'end' }) }]
}

/** Returns the body of every step of a search, except for the cursor. */
export function searchRequest(topic, parameters) {
  const { partition, from, at, text, in: scope, regex, matchCase } = parameters
  const { key: keyAs, value: valueAs, headers: headersAs } = formatsOf(parameters)
  return { topic, partition, ...forwardStart(from, at), text, in: scope, regex, matchCase, keyAs, valueAs, headersAs }
}

const forwardStart = (from, at) => ({ first: { from: 'start' }, offset: { offset: at }, time: { time: at } })[from]

export const isNewestFirst = ({ from, order }) =>
  order ? order === 'newest' : !forwardStart(from) && from !== 'places'

/** Formats offsets by partition for the API, such as `0:12,1:40`. */
export const formatOffsets = offsets =>
  Object.entries(offsets)
    .map(([partition, offset]) => `${partition}:${offset}`)
    .join()

export function QueryForm({ topic, parameters, reload }) {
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
      // If only the format changed, keep the displayed records instead of reading again.
      if (identify(query) === identify(parameters) && identifyFormats(query) === identifyFormats(parameters)) reload()
      navigate(routeUrl(['topics', topic.name, 'records'], query))
    }
  }
  return h(
    'form',
    { ref: form, class: 'bar', onSubmit: handleSubmit },
    from !== 'live' && h(SearchFields, { parameters }),
    h(Field, {
      label: 'Partition',
      name: 'partition',
      type: 'number',
      min: 0,
      max: topic.partitions.total - 1,
      defaultValue: parameters.partition ?? '',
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
    Object.entries(formatsOf(parameters)).map(([part, defaultValue]) =>
      h(Field, { label: FORMAT_LABELS[part], name: `${part}As`, options: FORMATS, defaultValue })
    ),
    h('button', { class: 'main' }, 'Read'),
    topic.may.write &&
      !topic.mirror &&
      h(DialogButton, { label: 'Produce record' }, onClose =>
        h(Produce, { topic, onClose, onSuccess: parameters.from === 'live' ? undefined : reload })
      ),
    failure && h(ErrorMessage, { failure })
  )
}

/** Returns a string that is equal for parameters that select the same records. */
export function identify(parameters) {
  const { partition, from = 'last', at, limit = LIMIT, text, in: scope, regex, matchCase } = parameters
  return routeUrl([], {
    partition,
    from,
    at,
    limit,
    text,
    scope,
    regex,
    matchCase,
    formats: text && identifyFormats(parameters)
  })
}

const identifyFormats = parameters => Object.values(formatsOf(parameters)).join()

function SearchFields({ parameters }) {
  const option = (name, label) =>
    h(Field, { label, name, type: 'checkbox', value: 'true', defaultChecked: parameters[name] === 'true' })
  return h(
    'div',
    { class: 'record-search', role: 'search' },
    h(Field, {
      label: 'Search',
      name: 'text',
      type: 'search',
      maxLength: 256,
      defaultValue: parameters.text ?? '',
      placeholder: 'text in a key, value or header'
    }),
    h(Field, { label: 'Look in', name: 'in', options: SCOPES, defaultValue: parameters.in ?? '' }),
    option('matchCase', 'Match case'),
    option('regex', 'RE2 pattern')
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
