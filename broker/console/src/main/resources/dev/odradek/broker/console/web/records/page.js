import { h } from '../ui/dom.js'
import { Pager } from '../ui/layout.js'
import { routeUrl } from '../ui/route.js'
import { useServer } from '../ui/server.js'
import { Empty, Loaded } from '../ui/states.js'
import { RecordList } from './list.js'
import { formatOffsets, isNewestFirst, recordsRequest } from './query.js'
import { Unavailable, Unordered, withOmitted } from './unavailable.js'

/** One page of records, with links to its neighbors. */
export function RecordPage({ topic, parameters }) {
  const result = useServer(...recordsRequest(topic.name, parameters))
  return h(Loaded, { result, children: data => h(Content, { topic, parameters, data }) })
}

function Content({ topic, parameters, data }) {
  const { records, start, end, unavailable, next } = data
  const { partition } = parameters
  const isReversed = isNewestFirst(parameters)
  const range = start != null && `Partition ${partition} has start offset ${start} and end offset ${end} (exclusive).`
  return [
    h(Unavailable, { key: 'unavailable', partitions: withOmitted(unavailable, next, topic, partition) }),
    data.unordered && h(Unordered, { key: 'unordered' }),
    h(RecordList, {
      key: 'rows',
      topic: topic.name,
      records: isReversed ? records.toReversed() : records,
      parameters,
      note: range || (records.length > 0 && (isReversed ? 'Newest record first.' : 'Oldest record first.'))
    }),
    records.length === 0 && h(Empty, { key: 'empty' }, 'No records found.'),
    h(Neighbors, { key: 'pager', topic, parameters, data, isReversed })
  ]
}

function Neighbors({ topic, parameters, data, isReversed }) {
  const link = (text, from, offsets) => {
    const position = { from, at: formatOffsets(offsets), order: isReversed ? 'newest' : 'oldest' }
    const href = routeUrl(['topics', topic.name, 'records'], { ...parameters, ...position })
    return h('a', { key: from, href }, text)
  }
  const older = data.hasPrevious && link(isReversed ? 'Older records' : 'Previous records', 'before', data.previous)
  const newer = data.hasNext && link(isReversed ? 'Newer records' : 'Next records', 'places', data.next)
  return (older || newer) && h(Pager, null, isReversed ? [newer, older] : [older, newer])
}
