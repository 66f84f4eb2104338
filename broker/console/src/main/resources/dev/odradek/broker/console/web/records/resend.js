import { h, useState } from '../ui/dom.js'
import { Field, FormDialog, postAction } from '../ui/form.js'
import { bytes, parseInteger } from '../ui/numbers.js'
import { base64Of, exactTextOf } from './data.js'

const ENCODINGS = ['text', 'Base64', 'null']

/** Produces a copy of a record. Only edited parts are sent; the node copies the others from the log. */
export function Resend({ topic, record, ...dialog }) {
  const [edits, setEdits] = useState({})
  const [partition, setPartition] = useState(String(record.partition))
  const { key, value, headers } = { ...record, ...edits }
  const edit = changes => setEdits({ ...edits, ...changes })
  const onConfirm = postAction(
    'records/resend',
    fields => ({
      source: { topic, partition: record.partition, offset: record.offset },
      topic: fields.topic.trim(),
      partition: parseInteger(partition),
      ...edits
    }),
    (request, result) =>
      `Resent the record to partition ${result.partition} of ${request.topic} at offset ${result.offset}.`
  )
  // The original partition is the wrong one for another topic or key.
  const clearPartition = () => setPartition('')
  const hasAllHeaders = !record.omittedHeaders && !record.headers.some(header => header.value?.truncated)
  return h(
    FormDialog,
    { title: 'Resend record', action: 'Resend', onConfirm, ...dialog },
    h(
      'p',
      null,
      'The copy gets the current time and is not transactional. Parts that you do not edit keep their exact bytes.'
    ),
    h(Field, { label: 'Topic', name: 'topic', defaultValue: topic, required: true, onInput: clearPartition }),
    h(Field, {
      label: 'Partition',
      type: 'number',
      min: 0,
      placeholder: 'based on the key',
      value: partition,
      onInput: event => setPartition(event.target.value)
    }),
    h(DataEditor, {
      label: 'Key',
      data: key,
      lines: 1,
      onChange: data => {
        edit({ key: data })
        clearPartition()
      }
    }),
    h(DataEditor, { label: 'Value', data: value, lines: 6, onChange: data => edit({ value: data }) }),
    hasAllHeaders
      ? h(HeadersEditor, { headers, onChange: changed => edit({ headers: changed }) })
      : h('p', null, 'The headers are too large to edit, and are resent unchanged.')
  )
}

function DataEditor({ label, data, lines, onChange }) {
  const [failure, setFailure] = useState()
  if (data?.truncated)
    return h(
      'p',
      null,
      `The ${label.toLowerCase()} (${bytes(data.bytes)}) is too large to edit, and is resent unchanged.`
    )
  const encoding = encodingOf(data)
  function convert(event) {
    const converted = CONVERSIONS[event.target.value](data ?? { text: '' })
    setFailure(converted === undefined ? 'The bytes are not valid UTF-8.' : undefined)
    if (converted === undefined) event.target.value = encoding
    else onChange(converted)
  }
  return h(
    'div',
    { class: 'data-editor' },
    h(Field, {
      label,
      lines,
      disabled: data == null,
      value: data?.text ?? data?.base64 ?? '',
      hint: failure,
      onInput: ({ target }) => onChange(encoding === 'text' ? { text: target.value } : { base64: target.value.trim() })
    }),
    h(Field, {
      label: 'Encoding',
      'aria-label': `${label} encoding`,
      options: ENCODINGS,
      value: encoding,
      onChange: convert
    })
  )
}

function encodingOf(data) {
  if (data == null) return 'null'
  return data.text == null ? 'Base64' : 'text'
}

/** Each returns undefined if the data cannot be converted. */
const CONVERSIONS = {
  text(data) {
    const text = exactTextOf(data)
    return text === undefined ? undefined : { text }
  },
  Base64: data => ({ base64: base64Of(data) }),
  null: () => null
}

function HeadersEditor({ headers, onChange }) {
  const change = (i, changes) => onChange(headers.with(i, { ...headers[i], ...changes }))
  const editor = (header, i) =>
    h(
      'div',
      { class: 'header-editor' },
      h(Field, {
        label: `Header ${i + 1}`,
        value: header.key,
        onInput: event => change(i, { key: event.target.value })
      }),
      h(
        'button',
        { type: 'button', 'aria-label': `Remove header ${i + 1}`, onClick: () => onChange(headers.toSpliced(i, 1)) },
        'Remove'
      ),
      h(DataEditor, {
        label: `Header ${i + 1} value`,
        data: header.value,
        lines: 1,
        onChange: value => change(i, { value })
      })
    )
  const add = () => onChange([...headers, { key: '', value: { text: '' } }])
  return [headers.map(editor), h('div', null, h('button', { type: 'button', onClick: add }, 'Add header'))]
}
