import { h } from './dom.js'

// Control characters, direction marks and other invisible characters. A joiner within an emoji counts as visible.
const INVISIBLE =
  /(?<!\p{Extended_Pictographic}[\uFE0F\u{1F3FB}-\u{1F3FF}]?)\u200D|[\p{Cc}\p{Zl}\p{Zp}\p{Cs}\u00AD\u061C\u180E\u200B\u200C\u200E\u200F\u202A-\u202E\u2060-\u206F\uFEFF\uFFF9-\uFFFB\u{E0000}-\u{E007F}]/u
const INVISIBLE_GLOBAL = new RegExp(`(${INVISIBLE.source})`, 'gu')
const INVISIBLE_RUNS = new RegExp(`((?:${INVISIBLE.source})+)`, 'u')
const INVISIBLE_RUNS_MULTILINE = new RegExp(`((?:(?![\\n\\t])(?:${INVISIBLE.source}))+)`, 'u')

/** Matches most names. These can be rendered without a wrapper element. */
const SHORT_ASCII_WORD = /^[!-~]{1,64}$/

/**
 * Matches a word that could make a table too wide. Only such words may break at any character, because the browser then
 * has to measure each character separately.
 */
const LONG_WORD = /[^ ]{65}/

const SYMBOLS = { '\n': '↵', '\t': '⇥' }
const characterName = character =>
  SYMBOLS[character] ?? `U+${character.codePointAt(0).toString(16).toUpperCase().padStart(4, '0')}`

/** Whether a user can reasonably retype the text as it is displayed. */
export const isTypeable = text => text.length <= 100 && text.trim() === text && !INVISIBLE.test(text)

/** Replaces invisible characters with their names, for titles and labels, which cannot contain elements. */
export const escapeInvisible = text => String(text).replace(INVISIBLE_GLOBAL, characterName)

/**
 * Untrusted text: never interpreted as markup, with invisible characters shown and its direction isolated. `lines`
 * keeps line breaks and tabs.
 */
export function UntrustedText({ text, lines = false }) {
  const string = String(text)
  if (SHORT_ASCII_WORD.test(string)) return string
  const renderPiece = (piece, i) =>
    i % 2 === 0 ? piece : h('span', { class: 'invisible' }, Array.from(piece, characterName).join(' '))
  return h(
    'bdi',
    { class: LONG_WORD.test(string) ? 'untrusted long' : 'untrusted' },
    string.split(lines ? INVISIBLE_RUNS_MULTILINE : INVISIBLE_RUNS).map(renderPiece)
  )
}

/**
 * Returns the prefix of `text` that `UntrustedText` renders in `maxLength` characters, including the names of invisible
 * characters.
 */
export function truncate(text, maxLength) {
  let end = maxLength
  for (const match of text.slice(0, end).matchAll(INVISIBLE_GLOBAL)) {
    if (match.index >= end) break
    end = Math.max(match.index, end - characterName(match[0]).length)
  }
  // Do not split a surrogate pair.
  return text.slice(0, text.codePointAt(end - 1) > 0xffff ? end - 1 : end)
}
