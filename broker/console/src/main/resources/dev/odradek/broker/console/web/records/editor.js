import { h, useState } from '../ui/dom.js'
import { Field } from '../ui/form.js'
import { ENCODINGS, encode } from './encodings.js'

// Edits a key or value as a draft: `{ encoding, input, isNull }`.

const ENCODINGS_BY_FORMAT = new Map([
  ['hex', ['hex']],
  ['int', ['int16', 'int32', 'int64']],
  ['uuid', ['UUID']]
])

/** Uses the first encoding that keeps all bytes, preferring the format in which the data is displayed. */
export function draftOf(data, format) {
  if (data == null) return { encoding: 'text', input: '', isNull: true }
  const candidates = [...(ENCODINGS_BY_FORMAT.get(format) ?? []), ...Object.keys(ENCODINGS)]
  const encoding = candidates.find(each => ENCODINGS[each].format(data) !== undefined)
  return { encoding, input: ENCODINGS[encoding].format(data) }
}

export const dataOf = (name, { encoding, input, isNull }) => (isNull ? null : encode(name, encoding, input))

/** Returns the same bytes in another encoding, or undefined if they do not fit. */
function convert(draft, encoding) {
  if (encoding === 'null') return { ...draft, isNull: true }
  if (draft.input === '' || encoding === draft.encoding) return { encoding, input: draft.input }
  const data = ENCODINGS[draft.encoding].parse(draft.input)
  const input = data && ENCODINGS[encoding].format(data)
  return input === undefined ? undefined : { encoding, input }
}

export function DataEditor({ label, draft, lines, onChange }) {
  const [failure, setFailure] = useState()
  const selected = draft.isNull ? 'null' : draft.encoding
  function handleEncoding({ target }) {
    const converted = convert(draft, target.value)
    setFailure(converted ? undefined : `This cannot be edited as ${target.value}. Clear the field to replace it.`)
    if (converted) onChange(converted)
    else target.value = selected
  }
  return h(
    'div',
    { class: 'data-editor' },
    h(Field, {
      label,
      lines,
      disabled: draft.isNull,
      value: draft.isNull ? '' : draft.input,
      hint: failure,
      onInput: ({ target }) => onChange({ ...draft, input: target.value })
    }),
    h(Field, {
      label: 'Encoding',
      'aria-label': `${label} encoding`,
      options: [...Object.keys(ENCODINGS), 'null'],
      value: selected,
      onChange: handleEncoding
    })
  )
}
