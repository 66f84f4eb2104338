import { BrokerIds } from '../ui/brokers.js'
import { h } from '../ui/dom.js'
import { DialogButton, Field, FormDialog, postAction } from '../ui/form.js'
import { NameLink, Page } from '../ui/layout.js'
import { bytes } from '../ui/numbers.js'
import { List } from '../ui/table.js'
import { escapeInvisible } from '../ui/text.js'
import { Stuck, useBalancerStatus } from './stuck-moves.js'

const parseBrokerIds = text => text.split(/[, ]+/).filter(Boolean).map(Number)

export function Reassignments({ route, me }) {
  const canAlter = me.may.alterCluster
  const balancer = useBalancerStatus(true)
  const stuckForMs = ({ topic, partition }) =>
    balancer?.running.find(move => move.to && move.topic === topic && move.partition === partition)?.stuckForMs
  return h(
    Page,
    { title: 'Partition reassignments' },
    h(List, {
      path: 'moves',
      noun: 'reassignment',
      route,
      refreshMs: 2000,
      keyOf: reassignment => `${reassignment.partition} ${reassignment.topic}`,
      empty: 'No reassignments are in progress.',
      renderHeader: ({ total }) =>
        total > 0 &&
        balancer?.mode === 'off' &&
        h('p', { class: 'hint' }, 'The balancer is off, so a copy that makes no progress is not reported as stuck.'),
      columns: reload => [
        {
          name: 'Topic',
          sortKey: 'topic',
          cell: reassignment => h(NameLink, { section: 'topics', name: reassignment.topic })
        },
        { name: 'Partition', sortKey: 'partition', cell: reassignment => reassignment.partition, isNumber: true },
        { name: 'Replicas', cell: reassignment => h(BrokerIds, { ids: reassignment.replicas }) },
        { name: 'Adding replicas', cell: reassignment => h(BrokerIds, { ids: reassignment.adding }) },
        { name: 'Removing replicas', cell: reassignment => h(BrokerIds, { ids: reassignment.removing }) },
        {
          name: 'Progress',
          cell: reassignment => [
            h(Stuck, { key: 'stuck', forMs: stuckForMs(reassignment), obstacle: reassignment.obstacle }),
            Object.entries(reassignment.copied).map(([node, copied]) =>
              h(Progress, { key: node, reassignment, node, copied })
            )
          ]
        },
        {
          name: 'Actions',
          cell: reassignment =>
            canAlter &&
            h(
              DialogButton,
              {
                label: 'Cancel',
                name: `Cancel reassignment of ${escapeInvisible(reassignment.topic)}, partition ${reassignment.partition}`
              },
              onClose => h(CancelDialog, { reassignment, onClose, onSuccess: reload })
            )
        }
      ],
      toolbar: reload =>
        canAlter &&
        h(DialogButton, { label: 'Reassign partition', kind: 'main' }, onClose =>
          h(StartDialog, { onClose, onSuccess: reload })
        )
    })
  )
}

function Progress({ reassignment, node, copied }) {
  if (reassignment.isr.includes(Number(node))) return h('div', null, `broker ${node}: in sync`)
  if (copied == null || reassignment.size == null) return h('div', null, `broker ${node}: unknown`)
  return h(
    'label',
    { class: 'copied' },
    h('progress', { value: copied, max: Math.max(1, reassignment.size) }),
    `broker ${node}: ${bytes(copied)} of ${bytes(reassignment.size)}`
  )
}

function StartDialog(dialog) {
  const body = ({ topic, partition, replicas }) => ({
    topic,
    partition: Number(partition),
    replicas: parseBrokerIds(replicas)
  })
  return h(
    FormDialog,
    {
      title: 'Reassign partition',
      action: 'Reassign',
      onConfirm: postAction(
        'moves/start',
        body,
        ({ topic, partition }) => `Started reassignment of ${topic}-${partition}.`
      ),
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
      hint: 'Comma-separated broker IDs. The first is the preferred leader.'
    })
  )
}

function CancelDialog({ reassignment, ...dialog }) {
  const { topic, partition } = reassignment
  const onConfirm = postAction(
    'moves/cancel',
    () => ({ topic, partition }),
    () => `Canceled reassignment of ${topic}-${partition}.`
  )
  return h(
    FormDialog,
    { title: 'Cancel reassignment', action: 'Cancel reassignment', onConfirm, ...dialog },
    h('p', null, 'The partition reverts to its original replicas. Data copied to the new replicas is deleted.')
  )
}
