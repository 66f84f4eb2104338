// @platformatic/kafka: `produce <bootstrap> <topic> <codec> <folder>`, `consume <bootstrap> <topic> <group> <count>` or
// `logins <topic> <file>`.
import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { pathToFileURL } from 'node:url'
import { batches, Output } from './lines.mjs'

const require = createRequire(`${process.env.CLIENTS}/`)
const {
  Consumer,
  MessagesStreamFallbackModes,
  MessagesStreamModes,
  ProduceAcks,
  Producer,
  stringDeserializers,
  stringSerializers
} = await import(pathToFileURL(require.resolve('@platformatic/kafka')))

const [task, bootstrap, topic, third, fourth] = process.argv.slice(2)
const common = { clientId: 'compat', bootstrapBrokers: [bootstrap], autocreateTopics: true }

async function produce(compression, folder) {
  const producer = new Producer({ ...common, serializers: stringSerializers, idempotent: true })
  let acknowledged = 0
  for (const batch of batches(folder)) {
    await producer.send({
      messages: batch.map(({ partition, value }) => ({ topic, partition, value })),
      acks: ProduceAcks.ALL,
      compression
    })
    acknowledged += batch.length
  }
  await producer.close()
  console.log(`acknowledged ${acknowledged}`)
}

async function consume(groupId, count) {
  const consumer = new Consumer({ ...common, groupId, deserializers: stringDeserializers })
  const output = new Output()
  const next = new Map()
  let left = count
  const stream = await consumer.consume({
    topics: [topic],
    autocommit: false,
    mode: MessagesStreamModes.COMMITTED,
    fallbackMode: MessagesStreamFallbackModes.EARLIEST
  })
  for await (const message of stream) {
    output.print(`${message.partition} ${message.value}`)
    next.set(message.partition, message.offset + 1n)
    if (--left === 0) break
  }
  await consumer.commit({
    offsets: [...next].map(([partition, offset]) => ({ topic, partition, offset, leaderEpoch: -1 }))
  })
  await consumer.close(true)
  output.flush()
}

/** Produces a record with each set of credentials in a file, and prints `acknowledged` or the error for each. */
async function logins(topic, file) {
  for (const login of JSON.parse(readFileSync(file))) {
    console.log(`${login.name}: ${await outcome(topic, login)}`)
  }
}

async function outcome(topic, { bootstrap, ca, own, mechanism, user, password }) {
  const producer = new Producer({
    clientId: 'logins',
    bootstrapBrokers: [bootstrap],
    serializers: stringSerializers,
    tls: { ca: readFileSync(ca), ...(own && { cert: readFileSync(own), key: readFileSync(own) }) },
    sasl: mechanism && { mechanism, username: user, password },
    retries: 0
  })
  try {
    await producer.send({ messages: [{ topic, partition: 0, value: '1' }], acks: ProduceAcks.ALL })
    return 'acknowledged'
  } catch (error) {
    return reasons(error)
  } finally {
    await producer.close(true)
  }
}

/** Joins the messages of an error and its causes, because the client wraps the broker's error several times. */
function reasons(error) {
  return [
    error.serverErrorMessage ?? error.message,
    ...[error.cause, ...(error.errors ?? [])].filter(Boolean).map(reasons)
  ].join(': ')
}

const tasks = {
  produce: () => produce(third, fourth),
  consume: () => consume(third, Number(fourth)),
  logins: () => logins(...process.argv.slice(3))
}
await tasks[task]()
