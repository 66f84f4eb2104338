// The state of the stub cluster and the API operations on it.

import { maintenance } from './stub-maintenance.mjs'
import { readPage, searchStep } from './stub-records.mjs'
import { registry } from './stub-subjects.mjs'
import { GAPS, history, nodeUsage, sorted, usageOf } from './stub-usage.mjs'

export class ApiError extends Error {
  constructor(status, error, message) {
    super(message)
    this.status = status
    this.error = error
  }
}

export const MARKUP = '<img src=x onerror="document.title=`owned`">'
const RIGHT_TO_LEFT = 'ע\u202Egnp.exe'
const BIG = 9_007_199_254_740_993n
const START_MS = Date.now()

const byName = (a, b) => Number(a > b) - Number(a < b)

/** The offset to which a reset moves a partition. */
function resetTarget(to, { topic, partition, committed, end }) {
  if (to.offsets) return to.offsets[topic][partition]
  if (to.earliest) return 0
  if (to.latest) return end
  return to.offset ?? (to.shift == null ? 5 : committed + to.shift)
}

/** @param fieldOf returns the value of an item for a sort key */
function paginate(items, nameOf, parameters, fieldOf = (item, key) => item[key]) {
  const { search = '', after, limit = 100, sort } = parameters
  const named = items
    .filter(each => nameOf(each).toLowerCase().includes(search.toLowerCase()))
    .sort((a, b) => byName(nameOf(a), nameOf(b)))
  const matches = sorted(named, parameters, fieldOf)
  let from = Number(after ?? 0)
  if (sort == null && after != null) from = matches.findIndex(each => nameOf(each) > after)
  const selected = from < 0 ? [] : matches.slice(from, from + Number(limit))
  const to = from + selected.length
  const next = () => (sort == null ? nameOf(selected.at(-1)) : String(to))
  return { total: matches.length, items: selected, next: from < 0 || to >= matches.length ? null : next() }
}

const setting = (name, value, source, type, documentation) => ({
  name,
  value,
  default: source === 'default',
  source,
  readOnly: false,
  sensitive: type === 'password',
  type,
  documentation
})

const DEFAULTS = {
  topic: [
    setting('cleanup.policy', 'delete', 'default', 'list', 'The cleanup policy: delete, compact, or both.'),
    setting('max.message.bytes', '1048588', 'default', 'int', 'The maximum size of a record batch.'),
    setting('min.insync.replicas', '1', 'default', 'int', 'The minimum ISR size for writes with acks=all.'),
    setting('retention.ms', '604800000', 'default', 'long', 'How long records are retained.')
  ],
  broker: [
    setting('log.cleaner.threads', '1', 'default', 'int', 'The number of log cleaner threads.'),
    { ...setting('node.id', '1', 'properties file', 'int', 'The ID of this node.'), readOnly: true },
    setting('ssl.keystore.password', null, 'properties file', 'password', 'The password of the key store.')
  ],
  group: [setting('consumer.session.timeout.ms', '45000', 'default', 'int', 'The session timeout of group members.')],
  'client-metrics': []
}

function partition(id, records = []) {
  return {
    id,
    leader: 1,
    replicas: [1, 2, 3],
    isr: [1, 2, 3],
    start: 0,
    end: records.length,
    size: records.length * 100,
    records
  }
}

const data = text => (text == null ? null : { text })
const record = (partition, offset, key, value, headers = []) => ({
  partition,
  offset,
  timestamp: START_MS - 60_000 + Number(offset),
  key,
  value,
  headers
})

function initialTopics() {
  const topics = new Map()
  for (let i = 0; i < 10_000; i++) {
    const name = `topic-${String(i).padStart(4, '0')}`
    topics.set(name, {
      name,
      id: `id-${i}`,
      internal: false,
      partitions: Array.from({ length: 10 }, (_, id) => partition(id))
    })
  }
  const orders = [0, 1, 2].map(id =>
    partition(
      id,
      Array.from({ length: 60 }, (_, i) =>
        record(
          id,
          i,
          data(`order-${i}`),
          data(`{"id":9007199254740993,"goods":["spool",${i}],"note":"${'x'.repeat(i)}"}`)
        )
      )
    )
  )
  topics.set('orders', { name: 'orders', id: 'BlYzCZ2hQ6uXeWq0wVt1bA', internal: false, partitions: orders })
  const odd = [
    record(0, 0, data(MARKUP), data(`${MARKUP}\u0000\u001b[31m\nline 2`), [
      { key: MARKUP, value: data(RIGHT_TO_LEFT) }
    ]),
    record(0, 1, data(RIGHT_TO_LEFT), { base64: 'AAH/gEE=' }, [{ key: 'trace', value: { base64: '/w==' } }]),
    record(0, 2, null, null)
  ]
  topics.set('odd', { name: 'odd', id: 'odd', internal: false, partitions: [partition(0, odd)] })
  const far = partition(0, [record(0, BIG, data('far'), data('away'))])
  topics.set('far', { name: 'far', id: 'far', internal: false, partitions: [{ ...far, start: BIG, end: BIG + 1n }] })
  const degraded = [0, 1, 2].map(id => ({
    ...partition(id),
    leader: id === 0 ? -1 : 1,
    isr: id === 2 ? [1, 2, 3] : [1]
  }))
  topics.set('degraded', { name: 'degraded', id: 'degraded', internal: false, partitions: degraded })
  topics.set('__consumer_offsets', {
    name: '__consumer_offsets',
    id: 'offsets',
    internal: true,
    partitions: [partition(0)]
  })
  return topics
}

