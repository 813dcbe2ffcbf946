// `brokerbench slice` into a bundle and into the local cluster, beside a bare consumer on librdkafka, and with masking.
import { execFile } from 'node:child_process'
import { createHash } from 'node:crypto'
import { rmSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import zstd from '@toondepauw/node-zstd'
import { connectProducer, createKafkajs, createTopics, measureConsume } from './load.mjs'

const recordsPerSend = 1_500
const printUsage = 'data:text/javascript,process.on("exit",()=>console.error(JSON.stringify(process.resourceUsage())))'

let seed = 1
const random = below => Math.floor(((seed = (seed * 48_271) % 2_147_483_647) / 2_147_483_647) * below)

export const prepare = run => run.startCluster()
export const parts = { speed, masking }

async function speed(run, cluster) {
  const small = await fill(cluster, 'small', ({ megabytes }) => megabytes >= run.scale(250))
  const large = await fill(cluster, 'large', ({ megabytes }) => megabytes >= run.scale(1_000))
  const { perSecond } = await measureConsume(cluster, 'large', large.records)
  const smallSlice = await sliceToBundle(run, cluster, 'small')
  const largeSlice = await sliceToBundle(run, cluster, 'large')
  const imported = await slice(run, cluster, 'large', ['--as', 'large=imported'])
  return {
    'a bare consumer, MB/s': (perSecond * large.megabytes) / large.records,
    'a slice into a bundle, MB/s': large.megabytes / largeSlice.seconds,
    'a slice into the local cluster, MB/s': large.megabytes / imported.seconds,
    [`peak memory at ${Math.round(small.megabytes)} MB, MB`]: smallSlice.peakMb,
    [`peak memory at ${Math.round(large.megabytes)} MB, MB`]: largeSlice.peakMb,
    'size of the bundle, relative to zstd': largeSlice.bytes / large.zstdBytes,
  }
}

async function masking(run, cluster) {
  const fillWith = async (topic, count, create) =>
    (await fill(cluster, topic, filled => filled.records >= run.scale(count), create)).records
  const sizes = {
    many: await fillWith('many', 1_000_000),
    orders: await fillWith('orders', 200_000),
    few: await fillWith('few', 20_000),
    events: await fillWith('events', 100_000, createEvent),
  }
  const cases = {
    'nothing masked': ['many', []],
    'name and email': ['orders', ['--mask', 'value.customer.name', '--mask', 'value.customer.email']],
    'all value fields': ['orders', ['--anonymize', '--keep', 'key']],
    'all fields and the key': ['few', ['--anonymize']],
    'all of an event': ['events', ['--anonymize']],
  }
  await createTopics(cluster, ['empty'])
  const start = await sliceToBundle(run, cluster, 'empty')
  const figures = {}
  for (const [name, [topic, args]] of Object.entries(cases)) {
    const { seconds, cpuSeconds } = await sliceToBundle(run, cluster, topic, args)
    figures[`${name}, records/s`] = sizes[topic] / (seconds - start.seconds)
    figures[`${name}, records per CPU second`] = sizes[topic] / (cpuSeconds - start.cpuSeconds)
  }
  return figures
}

async function sliceToBundle(run, cluster, topic, args = []) {
  const out = join(run.scratch, 'slice.bundle')
  const result = await slice(run, cluster, topic, [...args, '--out', out])
  const bytes = statSync(out).size
  rmSync(out)
  return { ...result, bytes }
}

/** The times include the start of the command. */
async function slice(run, { bootstrap, dataFolder }, topic, args) {
  const command = [join(run.checkout, 'out', 'main', 'kafka-commands.js'), 'slice', '-b', bootstrap, '--data', dataFolder]
  const startMs = performance.now()
  const { stderr } = await promisify(execFile)(process.execPath, ['--import', printUsage, ...command, '--topic', topic, ...args])
  const seconds = (performance.now() - startMs) / 1_000
  const usage = JSON.parse(stderr.trim().split('\n').at(-1))
  return { seconds, cpuSeconds: (usage.userCPUTime + usage.systemCPUTime) / 1e6, peakMb: usage.maxRSS / 1_024 }
}

/** Records of about 400 bytes of JSON, not compressed. */
async function fill(cluster, topic, isFull, create = createOrder) {
  await createTopics(cluster, [topic])
  const producer = await connectProducer(createKafkajs(cluster))
  const filled = { records: 0, megabytes: 0, zstdBytes: 0 }
  while (!isFull(filled)) {
    const sends = Array.from({ length: 8 }, () => Array.from({ length: recordsPerSend }, () => create(filled.records++)))
    for (const messages of sends) await producer.send({ topic, messages })
    const plain = Buffer.from(sends.flatMap(messages => messages.map(it => it.key + it.value)).join(''))
    filled.megabytes += plain.length / 1e6
    filled.zstdBytes += new zstd.Encoder(3).encodeSync(plain).length
  }
  await producer.disconnect()
  return filled
}

function createOrder(number) {
  const id = random(100_000)
  const customer = { name: `Customer ${id}`, email: `c${id}@shop.example`, city: ['Leeds', 'Lyon', 'Linz'][id % 3] }
  const lines = Array.from({ length: 5 }, () => ({
    article: `SKU-${random(5_000)}`,
    count: 1 + random(5),
    price: random(20_000) / 100,
  }))
  return { key: `C-${id}`, value: JSON.stringify({ id: `A-${number}`, customer, lines, note: 'Leave it at the door, please.' }) }
}

const createUuid = name =>
  createHash('sha256')
    .update(name)
    .digest('hex')
    .replace(/^(.{8})(.{4})(.{3})(.{3})(.{12}).*/, '$1-$2-4$3-a$4-$5')

function createEvent(number) {
  const id = random(5_000)
  const user = {
    id: createUuid(`user ${id}`),
    name: `User ${id}`,
    email: `u${id}@mail.example`,
    ip: `10.1.${id >> 8}.${id & 255}`,
  }
  const event = {
    eventId: createUuid(`event ${number}`),
    type: ['CREATED', 'PAID', 'SHIPPED'][random(3)],
    occurredAt: new Date(Date.UTC(2025, 5) + number * 731).toISOString(),
    user,
    amount: random(50_000) / 100,
    page: `https://shop.example/products/${random(800)}`,
  }
  return { key: user.id, value: JSON.stringify(event), headers: { 'content-type': 'application/json' } }
}
