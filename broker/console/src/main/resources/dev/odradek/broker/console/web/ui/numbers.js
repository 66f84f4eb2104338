// Formats numbers, sizes and times for display. An integer is a number, or a BigInt if json.js parsed it as one.

const NONE = '–'
const integerFormat = new Intl.NumberFormat('en-US', { maximumFractionDigits: 0 })
const threeDigitFormat = new Intl.NumberFormat('en-US', { maximumSignificantDigits: 3 })

export const count = n => (n == null ? NONE : integerFormat.format(n))

/** Formats a metric value. Values below 100 keep three significant digits. */
export const formatMetric = n => (n != null && Math.abs(Number(n)) < 100 ? threeDigitFormat.format(n) : count(n))

/** Formats a count with its noun: `1 partition`, `2 partitions`. */
export const pluralize = (n, noun) => `${count(n)} ${noun}${Number(n) === 1 ? '' : 's'}`

export function bytes(n) {
  if (n == null) return NONE
  const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB']
  let value = Number(n)
  let unit = 0
  while (value >= 1000 && unit < units.length - 1) {
    value /= 1024
    unit++
  }
  return `${threeDigitFormat.format(value)} ${units[unit]}`
}

export const byteRate = n => (n == null ? NONE : `${bytes(n)}/s`)

export const rate = n => (n == null ? NONE : `${formatMetric(n)}/s`)

export const percent = fraction => (fraction == null ? NONE : `${Math.round(fraction * 100)}%`)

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

/** Formats a timestamp in the browser's time zone, with milliseconds. */
export function time(ms) {
  if (ms == null || ms < 0) return NONE
  const date = new Date(Number(ms))
  if (Number.isNaN(date.getTime())) return String(ms)
  const pad = (n, digits = 2) => String(n).padStart(digits, '0')
  const day = `${pad(date.getFullYear(), 4)}-${pad(date.getMonth() + 1)}-${pad(date.getDate())}`
  const clock = `${pad(date.getHours())}:${pad(date.getMinutes())}:${pad(date.getSeconds())}`
  return `${day} ${clock}.${pad(date.getMilliseconds(), 3)}`
}

export const plus = (a, b) => toNumberIfSafe(BigInt(a) + BigInt(b))
export const minus = (a, b) => toNumberIfSafe(BigInt(a) - BigInt(b))

const toNumberIfSafe = n => (Number.isSafeInteger(Number(n)) ? Number(n) : n)

/** Parses an integer without losing precision. Returns null if the text is not an integer. */
export function parseInteger(text) {
  const digits = String(text).trim()
  return /^-?\d+$/.test(digits) ? toNumberIfSafe(BigInt(digits)) : null
}

/** Formats an offset without separators, so that it can be copied. */
export const offset = n => (n == null ? '–' : String(n))
