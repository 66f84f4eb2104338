import { byteRate, bytes, duration, parseInteger } from './numbers.js'

const LONG_MAX = 2n ** 63n - 1n
const MS_PER_UNIT = { ms: 1, seconds: 1000, secs: 1000, minutes: 60_000, hours: 3_600_000 }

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
  const unit = MS_PER_UNIT[name.match(/\.(ms|seconds|secs|minutes|hours)(\.max)?$/)?.[1]]
  if (unit !== undefined) return Number(value) * unit >= 1000 ? duration(Number(value) * unit) : null
  if (value < 1024) return null
  if (/(byte_rate|bytes\.per\.second|throttled\.rate)$/.test(name)) return byteRate(value)
  return /\.bytes(\.|$)|buffer\.size$/.test(name) ? bytes(value) : null
}
