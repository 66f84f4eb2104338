// Numbers, sizes and times as people read them. Whole numbers are numbers, or BigInts where json.js made them so.

const NONE = '–'
const grouped = new Intl.NumberFormat('en-US', { maximumFractionDigits: 0 })
const short = new Intl.NumberFormat('en-US', { maximumSignificantDigits: 3 })

export const count = n => (n == null ? NONE : grouped.format(n))

/** Any number: small ones keep three digits. */
export const measured = n => (n != null && Math.abs(Number(n)) < 100 ? short.format(n) : count(n))

/** `1 partition`, `2 partitions`. */
export const counted = (n, noun) => `${count(n)} ${noun}${Number(n) === 1 ? '' : 's'}`

export function bytes(n) {
  if (n == null) return NONE
  const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB']
  let value = Number(n)
  let unit = 0
  while (value >= 1000 && unit < units.length - 1) {
    value /= 1024
    unit++
  }
  return `${short.format(value)} ${units[unit]}`
}

export function duration(ms) {
  if (ms == null) return NONE
  const value = Number(ms)
  if (value < 1000) return `${Math.round(value)} ms`
  const seconds = Math.floor(value / 1000)
  const parts = [
    [Math.floor(seconds / 86_400), 'd'],
    [Math.floor(seconds / 3600) % 24, 'h'],
    [Math.floor(seconds / 60) % 60, 'min'],
    [seconds % 60, 's']
  ]
  const first = parts.findIndex(([n]) => n > 0)
  return parts
    .slice(first, first + 2)
    .filter(([n]) => n > 0)
    .map(([n, unit]) => `${n} ${unit}`)
    .join(' ')
}

/** The visitor's local time, to the millisecond. */
export function time(ms) {
  if (ms == null || ms < 0) return NONE
  const date = new Date(Number(ms))
  if (Number.isNaN(date.getTime())) return String(ms)
  const pad = (n, digits = 2) => String(n).padStart(digits, '0')
  const day = `${pad(date.getFullYear(), 4)}-${pad(date.getMonth() + 1)}-${pad(date.getDate())}`
  const clock = `${pad(date.getHours())}:${pad(date.getMinutes())}:${pad(date.getSeconds())}`
  return `${day} ${clock}.${pad(date.getMilliseconds(), 3)}`
}

export const plus = (a, b) => small(BigInt(a) + BigInt(b))
export const minus = (a, b) => small(BigInt(a) - BigInt(b))

const small = n => (Number.isSafeInteger(Number(n)) ? Number(n) : n)

/** What somebody typed, with all digits; null when it is no whole number. */
export function whole(text) {
  const digits = String(text).trim()
  return /^-?\d+$/.test(digits) ? small(BigInt(digits)) : null
}

/** An offset, without separators so that it can be copied. */
export const offset = n => (n == null ? '–' : String(n))
