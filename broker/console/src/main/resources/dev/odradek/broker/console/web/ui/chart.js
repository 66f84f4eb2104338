import { h, useState } from './dom.js'
import { duration } from './numbers.js'

const WIDTH = 600
const HEIGHT = 120

const MINUTE_MS = 60_000

/** The time axis grows with the values, so that a cluster that has just started still gets a readable chart. */
const SPAN_MINUTES_MIN = 2

/**
 * A chart of a rate over time. The caption shows the latest value, or the one under the pointer.
 *
 * @param values one value for each `stepMs`, oldest first
 * @param completeFrom the index of the first value that includes all brokers; the line is dashed before it
 * @param format formats a value
 * @param prefix precedes the value in the caption
 * @param base the factor between units: 1000, or 1024 for bytes
 */
export function Chart({ name, values, stepMs, completeFrom, format, prefix = '', base = 1000 }) {
  const [pointedAgo, setPointedAgo] = useState(0)
  const last = values.length - 1
  const spanMs = MINUTE_MS * Math.max(SPAN_MINUTES_MIN, Math.ceil((last * stepMs) / MINUTE_MS))
  const peak = Math.max(0, ...values)
  const axisMax = roundUp(peak, base)
  const x = i => (WIDTH * (1 - ((last - i) * stepMs) / spanMs)).toFixed(1)
  const y = i => (HEIGHT * (1 - values[i] / axisMax)).toFixed(1)
  const line = (from, to) => Array.from({ length: to - from + 1 }, (_, i) => `${x(from + i)},${y(from + i)}`).join('L')
  const ago = Math.min(pointedAgo, Math.max(0, last))
  const text = i => (i < 0 ? '–' : prefix + format(values[i]))
  const handlePointer = event => {
    const { right, width } = event.currentTarget.getBoundingClientRect()
    setPointedAgo(Math.max(0, Math.round((((right - event.clientX) / width) * spanMs) / stepMs)))
  }
  return h(
    'figure',
    { class: 'chart' },
    h(
      'figcaption',
      null,
      h('span', null, name, ago > 0 && `, ${duration(ago * stepMs)} ago`),
      h('strong', null, text(last - ago))
    ),
    h('div', { class: 'scale', 'aria-hidden': true }, format(axisMax)),
    h(
      'svg',
      {
        viewBox: `0 0 ${WIDTH} ${HEIGHT}`,
        preserveAspectRatio: 'none',
        role: 'img',
        'aria-label': `${name}: ${text(last)}, peak ${format(peak)} in the last ${duration(spanMs)}`,
        onPointerMove: handlePointer,
        onPointerLeave: () => setPointedAgo(0)
      },
      [0, 0.5, 1].map(part =>
        h('line', { key: part, class: 'grid', x1: 0, x2: WIDTH, y1: HEIGHT * part, y2: HEIGHT * part })
      ),
      last >= 0 && h('path', { class: 'area', d: `M${x(0)},${HEIGHT}L${line(0, last)}V${HEIGHT}Z` }),
      completeFrom > 0 && h('path', { class: 'line partial', d: `M${line(0, Math.min(last, completeFrom))}` }),
      completeFrom <= last && h('path', { class: 'line', d: `M${line(completeFrom, last)}` }),
      ago > 0 && h('line', { class: 'cursor', x1: x(last - ago), x2: x(last - ago), y1: 0, y2: HEIGHT })
    ),
    h(
      'div',
      { class: 'scale', 'aria-hidden': true },
      h('span', null, `${duration(spanMs)} ago`),
      h('span', null, 'now')
    )
  )
}

/** Rounds up to 1, 2 or 5 times a power of ten of the unit, so that the scale rarely changes. */
function roundUp(value, base) {
  if (value <= 1) return 1
  const unit = base ** Math.floor(Math.log(value) / Math.log(base))
  const power = 10 ** Math.floor(Math.log10(value / unit))
  const rounded = [1, 2, 5, 10].find(each => each * power * unit >= value) * power
  return (rounded >= 1000 ? base : rounded) * unit
}
