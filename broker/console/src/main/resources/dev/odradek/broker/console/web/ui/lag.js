import { count, duration } from './numbers.js'

/** Formats a total, or its lower bound if the lag of some partitions is unknown. A bound of 0 says nothing. */
export function totalOrBound(total, bound, format) {
  if (total != null) return format(total)
  return bound > 0 ? `≥ ${format(bound)}` : 'unknown'
}

/** The columns with the total lag of a group, for a list that the server sorts. */
export const lagColumns = [
  {
    name: 'Consumer lag',
    cell: group => totalOrBound(group.lagRecords, group.lagRecordsMin, count),
    isNumber: true,
    sortKey: 'lagRecords'
  },
  {
    name: 'Time lag',
    cell: group => totalOrBound(group.lagMs, group.lagMsMin, duration),
    isNumber: true,
    sortKey: 'lagMs'
  }
]
