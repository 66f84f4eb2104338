import { h } from '../ui/dom.js'
import { Field, FormDialog, postAction } from '../ui/form.js'
import { count, parseInteger } from '../ui/numbers.js'

export function Produce({ topic, ...dialog }) {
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
