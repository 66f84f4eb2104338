import { h } from './dom.js'
import { indent } from './json.js'
import { bytes, count } from './numbers.js'
import { beginning, Typed } from './text.js'

// Keys, values and headers of records: `{ text }` or `{ base64 }`, cut off where they are long, or null.

export const FORMATS = [
  ['', 'as it is'],
  ['text', 'text'],
  ['json', 'JSON'],
  ['hex', 'hex']
]

const GLANCE_LETTERS = 90
const HEX_MAX = 65_536

/** One line of it, for a table. */
export function Glance({ data }) {
  if (data == null) return h('em', null, 'null')
  const text = data.text ?? hex(bytesOf(data).subarray(0, GLANCE_LETTERS))
  if (text === '') return h('em', null, 'empty')
  const shown = beginning(text, GLANCE_LETTERS)
  return h('code', { class: 'glance' }, h(Typed, { text: shown }), shown !== text && '…')
}

/** All that there is of it. */
export function Data({ data, format }) {
  if (data == null) return h('p', null, h('em', null, 'null'))
  const isHex = format === 'hex' || (format === '' && data.text == null)
  const content = isHex ? dump(bytesOf(data)) : h(Typed, { text: written(textOf(data), format), lines: true })
  return h(
    'div',
    null,
    h('pre', { tabIndex: 0, class: isHex ? 'hex' : undefined }, content),
    data.truncated && h('p', null, `This is the beginning of ${bytes(data.bytes)} (${count(data.bytes)} bytes).`)
  )
}

const written = (text, format) => (format !== 'text' && isJson(text) ? indent(text) : text)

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

const hex = all => Array.from(all, byte => byte.toString(16).padStart(2, '0')).join(' ')

/** Sixteen bytes a line: position, bytes, and those of ASCII. */
function dump(all) {
  const lines = []
  for (let at = 0; at < Math.min(all.length, HEX_MAX); at += 16) {
    const row = [...all.subarray(at, at + 16)]
    const ascii = row.map(byte => (byte >= 32 && byte < 127 ? String.fromCharCode(byte) : '.')).join('')
    lines.push(`${at.toString(16).padStart(6, '0')}  ${hex(row).padEnd(47)}  ${ascii}`)
  }
  return lines.join('\n')
}
