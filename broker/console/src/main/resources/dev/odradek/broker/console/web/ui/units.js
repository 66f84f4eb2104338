import { byteRate, bytes, duration, parseInteger } from './numbers.js'

const LONG_MAX = 2n ** 63n - 1n

/** The length of each time unit, and the value at which the next larger unit begins. */
const TIME_UNITS = {
  ms: { ms: 1, next: 1000 },
  seconds: { ms: 1000, next: 60 },
  minutes: { ms: 60_000, next: 60 },
  hours: { ms: 3_600_000, next: 24 }
}

/** Matches the settings for which -1 turns a limit off. */
const RETENTION = /^(log\.)?(local\.)?retention\./

/**
 * Returns the value of a setting or quota in a readable unit, such as `7 d` for `retention.ms=604800000`. Returns null
 * if the name gives no unit, or the value is readable as it is.
 */
export function readableValue(name, text) {
  const value = parseInteger(text)
  if (value == null) return null
  if (value === LONG_MAX || (value === -1 && RETENTION.test(name))) return 'no limit'
  const unit = TIME_UNITS[name.match(/\.(ms|seconds|minutes|hours)(\.max)?$/)?.[1]]
  if (unit !== undefined) return value >= unit.next ? duration(Number(value) * unit.ms) : null
  if (value < 1024) return null
  if (/(byte_rate|bytes\.per\.second|throttled\.rate)$/.test(name)) return byteRate(value)
  return /\.bytes(\.|$)|buffer\.size$/.test(name) ? bytes(value) : null
}
