import { h } from './dom.js'
import { escapeInvisible } from './text.js'

const WIDTH = 600
const HEIGHT = 120

/**
 * A chart of a rate over the last few minutes.
 *
 * @param points `{ at, value }` objects, oldest first; the value is null where there is no measurement
 * @param spanMs the time span of the x axis
 * @param format formats a value
 * @param base the factor between units: 1000, or 1024 for bytes
 */
export function Chart({ name, points, spanMs, format, base = 1000 }) {
  const measuredPoints = points.filter(each => each.value != null)
  const last = measuredPoints.at(-1)
  const peak = Math.max(0, ...measuredPoints.map(each => each.value))
  const axisMax = roundUp(peak, base)
  const end = points.at(-1)?.at ?? 0
  const x = at => (WIDTH * (1 - (end - at) / spanMs)).toFixed(1)
  const y = value => (HEIGHT * (1 - value / axisMax)).toFixed(1)
  const segments = segmentsOf(points)
  const line = segment => segment.map(each => `${x(each.at)},${y(each.value)}`).join('L')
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
        'aria-label': escapeInvisible(`${name}: ${now}, peak ${format(peak)}`)
      },
      [0, 0.5, 1].map(part =>
        h('line', { key: part, class: 'grid', x1: 0, x2: WIDTH, y1: HEIGHT * part, y2: HEIGHT * part })
      ),
      segments.map((segment, i) => [
        h('path', {
          key: `area${i}`,
          class: 'area',
          d: `M${x(segment[0].at)},${HEIGHT}L${line(segment)}L${x(segment.at(-1).at)},${HEIGHT}Z`
        }),
        h('path', { key: `line${i}`, class: 'line', d: `M${line(segment)}` })
      ])
    ),
    h(
      'div',
      { class: 'scale', 'aria-hidden': true },
      h('span', null, `${spanMs / 60_000} min ago`),
      h('span', null, `0–${format(axisMax)}`),
      h('span', null, 'now')
    )
  )
}

/** Rounds up to 1, 2 or 5 times a power of ten of the unit, so that the scale rarely changes. */
function roundUp(value, base) {
  if (value <= 1) return 1
  const unit = base ** Math.floor(Math.log(value) / Math.log(base))
  const power = 10 ** Math.floor(Math.log10(value / unit))
  return [1, 2, 5, 10].find(each => each * power * unit >= value) * power * unit
}

/** Splits the points into segments without gaps. */
function segmentsOf(points) {
  const segments = []
  let isOpen = false
  for (const point of points) {
    if (point.value != null) {
      if (!isOpen) segments.push([])
      segments.at(-1).push(point)
    }
    isOpen = point.value != null
  }
  return segments
}
