import { h } from '../ui/dom.js'
import { Ask, Field, Opener, sends } from '../ui/form.js'
import { NameLink, Page } from '../ui/layout.js'
import { bytes } from '../ui/numbers.js'
import { List } from '../ui/table.js'
import { plain } from '../ui/text.js'

const ids = text => text.split(/[, ]+/).filter(Boolean).map(Number)

export function Moves({ route, me }) {
  const mayAlter = me.may.alterCluster
  return h(
    Page,
    { title: 'Moves of replicas' },
    h(List, {
      path: 'moves',
      noun: 'move',
      route,
      everyMs: 2000,
      keyOf: move => `${move.partition} ${move.topic}`,
      empty: 'No replica is on its way to another node.',
      columns: reload => [
        { name: 'Topic', cell: move => h(NameLink, { section: 'topics', name: move.topic }) },
        { name: 'Partition', cell: move => move.partition, isNumber: true },
        { name: 'Replicas', cell: move => move.replicas.join(', ') },
        { name: 'Coming', cell: move => move.adding.join(', ') || 'none' },
        { name: 'Going', cell: move => move.removing.join(', ') || 'none' },
        {
          name: 'Copied',
          cell: move =>
            Object.entries(move.copied).map(([node, copied]) => h(Copied, { key: node, move, node, copied }))
        },
        {
          name: 'Change',
          cell: move =>
            mayAlter &&
            h(
              Opener,
              { label: 'Cancel', name: `Cancel the move of ${plain(move.topic)}, partition ${move.partition}` },
              onClose => h(Cancel, { move, onClose, onDone: reload })
            )
        }
      ],
      bar: reload =>
        mayAlter &&
        h(Opener, { label: 'Move a partition', kind: 'main' }, onClose => h(Start, { onClose, onDone: reload }))
    })
  )
}

function Copied({ move, node, copied }) {
  if (move.isr.includes(Number(node))) return h('div', null, `node ${node}: in sync`)
  if (copied == null || move.size == null) return h('div', null, `node ${node}: unknown`)
  return h(
    'label',
    { class: 'copied' },
    h('progress', { value: copied, max: Math.max(1, move.size) }),
    `node ${node}: ${bytes(copied)} of ${bytes(move.size)}`
  )
}

function Start(dialog) {
  const body = ({ topic, partition, replicas }) => ({ topic, partition: Number(partition), replicas: ids(replicas) })
  return h(
    Ask,
    {
      title: 'Move a partition',
      action: 'Move',
      act: sends('moves/start', body, ({ topic, partition }) => `Partition ${partition} of ${topic} is on its way.`),
      ...dialog
    },
    h(Field, { label: 'Topic', name: 'topic', required: true, autofocus: true }),
    h(Field, { label: 'Partition', name: 'partition', type: 'number', min: 0, required: true }),
    h(Field, {
      label: 'Replicas',
      name: 'replicas',
      required: true,
      pattern: '[0-9, ]+',
      placeholder: '2, 3, 1',
      hint: 'Ids of nodes; the first is the preferred leader.'
    })
  )
}

function Cancel({ move, ...dialog }) {
  const { topic, partition } = move
  const act = sends(
    'moves/cancel',
    () => ({ topic, partition }),
    () => `Partition ${partition} of ${topic} stays where it was.`
  )
  return h(
    Ask,
    { title: 'Cancel a move', action: 'Cancel the move', act, ...dialog },
    h('p', null, 'What has been copied is deleted again, and the replicas are those of before.')
  )
}