function initialGroups() {
  const offsets = ends =>
    ends.map((committed, partition) => ({
      topic: 'orders',
      partition,
      committed,
      end: 60,
      lagRecords: 60 - committed,
      lagMs: (60 - committed) * 1000
    }))
  const member = {
    id: `consumer-${MARKUP}`,
    instanceId: null,
    clientId: MARKUP,
    host: '/127.0.0.1',
    assignment: [{ topic: 'orders', partitions: [0, 1, 2] }]
  }
  const groups = [
    {
      id: 'billing',
      type: 'consumer',
      state: 'Empty',
      protocol: 'uniform',
      coordinator: 1,
      members: [],
      offsets: offsets([10, 60, 30])
    },
    {
      id: MARKUP,
      type: 'classic',
      state: 'Stable',
      protocol: 'range',
      coordinator: 2,
      members: [member],
      offsets: offsets([60, 60, 60])
    },
    {
      id: 'wide',
      type: 'classic',
      state: 'Empty',
      protocol: '',
      coordinator: 1,
      members: [],
      offsets: offsets(Array(450).fill(60))
    },
    { id: RIGHT_TO_LEFT, type: 'share', state: 'Empty', protocol: 'simple', coordinator: 3, members: [], offsets: [] }
  ]
  for (let i = 0; i < 5000; i++) {
    groups.push({
      id: `group-${String(i).padStart(4, '0')}`,
      type: 'classic',
      state: 'Empty',
      protocol: '',
      coordinator: 1,
      members: [],
      offsets: []
    })
  }
  return new Map(groups.map(group => [group.id, group]))
}

const totalLag = offsets => ({
  lagRecords: offsets.reduce((sum, each) => sum + each.lagRecords, 0),
  lagMs: offsets.length === 0 ? null : Math.max(...offsets.map(each => each.lagMs))
})

function balancerStatus(drain) {
  const broker = id => ({
    id,
    rack: id === 1 ? MARKUP : `zone-${id}`,
    fenced: id === 4,
    fencedForMs: id === 4 ? 420_000 : null,
    draining: drain.has(id),
    slow: false,
    full: id === 1,
    replicas: 30 * id,
    leaders: 10 * id,
    load:
      id === 4
        ? null
        : {
            sizeBytes: 4e11 / id,
            bytesInPerSecond: 3e6,
            bytesOutPerSecond: 9e6,
            directories: [{ path: '/data/1', capacityBytes: 48e10, usedBytes: 4e11 / id }]
          }
  })
  const move = { topic: 'orders', bytes: 4e9, goal: 'drain', reason: 'Broker 3 is being drained.' }
  return {
    mode: 'heal',
    drain: [...drain],
    bytesPerSecond: 52_428_800,
    controller: 2,
    planAgeMs: 1200,
    runningMoves: 2,
    plannedMoves: 1,
    remainingBytes: 7e9,
    earlyFences: { fences: 2, falseAlarms: 1, longestSilenceMs: 640 },
    problems: [MARKUP],
    obstacles: [{ needsOperator: false, explanation: 'Broker 4 is fenced.' }],
    slowBrokers: [{ id: 1, state: 'recovering', forMs: 95_000, reason: 'Its flushes took 900 ms.' }],
    brokers: [1, 2, 3, 4].map(broker),
    running: [
      { ...move, partition: 0, from: [3, 1], to: [2, 1], copiedBytes: 1e9 },
      { topic: 'odd', partition: 0, from: [1], to: [2], bytes: null, copiedBytes: 0, goal: null, reason: null }
    ],
    planned: [{ ...move, partition: 1, broker: 1, fromDirectory: '/data/1', toDirectory: '/data/2', reason: MARKUP }]
  }
}

