// What the stub of a node knows, and how it changes.

export class Refusal extends Error {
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
function resetTarget(to, { committed, end }) {
  if (to.earliest) return 0
  if (to.latest) return end
  return to.offset ?? (to.shift == null ? 5 : committed + to.shift)
}

function page(items, nameOf, { search = '', after, limit = 100 }) {
  const found = items
    .filter(each => nameOf(each).toLowerCase().includes(search.toLowerCase()))
    .sort((a, b) => byName(nameOf(a), nameOf(b)))
  const from = after == null ? 0 : found.findIndex(each => nameOf(each) > after)
  const some = from < 0 ? [] : found.slice(from, from + Number(limit))
  const isLast = from < 0 || from + some.length >= found.length
  return { total: found.length, items: some, next: isLast ? null : nameOf(some.at(-1)) }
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
    setting('cleanup.policy', 'delete', 'default', 'list', 'What becomes of old segments: delete, compact, or both.'),
    setting('max.message.bytes', '1048588', 'default', 'int', 'The largest record batch that is taken.'),
    setting(
      'min.insync.replicas',
      '1',
      'default',
      'int',
      'How many replicas must have a record before it is acknowledged.'
    ),
    setting('retention.ms', '604800000', 'default', 'long', 'How long records are kept.')
  ],
  broker: [
    setting('log.cleaner.threads', '1', 'default', 'int', 'Threads that compact logs.'),
    { ...setting('node.id', '1', 'properties file', 'int', 'The id of this node.'), readOnly: true },
    setting('ssl.keystore.password', null, 'properties file', 'password', 'The password of the key store.')
  ],
  group: [setting('consumer.session.timeout.ms', '45000', 'default', 'int', 'When a silent member is given up.')],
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

function topicsAtFirst() {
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
  const ill = [0, 1, 2].map(id => ({ ...partition(id), leader: id === 0 ? -1 : 1, isr: id === 2 ? [1, 2, 3] : [1] }))
  topics.set('ill', { name: 'ill', id: 'ill', internal: false, partitions: ill })
  topics.set('__consumer_offsets', {
    name: '__consumer_offsets',
    id: 'offsets',
    internal: true,
    partitions: [partition(0)]
  })
  return topics
}

function groupsAtFirst() {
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

const RIGHTS = [
  'createTopics',
  'alterCluster',
  'describeCluster',
  'seeAcls',
  'seeUsers',
  'seeMoves',
  'seeQuorum',
  'seeQuotas',
  'seeConfigs',
  'alterConfigs'
]
const MAY = Object.fromEntries(RIGHTS.map(each => [each, true]))

export function cluster() {
  const topics = topicsAtFirst()
  const groups = groupsAtFirst()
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
  const moves = new Map()
  const subscriptions = new Map()

  const found = (map, name, what) =>
    map.get(name) ?? refuse(404, `UNKNOWN_${what.toUpperCase()}`, `There is no ${what} ${name}.`)
  const refuse = (status, error, message) => {
    throw new Refusal(status, error, message)
  }
  const lag = (group, name) => group.offsets.reduce((sum, each) => sum + each[name], 0)

  function items(type, name) {
    const own = settings.get(`${type} ${name}`) ?? {}
    const defaults = DEFAULTS[type].map(each =>
      each.name in own ? { ...each, value: own[each.name], default: false, source: type } : each
    )
    const others = Object.keys(own).filter(each => !DEFAULTS[type].some(known => known.name === each))
    return [...defaults, ...others.map(each => setting(each, own[each], type, 'string', ''))]
  }

  function read(partition, from, limit) {
    const at = partition.records.findIndex(each => each.offset >= from)
    return at < 0 ? [] : partition.records.slice(at, at + limit)
  }

  return {
    get: {
      me: () => ({
        user: null,
        loginNeeded: false,
        clusterId: 'Lq3tQbVyTBKxvyqPpXhUqA',
        nodeId: 1,
        version: '0.1.0',
        may: MAY
      }),
      overview: () => {
        const upMs = Date.now() - START_MS
        const rate = 1 + Math.sin(upMs / 5000) / 3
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
            replicas: 100_000
          })),
          topics: topics.size,
          partitions: 100_000,
          underReplicated: 2,
          offline: 1,
          groups: groups.size,
          self: {
            bytesIn: 5e3 * upMs * rate,
            bytesOut: 9e3 * upMs,
            messagesIn: 40 * upMs,
            requests: 3 * upMs,
            connections: 128,
            heapUsed: 7e7,
            processCpuMs: upMs * 0.4,
            uptimeMs: upMs
          },
          disks: [
            { path: '/var/lib/odradek', usedByLogs: 4e11, free: 5e11, total: 1e12 },
            { path: `/data/${MARKUP}`, usedByLogs: 9e11, free: 2e10, total: 1e12 }
          ]
        }
      },
      topics: parameters => {
        const isIll = topic => topic.partitions.some(each => each.isr.length < 3)
        const shown = [...topics.values()].filter(
          each => (parameters.internal === 'true' || !each.internal) && (parameters.troubled !== 'true' || isIll(each))
        )
        const listed = page(shown, each => each.name, parameters)
        const items = listed.items.map(({ name, internal, partitions }) => ({
          name,
          internal,
          partitions: partitions.length,
          replicationFactor: 3,
          underReplicated: partitions.filter(each => each.isr.length < 3).length,
          offline: partitions.filter(each => each.leader < 0).length,
          size: partitions.reduce((sum, each) => sum + each.size, 0),
          cleanupPolicy: 'delete'
        }))
        return { ...listed, items }
      },
      topic: ({ name, after = -1, limit = 100 }) => {
        const { partitions, ...topic } = found(topics, name, 'topic')
        const some = partitions.filter(each => each.id > after).slice(0, limit)
        const rest = partitions.some(each => each.id > (some.at(-1)?.id ?? Infinity))
        return {
          ...topic,
          partitions: {
            total: partitions.length,
            items: some.map(({ records, ...each }) => each),
            next: rest ? some.at(-1).id : null
          },
          may: { delete: true, alter: true, read: true, write: true, seeConfigs: true, alterConfigs: true }
        }
      },
      records: async ({ topic, partition, offset, time, last, from, limit = 100, maxWaitMs = 0 }) => {
        const { partitions } = found(topics, topic, 'topic')
        if (from != null) {
          const places = from.split(',').map(each => each.split(':'))
          const found = () => places.flatMap(([id, at]) => read(partitions[id], BigInt(at), Number(limit)))
          const end = Date.now() + Number(maxWaitMs)
          while (found().length === 0 && Date.now() < end) await new Promise(done => setTimeout(done, 20))
          const next = places.map(([id, at]) => [id, read(partitions[id], BigInt(at), Number(limit)).at(-1)?.offset])
          return {
            records: found(),
            next: Object.fromEntries(
              next.map(([id, seen], i) => [id, seen == null ? BigInt(places[i][1]) : BigInt(seen) + 1n])
            )
          }
        }
        const asked =
          partition == null
            ? partitions
            : [
                partitions[partition] ??
                  refuse(404, 'UNKNOWN_TOPIC_OR_PARTITION', `${topic} has no partition ${partition}.`)
              ]
        const some = asked
          .flatMap(each => {
            if (last != null) return each.records.slice(-last)
            return time == null
              ? read(each, BigInt(offset), Number(limit))
              : each.records.filter(one => one.timestamp >= time)
          })
          .sort((a, b) => a.timestamp - b.timestamp)
        const records = last == null ? some.slice(0, limit) : some.slice(-last)
        if (partition == null) return { records, next: Object.fromEntries(asked.map(each => [each.id, each.end])) }
        const [{ start, end }] = asked
        const seen = records.at(-1)?.offset
        const unread = offset == null ? end : BigInt(offset)
        return { records, nextOffset: seen == null ? unread : BigInt(seen) + 1n, start, end }
      },
      groups: parameters => {
        const listed = page([...groups.values()], each => each.id, parameters)
        const items = listed.items.map(({ offsets, members, ...group }) => ({
          ...group,
          members: members.length,
          lagRecords: lag({ offsets }, 'lagRecords'),
          lagMs: offsets.length === 0 ? null : Math.max(...offsets.map(each => each.lagMs))
        }))
        return { ...listed, items, missing: [] }
      },
      group: ({ id }) => ({
        ...found(groups, id, 'group'),
        may: { reset: true, delete: true, seeConfigs: true, alterConfigs: true }
      }),
      configs: ({ type, name = '' }) => ({ items: items(type, name) }),
      users: parameters =>
        page(
          [...users].map(([name, mechanisms]) => ({ name, mechanisms })),
          each => each.name,
          parameters
        ),
      acls: parameters => page(acls, each => each.principal, parameters),
      quotas: parameters => page([...quotas.values()], each => JSON.stringify(each.entity), parameters),
      moves: parameters => page([...moves.values()], each => `${each.topic} ${each.partition}`, parameters),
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
      'client-metrics/values': parameters =>
        page(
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
      'client-metrics': parameters => page([...subscriptions.values()], each => each.name, parameters)
    },

