// JSON that keeps all digits of integers. Those too large for a number, such as offsets above 2^53, are BigInts.

export function read(text) {
  return /\d{16}/.test(text) ? JSON.parse(text, exact) : JSON.parse(text)
}

function exact(_name, value, { source }) {
  return typeof value === 'number' && !Number.isSafeInteger(value) && /^-?\d+$/.test(source) ? BigInt(source) : value
}

export function write(value) {
  if (typeof value === 'bigint') return String(value)
  if (Array.isArray(value)) return `[${value.map(write).join()}]`
  if (value === null || typeof value !== 'object') return JSON.stringify(value)
  const members = Object.entries(value).filter(([, member]) => member !== undefined)
  return `{${members.map(([name, member]) => `${JSON.stringify(name)}:${write(member)}`).join()}}`
}

/** The text of valid JSON on lines of its own. It is never parsed into values, so numbers stay as they were written. */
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
