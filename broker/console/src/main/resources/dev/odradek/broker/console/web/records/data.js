import { indent, unescapeJson } from '../ui/json.js'
import { hex, signedOf, unsignedOf, uuidOf } from './scalars.js'

// Converts record keys, values and headers. Each is null, `{ text }` or `{ base64 }`, with `decoded` if it has a schema.
// The node truncates long ones, and then adds `truncated` and their size in `bytes`.

export const FORMATS = [
  ['', 'auto'],
  ['text', 'text'],
  ['json', 'JSON'],
  ['hex', 'hex'],
  ['int', 'integer'],
  ['uint', 'unsigned'],
  ['uuid', 'UUID']
]

const SCALARS = new Map([
  ['int', signedOf],
  ['uint', unsignedOf],
  ['uuid', uuidOf]
])

/** Returns the format of each part, given the URL parameters. `as` applies to all parts. */
export const formatsOf = ({ as = '', keyAs = as, valueAs = as, headersAs = as }) => ({
  key: keyAs,
  value: valueAs,
  headers: headersAs
})

/** Returns undefined unless the format is an integer or a UUID, and the data has the size of one. */
export const scalarOf = (data, format) => SCALARS.get(format)?.(bytesOf(data))

export const isDecoded = data => data.decoded?.json != null

/** Whether a format shows the decoded JSON instead of the raw bytes. */
export const showsDecoded = (data, format) => isDecoded(data) && format !== 'text' && format !== 'hex'

export const sizeOf = data => data.bytes ?? bytesOf(data).length

export function bytesOf(data) {
  if (data.text != null) return new TextEncoder().encode(data.text)
  const binary = atob(data.base64)
  const array = new Uint8Array(binary.length)
  for (let i = 0; i < array.length; i++) array[i] = binary.charCodeAt(i)
  return array
}

export const base64Of = data =>
  data.base64 ?? btoa(Array.from(bytesOf(data), byte => String.fromCharCode(byte)).join(''))

/** Returns undefined unless the data is valid UTF-8. */
export function exactTextOf(data) {
  try {
    return data.text ?? new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytesOf(data))
  } catch {
    return undefined
  }
}

/** Returns `{ text, isHex, isTruncated }` for display in one of the FORMATS. */
export function formatData(data, format) {
  if (SCALARS.has(format)) {
    const text = scalarOf(data, format)
    return text === undefined ? formatData(data, '') : { text }
  }
  if (showsDecoded(data, format)) return { text: indent(data.decoded.json), isTruncated: data.decoded.truncated }
  const isTruncated = data.truncated
  const isBinary = data.text == null || data.decoded != null
  if (format === 'hex' || (format === '' && isBinary)) return { text: hexDump(bytesOf(data)), isHex: true, isTruncated }
  const text = data.text ?? new TextDecoder().decode(bytesOf(data))
  return { text: format !== 'text' && isJson(text, isTruncated) ? indent(unescapeJson(text)) : text, isTruncated }
}

/** Whether the text is a JSON object or array. A truncated text only has to begin like one. */
export function isJson(text, isTruncated) {
  if (isTruncated) return /^\s*(\[\s*)*\{\s*"/.test(text)
  if (!/^\s*[[{]/.test(text)) return false
  try {
    JSON.parse(text)
    return true
  } catch {
    return false
  }
}

/** Returns a hex dump with 16 bytes per line: position, hex bytes and ASCII. */
function hexDump(array) {
  const lines = []
  for (let position = 0; position < array.length; position += 16) {
    const row = [...array.subarray(position, position + 16)]
    const ascii = row.map(byte => (byte >= 32 && byte < 127 ? String.fromCharCode(byte) : '.')).join('')
    lines.push(`${position.toString(16).padStart(6, '0')}  ${hex(row).padEnd(47)}  ${ascii}`)
  }
  return lines.join('\n')
}
