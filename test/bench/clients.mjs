// Compares `brokerbench/client` with three other clients on the same brokers. Each runs in its own process, so that its CPU time
// can be measured.
import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { findLibrdkafka, findPlatformaticKafka } from '../setup/requirements.mjs'
import { createTopics } from './load.mjs'
import { findMedians, repeat } from './measure.mjs'

/** A consumer's clock starts after its first batch, which has up to 10,000 records. */
const minimumRecords = 50_000

export const parts = {
  small: (run, subject) => compare(run, subject, 100, run.scale(400_000, minimumRecords)),
  large: (run, subject) => compare(run, subject, 1024, run.scale(200_000, minimumRecords)),
}

export async function prepare(run) {
  const say = text => process.stdout.write(`${text}\n`)
  const node = { command: process.execPath, file: 'client-programs.mjs' }
  const clients = { brokerbench: node, kafkajs: node }
  const platformatic = findPlatformaticKafka(say)
  if (platformatic.path) clients.platformatic = { ...node, folder: platformatic.path }
  else say(`@platformatic/kafka is not measured: ${platformatic.reason}`)
  const librdkafka = findLibrdkafka(say)
  if (librdkafka.path) clients.librdkafka = { command: librdkafka.path, file: 'librdkafka-client.py' }
  else say(`librdkafka is not measured: ${librdkafka.reason}`)
  return { cluster: await run.startCluster(), clients }
}

async function compare(run, { cluster, clients }, bytes, records) {
  const common = { bootstrap: cluster.bootstrap, bytes, records, warmUpRecords: run.scale(100_000) }
  const rounds = await repeat(run.scale(3), async round => {
    const figures = {}
    for (const [name, { command, file, folder }] of Object.entries(clients)) {
      const topic = `${name}-${bytes}-${round}`
      await createTopics(cluster, [topic], { numPartitions: 4, replicationFactor: 1 })
      const request = JSON.stringify({ ...common, name, topic, group: topic, folder })
      const { stdout } = await promisify(execFile)(command, [join(import.meta.dirname, file), request])
      for (const [action, { perSecond, cpuMicros }] of Object.entries(JSON.parse(stdout))) {
        figures[`${name}: ${action} ${bytes} B, records/s`] = perSecond
        figures[`${name}: ${action} ${bytes} B, CPU µs a record`] = cpuMicros
      }
    }
    return figures
  })
  return findMedians(rounds)
}