    post: {
      'topics/create': ({ name, partitions, configs }) => {
        if (topics.has(name)) refuse(409, 'TOPIC_ALREADY_EXISTS', `Topic '${name}' already exists.`)
        if (!/^[\w.-]+$/.test(name))
          refuse(
            400,
            'INVALID_TOPIC_EXCEPTION',
            `The name ${name} has other characters than letters, digits, '.', '_' and '-'.`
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
        found(topics, name, 'topic')
        topics.delete(name)
        return {}
      },
      'topics/partitions': ({ name, count }) => {
        const { partitions } = found(topics, name, 'topic')
        if (count <= partitions.length)
          refuse(400, 'INVALID_PARTITIONS', `${name} has ${partitions.length} partitions already.`)
        for (let id = partitions.length; id < count; id++) partitions.push(partition(id))
        return {}
      },
      'records/produce': ({ topic, partition, key, value, headers }) => {
        const { partitions } = found(topics, topic, 'topic')
        const to = partitions[partition ?? 0]
        const offset = to.end++
        to.records.push({ ...record(to.id, offset, key, value, headers), timestamp: Date.now() })
        return { partition: to.id, offset }
      },
      'groups/reset': ({ id, topics: wanted, to, preview }) => {
        const group = found(groups, id, 'group')
        if (group.members.length > 0) refuse(409, 'UNKNOWN_MEMBER_ID', `Group ${id} has members: stop them first.`)
        const asked = group.offsets.filter(each =>
          wanted.some(({ topic, partitions }) => topic === each.topic && (partitions?.includes(each.partition) ?? true))
        )
        const offsets = asked.map(each => ({
          topic: each.topic,
          partition: each.partition,
          from: each.committed,
          to: resetTarget(to, each)
        }))
        if (!preview) {
          for (const [i, each] of asked.entries()) {
            Object.assign(each, { committed: offsets[i].to, lagRecords: each.end - offsets[i].to })
          }
        }
        return { offsets }
      },
      'groups/delete': ({ id }) => {
        if (found(groups, id, 'group').members.length > 0) refuse(409, 'NON_EMPTY_GROUP', 'The group is not empty.')
        groups.delete(id)
        return {}
      },
      'configs/alter': ({ type, name, set, delete: gone }) => {
        if (set['retention.ms'] === 'ever')
          refuse(400, 'INVALID_CONFIG', 'Invalid value ever for configuration retention.ms: Not a number of type LONG')
        const own = { ...settings.get(`${type} ${name}`), ...set }
        for (const each of gone) delete own[each]
        settings.set(`${type} ${name}`, own)
        if (type === 'client-metrics') {
          if (Object.keys(own).length === 0) subscriptions.delete(name)
          else
            subscriptions.set(name, {
              name,
              metrics: own.metrics ?? '',
              intervalMs: own['interval.ms'] ?? '300000',
              match: own.match ?? ''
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
        const others = found(users, name, 'user').filter(each => each.mechanism !== mechanism)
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
      'quotas/alter': ({ entity, set, delete: gone }) => {
        const key = JSON.stringify(entity)
        const values = { ...quotas.get(key)?.values, ...set }
        for (const each of gone) delete values[each]
        if (Object.keys(values).length > 0) quotas.set(key, { entity, values })
        else quotas.delete(key)
        return {}
      },
      'moves/start': ({ topic, partition, replicas }) => {
        found(topics, topic, 'topic')
        moves.set(`${topic} ${partition}`, {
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
      'moves/cancel': ({ topic, partition }) => {
        moves.delete(`${topic} ${partition}`)
        return {}
      }
    }
  }
}
