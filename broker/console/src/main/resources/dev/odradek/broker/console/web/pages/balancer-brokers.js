import { h } from '../ui/dom.js'
import { DialogButton, FormDialog, postAction } from '../ui/form.js'
import { byteRate, bytes, count, duration, percent, pluralize } from '../ui/numbers.js'
import { Badge, Healthy } from '../ui/states.js'
import { Table } from '../ui/table.js'
import { UntrustedText } from '../ui/text.js'

const number = (name, value, format) => ({ name, sortBy: value, cell: row => format(value(row)), isNumber: true })

/** The usage of the broker's fullest log directory, as a fraction. */
function fullestDisk({ load }) {
  const known = (load?.directories ?? []).filter(each => each.capacityBytes > 0)
  return known.length === 0 ? null : Math.max(...known.map(each => Number(each.usedBytes) / Number(each.capacityBytes)))
}

export function Brokers({ status, canAlter, reload }) {
  const action = broker =>
    broker.draining
      ? h(StopDrainButton, { id: broker.id, reload })
      : h(DialogButton, { label: 'Drain', name: `Drain broker ${broker.id}` }, onClose =>
          h(DrainDialog, { broker, mode: status.mode, onClose, onSuccess: reload })
        )
  const columns = [
    { name: 'Broker', sortBy: each => each.id, cell: each => each.id },
    status.brokers.some(each => each.rack != null) && {
      name: 'Rack',
      sortBy: each => each.rack,
      cell: each => (each.rack == null ? '–' : h(UntrustedText, { text: each.rack }))
    },
    { name: 'State', cell: broker => h(State, { broker }) },
    number('Replicas', each => each.replicas, count),
    number('Leaders', each => each.leaders, count),
    number('Size', each => each.load?.sizeBytes, bytes),
    number('Fullest disk', fullestDisk, percent),
    number('Written', each => each.load?.bytesInPerSecond, byteRate),
    number('Read', each => each.load?.bytesOutPerSecond, byteRate),
    canAlter && { name: 'Actions', cell: action }
  ]
  return [
    h('h2', { key: 'title' }, 'Brokers'),
    h(Table, {
      key: 'table',
      caption: 'Brokers',
      // The controller keeps the last figures of a fenced broker.
      rows: status.brokers.map(each => (each.fenced ? { ...each, load: null } : each)),
      keyOf: each => each.id,
      columns: columns.filter(Boolean)
    }),
    h(
      'p',
      { key: 'hint', class: 'hint' },
      'These rates are smoothed over minutes, unlike those of the overview. Written includes replication.'
    )
  ]
}

function State({ broker }) {
  const states = [
    broker.fenced && ['bad', broker.fencedForMs == null ? 'fenced' : `fenced for ${duration(broker.fencedForMs)}`],
    broker.draining && (broker.replicas === 0 ? ['good', 'drained'] : ['set', 'draining']),
    broker.slow && ['warn', 'slow'],
    broker.full && ['warn', 'full']
  ].filter(Boolean)
  if (states.length === 0) return h(Healthy, null, 'active')
  return states.map(([kind, text]) => [h(Badge, { kind }, text), ' '])
}

function DrainDialog({ broker, mode, ...dialog }) {
  const onConfirm = postAction(
    'balancer/drain',
    () => ({ broker: broker.id }),
    () => `Added broker ${broker.id} to the drain list.`
  )
  const size = broker.load == null ? '' : ` (${bytes(broker.load.sizeBytes)})`
  return h(
    FormDialog,
    { title: `Drain broker ${broker.id}`, action: 'Drain', onConfirm, ...dialog },
    h(
      'p',
      null,
      `Its leaderships and ${pluralize(broker.replicas, 'replica')}${size} move to other brokers, and it receives no new ones.`
    ),
    mode === 'advise' && h('p', null, 'In advise mode, the moves are only planned.')
  )
}

export function StopDrainButton({ id, showsId, reload }) {
  const name = `Stop draining broker ${id}`
  const onConfirm = postAction(
    'balancer/drain',
    () => ({ broker: id, stop: true }),
    () => `Removed broker ${id} from the drain list.`
  )
  return h(DialogButton, { label: showsId ? name : 'Stop draining', name }, onClose =>
    h(
      FormDialog,
      { title: name, action: 'Stop draining', onConfirm, onClose, onSuccess: reload },
      h('p', null, 'Running moves finish. The broker can then receive replicas again.')
    )
  )
}
