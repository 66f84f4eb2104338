// JSON without loss of integer precision. Integers too large for a number, such as offsets above 2^53, are BigInts.

export function parseJson(text) {
  return /\d{16}/.test(text) ? JSON.parse(text, reviveBigInt) : JSON.parse(text)
}

function reviveBigInt(_name, value, { source }) {
  return typeof value === 'number' && !Number.isSafeInteger(value) && /^-?\d+$/.test(source) ? BigInt(source) : value
}

export function stringifyJson(value) {
  if (typeof value === 'bigint') return String(value)
  if (Array.isArray(value)) return `[${value.map(stringifyJson).join()}]`
  if (value === null || typeof value !== 'object') return JSON.stringify(value)
  const members = Object.entries(value).filter(([, member]) => member !== undefined)
  return `{${members.map(([name, member]) => `${JSON.stringify(name)}:${stringifyJson(member)}`).join()}}`
}

/** Iterates over the tokens of JSON text, which may end in the middle of a string. */
export const tokenize = text => text.matchAll(/"(?:[^"\\]|\\.?)*"?|[{}[\],:]|[^\s{}[\],:"]+/g)

/** Resolves the escapes that JSON does not require, such as those of non-ASCII characters. */
export const unescapeJson = text =>
  text.replace(/\\(?:u[\dA-Fa-f]{4}|[\\/])/g, sequence => {
    const character = JSON.parse(`"${sequence}"`)
    return character > '~' ? character : JSON.stringify(character).slice(1, -1)
  })

/** Deeper levels are not indented further, because the size of the result would grow with the square of the depth. */
const MAX_INDENTED_DEPTH = 32

/** Pretty-prints JSON. The text is only tokenized, so numbers stay exactly as written. */
export function indent(text) {
  let depth = 0
  const line = () => `\n${'  '.repeat(Math.max(0, Math.min(depth, MAX_INDENTED_DEPTH)))}`
  const opens = token => token === '{' || token === '['
  const closes = token => token === '}' || token === ']'
  const tokens = Array.from(tokenize(text), ([token]) => token)
  return tokens.reduce((out, token, i) => {
    if (opens(token)) {
      depth++
      return out + token + (closes(tokens[i + 1]) ? '' : line())
    }
    if (closes(token)) {
      depth--
      return out + (opens(tokens[i - 1]) ? '' : line()) + token
    }
    if (token === ',') return out + token + line()
    return out + (token === ':' ? ': ' : token)
  }, '')
}