const PERMISSIONS = [
  'createTopics',
  'alterCluster',
  'describeCluster',
  'seeAcls',
  'seeUsers',
  'seeMoves',
  'seeQuorum',
  'seeQuotas',
  'seeSchemas',
  'seeConfigs',
  'alterConfigs'
]
const ALL_PERMISSIONS = Object.fromEntries(PERMISSIONS.map(each => [each, true]))

export function cluster() {
  const topics = initialTopics()
  const groups = initialGroups()
  const settings = new Map()
  const users = new Map([['alice', [{ mechanism: 'SCRAM-SHA-512', iterations: 4096 }]]])
  let acls = [
    {
      principal: `User:${MARKUP}`,
      host: '*',
      operation: 'READ',
      permission: 'ALLOW',
      resourceType: 'TOPIC',
      pattern: 'LITERAL',
      name: 'orders'
    }
  ]
  const quotas = new Map()
  const reassignments = new Map()
  const drain = new Set([3])
  const subscriptions = new Map()
  const schemas = registry()

  const lookup = (map, name, kind) =>
    map.get(name) ??
    reject(
      404,
      `UNKNOWN_${kind.toUpperCase()}`,
      `${kind[0].toUpperCase()}${kind.slice(1)} ${name} does not exist, or you are not authorized to describe it`
    )
  const reject = (status, error, message) => {
    throw new ApiError(status, error, message)
  }
  function listGroups(selected, parameters) {
    const rows = selected.map(({ offsets, members, ...group }) => ({
      ...group,
      members: members.length,
      ...totalLag(offsets)
    }))
    return { ...paginate(rows, each => each.id, parameters), missing: [] }
  }

  function items(type, name) {
    const overrides = settings.get(`${type} ${name}`) ?? {}
    const defaults = DEFAULTS[type].map(each =>
      each.name in overrides ? { ...each, value: overrides[each.name], default: false, source: type } : each
    )
    const others = Object.keys(overrides).filter(each => !DEFAULTS[type].some(known => known.name === each))
    return [...defaults, ...others.map(each => setting(each, overrides[each], type, 'string', ''))]
  }

  function selectPartitions({ topic, partition }) {
    const { partitions } = lookup(topics, topic, 'topic')
    if (partition == null) return partitions
    return [
      partitions[partition] ?? reject(404, 'UNKNOWN_TOPIC_OR_PARTITION', `${topic} has no partition ${partition}.`)
    ]
  }

  function produce({ topic, partition, key, value, headers }) {
    const [to] = selectPartitions({ topic, partition })
    const offset = to.end++
    to.records.push({ ...record(to.id, offset, key, value, headers), timestamp: Date.now() })
    return { partition: to.id, offset }
  }

  return {
    get: {
      ...schemas.get,
      ...maintenance.get,
      me: () => ({
        user: null,
        loginNeeded: false,
        clusterId: 'Lq3tQbVyTBKxvyqPpXhUqA',
        nodeId: 1,
        version: '1.2.3',
        commit: '0123456789ab',
        may: ALL_PERMISSIONS
      }),
      overview: () => {
        const disks = [
          { path: '/var/lib/odradek', usedByLogs: 4e11, free: 5e11, total: 1e12, lastScrubAgeMs: 9e7 },
          { path: `/data/${MARKUP}`, usedByLogs: 9e11, free: 2e10, total: 1e12 }
        ]
        return {
          controllerId: 2,
          nodes: [1, 2, 3].map(id => ({
            id,
            host: `kafka-${id}`,
            port: 9092,
            rack: id === 1 ? null : MARKUP,
            roles: ['broker', 'controller'],
            alive: id !== 3,
            leaders: 33_000,
            replicas: 100_000,
            usage: nodeUsage(id, disks)
          })),
          topics: topics.size,
          partitions: 100_000,
          underReplicated: 2,
          offline: 1,
          groups: groups.size,
          disks,
          listeners: [
            { name: 'SASL_SSL', protocol: 'SASL_SSL', interBroker: false, addresses: ['kafka-1:9094', 'kafka-2:9094'] },
            { name: 'INTERNAL', protocol: 'PLAINTEXT', interBroker: true, addresses: ['kafka-1:9092', 'kafka-2:9092'] }
          ],
          usage: usageOf(topics.get('orders').partitions),
          gaps: GAPS,
          history: history()
        }
      },
      topics: parameters => {
        const isUnderReplicated = topic => topic.partitions.some(each => each.isr.length < 3)
        const shown = [...topics.values()].filter(
          each =>
            (parameters.internal === 'true' || !each.internal) &&
            (parameters.troubled !== 'true' || isUnderReplicated(each))
        )
        const result = paginate(
          shown,
          each => each.name,
          parameters,
          (each, key) => usageOf(each.partitions)[key] ?? each[key]
        )
        const items = result.items.map(({ name, internal, partitions }) => ({
          name,
          internal,
          partitions: partitions.length,
          replicationFactor: 3,
          underReplicated: partitions.filter(each => each.isr.length < 3).length,
          offline: partitions.filter(each => each.leader < 0).length,
          size: partitions.reduce((sum, each) => sum + each.size, 0),
          usage: usageOf(partitions),
          cleanupPolicy: 'delete'
        }))
        return { ...result, items, gaps: GAPS }
      },
      topic: ({ name, after = -1, limit = 100 }) => {
        const { partitions, ...topic } = lookup(topics, name, 'topic')
        const selected = partitions.filter(each => each.id > after).slice(0, limit)
        const rest = partitions.some(each => each.id > (selected.at(-1)?.id ?? Infinity))
        return {
          ...topic,
          replicationFactor: 3,
          cleanupPolicy: 'delete',
          usage: usageOf(partitions),
          gaps: GAPS,
          partitions: {
            total: partitions.length,
            items: selected.map(each => ({
              ...each,
              records: undefined,
              underReplicated: each.isr.length < 3,
              usage: usageOf([each]),
              replicaSizes: {}
            })),
            next: rest ? selected.at(-1).id : null
          },
          may: { delete: true, alter: true, read: true, write: true, seeConfigs: true, alterConfigs: true }
        }
      },
      records: parameters => readPage(selectPartitions(parameters), parameters),
      groups: parameters => listGroups([...groups.values()], parameters),
      'topic/groups': parameters =>
        listGroups(
          [...groups.values()].filter(group => group.offsets.some(each => each.topic === parameters.name)),
          parameters
        ),
      group: ({ id }) => ({
        ...lookup(groups, id, 'group'),
        ...totalLag(groups.get(id).offsets),
        may: { reset: true, delete: true, seeConfigs: true, alterConfigs: true }
      }),
      configs: ({ type, name = '' }) => ({ items: items(type, name) }),
      users: parameters =>
        paginate(
          [...users].map(([name, mechanisms]) => ({ name, mechanisms })),
          each => each.name,
          parameters
        ),
      acls: parameters => paginate(acls, each => each.principal, parameters),
      quotas: parameters => paginate([...quotas.values()], each => JSON.stringify(each.entity), parameters),
      moves: parameters => paginate([...reassignments.values()], each => `${each.topic} ${each.partition}`, parameters),
      balancer: () => balancerStatus(drain),
      quorum: () => ({
        leaderId: 2,
        epoch: 7,
        highWatermark: BIG,
        voters: [1, 2, 3].map(id => ({
          id,
          logEndOffset: BIG,
          lag: id === 3 ? 1200 : 0,
          lastCaughtUp: Date.now() - (id === 3 ? 90_000 : 100)
        })),
        observers: []
      }),
      'old-clients': parameters => ({
        ...paginate(
          [MARKUP, 'telegraf'].map((clientId, i) => ({
            clientId,
            user: 'User:alice',
            address: `192.0.2.${i + 1}`,
            requests: ['FETCH v3', 'LIST_OFFSETS v0'],
            lastSeen: Date.now(),
            brokers: [1, 2]
          })),
          each => each.clientId,
          parameters
        ),
        missing: [{ broker: 3, reason: 'runs Apache Kafka or an earlier Odradek' }],
        truncated: [2],
        partial: true
      }),
      'client-metrics/values': parameters =>
        paginate(
          [
            {
              clientId: MARKUP,
              instanceId: 'a',
              host: '127.0.0.1',
              name: RIGHT_TO_LEFT,
              attributes: { topic: MARKUP },
              counter: false,
              value: 0.125
            }
          ],
          each => each.name,
          parameters
        ),
      'client-metrics': parameters => paginate([...subscriptions.values()], each => each.name, parameters)
    },

    post: {
      ...schemas.post,
      ...maintenance.post,
      'topics/create': ({ name, partitions, configs }) => {
        if (topics.has(name)) reject(409, 'TOPIC_ALREADY_EXISTS', `Topic '${name}' already exists.`)
        if (!/^[\w.-]+$/.test(name))
          reject(
            400,
            'INVALID_TOPIC_EXCEPTION',
            `Topic name ${name} contains characters other than letters, digits, '.', '_' and '-'.`
          )
        const count = partitions < 0 ? 1 : partitions
        topics.set(name, {
          name,
          id: `id of ${name}`,
          internal: false,
          partitions: Array.from({ length: count }, (_, id) => partition(id))
        })
        settings.set(`topic ${name}`, configs)
        return {}
      },
      'topics/delete': ({ name }) => {
        lookup(topics, name, 'topic')
        topics.delete(name)
        return {}
      },
      'topics/partitions': ({ name, count }) => {
        const { partitions } = lookup(topics, name, 'topic')
        if (count <= partitions.length)
          reject(400, 'INVALID_PARTITIONS', `Topic ${name} already has ${partitions.length} partitions.`)
        for (let id = partitions.length; id < count; id++) partitions.push(partition(id))
        return {}
      },
      'records/produce': produce,
      'records/search': request => searchStep(selectPartitions(request), request),
      'records/resend': ({ source, ...request }) =>
        produce({ ...selectPartitions(source)[0].records.find(each => each.offset === source.offset), ...request }),
      'groups/reset': ({ id, topics: requestedTopics, to, preview }) => {
        const group = lookup(groups, id, 'group')
        if (group.members.length > 0)
          reject(409, 'UNKNOWN_MEMBER_ID', `Group ${id} has active members; stop them before resetting offsets`)
        const requested = group.offsets.filter(each =>
          requestedTopics.some(
            ({ topic, partitions }) => topic === each.topic && (partitions?.includes(each.partition) ?? true)
          )
        )
        const offsets = requested.map(each => ({
          topic: each.topic,
          partition: each.partition,
          from: each.committed,
          to: resetTarget(to, each)
        }))
        if (!preview) {
          for (const [i, each] of requested.entries()) {
            Object.assign(each, { committed: offsets[i].to, lagRecords: each.end - offsets[i].to })
          }
        }
        return { offsets }
      },
      'groups/delete': ({ id }) => {
        if (lookup(groups, id, 'group').members.length > 0) reject(409, 'NON_EMPTY_GROUP', 'The group is not empty.')
        groups.delete(id)
        return {}
      },
      'configs/alter': ({ type, name, set, delete: deleted }) => {
        if (set['retention.ms'] === 'ever')
          reject(400, 'INVALID_CONFIG', 'Invalid value ever for configuration retention.ms: Not a number of type LONG')
        const overrides = { ...settings.get(`${type} ${name}`), ...set }
        for (const each of deleted) delete overrides[each]
        settings.set(`${type} ${name}`, overrides)
        if (type === 'client-metrics') {
          if (Object.keys(overrides).length === 0) subscriptions.delete(name)
          else
            subscriptions.set(name, {
              name,
              metrics: overrides.metrics ?? '',
              intervalMs: overrides['interval.ms'] ?? '300000',
              match: overrides.match ?? ''
            })
        }
        return {}
      },
      'users/set': ({ name, mechanism, iterations = 4096 }) => {
        const others = (users.get(name) ?? []).filter(each => each.mechanism !== mechanism)
        users.set(name, [...others, { mechanism, iterations }])
        return {}
      },
      'users/delete': ({ name, mechanism }) => {
        const others = lookup(users, name, 'user').filter(each => each.mechanism !== mechanism)
        if (others.length > 0) users.set(name, others)
        else users.delete(name)
        return {}
      },
      'acls/create': acl => {
        acls.push(acl)
        return {}
      },
      'acls/delete': acl => {
        acls = acls.filter(
          each => JSON.stringify(Object.entries(each).sort()) !== JSON.stringify(Object.entries(acl).sort())
        )
        return {}
      },
      'quotas/alter': ({ entity, set, delete: deleted }) => {
        const key = JSON.stringify(entity)
        const values = { ...quotas.get(key)?.values, ...set }
        for (const each of deleted) delete values[each]
        if (Object.keys(values).length > 0) quotas.set(key, { entity, values })
        else quotas.delete(key)
        return {}
      },
      'moves/start': ({ topic, partition, replicas }) => {
        lookup(topics, topic, 'topic')
        reassignments.set(`${topic} ${partition}`, {
          topic,
          partition,
          replicas: [...new Set([...replicas, 1, 2, 3])],
          isr: [1, 2, 3],
          size: 4e9,
          copied: { 4: 1e9 },
          adding: replicas.filter(id => id > 3),
          removing: [1, 2, 3].filter(id => !replicas.includes(id))
        })
        return {}
      },
      'balancer/drain': ({ broker, stop }) => {
        if (stop) drain.delete(broker)
        else drain.add(broker)
        return { broker }
      },
      'moves/cancel': ({ topic, partition }) => {
        reassignments.delete(`${topic} ${partition}`)
        return {}
      }
    }
  }
}
