import { Live } from '../records/live.js'
import { RecordPage } from '../records/page.js'
import { isSearch, QueryForm } from '../records/query.js'
import { Search } from '../records/search.js'
import { h, useState } from '../ui/dom.js'

export { recordsRequest } from '../records/query.js'

/** The number of partitions whose offsets fit into the URL of a page. A search without a text lists the records of more. */
const MAX_PAGED_PARTITIONS = 100

export function Records({ topic, route }) {
  const { parameters } = route
  const [reloadCount, setReloadCount] = useState(0)
  return h(
    'div',
    { class: 'records' },
    h(QueryForm, { topic, parameters, reload: () => setReloadCount(n => n + 1) }),
    h(viewOf(topic, parameters), { key: reloadCount, topic, parameters })
  )
}

function viewOf(topic, parameters) {
  if (parameters.from === 'live') return Live
  const isWide = parameters.partition == null && topic.partitions.total > MAX_PAGED_PARTITIONS
  return isSearch(parameters) || isWide ? Search : RecordPage
}
