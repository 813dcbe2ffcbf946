import { KafkaClientError } from '../../broker-core/client/client-error.ts'
import type { PolledBatches } from '../../broker-core/client/consumer/consumer-types.ts'
import { type ConsumingProgram, type MemberProperties, startConsuming } from '../helpers/clients/consuming-program.ts'
import type { Compression } from '../../broker-core/kafka/env/codec.ts'
import { batchIsControl } from '../../broker-core/kafka/records/batch-header.ts'
import { recordsOf } from '../../broker-core/kafka/records/record-reader.ts'
import { noDisk } from '../helpers/fakes/no-disk.ts'
import { startJournal } from './journal-workload.ts'
import { leaveGroup, pause, simClient } from '../helpers/simulation/sim-clients.ts'
import type { RunningProcess } from '../helpers/simulation/sim-env.ts'
import type { SeededRandom } from '../helpers/simulation/sim-random.ts'
import type { Run, StartWorkload } from './workload.ts'

const topic = 'journal'

/** What all members of one group have received together. */
interface Group {
  readonly options: MemberProperties
  /** By partition: some member has received everything below this offset. */
  readonly covered: number[]
}

/**
 * Groups of both protocols read the journal while members join, leave and crash. A group receives everything at least once: no
 * record is skipped, since nothing is committed before it was received.
 */
export const startGroups: StartWorkload = async run => {
  const journal = await startJournal(run)
  if (journal === undefined) return undefined
  const { history, world } = run
  const groups = (['classic', 'consumer'] as const).map(protocol => newGroup(protocol, run.partitions))
  const scene = world.start({ name: 'members', disk: noDisk })
  let isRotating = true
  const escape = (error: unknown): void =>
    history.violated(`a member failed: ${error instanceof Error ? (error.stack ?? error.message) : String(error)}`)
  for (const group of groups) {
    for (let slot = 0; slot < 2; slot++) {
      const random = world.random.fork(`${group.options['group.id']}-${slot}`)
      memberLoop(run, group, scene, random, () => isRotating).catch(escape)
    }
  }
  const isCovered = (): boolean =>
    groups.every(group => group.covered.every((covered, partition) => covered >= history.observed(partition).length))
  return {
    ...journal,
    stopProducing() {
      isRotating = false
      journal.stopProducing()
    },
    isConverged: () => journal.isConverged() && isCovered(),
    describe: () =>
      `${journal.describe()} ${groups.map(({ options, covered }) => `${options['group.protocol']}: ${covered.join('/')}`).join(' ')}`,
  }
}

function newGroup(protocol: 'classic' | 'consumer', partitions: number): Group {
  const options: MemberProperties = {
    'group.id': `group-${protocol}`,
    'group.protocol': protocol,
    'session.timeout.ms': 6_000,
    'heartbeat.interval.ms': 1_000,
    'max.poll.interval.ms': 8_000,
    'auto.offset.reset': 'earliest',
    'auto.commit.interval.ms': 700,
    'fetch.max.wait.ms': 250,
  }
  return { options, covered: Array.from({ length: partitions }, () => 0) }
}

/** One slot in a group: a member runs for a while, leaves or crashes, and is replaced by another. */
async function memberLoop(
  run: Run,
  group: Group,
  scene: RunningProcess,
  random: SeededRandom,
  isRotating: () => boolean,
): Promise<void> {
  for (let number = 0; ; number++) {
    const name = `${group.options['group.id']}-${random.integer(1e9)}`
    const member = run.world.start({ name, disk: noDisk })
    const life = startMember(run, group, member)
    const endMs = run.world.time.nowMs() + random.between(2_000, 15_000)
    while (!life.hasEnded() && (isRotating() ? run.world.time.nowMs() < endMs : true)) await pause(scene.env, 200)
    if (random.chance(0.5)) await Promise.race([life.leave(), pause(scene.env, 3_000)])
    member.process.die()
    await pause(scene.env, random.between(50, 2_000))
  }
}

interface Life {
  hasEnded(): boolean
  leave(): Promise<void>
}

function startMember(run: Run, group: Group, member: RunningProcess): Life {
  let consumer: ConsumingProgram | undefined
  let hasEnded = false
  const live = async (): Promise<void> => {
    const context = { env: member.env, history: run.history, random: run.world.random, topic, isOver: () => false }
    const client = await simClient(run.cluster.bootstrap, member.process.name, context)
    // The positions of this member since its partitions were assigned.
    const positions = new Map<number, number>()
    consumer = startConsuming(client, group.options, [topic], {
      receive: batches => receive(run, group, { ...batches, positions, compression: member.env.compression }),
      assigned: partitions => partitions.forEach(({ partition }) => positions.delete(partition)),
    })
    await consumer.stopped
  }
  live()
    .catch((error: unknown) => {
      if (!(error instanceof KafkaClientError)) run.history.violated(`a member failed: ${String(error)}`)
    })
    .finally(() => (hasEnded = true))
  return { hasEnded: () => hasEnded, leave: () => leaveGroup(consumer) }
}

interface Received extends PolledBatches {
  readonly positions: Map<number, number>
  readonly compression: Compression
}

/** Reports gaps in what the group received, and offsets that go back within one member. */
function receive({ history }: Run, group: Group, received: Received): void {
  const { batches, compression, fromOffset, partition, positions } = received
  const { 'group.id': groupId } = group.options
  for (const { bytes } of batches) {
    if (batchIsControl(bytes, 0)) continue
    for (const { offset } of recordsOf(bytes, compression)) {
      if (offset < fromOffset) continue
      const position = positions.get(partition) ?? 0
      if (offset < position) history.violated(`a member of ${groupId} goes back from ${position} to ${offset} of ${partition}`)
      positions.set(partition, offset + 1)
      const covered = group.covered[partition] ?? 0
      if (offset > covered) history.violated(`${groupId} skips from ${covered} to ${offset} of partition ${partition}`)
      group.covered[partition] = Math.max(covered, offset + 1)
    }
  }
}
