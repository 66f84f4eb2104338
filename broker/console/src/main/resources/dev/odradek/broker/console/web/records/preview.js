import { h } from '../ui/dom.js'
import { tokenize, unescapeJson } from '../ui/json.js'
import { truncate, UntrustedText } from '../ui/text.js'
import { bytesOf, isDecoded, isJson, scalarOf } from './data.js'
import { hex } from './scalars.js'

const LENGTH = 120
const STRING_LENGTH = 32
const CONTEXT_LENGTH = 14

/**
 * A one-line preview for a table cell.
 *
 * @param highlight `{ text, matchCase }` of a search; the preview then shows the first match
 */
export function DataPreview({ data, format, highlight }) {
  if (data == null) return h('em', null, 'null')
  const scalar = scalarOf(data, format)
  const text = scalar ?? textOf(data)
  if (text === '') return h('em', null, 'empty')
  const match = text != null && highlight && find(text, highlight)
  return h('code', { class: 'preview' }, match ? aroundMatch(text, match) : shorten(scalar ?? summarize(data, text)))
}

function textOf(data) {
  if (isDecoded(data)) return data.decoded.json
  return data.text?.includes('\\') && isJson(data.text, data.truncated) ? unescapeJson(data.text) : data.text
}

function summarize(data, text) {
  if (isDecoded(data)) return summarizeJson(text)
  if (text == null || data.decoded) return hex(bytesOf(data).subarray(0, LENGTH))
  return isJson(text, data.truncated) ? summarizeJson(text) : text
}

function shorten(text) {
  const start = truncate(text, LENGTH)
  return [h(UntrustedText, { text: start }), start !== text && '…']
}

function find(text, highlight) {
  const literal = highlight.text.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&')
  return new RegExp(literal, highlight.matchCase ? 'u' : 'iu').exec(text)
}

function aroundMatch(text, { 0: found, index }) {
  const start = Math.max(0, index - CONTEXT_LENGTH)
  const unindent = part => part.replace(/\r?\n[ \t]*/g, ' ')
  return [
    start > 0 && '…',
    h(UntrustedText, { text: unindent(text.slice(start, index)).toWellFormed() }),
    h('mark', null, h(UntrustedText, { text: found })),
    shorten(unindent(text.slice(index + found.length)))
  ]
}

/**
 * Returns JSON on one line. If it is too long, nested values and long strings are abbreviated, so that more of the
 * top-level fields are visible. The text is only tokenized, so numbers stay exactly as written.
 */
function summarizeJson(text) {
  const whole = oneLine(text, Infinity, Infinity)
  // The fields of an array's objects say more than the array's length.
  return whole.length <= LENGTH ? whole : oneLine(text, whole.startsWith('[') ? 2 : 1, STRING_LENGTH)
}

/** Stops as soon as the line is longer than any preview. */
function oneLine(text, maxDepth, maxStringLength) {
  let line = ''
  let depth = 0
  for (const [token] of tokenize(text)) {
    if (token === '}' || token === ']') depth--
    if (depth <= maxDepth) line = append(line, token, maxStringLength)
    else if (/[{[]$/.test(line)) line += '…'
    if (token === '{' || token === '[') depth++
    if (line.length > 2 * LENGTH) break
  }
  return line
}

function append(line, token, maxStringLength) {
  if (token === ':') return `${line.replace(/(?<=[{ ])"([\w$.-]+)"$/, '$1')}: `
  if (token === ',') return `${line}, `
  const isLongString = token.startsWith('"') && token.length > maxStringLength + 3
  return line + (isLongString ? `${truncate(token, maxStringLength)}…"` : token.slice(0, 2 * LENGTH))
}
