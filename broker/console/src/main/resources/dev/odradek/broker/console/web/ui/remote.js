import { bytes } from './numbers.js'

/** Returns the table columns of tiered storage, or none unless a row is tiered. */
export const remoteColumns = rows =>
  rows.some(row => row.remote != null)
    ? [
        { name: 'Remote size', cell: row => bytes(row.remote?.size), isNumber: true },
        { name: 'Upload lag', cell: row => bytes(row.remote?.lag), isNumber: true }
      ]
    : []
