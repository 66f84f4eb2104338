import { h } from './dom.js'
import { plain } from './text.js'

const WIDTH = 600
const HEIGHT = 120

/**
 * A rate over the last minutes.
 *
 * @param points `{ at, value }`, oldest first; a value is null where nothing was measured
 * @param spanMs how much time the width is
 * @param format makes a text from a value
 * @param base what a thousand is: 1024 for bytes
 */
export function Chart({ name, points, spanMs, format, base = 1000 }) {
  const known = points.filter(each => each.value != null)
  const last = known.at(-1)
  const most = Math.max(0, ...known.map(each => each.value))
  const top = roundUp(most, base)
  const end = points.at(-1)?.at ?? 0
  const x = at => (WIDTH * (1 - (end - at) / spanMs)).toFixed(1)
  const y = value => (HEIGHT * (1 - value / top)).toFixed(1)
  const runs = runsOf(points)
  const line = run => run.map(each => `${x(each.at)},${y(each.value)}`).join('L')
  const now = last ? format(last.value) : '–'
  return h(
    'figure',
    { class: 'chart' },
    h('figcaption', null, name, h('strong', null, now)),
    h(
      'svg',
      {
        viewBox: `0 0 ${WIDTH} ${HEIGHT}`,
        preserveAspectRatio: 'none',
        role: 'img',
        'aria-label': plain(`${name}: ${now}, at most ${format(most)}`)
      },
      [0, 0.5, 1].map(part =>
        h('line', { key: part, class: 'grid', x1: 0, x2: WIDTH, y1: HEIGHT * part, y2: HEIGHT * part })
      ),
      runs.map((run, i) => [
        h('path', {
          key: `area${i}`,
          class: 'area',
          d: `M${x(run[0].at)},${HEIGHT}L${line(run)}L${x(run.at(-1).at)},${HEIGHT}Z`
        }),
        h('path', { key: `line${i}`, class: 'line', d: `M${line(run)}` })
      ])
    ),
    h(
      'div',
      { class: 'scale', 'aria-hidden': true },
      h('span', null, `${spanMs / 60_000} min ago`),
      h('span', null, `top: ${format(top)}`),
      h('span', null, 'now')
    )
  )
}

/** 1, 2 or 5 times a power of ten of a unit, so that the scale seldom changes. */
function roundUp(value, base) {
  if (value <= 1) return 1
  const unit = base ** Math.floor(Math.log(value) / Math.log(base))
  const power = 10 ** Math.floor(Math.log10(value / unit))
  return [1, 2, 5, 10].find(each => each * power * unit >= value) * power * unit
}

/** Points without a gap between them. */
function runsOf(points) {
  const runs = []
  let isOpen = false
  for (const point of points) {
    if (point.value != null) {
      if (!isOpen) runs.push([])
      runs.at(-1).push(point)
    }
    isOpen = point.value != null
  }
  return runs
}
