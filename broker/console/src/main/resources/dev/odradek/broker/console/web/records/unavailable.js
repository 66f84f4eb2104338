import { h } from '../ui/dom.js'
import { pluralize } from '../ui/numbers.js'
import { escapeInvisible } from '../ui/text.js'

const MAX_SHOWN = 5

export const Unordered = () =>
  h('p', { class: 'notes' }, 'A limit or a quota left some partitions unread. Their records come later, out of order.')

/** Lists the partitions whose records are missing, with the reasons. */
export function Unavailable({ partitions }) {
  if (partitions.length === 0) return null
  const line = text => h('li', { class: 'warn' }, text)
  const more = partitions.length - MAX_SHOWN
  return h(
    'div',
    { role: 'status' },
    h(
      'ul',
      { class: 'problems' },
      partitions
        .slice(0, MAX_SHOWN)
        .map(({ partition, message }) => line(`Partition ${partition} is not included. ${escapeInvisible(message)}.`)),
      more > 0 && line(`${pluralize(more, 'more partition')} cannot be read either.`)
    )
  )
}

/**
 * Adds the partitions that a position has no offset for, because they were unavailable or did not exist when the first
 * page was read.
 *
 * @param selected the partition that the user has selected, if any
 */
export function withOmitted(unavailable, position, topic, selected) {
  if (selected != null) return unavailable
  const omitted = Array.from({ length: topic.partitions.total }, (_, partition) => partition)
    .filter(partition => !(partition in position) && !unavailable.some(each => each.partition === partition))
    .map(partition => ({ partition, message: 'It was not available at the start; select Read to try again' }))
  return [...unavailable, ...omitted]
}
