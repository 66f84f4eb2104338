import { h, useState } from './dom.js'

// A sort order is `{ key, isDescending }`, or undefined for the default order of a list.

const collator = new Intl.Collator('en-US', { numeric: true })

/** Returns the key by which a column sorts, or undefined if it is not sortable. */
export const sortKeyOf = column => column.sortKey ?? (column.sortBy && column.name)

/** Sorts loaded rows by a column's `sortBy`. Unknown values come last in both directions. */
function sortRows(rows, columns, sort) {
  const sortBy = columns.find(each => each.sortBy && sortKeyOf(each) === sort?.key)?.sortBy
  if (!sortBy) return rows
  const sign = sort.isDescending ? -1 : 1
  return rows
    .map(row => [sortBy(row), row])
    .sort(([a], [b]) => (a == null || b == null ? (a == null) - (b == null) : sign * compare(a, b)))
    .map(([, row]) => row)
}

/** Compares two strings, or two numbers of which either may be a BigInt. */
const compare = (a, b) => (typeof a === 'string' ? collator.compare(a, b) : (a > b) - (a < b))

/** Sorts rows that are all loaded. Returns the `rows`, `sort` and `onSort` of a table. */
export function useSortedRows({ rows, columns, initialSort }) {
  const [sort, onSort] = useState(initialSort)
  return { rows: sortRows(rows, columns, sort), sort, onSort }
}

/** A column heading. That of a sortable column is a button, which first puts the largest numbers on top. */
export function Heading({ column, sort, onSort }) {
  const key = sortKeyOf(column)
  const isCurrent = key !== undefined && key === sort?.key
  const handleClick = () => onSort({ key, isDescending: isCurrent ? !sort.isDescending : Boolean(column.isNumber) })
  const direction = sort?.isDescending ? 'descending' : 'ascending'
  return h(
    'th',
    { scope: 'col', class: column.isNumber ? 'number' : undefined, 'aria-sort': isCurrent ? direction : undefined },
    key === undefined ? column.name : h('button', { type: 'button', class: 'sort', onClick: handleClick }, column.name)
  )
}
