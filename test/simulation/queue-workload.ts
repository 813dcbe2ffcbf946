import { alterConfigs } from '../../broker-core/client/admin/configs.ts'
import { createTopics } from '../../broker-core/client/admin/topics.ts'
import type { KafkaClient } from '../../broker-core/client/kafka-client.ts'
import { fetchPartitions } from '../../broker-core/client/reading/fetch-partitions.ts'
import { decodeShareRecord } from '../../broker-core/kafka/protocol/persisted/share/share-record.ts'
import { batchesIn } from '../../broker-core/kafka/records/batch-iterator.ts'
import { type RecordHeader, recordsOf } from '../../broker-core/kafka/records/record-reader.ts'
import { noDisk } from '../helpers/fakes/no-disk.ts'
import { startJournal } from './journal-workload.ts'
import { QueueHistory } from './queue-history.ts'
import { lockMs, queueGroup, work, type WorkerContext } from './queue-worker.ts'
import { type ClientContext, onlyKafkaErrors, pause, simClient } from '../helpers/simulation/sim-clients.ts'
import type { Run, StartWorkload } from './workload.ts'

const deadLetterTopic = 'dlq.queue'
const workerSlots = 4

interface StoredRecord {
  readonly key: Uint8Array | null
  readonly value: Uint8Array | null
  readonly headers: readonly RecordHeader[]
}

/**
 * A share group works off the journal. Its workers accept, release and reject, come late, forget records and crash. In the end each
 * record was processed or is a dead letter. None is delivered after its acknowledgement was confirmed, none is held by two workers
 * of one leader, and the start offset never goes back.
 */
export const startQueue: StartWorkload = async run => {
  const journal = await startJournal(run)
  if (journal === undefined) return undefined
  const { history, world } = run
  const { env } = world.start({ name: 'queue', disk: noDisk })
  const random = world.random.fork('queue')
  const deliveryCountLimit = random.pick([2, 3, 5])
  const queue = new QueueHistory(history, deliveryCountLimit)
  let [isCalm, isSetUp] = [false, false]
  const context: WorkerContext = { env, random, history, run, queue, topic: 'journal', isOver: () => false, isCalm: () => isCalm }
  const begin = async () => {
    const client = await simClient(run.cluster.bootstrap, 'queue', context)
    await setUp(client, context, deliveryCountLimit)
    isSetUp = true
    const workers = Array.from({ length: workerSlots }, (_, slot) =>
      workerLoop({ ...context, random: random.fork(`slot-${slot}`) }),
    )
    await Promise.all([...workers, ...watchTopics(client, context)])
  }
  begin().catch(escapeTo(run))
  await world.time.run(30_000, () => isSetUp || history.violations.length > 0)
  const partitions = Array.from({ length: run.partitions }, (_, partition) => partition)
  const missing = () => partitions.flatMap(partition => queue.missing(partition, history.observed(partition).length))
  const isAtEnd = () => partitions.every(partition => queue.startOf(partition) >= history.observed(partition).length)
  let atEndSinceMs = Number.POSITIVE_INFINITY
  return {
    ...journal,
    stopProducing() {
      isCalm = true
      journal.stopProducing()
    },
    isConverged() {
      // The last dead letters may not have been read yet.
      atEndSinceMs = isAtEnd() ? Math.min(atEndSinceMs, world.time.nowMs()) : Number.POSITIVE_INFINITY
      return journal.isConverged() && world.time.nowMs() - atEndSinceMs > 5_000
    },
    describe: () => `${journal.describe()} start offsets ${partitions.map(it => queue.startOf(it)).join('/')}`,
    checkComplete() {
      journal.checkComplete()
      if (missing().length > 0) history.violated(`records are lost: ${missing().slice(0, 10).join(', ')}`)
    },
  }
}

const escapeTo = (run: Run) => (error: unknown) =>
  run.history.violated(`a worker failed: ${error instanceof Error ? (error.stack ?? error.message) : String(error)}`)

async function setUp(client: KafkaClient, { env }: ClientContext, deliveryCountLimit: number): Promise<void> {
  await createTopics(client, [
    { name: deadLetterTopic, partitions: 1, configs: { 'errors.deadletterqueue.group.enable': 'true' } },
  ])
  const settings = {
    'share.auto.offset.reset': 'earliest',
    'share.record.lock.duration.ms': String(lockMs),
    'share.delivery.count.limit': String(deliveryCountLimit),
    'share.partition.max.record.locks': '100',
    'errors.deadletterqueue.topic.name': deadLetterTopic,
  }
  const changes = Object.entries(settings).map(([name, value]) => ({ name, value, operation: 'set' as const }))
  const { error } = await alterConfigs(client, { type: 'group', name: queueGroup }, changes)
  if (error !== 'NONE') throw new Error(`the group has no settings: ${error}`)
  // Until every broker has heard of them.
  await pause(env, 500)
}

/** One slot in the group: a worker runs for a while, crashes with whatever it holds, and is replaced. */
async function workerLoop(context: WorkerContext): Promise<never> {
  const { random, run } = context
  for (;;) {
    const worker = run.world.start({ name: `worker-${random.integer(1e9)}`, disk: noDisk })
    const own = { ...context, env: worker.env }
    simClient(run.cluster.bootstrap, 'worker', own)
      .then(client => work(client, own))
      .catch(escapeTo(run))
    do await pause(context.env, random.between(3_000, 20_000))
    while (context.isCalm())
    worker.process.die()
  }
}

function watchTopics(client: KafkaClient, context: WorkerContext): Promise<never>[] {
  const { queue } = context
  const decoder = new TextDecoder()
  const deadLetters = follow(client, { ...context, topic: deadLetterTopic }, 0, ({ headers }) => {
    const header = (name: string) => decoder.decode(headers.find(it => it.key === `__dlq.errors.${name}`)?.value ?? undefined)
    queue.deadLetter(`${header('partition')}@${header('offset')}`)
  })
  const states = [0, 1].map(partition =>
    follow(client, { ...context, topic: '__share_group_state' }, partition, ({ key, value }) => {
      const record = key === null ? undefined : decodeShareRecord(key, value)
      if (record?.value) queue.storedStart(record.key.partition, record.value.startOffset)
    }),
  )
  return [deadLetters, ...states]
}

/** Reads the committed records of a partition, each once. */
async function follow(
  client: KafkaClient,
  { env, topic }: ClientContext,
  partition: number,
  seen: (record: StoredRecord) => void,
): Promise<never> {
  const options = { isolation: 'read_uncommitted', waitMs: 0, bytesMax: 1e6, connectionName: topic } as const
  for (let offset = 0; ; await pause(env, 500)) {
    await client.refresh([topic], { timeoutMs: 1_000 }).catch(onlyKafkaErrors)
    const leaderId =
      (await client.topic(topic, { timeoutMs: 1_000 }).catch(onlyKafkaErrors))?.partitions[partition]?.leaderId ?? -1
    if (leaderId < 0) continue
    const answers = await fetchPartitions(client, leaderId, [{ topic, partition, offset, bytesMax: 1e6 }], options).catch(
      onlyKafkaErrors,
    )
    for (const batch of batchesIn(answers?.[0]?.records ?? new Uint8Array()))
      for (const record of recordsOf(batch, env.compression)) {
        if (record.offset >= offset) seen(record)
        offset = Math.max(offset, record.offset + 1)
      }
  }
}
