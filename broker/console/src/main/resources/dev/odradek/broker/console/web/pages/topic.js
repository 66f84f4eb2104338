import { h } from '../ui/dom.js'
import { DialogButton, Field, FormDialog, postAction } from '../ui/form.js'
import { DetailPage } from '../ui/layout.js'
import { bytes, count } from '../ui/numbers.js'
import { ProblemList, reportedProblems } from '../ui/problems.js'
import { navigate, routeUrl } from '../ui/route.js'
import { usePrefetch, useServer } from '../ui/server.js'
import { Settings, settingsRequest } from '../ui/settings.js'
import { Loaded, Summary } from '../ui/states.js'
import { Tabs } from '../ui/tabs.js'
import { escapeInvisible } from '../ui/text.js'
import { rateOf, recordsOf, sizeOf, UsageGaps } from '../ui/usage.js'
import { DeleteRecords } from './delete-records.js'
import { Partitions } from './partitions.js'
import { Records, recordsRequest } from './records.js'
import { ChangeReplicationFactor } from './replication-factor.js'
import { TopicGroups } from './topic-groups.js'
import { TopicMirror } from './topic-mirror.js'
import { TopicTransactions } from './topic-transactions.js'

export function Topic({ route, me }) {
  const [, name, tab = ''] = route.parts
  const { after, sort, descending } = route.parameters
  const result = useServer('topic', tab === '' ? { name, after, sort, descending } : { name, brief: true }, 5000)
  usePrefetch(
    result,
    tab === 'records' ? recordsRequest(name, route.parameters) : tab === 'settings' && settingsRequest('topic', name)
  )
  return h(
    DetailPage,
    { section: 'topics', sectionName: 'Topics', name },
    h(Loaded, { result, children: topic => h(TopicTabs, { topic, name, tab, route, me, reload: result.reload }) })
  )
}

function TopicTabs({ topic, name, tab, route, me, reload }) {
  const { may } = topic
  const pages = { '': ['Partitions', () => h(Details, { topic, route, me, reload })] }
  if (may.read) pages.records = ['Records', () => h(Records, { topic, route })]
  pages.groups = ['Consumer groups', () => h(TopicGroups, { name, route })]
  if (may.read)
    pages.transactions = ['Transactions', () => h(TopicTransactions, { name, route, canAbort: me.may.alterCluster })]
  if (may.seeConfigs)
    pages.settings = ['Settings', () => h(Settings, { type: 'topic', name, canAlter: may.alterConfigs })]
  return h(Tabs, { parts: ['topics', name], tab, pages })
}

function Details({ topic, route, me, reload }) {
  const { name, may, usage } = topic
  const canDelete = may.delete && !topic.internal
  return [
    h(ProblemList, { key: 'problems', problems: reportedProblems(topic.problems) }),
    topic.mirror && h(TopicMirror, { key: 'mirror', ...topic.mirror }),
    h(Summary, {
      key: 'summary',
      entries: [
        ['Records', recordsOf(usage)],
        ['Size on disk', sizeOf(usage)],
        usage.remote && ['Remote size', bytes(usage.remote.size)],
        ['Bytes in', rateOf(usage, 'bytesIn')],
        ['Bytes out', rateOf(usage, 'bytesOut')],
        ['Records in', rateOf(usage, 'recordsIn')],
        ['Partitions', count(topic.partitions.total)],
        ['Replication factor', count(topic.replicationFactor)],
        ['Cleanup policy', topic.cleanupPolicy]
      ]
    }),
    h(UsageGaps, { key: 'gaps', gaps: topic.gaps }),
    h(
      'div',
      { key: 'bar', class: 'bar' },
      h(
        'span',
        { class: 'identifier' },
        topic.internal ? 'Internal topic, ID ' : 'Topic ID ',
        h('code', null, topic.id)
      ),
      may.alter &&
        !topic.internal &&
        h(DialogButton, { label: 'Add partitions' }, onClose =>
          h(AddPartitions, { topic, onClose, onSuccess: reload })
        ),
      me.may.alterCluster &&
        h(DialogButton, { label: 'Change replication factor' }, onClose =>
          h(ChangeReplicationFactor, { topic, onClose, onSuccess: reload })
        ),
      canDelete &&
        h(DialogButton, { label: 'Delete records', kind: 'danger' }, onClose =>
          h(DeleteRecords, { topic, onClose, onSuccess: reload })
        ),
      canDelete && h(DialogButton, { label: 'Delete', kind: 'danger' }, onClose => h(Delete, { name, onClose }))
    ),
    h(Partitions, { key: 'partitions', topic, route })
  ]
}

function AddPartitions({ topic, ...dialog }) {
  const { name, partitions } = topic
  const onConfirm = postAction(
    'topics/partitions',
    ({ count }) => ({ name, count: Number(count) }),
    ({ count }) => `Increased the partition count of ${name} to ${count}.`
  )
  return h(
    FormDialog,
    { title: 'Add partitions', action: 'Add', onConfirm, ...dialog },
    h('p', null, 'Keys may map to different partitions afterward. The partition count cannot be decreased.'),
    h(Field, {
      label: 'Total partitions',
      name: 'count',
      type: 'number',
      min: partitions.total + 1,
      defaultValue: partitions.total + 1,
      required: true,
      autofocus: true
    })
  )
}

function Delete({ name, onClose }) {
  const onConfirm = postAction(
    'topics/delete',
    () => ({ name }),
    () => {
      navigate(routeUrl(['topics']))
      return `Deleted topic ${name}.`
    }
  )
  return h(
    FormDialog,
    { title: `Delete ${escapeInvisible(name)}`, action: 'Delete', confirmText: name, onConfirm, onClose },
    h('p', null, 'This deletes the topic and all its records from every broker. It cannot be undone.')
  )
}
