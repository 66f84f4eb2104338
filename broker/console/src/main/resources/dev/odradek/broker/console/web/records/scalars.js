// Converts big-endian integers, as Kafka's serializers write them, and binary UUIDs to text. Each function returns
// undefined for bytes of another size.

const digitsOf = array => Array.from(array, byte => byte.toString(16).padStart(2, '0'))

export const hex = array => digitsOf(array).join(' ')

const integer = wrap => array =>
  [1, 2, 4, 8].includes(array.length)
    ? String(wrap(8 * array.length, BigInt(`0x${digitsOf(array).join('')}`)))
    : undefined

export const signedOf = integer(BigInt.asIntN)
export const unsignedOf = integer(BigInt.asUintN)

export const uuidOf = array =>
  array.length === 16
    ? digitsOf(array)
        .join('')
        .replace(/(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-')
    : undefined
