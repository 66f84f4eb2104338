import { h } from './dom.js'

// Control characters, direction marks and other invisible characters. A joiner within an emoji counts as visible.
const UNSEEN =
  /(?<!\p{Extended_Pictographic}[\uFE0F\u{1F3FB}-\u{1F3FF}]?)\u200D|[\p{Cc}\p{Zl}\p{Zp}\p{Cs}\u00AD\u061C\u180E\u200B\u200C\u200E\u200F\u202A-\u202E\u2060-\u206F\uFEFF\uFFF9-\uFFFB\u{E0000}-\u{E007F}]/u
const EACH_UNSEEN = new RegExp(`(${UNSEEN.source})`, 'gu')
const RUNS = new RegExp(`((?:${UNSEEN.source})+)`, 'u')
const RUNS_IN_LINES = new RegExp(`((?:(?![\\n\\t])(?:${UNSEEN.source}))+)`, 'u')

/** Most names: they need no element of their own. */
const SHORT_ASCII_WORD = /^[!-~]{1,64}$/

/** A word that could make its table too wide. To break one anywhere, the browser measures each letter by itself. */
const LONG_WORD = /[^ ]{65}/

const PICTURES = { '\n': '↵', '\t': '⇥' }
const name = character =>
  PICTURES[character] ?? `U+${character.codePointAt(0).toString(16).toUpperCase().padStart(4, '0')}`

/** Whether somebody who sees a text can type it. */
export const canBeTyped = text => text.length <= 100 && text.trim() === text && !UNSEEN.test(text)

/** For titles and labels, which take no elements. */
export const plain = text => String(text).replace(EACH_UNSEEN, name)

/**
 * Untrusted text: never interpreted as markup, with invisible characters shown and its direction isolated. `lines`
 * keeps line breaks and tabs.
 */
export function Typed({ text, lines = false }) {
  const all = String(text)
  if (SHORT_ASCII_WORD.test(all)) return all
  const marked = (piece, i) => (i % 2 === 0 ? piece : h('span', { class: 'unseen' }, Array.from(piece, name).join(' ')))
  return h(
    'bdi',
    { class: LONG_WORD.test(all) ? 'typed long' : 'typed' },
    all.split(lines ? RUNS_IN_LINES : RUNS).map(marked)
  )
}

/** The beginning of a text that `Typed` shows in so many letters, the names of unseen characters included. */
export function beginning(text, lettersMax) {
  let end = lettersMax
  for (const found of text.slice(0, end).matchAll(EACH_UNSEEN)) {
    if (found.index >= end) break
    end = Math.max(found.index, end - name(found[0]).length)
  }
  // Not half of a character.
  return text.slice(0, text.codePointAt(end - 1) > 0xffff ? end - 1 : end)
}
