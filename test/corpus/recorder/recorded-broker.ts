import { setTimeout as sleep } from 'node:timers/promises'
import { committedOffsets } from '../../../broker-core/client/admin/group-offsets.ts'
import { listOffsets } from '../../../broker-core/client/admin/offsets.ts'
import { createTopics } from '../../../broker-core/client/admin/topics.ts'
import { createClient } from '../../../broker-core/client/connect-cluster.ts'
import { KafkaProducer } from '../../../broker-core/client/producer/producer.ts'
import { nodeEnv } from '../../../broker-core/kafka/env/node/node-env.ts'
import { startCluster } from '../../helpers/clusters/in-process-cluster.ts'
import type { RecordedEvent, Recording } from '../recording.ts'
import { observerId, tapSockets } from './socket-tap.ts'
import { StatePoller } from './state-poller.ts'

/** Small internal topics keep the recordings small, and retention is checked often enough to act within one. */
const properties = {
  'broker.session.timeout.ms': '60000',
  'offsets.topic.num.partitions': '1',
  'transaction.state.log.num.partitions': '1',
  'log.retention.check.interval.ms': '5000',
}
const partitions = 3

export type RecordedBroker = Awaited<ReturnType<typeof startRecordedBroker>>

/** Starts a broker, and records it until `finish`. */
export async function startRecordedBroker() {
  const recording: [number, RecordedEvent][] = []
  let lastMs = 0
  let isRecording = true
  function add(event: RecordedEvent): void {
    if (!isRecording) return
    const delayMs = Math.max(0, Date.now() - lastMs)
    lastMs += delayMs
    recording.push([delayMs, event])
  }

  // The broker runs on the real clock, like the applications whose timeouts it enforces.
  const cluster = await startCluster({ brokers: 1, properties, envOf: () => tapSockets(nodeEnv(), add) })
  const bootstrap = cluster.bootstrap.map(({ host, port }) => `${host}:${port}`).join()
  const observer = createClient({ bootstrap, clientId: observerId }, nodeEnv())
  const shop = createClient({ bootstrap, clientId: 'shop' }, nodeEnv())
  const producer = new KafkaProducer({}, shop)
  const poller = new StatePoller(observer)
  const stopping = new AbortController()
  const checkpoints: { readonly name: string; readonly resolve: () => void }[] = []
  const polling = (async () => {
    while (!stopping.signal.aborted) {
      await sleep(1_000 - (Date.now() % 1_000))
      const due = checkpoints.splice(0)
      for (const event of await poller.poll()) add(event)
      for (const { name, resolve } of due) {
        add(['checkpoint', name])
        resolve()
      }
    }
    isRecording = false
  })()
  polling.catch((error: unknown) => process.stdout.write(`Could not poll the broker: ${String(error)}\n`))

  return {
    bootstrap,
    add,
    /** Waits for a poll that starts after this call, so that the recorded state includes everything that has happened. */
    addCheckpoint: (name: string) => Promise.race([polling, new Promise<void>(resolve => checkpoints.push({ name, resolve }))]),
    createTopic: (name: string, configs: Readonly<Record<string, string>> = {}) =>
      createTopics(observer, [{ name, partitions, replicationFactor: 1, configs }]),
    produce: (topic: string, key: string, value: string, partition?: number, headers: Readonly<Record<string, string>> = {}) =>
      producer.send({
        topic,
        key: Buffer.from(key),
        value: Buffer.from(value),
        headers: Object.entries(headers).map(([name, text]) => ({ key: name, value: Buffer.from(text) })),
        ...(partition !== undefined && { partition }),
      }),
    /** The sum of a group's committed offsets. */
    countCommitted: async (group: string): Promise<number> =>
      (await committedOffsets(observer, group)).reduce((sum, it) => sum + Math.max(0, it.offset), 0),
    /** The sum of a topic's end offsets; 0 if the topic does not exist. */
    async countRecords(topic: string): Promise<number> {
      const known = (await observer.refresh(null)).topics.get(topic)?.partitions ?? []
      const queries = known.map(({ partition }) => ({ topic, partition, at: 'latest' as const }))
      return (await listOffsets(observer, queries)).reduce((sum, it) => sum + Math.max(0, it.offset), 0)
    },
    async finish(): Promise<Recording> {
      stopping.abort()
      await polling
      return recording
    },
    async close(): Promise<void> {
      stopping.abort()
      await Promise.allSettled([polling])
      await Promise.all([observer.close(), shop.close()])
      await cluster.close()
    },
  }
}
