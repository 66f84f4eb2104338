// The sizes and traffic of the stub cluster. Broker 2 runs Apache Kafka, and broker 3 is down.

const POINTS = 360

export const GAPS = { missing: [{ broker: 3, reason: 'is down' }], estimated: [2] }

const rates = scale => ({ bytesIn: 5000 * scale, bytesOut: 9000 * scale, recordsIn: 40 * scale, requests: 3 * scale })

/** Returns the usage of a list of partitions. */
export function usageOf(partitions) {
  const records = partitions.reduce((sum, each) => sum + each.records.length, 0)
  return { size: records * 200, records, remote: null, rates: rates(records), partial: true, estimated: true }
}

export function history() {
  const points = Array.from({ length: POINTS }, (_, i) => rates(1000 + 300 * Math.sin(i / 20)))
  const series = Object.keys(points[0]).map(name => [name, points.map(each => each[name])])
  return { stepMs: 10_000, brokers: points.map(() => 2), ...Object.fromEntries(series) }
}

export function nodeUsage(id, disks) {
  if (id === 3) return null
  const usage = { size: 13e11, rates: rates(500), estimated: id === 2, disks }
  return id === 2 ? usage : { ...usage, cpu: 0.4, connections: 128, heapUsed: 7e7, uptimeMs: 9e7 }
}

/** Sorts all items as the node does, if the request has `sort`. `keyOf` returns an item's value for a sort key. */
export function sorted(items, { sort, descending }, keyOf) {
  if (sort == null) return items
  const sign = descending === 'true' ? -1 : 1
  return items
    .map(item => [keyOf(item, sort), item])
    .sort(([a], [b]) => sign * ((a > b) - (a < b)))
    .map(([, item]) => item)
}
