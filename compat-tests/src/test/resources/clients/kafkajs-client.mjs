// kafkajs: `produce <bootstrap> <topic> <codec> <folder>`, `consume <bootstrap> <topic> <group> <count>`,
// `copy <bootstrap> <from> <to> <count> <whether to exit in the middle of a transaction>` or `logins <topic> <file>`.
import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { promisify } from 'node:util'
import zlib from 'node:zlib'
import { batches, Output } from './lines.mjs'

const require = createRequire(`${process.env.CLIENTS}/`)
const { CompressionCodecs, CompressionTypes, Kafka, logLevel } = require('kafkajs')
const lz4 = require('lz4-napi')

// kafkajs includes only gzip. The other codecs are registered as its documentation describes.
CompressionCodecs[CompressionTypes.Snappy] = require('kafkajs-snappy')
CompressionCodecs[CompressionTypes.LZ4] = () => ({
  compress: encoder => lz4.compressFrame(encoder.buffer),
  decompress: bytes => lz4.decompressFrame(bytes)
})
CompressionCodecs[CompressionTypes.ZSTD] = () => ({
  compress: encoder => promisify(zlib.zstdCompress)(encoder.buffer),
  decompress: bytes => promisify(zlib.zstdDecompress)(bytes)
})
const codecs = {
  none: CompressionTypes.None,
  gzip: CompressionTypes.GZIP,
  snappy: CompressionTypes.Snappy,
  lz4: CompressionTypes.LZ4,
  zstd: CompressionTypes.ZSTD
}

const [task, bootstrap, topic, third, fourth, fifth] = process.argv.slice(2)
const kafka = new Kafka({ clientId: 'compat', brokers: [bootstrap], logLevel: logLevel.ERROR })

async function produce(codec, folder) {
  const producer = kafka.producer({ idempotent: true, maxInFlightRequests: 1 })
  await producer.connect()
  let acknowledged = 0
  for (const messages of batches(folder)) {
    await producer.send({ topic, messages, acks: -1, compression: codecs[codec] })
    acknowledged += messages.length
  }
  await producer.disconnect()
  console.log(`acknowledged ${acknowledged}`)
}

async function consume(groupId, count) {
  const consumer = kafka.consumer({ groupId, maxWaitTimeInMs: 500 })
  const output = new Output()
  const next = new Map()
  let left = count
  await consumer.connect()
  await consumer.subscribe({ topic, fromBeginning: true })
  await new Promise((resolve, reject) => {
    consumer.on(consumer.events.CRASH, event => reject(event.payload.error))
    consumer
      .run({
        autoCommit: false,
        eachBatch: async ({ batch, heartbeat }) => {
          for (const message of batch.messages) {
            if (left === 0) break
            output.print(`${batch.partition} ${message.value.toString('latin1')}`)
            next.set(batch.partition, BigInt(message.offset) + 1n)
            left--
          }
          await heartbeat()
          if (left === 0) resolve()
        }
      })
      .catch(reject)
  })
  await consumer.commitOffsets(
    [...next].map(([partition, offset]) => ({ topic, partition, offset: offset.toString() }))
  )
  await consumer.disconnect()
  output.flush()
}

/** Copies records in transactions. Each batch is first aborted, then written again and committed. */
async function copy(to, count, killed) {
  const producer = kafka.producer({ transactionalId: to, idempotent: true, maxInFlightRequests: 1 })
  // A rebalance waits for a killed member until its session times out.
  const consumer = kafka.consumer({
    groupId: to,
    sessionTimeout: 6000,
    maxWaitTimeInMs: 500,
    maxBytesPerPartition: 65_536
  })
  let copied = 0

  async function write(batch) {
    const transaction = await producer.transaction()
    const messages = batch.messages.map(({ value }) => ({ partition: batch.partition, value }))
    await transaction.send({ topic: to, messages })
    const offset = (BigInt(batch.lastOffset()) + 1n).toString()
    await transaction.sendOffsets({
      consumerGroupId: to,
      topics: [{ topic, partitions: [{ partition: batch.partition, offset }] }]
    })
    return transaction
  }

  await producer.connect()
  await consumer.connect()
  await consumer.subscribe({ topic, fromBeginning: true })
  await new Promise((resolve, reject) => {
    consumer.on(consumer.events.CRASH, event => reject(event.payload.error))
    consumer
      .run({
        autoCommit: false,
        eachBatch: async ({ batch, heartbeat }) => {
          if (copied >= count && !killed) return resolve()
          const first = await write(batch)
          if (copied >= count) {
            console.log(copied)
            process.exit()
          }
          await first.abort()
          const again = await write(batch)
          await again.commit()
          copied += batch.messages.length
          await heartbeat()
          if (copied >= count && !killed) resolve()
        }
      })
      .catch(reject)
  })
  await consumer.disconnect()
  await producer.disconnect()
  console.log(copied)
}

/** Produces a record with each set of credentials in a file, and prints `acknowledged` or the error for each. */
async function logins(topic, file) {
  for (const login of JSON.parse(readFileSync(file))) {
    console.log(`${login.name}: ${await outcome(topic, login)}`)
  }
}

async function outcome(topic, { bootstrap, ca, own, mechanism, user, password }) {
  const producer = new Kafka({
    clientId: 'logins',
    brokers: [bootstrap],
    ssl: { ca: readFileSync(ca), ...(own && { cert: readFileSync(own), key: readFileSync(own) }) },
    sasl: mechanism && { mechanism: mechanism.toLowerCase(), username: user, password },
    retry: { retries: 1 },
    logLevel: logLevel.NOTHING
  }).producer()
  try {
    await producer.connect()
    await producer.send({ topic, messages: [{ value: '1' }], acks: -1 })
    return 'acknowledged'
  } catch (error) {
    return `${error.name}: ${error.message.trim()}`
  } finally {
    await producer.disconnect()
  }
}

const tasks = {
  produce: () => produce(third, fourth),
  consume: () => consume(third, Number(fourth)),
  copy: () => copy(third, Number(fourth), fifth === 'true'),
  logins: () => logins(...process.argv.slice(3))
}
await tasks[task]()
