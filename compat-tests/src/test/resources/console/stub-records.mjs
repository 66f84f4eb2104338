// The operations of the stub that read and search records.

const parsePosition = text => Object.fromEntries(text.split(',').map(pair => pair.split(':')))
const byTime = (a, b) => a.timestamp - b.timestamp

/** Returns a page of the records of `partitions`, as `GET records` does. */
export async function readPage(partitions, { partition, offset, time, from, before, limit = 100, maxWaitMs = 0 }) {
  const isBackward = from == null && offset == null && time == null
  const position = (from ?? before)?.includes(':') ? parsePosition(from ?? before) : { [partition]: offset }
  const startOf = ({ id, start, end, records }) =>
    BigInt(position[id] ?? (from === 'start' ? start : (records.find(each => each.timestamp >= time)?.offset ?? end)))
  const online = partitions.filter(each => each.leader >= 0)
  const origin = Object.fromEntries(online.map(each => [each.id, startOf(each)]))
  const available = () =>
    online.flatMap(each => each.records.filter(one => isBackward === one.offset < origin[each.id])).sort(byTime)
  const deadline = Date.now() + Number(maxWaitMs)
  while (available().length === 0 && Date.now() < deadline) await new Promise(resolve => setTimeout(resolve, 20))
  const records = isBackward ? available().slice(-limit) : available().slice(0, limit)
  const previous = { ...origin }
  const next = { ...origin }
  for (const each of isBackward ? records.toReversed() : records) {
    if (isBackward) previous[each.partition] = each.offset
    else next[each.partition] = BigInt(each.offset) + 1n
  }
  return {
    records,
    previous,
    next,
    hasPrevious: online.some(each => previous[each.id] > each.start),
    hasNext: online.some(each => next[each.id] < each.end),
    unavailable: unavailable(partitions),
    ...(partition != null && { nextOffset: next[partition], start: partitions[0].start, end: partitions[0].end })
  }
}

/** Searches one partition in each step. The cursor is the number of partitions that are done. */
export function searchStep(partitions, { text = '', cursor = 0 }) {
  const done = Number(cursor) + 1
  const { records } = partitions[done - 1]
  const partsOf = ({ key, value, headers }) => [key?.text, value?.text, ...headers.map(each => each.value?.text)]
  return {
    records: records.filter(each => partsOf(each).some(part => part?.toLowerCase().includes(text.toLowerCase()))),
    cursor: done < partitions.length ? String(done) : null,
    skippedCursor: null,
    unavailable: unavailable([partitions[done - 1]]),
    passedOffsets: records.length,
    remainingOffsets: partitions.slice(done).flatMap(each => each.records).length,
    scannedRecords: records.length,
    scannedBytes: 100 * records.length,
    undecodedRecords: 0,
    throttleMs: 0
  }
}

const unavailable = partitions =>
  partitions
    .filter(each => !(each.leader >= 0))
    .map(({ id }) => ({ partition: id, error: 'LEADER_NOT_AVAILABLE', message: `Partition ${id} has no leader` }))
