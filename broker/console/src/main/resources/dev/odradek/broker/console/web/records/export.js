import { copyText } from '../ui/copy.js'
import { stringifyJson } from '../ui/json.js'
import { pluralize } from '../ui/numbers.js'
import { save } from '../ui/save.js'
import { get } from '../ui/server.js'
import { base64Of, bytesOf, exactTextOf, isDecoded, scalarOf, showsDecoded } from './data.js'
import { hex } from './scalars.js'

// Copies and downloads records. Each function returns a status message. Keys and values are exported as strings and
// never parsed, so that large numbers keep their digits.

/** The total size of the truncated records that the download of a list reads again in full. */
const MAX_COMPLETED_BYTES = 64 * 1024 * 1024

const partsOf = record => [record.key, record.value, ...record.headers.map(header => header.value)]

const isTruncated = record =>
  record.omittedHeaders > 0 || partsOf(record).some(data => data?.truncated || data?.decoded?.truncated)

const whole = (topic, record) =>
  isTruncated(record) ? get('record', { topic, partition: record.partition, offset: record.offset }) : record

async function allWhole(topic, records) {
  const completed = []
  let remainingBytes = MAX_COMPLETED_BYTES
  for (const record of records) {
    if (isTruncated(record)) remainingBytes -= partsOf(record).reduce((sum, data) => sum + (data?.bytes ?? 0), 0)
    completed.push(remainingBytes >= 0 ? await whole(topic, record) : record)
  }
  return completed
}

/** The node sends long text as Base64. */
function withText(data) {
  const text = data && exactTextOf(data)
  return text == null ? data : { text, ...data, base64: undefined }
}

const toJson = (topic, record) =>
  stringifyJson({
    topic,
    ...record,
    key: withText(record.key),
    value: withText(record.value),
    headers: record.headers.map(header => ({ ...header, value: withText(header.value) }))
  })

const fileName = (topic, { partition, offset }) => `${topic}-${partition}-${offset}`

export async function copyRecord(topic, record) {
  await copy(toJson(topic, await whole(topic, record)))
  return 'Copied the record as JSON.'
}

/** @param part `key` or `value` */
export async function copyData(topic, record, part, format) {
  const data = (await whole(topic, record))[part]
  const text = scalarOf(data, format) ?? (showsDecoded(data, format) ? data.decoded.json : exactTextOf(data))
  if (format === 'hex') await copy(hex(bytesOf(data)))
  else await copy(text ?? base64Of(data))
  return `Copied the ${part}${text == null && format !== 'hex' ? ' as Base64' : ''}.`
}

export async function downloadRecord(topic, record) {
  return save(`${fileName(topic, record)}.json`, `${toJson(topic, await whole(topic, record))}\n`)
}

export async function downloadData(topic, record, part) {
  const data = (await whole(topic, record))[part]
  return save(`${fileName(topic, record)}-${part}.bin`, bytesOf(data)) + (data.truncated ? ' It is truncated.' : '')
}

export async function downloadJson(topic, listed) {
  const records = await allWhole(topic, listed)
  const lines = records.map(record => toJson(topic, record))
  return save(`${topic}-records.json`, `[\n${lines.join(',\n')}\n]\n`) + truncationNote(records)
}

export async function downloadCsv(topic, listed) {
  const records = await allWhole(topic, listed)
  const heading = ['partition', 'offset', 'timestamp', 'key', 'key_format', 'value', 'value_format', 'headers', 'state']
  const lines = [heading, ...records.map(csvRow)].map(row => `${row.map(csvCell).join()}\r\n`)
  // Without the byte order mark, spreadsheets do not read the file as UTF-8.
  return save(`${topic}-records.csv`, `\uFEFF${lines.join('')}`) + truncationNote(records)
}

function truncationNote(records) {
  const truncated = records.filter(isTruncated).length
  return truncated === 0 ? '' : ` It has ${pluralize(truncated, 'truncated record')}, which you can download singly.`
}

function csvRow(record) {
  const { partition, offset, timestamp, key, value, headers, transaction, damaged } = record
  const date = new Date(Number(timestamp))
  const state = [transaction, damaged && 'damaged', isTruncated(record) && 'truncated']
  return [
    partition,
    offset,
    timestamp < 0 ? '' : (date.toJSON() ?? timestamp),
    ...csvData(key),
    ...csvData(value),
    headers.length === 0 ? '' : stringifyJson(headers.map(header => ({ key: header.key, ...withText(header.value) }))),
    state.filter(Boolean).join(' ')
  ]
}

function csvData(data) {
  if (data == null) return ['', 'null']
  if (isDecoded(data)) return [data.decoded.json, data.decoded.format]
  const text = exactTextOf(data)
  return text == null ? [data.base64, 'base64'] : [text, 'text']
}

/**
 * An apostrophe keeps a spreadsheet from evaluating a formula or rounding a number. It is also inserted where a cell
 * would begin if the spreadsheet expects another separator than the comma.
 */
function csvCell(value) {
  const text = String(value)
    .replace(/(^|[;\t\r\n])(?=[ "]*[=+\-@＝＋－＠])/g, "$1'")
    .replace(/^(?= *(?:[\d.,]{16,}|0\d+|[\d.]+e[+-]?\d+) *$)/i, "'")
  return `"${text.replaceAll('"', '""')}"`
}

async function copy(text) {
  if (!(await copyText(text)))
    throw new Error('The browser denied access to the clipboard. Download the record instead.')
}
