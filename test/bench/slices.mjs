// `npm run bench:slices`: `brokerbench slice` into a bundle and into the local cluster, beside a bare consumer on librdkafka. `-- --megabytes 100` takes less than 1 GB.
import { spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import kafkajs from 'kafkajs'
import zstd from '@toondepauw/node-zstd'
import { ensureBuild, ensureDependencies, projectFolder } from '../../src-main/setup/steps.mjs'
import { findLoad, startOurs } from './cluster.mjs'
import { createTopic, measureConsume } from './measure.mjs'

const say = text => process.stdout.write(`${text}\n`)
const megabytes = Number(parseArgs({ options: { megabytes: { type: 'string', default: '1000' } } }).values.megabytes)
const [partitions, recordsPerBatch] = [6, 250]
ensureDependencies(say)
ensureBuild(say)
const load = findLoad()
if (load === undefined) process.exit(1)

let seed = 1
const random = below => Math.floor(((seed = (seed * 48_271) % 2_147_483_647) / 2_147_483_647) * below)

const folder = mkdtempSync(join(tmpdir(), 'brokerbench-bench-'))
const cluster = await startOurs(join(folder, 'data'), ['--port', '0'])
try {
  await compare(await fill('small', megabytes / 4), await fill('large', megabytes))
} finally {
  await cluster.stop()
  rmSync(folder, { recursive: true, force: true })
}

function compare(small, large) {
  const row = (title, value, digits, target = '') => say(`${title.padEnd(52)}${value.toFixed(digits).padStart(10)}   ${target}`)
  const bare = (measureConsume(load, cluster, 'large', large.records).recordsPerSecond * large.bytes) / large.records / 1e6
  const [ofSmall, ofLarge] = [slice('small'), slice('large')]
  const speed = large.bytes / 1e6 / ofLarge.seconds
  row('a bare consumer, MB/s', bare, 0)
  row(`a slice of ${megabytes} MB into a bundle, MB/s`, speed, 0, `target 200, or ${(bare / 2).toFixed(0)}`)
  const placed = slice('large', ['--as', 'large=placed'], { isBundle: false })
  row('… into the local cluster, with three replicas, MB/s', large.bytes / 1e6 / placed.seconds, 0)
  row(`peak memory at ${megabytes / 4} MB, MB`, ofSmall.peakMegabytes, 0)
  row(`peak memory at ${megabytes} MB, MB`, ofLarge.peakMegabytes, 0, 'target: does not grow')
  row('the bundle, of its records compressed with zstd', ofLarge.sizeBytes / large.zstdBytes, 3, 'target at most 1.1')
  const maskingRate = options => small.records / slice('small', options).seconds
  const twoFields = ['value.customer.name', 'value.customer.email'].flatMap(field => ['--mask', field])
  row('with name and email masked, records/s', maskingRate(twoFields), 0, 'target 100000')
  row('… and the key, records/s', maskingRate([...twoFields, '--mask', 'key']), 0)
  row('with all 20 value fields anonymized, records/s', maskingRate(['--anonymize', '--keep', 'key']), 0, 'target 25000 for 15')
}

/** The time includes the start of the command. */
function slice(topic, options = [], { isBundle = true } = {}) {
  const out = join(folder, 'slice.bundle')
  const printPeak = 'data:text/javascript,process.on("exit",()=>console.error(process.resourceUsage().maxRSS))'
  const words = ['slice', '-b', cluster.bootstrap, '--topic', topic, '--data', join(folder, 'data'), ...options]
  if (isBundle) words.push('--out', out)
  const startMs = performance.now()
  const { status, stderr } = spawnSync(
    process.execPath,
    ['--import', printPeak, join(projectFolder, 'out', 'main', 'kafka-commands.js'), ...words],
    { encoding: 'utf8' },
  )
  const seconds = (performance.now() - startMs) / 1_000
  if (status !== 0) throw new Error(stderr)
  const sizeBytes = statSync(out, { throwIfNoEntry: false })?.size
  rmSync(out, { force: true })
  return { seconds, sizeBytes, peakMegabytes: Number(stderr.trim().split('\n').at(-1)) / 1_024 }
}

/** Orders of about 400 bytes of JSON, not compressed. */
async function fill(topic, wanted) {
  await createTopic(cluster, topic, partitions)
  const kafka = new kafkajs.Kafka({ brokers: cluster.bootstrap.split(','), logLevel: kafkajs.logLevel.NOTHING })
  const producer = kafka.producer({ createPartitioner: kafkajs.Partitioners.DefaultPartitioner })
  await producer.connect()
  const filled = { records: 0, bytes: 0, zstdBytes: 0 }
  while (filled.bytes < wanted * 1e6) {
    const sends = Array.from({ length: 8 }, () =>
      Array.from({ length: partitions * recordsPerBatch }, () => order(filled.records++)),
    )
    for (const messages of sends) await producer.send({ topic, messages })
    const plain = Buffer.from(sends.flatMap(messages => messages.map(it => it.key + it.value)).join(''))
    filled.bytes += plain.length
    filled.zstdBytes += new zstd.Encoder(3).encodeSync(plain).length
  }
  await producer.disconnect()
  return filled
}

function order(number) {
  const id = random(100_000)
  const customer = { name: `Customer ${id}`, email: `c${id}@shop.example`, city: ['Leeds', 'Lyon', 'Linz'][id % 3] }
  const lines = Array.from({ length: 5 }, () => ({
    article: `SKU-${random(5_000)}`,
    count: 1 + random(5),
    price: random(20_000) / 100,
  }))
  return { key: `C-${id}`, value: JSON.stringify({ id: `A-${number}`, customer, lines, note: 'Leave it at the door, please.' }) }
}
