import { KafkaClientError } from '../../broker-core/client/client-error.ts'
import { KafkaConsumer } from '../../broker-core/client/consumer/consumer.ts'
import { KafkaProducer } from '../../broker-core/client/producer/producer.ts'
import { deserializers } from '../../broker-core/client/serializers.ts'
import { noDisk } from '../helpers/fakes/no-disk.ts'
import { startJournal } from './journal-workload.ts'
import { pause } from '../helpers/simulation/sim-clients.ts'
import type { RunningProcess } from '../helpers/simulation/sim-env.ts'
import type { SeededRandom } from '../helpers/simulation/sim-random.ts'
import type { Run, StartWorkload } from './workload.ts'

const topic = 'journal'
const timing = { 'request.timeout.ms': 3_000, 'socket.connection.setup.timeout.ms': 1_000, 'metadata.max.age.ms': 2_000 }

/** By partition: the members of the group together have received everything below this offset. */
interface Group {
  readonly protocol: 'classic' | 'consumer'
  readonly covered: number[]
}

/**
 * The clients of `brokerbench/client` on the journal: a producer with several batches in flight per partition, and a group.
 * Acknowledged records exist exactly once and in the order of sending, and the group skips none.
 */
export const startLibrary: StartWorkload = async run => {
  const journal = await startJournal(run)
  if (journal === undefined) return undefined
  const { history, world } = run
  const scene = world.start({ name: 'library', disk: noDisk })
  const protocol = world.random.fork('protocol').chance(0.5) ? 'classic' : 'consumer'
  const group: Group = { protocol, covered: Array.from({ length: run.partitions }, () => 0) }
  let isBusy = true
  let isWriting = true
  const escape = (error: unknown): void =>
    history.violated(`a program failed: ${error instanceof Error ? (error.stack ?? error.message) : String(error)}`)
  writeLoop(run, scene, () => isBusy)
    .catch(escape)
    .finally(() => (isWriting = false))
  for (const slot of [0, 1]) memberLoop(run, group, scene, world.random.fork(`member-${slot}`), () => isBusy).catch(escape)
  const isCovered = (): boolean => group.covered.every((covered, partition) => covered >= history.observed(partition).length)
  return {
    ...journal,
    stopProducing() {
      isBusy = false
      journal.stopProducing()
    },
    isConverged: () => !isWriting && journal.isConverged() && isCovered(),
    describe: () => `${journal.describe()} ${isWriting ? 'writing, ' : ''}${protocol}: ${group.covered.join('/')}`,
    checkComplete() {
      journal.checkComplete()
      checkOrder(run)
    },
  }
}

/** Sends bursts of records to all partitions; the next one begins while the last are still in flight. */
async function writeLoop(run: Run, scene: RunningProcess, isBusy: () => boolean): Promise<void> {
  const random = run.world.random.fork('writer')
  const producer = new KafkaProducer(
    {
      ...timing,
      'bootstrap.servers': run.cluster.bootstrap,
      'batch.size': random.between(100, 400) | 0,
      'linger.ms': random.integer(6),
      'delivery.timeout.ms': 10_000,
    },
    scene.env,
  )
  for (let number = 0; isBusy(); ) {
    for (let left = 1 + random.integer(12); left > 0; left--, number++) {
      const partition = random.integer(run.partitions)
      const value = `library:${number}`
      producer.send({ topic, partition, value }, (error, metadata) => {
        if (metadata !== undefined) run.history.acknowledged(partition, metadata.offset, value)
        else if (!(error instanceof KafkaClientError)) run.history.violated(`a producer failed: ${String(error)}`)
      })
    }
    await pause(scene.env, random.between(1, 300))
  }
  await producer.close()
}

function checkOrder({ history, partitions }: Run): void {
  for (let partition = 0; partition < partitions; partition++) {
    let last = -1
    for (const value of history.observed(partition)) {
      const number = Number(/^library:(\d+)$/.exec(value)?.[1] ?? last)
      if (number < last) history.violated(`partition ${partition}: ${value} is after record ${last}`)
      last = number
    }
  }
}

/** One slot in a group: a member runs for a while, closes or crashes, and is replaced by another. */
async function memberLoop(
  run: Run,
  group: Group,
  scene: RunningProcess,
  random: SeededRandom,
  isRotating: () => boolean,
): Promise<void> {
  for (;;) {
    const member = run.world.start({ name: `${group.protocol}-${random.integer(1e9)}`, disk: noDisk })
    const { consumer, hasEnded } = startMember(run, group, member)
    const endMs = run.world.time.nowMs() + random.between(2_000, 15_000)
    while (!hasEnded() && (isRotating() ? run.world.time.nowMs() < endMs : true)) await pause(scene.env, 200)
    if (random.chance(0.5)) await Promise.race([consumer.close().catch(() => undefined), pause(scene.env, 3_000)])
    member.process.die()
    await pause(scene.env, random.between(50, 2_000))
  }
}

function startMember(run: Run, group: Group, member: RunningProcess) {
  const consumer = newConsumer(run, group, member)
  let hasEnded = false
  read(run, group, consumer)
    .catch((error: unknown) => {
      if (!(error instanceof KafkaClientError)) run.history.violated(`a member failed: ${String(error)}`)
    })
    .finally(() => (hasEnded = true))
  return { consumer, hasEnded: () => hasEnded }
}

const newConsumer = (run: Run, { protocol }: Group, member: RunningProcess) =>
  new KafkaConsumer(
    {
      ...timing,
      'bootstrap.servers': run.cluster.bootstrap,
      'group.id': `library-${protocol}`,
      'group.protocol': protocol,
      'auto.offset.reset': 'earliest',
      'auto.commit.interval.ms': 700,
      'session.timeout.ms': 6_000,
      'heartbeat.interval.ms': 1_000,
      'max.poll.interval.ms': 8_000,
      'max.poll.records': 20,
      'fetch.max.wait.ms': 250,
      'value.deserializer': deserializers.string,
    },
    member.env,
  )

async function read(run: Run, group: Group, consumer: ReturnType<typeof newConsumer>): Promise<void> {
  // The positions of this member since its partitions were assigned.
  const positions = new Map<number, number>()
  consumer.subscribe(topic, { onPartitionsAssigned: added => added.forEach(({ partition }) => positions.delete(partition)) })
  for (;;) {
    for (const { offset, partition, value } of await consumer.poll()) {
      const position = positions.get(partition) ?? 0
      if (offset < position)
        run.history.violated(`a ${group.protocol} member goes back from ${position} to ${offset} of ${partition}`)
      positions.set(partition, offset + 1)
      const covered = group.covered[partition] ?? 0
      if (offset > covered) run.history.violated(`${group.protocol} skips from ${covered} to ${offset} of partition ${partition}`)
      const seen = run.history.observed(partition)[offset]
      if (seen !== undefined && seen !== value)
        run.history.violated(`${group.protocol} got ${value} at ${partition}@${offset}, not ${seen}`)
      group.covered[partition] = Math.max(covered, offset + 1)
    }
  }
}
