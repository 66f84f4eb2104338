import { h } from '../ui/dom.js'
import { DialogButton } from '../ui/form.js'
import { bytes, count, pluralize } from '../ui/numbers.js'
import { escapeInvisible, UntrustedText } from '../ui/text.js'
import { ActionButton } from './action.js'
import { formatData, isDecoded, scalarOf, sizeOf } from './data.js'
import { copyData, copyRecord, downloadData, downloadRecord } from './export.js'
import { Resend } from './resend.js'

export const TRANSACTION_MARKS = {
  aborted: {
    kind: 'bad',
    label: 'aborted',
    meaning:
      'The transaction of this record was aborted. Consumers with isolation.level=read_committed never receive it.'
  },
  open: {
    kind: 'warn',
    label: 'open transaction',
    meaning:
      'The transaction of this record is open. Consumers with isolation.level=read_committed receive it only if it commits.'
  },
  unknown: {
    kind: 'warn',
    label: 'unstable',
    meaning:
      'This transactional record is after the last stable offset, and no commit or abort marker was found near it.'
  }
}

/** Everything about one record, and its actions. */
export function RecordDetails({ topic, record, formats }) {
  const { damaged, transaction, headers, omittedHeaders } = record
  const section = (name, part) => h(Part, { topic, record, format: formats[part], name, part })
  return h(
    'div',
    { class: 'record' },
    transaction && h('p', { class: 'notes' }, TRANSACTION_MARKS[transaction].meaning),
    damaged &&
      h(
        'p',
        { class: 'problem' },
        `The records at offsets ${record.offset} to ${damaged.lastOffset} cannot be read. ${escapeInvisible(damaged.reason)}.`
      ),
    h(
      'div',
      { class: 'record-actions' },
      h(ActionButton, { label: 'Copy record', action: () => copyRecord(topic, record) }),
      h(ActionButton, { label: 'Download record', action: () => downloadRecord(topic, record) }),
      !damaged && h(DialogButton, { label: 'Resend' }, onClose => h(Resend, { topic, record, formats, onClose }))
    ),
    damaged ? record.value && section('Raw batch', 'value') : [section('Key', 'key'), section('Value', 'value')],
    headers.map(header => [
      h('h2', null, 'Header ', h(UntrustedText, { text: header.key })),
      h(DataDetails, { data: header.value, format: formats.headers })
    ]),
    omittedHeaders &&
      h('p', { class: 'hint' }, `Download the record to see ${pluralize(omittedHeaders, 'more header')}.`)
  )
}

/** @param part `key` or `value` */
function Part({ topic, record, format, name, part }) {
  const data = record[part]
  const noun = name.toLowerCase()
  return [
    h(
      'div',
      { class: 'record-part' },
      h('h2', null, name),
      data && [
        h('small', null, describe(data)),
        h(ActionButton, { label: 'Copy', name: `Copy ${noun}`, action: () => copyData(topic, record, part, format) }),
        h(ActionButton, {
          label: 'Download',
          name: `Download ${noun}`,
          action: () => downloadData(topic, record, part)
        })
      ]
    ),
    h(DataDetails, { data, format })
  ]
}

function describe(data) {
  const { format, schemaId } = data.decoded ?? {}
  const schema = [isDecoded(data) && format, schemaId != null && `schema ${schemaId}`]
  return escapeInvisible([bytes(sizeOf(data)), ...schema].filter(Boolean).join(', '))
}

function DataDetails({ data, format }) {
  if (data == null) return h('p', null, h('em', null, 'null'))
  const { text, isHex, isTruncated } = formatData(data, format)
  return h(
    'div',
    null,
    data.decoded?.error &&
      scalarOf(data, format) === undefined &&
      h('p', { class: 'problem' }, `Shown undecoded. ${escapeInvisible(data.decoded.error)}`),
    h('pre', { tabIndex: 0, class: isHex ? 'hex' : undefined }, isHex ? text : h(UntrustedText, { text, lines: true })),
    isTruncated && h('p', { class: 'hint' }, `Truncated. Copies and downloads have all ${count(sizeOf(data))} bytes.`)
  )
}
