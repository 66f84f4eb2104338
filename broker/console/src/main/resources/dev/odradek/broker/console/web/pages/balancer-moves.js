import { BrokerIds } from '../ui/brokers.js'
import { h } from '../ui/dom.js'
import { NameLink } from '../ui/layout.js'
import { bytes, count } from '../ui/numbers.js'
import { Empty } from '../ui/states.js'
import { LongTable } from '../ui/table.js'
import { UntrustedText } from '../ui/text.js'
import { Stuck } from './stuck-moves.js'

export const RunningMoves = ({ status }) =>
  h(Moves, {
    title: 'Running moves',
    moves: status.running,
    total: status.runningMoves,
    empty: 'No moves are running.',
    size: { name: 'Progress', cell: move => [h(Stuck, { forMs: move.stuckForMs }), h(Progress, { move })] }
  })

export const PlannedMoves = ({ status }) =>
  h(Moves, {
    title: 'Planned moves',
    moves: status.planned,
    total: status.plannedMoves,
    empty: 'No moves are planned.',
    size: { name: 'To copy', sortBy: move => move.bytes, cell: move => bytes(move.bytes), isNumber: true }
  })

function Moves({ title, moves, total, empty, size }) {
  const columns = [
    { name: 'Topic', sortBy: move => move.topic, cell: move => h(NameLink, { section: 'topics', name: move.topic }) },
    { name: 'Partition', sortBy: move => move.partition, cell: move => move.partition, isNumber: true },
    { name: 'From', cell: move => h(Place, { move, replicas: move.from, directory: move.fromDirectory }) },
    { name: 'To', cell: move => h(Place, { move, replicas: move.to, directory: move.toDirectory }) },
    size,
    {
      name: 'Reason',
      sortBy: move => move.goal,
      cell: move => h(UntrustedText, { text: move.reason ?? 'Started by an operator or an earlier controller.' })
    }
  ]
  const keyOf = move => `${move.broker} ${move.partition} ${move.topic}`
  return h(
    'section',
    null,
    h('h2', null, title),
    moves.length === 0
      ? h(Empty, null, empty)
      : h(LongTable, { caption: title, noun: 'move', rows: moves, keyOf, columns }),
    total > moves.length &&
      h('p', { class: 'hint' }, `Only the first ${count(moves.length)} of ${count(total)} are listed.`)
  )
}

const Place = ({ move, replicas, directory }) =>
  replicas
    ? h(BrokerIds, { ids: replicas })
    : [h(BrokerIds, { ids: [move.broker] }), ' ', h(UntrustedText, { text: directory })]

const Progress = ({ move }) =>
  move.bytes == null
    ? 'unknown'
    : h(
        'label',
        { class: 'copied' },
        h('progress', { value: Number(move.copiedBytes), max: Math.max(1, Number(move.bytes)) }),
        `${bytes(move.copiedBytes)} of ${bytes(move.bytes)}`
      )
