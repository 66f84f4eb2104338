import { h, useEffect, useLayoutEffect, useRef, useState } from './dom.js'
import { Pager } from './layout.js'
import { count, counted } from './numbers.js'
import { go, to } from './route.js'
import { useServer } from './server.js'
import { Empty, Loaded } from './states.js'

/** About two screens full. A page takes most of its time to lay out its rows. */
const ROWS = 50

/**
 * @param columns each `{ name, cell, isNumber }`, where `cell` makes the content from a row; the first names the row
 * @param keyOf what tells a row from the others
 * @param below makes from a row what is shown under it, if anything
 */
export function Table({ caption, columns, rows, keyOf, below = () => null }) {
  const looks = columns.map((each, i) => ({
    ...(i === 0 && { scope: 'row' }),
    ...(each.isNumber && { class: 'number' })
  }))
  const headings = columns.map((each, i) => h('th', { ...looks[i], scope: 'col' }, each.name))
  function tableRows(row) {
    const key = keyOf(row)
    const details = below(row)
    const cells = columns.map((each, i) => h(i === 0 ? 'th' : 'td', looks[i], each.cell(row)))
    if (!details) return h('tr', { key }, cells)
    return [
      h('tr', { key, class: 'opened' }, cells),
      h(DetailsRow, { key: `below ${key}`, colSpan: columns.length }, details)
    ]
  }
  return h(
    'div',
    { class: 'scroll', role: 'region', 'aria-label': caption, tabIndex: 0 },
    h(
      'table',
      null,
      h('caption', { class: 'for-readers' }, caption),
      h('thead', null, h('tr', null, headings)),
      h('tbody', null, rows.flatMap(tableRows))
    )
  )
}

const DetailsRow = ({ colSpan, children }) =>
  h('tr', null, h('td', { colSpan, class: 'below' }, h('div', null, children)))

/** Rows that are all here already: at first as many as a page of a list has. */
export function LongTable({ rows, noun, ...table }) {
  const STEP = 200
  const [shown, setShown] = useState(ROWS)
  return h(
    'div',
    null,
    h(Table, { ...table, rows: rows.slice(0, shown) }),
    rows.length > shown &&
      h(
        'p',
        { class: 'pager' },
        `${count(shown)} of ${counted(rows.length, noun)}`,
        h('button', { type: 'button', onClick: () => setShown(shown + STEP) }, 'Show more')
      )
  )
}

/** @param value what is searched for now, which comes after what is typed */
export function Search({ label, value, onSearch }) {
  const [text, setText] = useState(value)
  const sent = useRef(value)
  const timer = useRef()
  useLayoutEffect(() => {
    // Another address says so, such as the one before in the browser's history.
    if (value !== sent.current) setText(value)
    sent.current = value
  }, [value])
  // What else was chosen while somebody typed stays.
  const search = useRef()
  search.current = onSearch
  useEffect(() => () => clearTimeout(timer.current), [])
  const typed = event => {
    const wanted = event.target.value
    setText(wanted)
    clearTimeout(timer.current)
    timer.current = setTimeout(() => {
      sent.current = wanted
      search.current(wanted)
    }, 150)
  }
  return h('input', {
    type: 'search',
    class: 'search',
    'aria-label': label,
    placeholder: label,
    value: text,
    onInput: typed,
    maxLength: 249
  })
}

/**
 * A list that the node pages: search and page are part of the address.
 *
 * @param path of the API
 * @param noun what one item is called
 * @param parts of the address of this page
 * @param columns and `bar`, which is beside the search, are made from what asks the node again
 * @param above makes from the answer what is above the table
 */
export function List({
  path,
  noun,
  route,
  parts = route.parts,
  ask = {},
  everyMs = 10_000,
  columns,
  keyOf,
  empty,
  bar = () => null,
  above = () => null
}) {
  const { search = '', after, page = '1' } = route.parameters
  const here = changes => to(parts, { ...route.parameters, ...changes })
  const from = useServer(path, { limit: ROWS, ...ask, search, after }, everyMs)
  // Of what is shown, which may still be the page before.
  const shown = useRef(page)
  if (!from.isBehind) shown.current = page
  return h(
    'div',
    null,
    h(
      'div',
      { class: 'bar' },
      h(Search, {
        label: `Search ${noun}s`,
        value: search,
        onSearch: text => go(here({ search: text, after: null, page: null }), true)
      }),
      bar(from.reload),
      h('span', { class: 'total', role: 'status' }, from.data && counted(from.data.total, noun))
    ),
    h(Loaded, {
      from,
      children: data => [
        above(data),
        data.items.length > 0
          ? h(Table, { key: 'table', caption: `${noun}s`, columns: columns(from.reload), rows: data.items, keyOf })
          : h(Empty, { key: 'empty' }, search ? `No ${noun} has “${search}” in its name.` : empty),
        (after || data.next != null) &&
          h(ListPager, { key: 'pager', here, page: shown.current, after, next: data.next })
      ]
    })
  )
}

/** @param here returns the URL of this list with changed parameters */
const ListPager = ({ here, page, after, next }) =>
  h(
    Pager,
    null,
    after && h('a', { href: here({ after: null, page: null }) }, 'First page'),
    h('span', { role: 'status' }, `Page ${page}`),
    next != null && h('a', { href: here({ after: next, page: Number(page) + 1 }) }, 'Next page')
  )
