import { h } from '../ui/dom.js'
import { Field, FormDialog, postAction } from '../ui/form.js'
import { count } from '../ui/numbers.js'
import { ENCODINGS, encode } from './encodings.js'

export function Produce({ topic, ...dialog }) {
  const body = ({ partition, key, keyEncoding, value, valueEncoding, isNull, headers, headersEncoding }) => ({
    topic: topic.name,
    partition: partition === '' ? null : Number(partition),
    key: key === '' && keyEncoding === 'text' ? null : encode('key', keyEncoding, key),
    value: isNull ? null : encode('value', valueEncoding, value),
    headers: headers
      .split('\n')
      .filter(line => line !== '')
      .map(line => {
        const [name, ...rest] = line.split('=')
        return {
          key: name,
          value: rest.length === 0 ? null : encode(`value of header ${name}`, headersEncoding, rest.join('='))
        }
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
    h(EncodedField, { label: 'Key', name: 'key', hint: 'Empty text is a null key.' }),
    h(EncodedField, { label: 'Value', name: 'value', lines: 6 }),
    h(Field, {
      label: 'Null value (a tombstone, which deletes the key in a compacted topic)',
      name: 'isNull',
      type: 'checkbox'
    }),
    h(EncodedField, { label: 'Headers', name: 'headers', lines: 2, hint: 'One name=value pair per line.' })
  )
}

const EncodedField = field =>
  h(
    'div',
    { class: 'data-editor' },
    h(Field, field),
    h(Field, {
      label: 'Encoding',
      'aria-label': `${field.label} encoding`,
      name: `${field.name}Encoding`,
      options: Object.keys(ENCODINGS)
    })
  )
