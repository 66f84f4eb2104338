import { h } from './dom.js'

// Renders the Markdown that the manual uses. It creates elements, and never parses HTML.

const BLOCK = /^ *```.*\n[\s\S]*?^ *```$|^#.*|(?:^(?! *```).+\n?)+/gm
const SPAN = /(`[^`]+`|\*\*[\s\S]+?\*\*|\*\w[\w\s-]*\b\*|!?\[[^\]]+\]\([^)]+\))/
const LIST_MARKER = /^(?:-|\d+\.) /m

/** Returns the anchor of a heading, as GitHub derives it. */
const anchorOf = title =>
  title
    .toLowerCase()
    .replace(/[^\w\- ]/g, '')
    .replaceAll(' ', '-')

/** @param urlOf returns the URL for the target of a link, or undefined to show only its text */
export function renderMarkdown(markdown, urlOf) {
  const inline = text => text.split(SPAN).map((part, i) => (i % 2 === 0 ? part : span(part)))

  function span(text) {
    if (text.startsWith('`')) return h('code', null, text.slice(1, -1))
    if (text.startsWith('**')) return h('strong', null, inline(text.slice(2, -2)))
    if (text.startsWith('*')) return h('em', null, text.slice(1, -1))
    if (text.startsWith('!')) return null
    const [label, target] = text.slice(1, -1).split('](')
    const href = urlOf(target)
    return href ? h('a', { href }, inline(label)) : inline(label)
  }

  function table(text) {
    const [head, , ...body] = text.split('\n').map(line => line.split(/(?<!\\)\|/).slice(1, -1))
    const row = (tag, cells) =>
      h(
        'tr',
        null,
        cells.map(cell => h(tag, null, inline(cell.replaceAll('\\|', '|'))))
      )
    return h(
      'div',
      { class: 'scroll', tabIndex: 0 },
      h(
        'table',
        null,
        h('thead', null, row('th', head)),
        h(
          'tbody',
          null,
          body.map(cells => row('td', cells))
        )
      )
    )
  }

  function block(source) {
    const text = source.trim()
    if (text.startsWith('```')) return h('pre', { tabIndex: 0 }, text.split('\n').slice(1, -1).join('\n'))
    if (source.startsWith('    ')) return h('pre', { tabIndex: 0 }, text.replace(/^ {4}/gm, ''))
    if (text.startsWith('|')) return table(text)
    if (text.startsWith('<!--')) return null
    const [, marks, title] = text.match(/^(#+) (.*)/) ?? []
    if (marks) return h(`h${marks.length}`, { id: anchorOf(title), tabIndex: -1 }, inline(title))
    if (text.search(LIST_MARKER) !== 0) return h('p', null, inline(text))
    const items = text
      .split(LIST_MARKER)
      .slice(1)
      .map(item => h('li', null, inline(item)))
    return text.startsWith('-') ? h('ul', null, items) : h('ol', { start: parseInt(text, 10) }, items)
  }

  return markdown.match(BLOCK).map(block)
}
