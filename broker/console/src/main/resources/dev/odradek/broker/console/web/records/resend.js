import { h, useState } from '../ui/dom.js'
import { Field, FormDialog, postAction } from '../ui/form.js'
import { bytes } from '../ui/numbers.js'
import { base64Of } from './data.js'
import { DataEditor, dataOf, draftOf } from './editor.js'
import { ENCODINGS } from './encodings.js'

/** Produces a copy of a record. Only edited parts are sent; the node copies the others from the log. */
export function Resend({ topic, record, formats, ...dialog }) {
  const [drafts] = useState(() => draftsOf(record, formats))
  const [edits, setEdits] = useState({})
  const [target, setTarget] = useState(topic)
  const [typedPartition, setPartition] = useState()
  // The original partition is the wrong one for another topic or key.
  const keepsPartition = target.trim() === topic && (!edits.key || hasSameBytes(edits.key, record.key))
  const partition = typedPartition ?? (keepsPartition ? String(record.partition) : '')
  const edit = part => draft => setEdits({ ...edits, [part]: draft })
  const onConfirm = postAction(
    'records/resend',
    () => ({
      source: { topic, partition: record.partition, offset: record.offset },
      topic: target.trim(),
      partition: partition === '' ? null : Number(partition),
      key: edits.key && dataOf('key', edits.key),
      value: edits.value && dataOf('value', edits.value),
      headers: edits.headers?.map(({ key, value }, i) => ({ key, value: dataOf(`value of header ${i + 1}`, value) }))
    }),
    (request, result) =>
      `Resent the record to partition ${result.partition} of ${request.topic} at offset ${result.offset}.`
  )
  const editor = (label, part, lines) =>
    record[part]?.truncated
      ? h('p', null, `The ${part} (${bytes(record[part].bytes)}) is too large to edit, and is resent unchanged.`)
      : h(DataEditor, { label, lines, draft: edits[part] ?? drafts[part], onChange: edit(part) })
  const hasAllHeaders = !record.omittedHeaders && !record.headers.some(header => header.value?.truncated)
  return h(
    FormDialog,
    { title: 'Resend record', action: 'Resend', onConfirm, ...dialog },
    h(
      'p',
      null,
      'The copy gets the current time and is not transactional. Parts that you do not edit keep their exact bytes.'
    ),
    h(Field, { label: 'Topic', value: target, required: true, onInput: event => setTarget(event.target.value) }),
    h(Field, {
      label: 'Partition',
      type: 'number',
      min: 0,
      placeholder: 'based on the key',
      value: partition,
      onInput: event => setPartition(event.target.value)
    }),
    editor('Key', 'key', 1),
    editor('Value', 'value', 6),
    hasAllHeaders
      ? h(HeadersEditor, { headers: edits.headers ?? drafts.headers, onChange: edit('headers') })
      : h('p', null, 'The headers are too large to edit, and are resent unchanged.')
  )
}

const draftsOf = ({ key, value, headers }, formats) => ({
  key: draftOf(key, formats.key),
  value: draftOf(value, formats.value),
  headers: headers.map(header => ({ key: header.key, value: draftOf(header.value, formats.headers) }))
})

function hasSameBytes({ encoding, input, isNull }, original) {
  const data = isNull ? null : ENCODINGS[encoding].parse(input)
  return (data && base64Of(data)) === (original && base64Of(original))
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
        // An edit would drop the line breaks.
        readOnly: /[\r\n]/.test(header.key),
        onInput: event => change(i, { key: event.target.value })
      }),
      h(
        'button',
        { type: 'button', 'aria-label': `Remove header ${i + 1}`, onClick: () => onChange(headers.toSpliced(i, 1)) },
        'Remove'
      ),
      h(DataEditor, {
        label: `Header ${i + 1} value`,
        draft: header.value,
        lines: 1,
        onChange: value => change(i, { value })
      })
    )
  const add = () => onChange([...headers, { key: '', value: draftOf({ text: '' }) }])
  return [headers.map(editor), h('div', null, h('button', { type: 'button', onClick: add }, 'Add header'))]
}
