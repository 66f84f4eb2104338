import { h } from './dom.js'
import { byteRate, bytes, count, rate } from './numbers.js'
import { escapeInvisible } from './text.js'

// Renders the `usage` of a topic, a partition or the cluster. `≥` marks a sum that lacks some of its parts, and `≈` an
// estimate. `UsageGaps` explains both.

const atLeast = (usage, value, format) => (value != null && usage.partial ? `≥ ${format(value)}` : format(value))

export const sizeOf = usage => atLeast(usage, usage?.size, bytes)
export const recordsOf = usage => atLeast(usage, usage?.records, count)

/** Formats one of the rates. Bytes out and requests cannot be estimated. */
export function rateOf(usage, name) {
  const value = usage?.rates?.[name]
  const text = (name.startsWith('bytes') ? byteRate : rate)(value)
  if (value == null) return text
  if (!usage.estimated) return usage.partial ? `≥ ${text}` : text
  if (name.endsWith('In')) return `≈ ${text}`
  return value > 0 ? `≥ ${text}` : '–'
}

const RATE_NAMES = { bytesIn: 'Bytes in', bytesOut: 'Bytes out', recordsIn: 'Records in', requests: 'Requests' }

/** Returns table columns for the given rates of `row.usage`. */
export const rateColumns = (...names) =>
  names.map(name => ({
    name: RATE_NAMES[name],
    cell: row => rateOf(row.usage, name),
    isNumber: true,
    sortKey: name,
    sortBy: row => row.usage?.rates?.[name]
  }))

/** Returns the table columns of tiered storage, or none unless a row is tiered. */
export const remoteColumns = rows =>
  rows.some(row => row.usage.remote != null)
    ? [
        { name: 'Remote size', cell: row => bytes(row.usage.remote?.size), isNumber: true, sortKey: 'remoteSize' },
        { name: 'Upload lag', cell: row => bytes(row.usage.remote?.lag), isNumber: true, sortKey: 'remoteLag' }
      ]
    : []

const LISTED_BROKERS_MAX = 10

export function brokerList(ids) {
  const more = ids.length - LISTED_BROKERS_MAX
  const list = ids.slice(0, LISTED_BROKERS_MAX).join(', ')
  return `${ids.length === 1 ? 'broker' : 'brokers'} ${list}${more > 0 ? ` and ${more} more` : ''}`
}

/** Returns a phrase such as "broker 3: it is down" for each reason why brokers are missing. */
export const missingBrokers = missing =>
  [...new Set(missing.map(each => each.reason))].map(reason => {
    const ids = missing.filter(each => each.reason === reason).map(each => each.broker)
    return `${brokerList(ids)}: ${ids.length === 1 ? 'it' : 'each'} ${escapeInvisible(reason)}`
  })

/** Names the brokers whose figures are missing or estimated. */
export function UsageGaps({ gaps: { missing, estimated, denied = [] } }) {
  const notes = missingBrokers(missing).map(brokers => `Sums (≥) and traffic exclude ${brokers}.`)
  if (denied.length > 0)
    notes.push(
      `Record counts (≥) exclude partitions on ${brokerList(denied)}: grant the brokers' principal Describe on all topics.`
    )
  if (estimated.length > 0)
    notes.push(
      `No traffic is reported by ${brokerList(estimated)}, which may run Apache Kafka. Bytes in and records in are ` +
        'estimated (≈) from log growth while the console is open. Bytes out, requests and remote sizes are missing.'
    )
  return (
    notes.length > 0 &&
    h(
      'ul',
      { class: 'notes', 'aria-label': 'Missing and estimated figures' },
      notes.map(text => h('li', { key: text }, text))
    )
  )
}
