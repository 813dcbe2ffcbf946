// Compares `brokerbench/client` with three other clients on the same brokers. Each runs in its own process. Nothing is compressed or
// decoded, so only the size of a value matters.
import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { findLibrdkafka, findPlatformaticKafka } from '../setup/requirements.mjs'
import { createTopics } from '../helpers/benchmarks/load.mjs'
import { measureColumns } from '../helpers/benchmarks/measure.mjs'

/** A consumer's clock starts after its first batch, which has up to 10,000 records. */
const minimumRecords = 50_000

export const caption =
  'compares `brokerbench/client` with other clients on the same brokers, in records/s. Compare these figures only with each other. ' +
  'Batches have up to 256 KiB; the default `batch.size` is slower.'
export const parts = {
  small: (run, subject) => compare(run, subject, { size: '100 B', bytes: 100, records: run.scale(400_000, minimumRecords) }),
  large: (run, subject) => compare(run, subject, { size: '1 KiB', bytes: 1024, records: run.scale(200_000, minimumRecords) }),
}

export async function prepare(run) {
  const say = text => process.stdout.write(`${text}\n`)
  const platformatic = findPlatformaticKafka(say)
  const librdkafka = findLibrdkafka(say)
  for (const { path, reason } of [platformatic, librdkafka]) if (!path) throw new Error(reason)
  const node = { command: process.execPath, file: 'client-programs.mjs' }
  const clients = {
    Brokerbench: { ...node, name: 'brokerbench' },
    'kafkajs 2.2': { ...node, name: 'kafkajs' },
    '@platformatic/kafka 1.35': { ...node, name: 'platformatic', folder: platformatic.path },
    'librdkafka 2.16 (Python)': { command: librdkafka.path, file: 'librdkafka-client.py', name: 'librdkafka' },
  }
  return { cluster: await run.startCluster(), clients }
}

function compare(run, { cluster, clients }, { size, bytes, records }) {
  const common = { bootstrap: cluster.bootstrap, bytes, records, warmUpRecords: run.scale(100_000) }
  const measure = async (column, round) => {
    const { command, file, name, folder } = clients[column]
    const topic = `${name}-${bytes}-${round}`
    await createTopics(cluster, [topic], { numPartitions: 4, replicationFactor: 1 })
    const request = JSON.stringify({ ...common, name, topic, group: topic, folder })
    const { stdout } = await promisify(execFile)(command, [join(import.meta.dirname, file), request])
    const { produce, consume } = JSON.parse(stdout)
    return { [`produce ${size}`]: produce.perSecond, [`consume ${size}`]: consume.perSecond }
  }
  return measureColumns(Object.keys(clients), measure, run.scale(3))
}
