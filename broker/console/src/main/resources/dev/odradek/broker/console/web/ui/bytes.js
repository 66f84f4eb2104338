import { h } from './dom.js'
import { indent } from './json.js'
import { bytes, count } from './numbers.js'
import { truncate, UntrustedText } from './text.js'

// Renders record keys, values and headers. Each is `{ text }`, `{ base64 }` or null. The server truncates long ones.

export const FORMATS = [
  ['', 'auto'],
  ['text', 'text'],
  ['json', 'JSON'],
  ['hex', 'hex']
]

const PREVIEW_LENGTH = 90
const MAX_HEX_BYTES = 65_536

/** A one-line preview for a table cell. */
export function DataPreview({ data }) {
  if (data == null) return h('em', null, 'null')
  const text = data.text ?? hex(bytesOf(data).subarray(0, PREVIEW_LENGTH))
  if (text === '') return h('em', null, 'empty')
  const preview = truncate(text, PREVIEW_LENGTH)
  return h('code', { class: 'preview' }, h(UntrustedText, { text: preview }), preview !== text && '…')
}

/** All the data that the server returned, in the given format. */
export function DataDetails({ data, format }) {
  if (data == null) return h('p', null, h('em', null, 'null'))
  const isHex = format === 'hex' || (format === '' && data.text == null)
  const content = isHex
    ? hexDump(bytesOf(data))
    : h(UntrustedText, { text: formatText(textOf(data), format), lines: true })
  return h(
    'div',
    null,
    h('pre', { tabIndex: 0, class: isHex ? 'hex' : undefined }, content),
    data.truncated && h('p', null, `Truncated. The full size is ${bytes(data.bytes)} (${count(data.bytes)} bytes).`)
  )
}

const formatText = (text, format) => (format !== 'text' && isJson(text) ? indent(text) : text)

function isJson(text) {
  if (!/^\s*[[{]/.test(text)) return false
  try {
    JSON.parse(text)
    return true
  } catch {
    return false
  }
}

const textOf = data => data.text ?? new TextDecoder().decode(bytesOf(data))
const bytesOf = data =>
  data.text != null
    ? new TextEncoder().encode(data.text)
    : Uint8Array.from(atob(data.base64), byte => byte.charCodeAt(0))

const hex = array => Array.from(array, byte => byte.toString(16).padStart(2, '0')).join(' ')

/** Returns a hex dump with 16 bytes per line: position, hex bytes and ASCII. */
function hexDump(array) {
  const lines = []
  for (let position = 0; position < Math.min(array.length, MAX_HEX_BYTES); position += 16) {
    const row = [...array.subarray(position, position + 16)]
    const ascii = row.map(byte => (byte >= 32 && byte < 127 ? String.fromCharCode(byte) : '.')).join('')
    lines.push(`${position.toString(16).padStart(6, '0')}  ${hex(row).padEnd(47)}  ${ascii}`)
  }
  return lines.join('\n')
}
