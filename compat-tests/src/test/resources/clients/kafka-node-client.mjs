// kafka-node, with the commands that OldClient describes.
import { on, once } from 'node:events'
import { createRequire } from 'node:module'
import { callbackify, promisify } from 'node:util'

const require = createRequire(`${process.env.CLIENTS}/`)

// package.json replaces kafka-node's native Snappy module, which needs a C++ build, with one that takes no callbacks.
const snappy = createRequire(require.resolve('kafka-node'))('snappy')
for (const name of ['compress', 'uncompress']) {
  const run = snappy[name]
  snappy[name] = callbackify(async bytes => run(bytes))
}
const { ConsumerGroup, KafkaClient, KeyedMessage, Producer } = require('kafka-node')

const [command, kafkaHost, topic, ...rest] = process.argv.slice(2)
const call = (client, method, ...values) => promisify(client[method]).apply(client, values)

async function produce(codecs, count) {
  const producer = new Producer(new KafkaClient({ kafkaHost }), { requireAcks: -1, ackTimeoutMs: 30_000 })
  await once(producer, 'ready')
  for (const [partition, codec] of codecs.split(',').entries()) {
    const messages = Array.from({ length: Number(count) }, (_, n) => new KeyedMessage(`key-${n}`, `value-${n}`))
    const attributes = ['none', 'gzip', 'snappy'].indexOf(codec)
    const offsets = await call(producer, 'send', [{ topic, partition, messages, attributes }])
    for (const [n, { key, value }] of messages.entries()) {
      console.log(`${partition} ${offsets[topic][partition] + n} ${key} ${value}`)
    }
  }
}

async function consume(partitions, end) {
  const consumer = new ConsumerGroup({ kafkaHost, groupId: topic, fromOffset: 'earliest', autoCommit: false }, topic)
  const finished = new Map()
  for await (const [{ partition, offset, key, value }] of on(consumer, 'message')) {
    if (offset < end) console.log(`${partition} ${offset} ${key} ${value}`)
    if (offset >= end - 1) finished.set(partition, { topic, partition, offset: end, metadata: '' })
    if (finished.size === partitions) break
  }
  await call(consumer, 'sendOffsetCommitRequest', [...finished.values()])
  await call(consumer, 'close', false)
}

await (command === 'produce' ? produce(...rest) : consume(...rest.map(Number)))
process.exit(0)
