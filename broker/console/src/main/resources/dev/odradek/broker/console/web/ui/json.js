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

/** Pretty-prints valid JSON. The text is only tokenized, so numbers stay exactly as written. */
export function indent(text) {
  let depth = 0
  const line = () => `\n${'  '.repeat(depth)}`
  const tokens = text.match(/"(?:[^"\\]|\\.)*"|[{}[\],:]|[^\s{}[\],:"]+/g) ?? []
  return tokens.reduce((out, token, i) => {
    if (token === '{' || token === '[') {
      depth++
      return out + token + (/[}\]]/.test(tokens[i + 1]) ? '' : line())
    }
    if (token === '}' || token === ']') {
      depth--
      return out + (/[{[]/.test(tokens[i - 1]) ? '' : line()) + token
    }
    if (token === ',') return out + token + line()
    return out + (token === ':' ? ': ' : token)
  }, '')
}
