import { parseInteger } from '../ui/numbers.js'
import { base64Of, bytesOf, exactTextOf } from './data.js'
import { hex, signedOf, uuidOf } from './scalars.js'

// The ways to type a key or value. `format` turns data into the content of a field, and `parse` turns that into the
// same bytes again. Each returns undefined if it cannot.

/** A field turns every line ending into a line feed, so the text must have only one kind, and no binary data. */
function text(lineEnding) {
  return {
    format(data) {
      const lines = exactTextOf(data)?.split(lineEnding)
      return lines?.every(line => !/(?!\t)\p{Cc}/u.test(line)) ? lines.join('\n') : undefined
    },
    parse: input => ({ text: input.replaceAll('\n', lineEnding) })
  }
}

function parseHex(input) {
  const digits = input.replace(/\s/g, '')
  if (digits.length % 2 !== 0 || /[^\da-f]/i.test(digits)) return undefined
  return { base64: btoa(digits.replace(/../g, pair => String.fromCharCode(Number.parseInt(pair, 16)))) }
}

function parseBase64(input) {
  try {
    return { base64: btoa(atob(input)) }
  } catch {
    return undefined
  }
}

function integer(bits) {
  return {
    format: data => (8 * bytesOf(data).length === bits ? signedOf(bytesOf(data)) : undefined),
    parse(input) {
      const n = parseInteger(input)
      if (n === null || BigInt.asIntN(bits, BigInt(n)) !== BigInt(n)) return undefined
      const digits = BigInt.asUintN(bits, BigInt(n)).toString(16)
      return parseHex(digits.padStart(bits / 4, '0'))
    }
  }
}

export const ENCODINGS = {
  text: text('\n'),
  'text (CRLF)': text('\r\n'),
  hex: { format: data => hex(bytesOf(data)), parse: parseHex },
  Base64: { format: base64Of, parse: parseBase64 },
  int16: integer(16),
  int32: integer(32),
  int64: integer(64),
  UUID: {
    format: data => uuidOf(bytesOf(data)),
    parse: input => (/^\w{8}(-\w{4}){3}-\w{12}$/.test(input.trim()) ? parseHex(input.replaceAll('-', '')) : undefined)
  }
}

/** @param name the part of the record, for the error that invalid input throws */
export function encode(name, encoding, input) {
  const data = ENCODINGS[encoding].parse(input)
  if (data === undefined) throw new Error(`The ${name} is not valid as ${encoding}.`)
  return data
}
