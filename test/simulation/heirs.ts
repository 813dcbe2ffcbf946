import { alterConfigs } from '../../broker-core/client/admin/configs.ts'
import { committedOffsets } from '../../broker-core/client/admin/group-offsets.ts'
import { KafkaClientError } from '../../broker-core/client/client-error.ts'
import { type ConsumingProgram, type MemberEvents, startConsuming } from '../helpers/clients/consuming-program.ts'
import type { KafkaClient } from '../../broker-core/client/kafka-client.ts'
import type { KafkaProducer } from '../../broker-core/client/producer/producer.ts'
import { noDisk } from '../helpers/fakes/no-disk.ts'
import { type Claim, firstGhostOffset, ghostPartitions, haunt } from './ghost-commits.ts'
import { type GroupProgress, type LedgerContext, transactional } from './ledger-clients.ts'
import { onlyKafkaErrors, pause, simClient, until } from '../helpers/simulation/sim-clients.ts'
import type { SimProcess } from '../helpers/simulation/sim-clock.ts'
import type { Run } from './workload.ts'

type Protocol = 'classic' | 'consumer'

export const heirsGroupOf = (protocol: Protocol): string => `heirs-${protocol}`

/** What the successive members ("heirs") of one group share. */
interface Heritage {
  readonly run: Run
  readonly context: LedgerContext
  readonly progress: GroupProgress
  readonly protocol: Protocol
}

/** A member of the group with a transactional producer, from its start until its process has ended. */
interface Heir {
  readonly process: SimProcess
  /** Its identity in the group and at the coordinator of its transactions; undefined until it has both. */
  claim(): Claim | undefined
  /** Attempts every commit that a zombie could attempt, all of which must be refused. Never rejects. */
  haunt(own: Claim, successor: Claim): Promise<void>
}

/**
 * A group of one member that commits its offsets in transactions. One member follows another, with the same transactional id. The
 * old one is usually paused in the middle of its work and resumes after the next one has taken over. What it then commits with an
 * old epoch or generation must never count (TXN-05, TXN-09, OFF-08).
 */
export async function heirsLoop(heritage: Heritage): Promise<void> {
  const { env, isOver, random } = heritage.context
  if (heritage.protocol === 'consumer') await shortenSessions(heritage)
  let present = startHeir(heritage, 0)
  for (let number = 1; !isOver(); number++) {
    await until(env, () => present.claim() !== undefined || isOver())
    await pause(env, random.between(500, 3_000))
    await until(env, () => present.claim() !== undefined || isOver())
    const own = present.claim()
    // A consumer group replaces a member only after its session has timed out.
    if (heritage.protocol === 'consumer' || random.chance(0.8)) present.process.pause()
    const next = startHeir(heritage, number)
    await until(env, () => isLater(next.claim(), own) || isOver())
    present.process.resume()
    const successor = next.claim()
    if (own !== undefined && successor !== undefined && isLater(successor, own)) await present.haunt(own, successor)
    present.process.die()
    present = next
    await checkOffsets(heritage)
  }
  present.process.die()
  await checkOffsets(heritage)
}

/** In a consumer group the broker, not the member, sets the session timeout (CG-13). */
async function shortenSessions({ context, protocol, run }: Heritage): Promise<void> {
  const client = await simClient(run.cluster.bootstrap, 'heirs', context)
  const resource = { type: 'group', name: heirsGroupOf(protocol) } as const
  const wanted = { 'consumer.session.timeout.ms': '2000', 'consumer.heartbeat.interval.ms': '500' }
  const changes = Object.entries(wanted).map(([name, value]) => ({ name, value, operation: 'set' as const }))
  while (!context.isOver()) {
    const outcome = await alterConfigs(client, resource, changes, { timeoutMs: 8_000 }).catch(onlyKafkaErrors)
    if (outcome?.error === 'NONE') break
    await pause(context.env, 100)
  }
  await client.close()
}

const isLater = (claim: Claim | undefined, before: Claim | undefined): boolean =>
  claim !== undefined &&
  (before === undefined || (claim.generation > before.generation && claim.producerEpoch > before.producerEpoch))

/** None of the offsets of replaced members may be committed. */
async function checkOffsets({ context, protocol, run }: Heritage): Promise<void> {
  const heirsGroup = heirsGroupOf(protocol)
  const client = await simClient(run.cluster.bootstrap, 'heirs', context)
  const partitions = ghostPartitions.map(partition => ({ topic: context.topic, partition }))
  const found = await committedOffsets(client, heirsGroup, { partitions, timeoutMs: 8_000 }).catch(onlyKafkaErrors)
  for (const { offset, partition } of found ?? []) {
    if (offset < firstGhostOffset) continue
    const text = `${offset} of partition ${partition} is committed`
    context.history.violated(`group ${heirsGroup}: ${text}, which only a member that had been replaced asked for`)
  }
  await client.close()
}

function startHeir(heritage: Heritage, number: number): Heir {
  const { context, protocol, run } = heritage
  const name = `heir-${protocol}-${number}`
  const transactionalId = `heir-${protocol}`
  const { env, process } = run.world.start({ name, disk: noDisk })
  const own: LedgerContext = { ...context, env }
  let claim: () => Claim | undefined = () => undefined
  let haunting: Heir['haunt'] = () => Promise.resolve()
  const live = async (): Promise<void> => {
    const client = await simClient(run.cluster.bootstrap, name, own)
    const consumer = joined(client, own, protocol)
    const producer = transactional(client, transactionalId)
    claim = () => {
      const { assignment, generation, memberId, state } = consumer.status()
      const { producerEpoch, producerId } = producer.identity()
      // In a consumer group, a member that owns all partitions is the only member.
      const isWhole = protocol === 'classic' ? assignment.length > 0 : assignment.length === context.partitions
      if (state !== 'stable' || !isWhole || producerEpoch < 0) return undefined
      return { transactionalId, memberId, generation, producerId, producerEpoch }
    }
    haunting = (stale, successor) => haunt(client, own, heirsGroupOf(protocol), stale, successor)
    while (!context.isOver()) {
      await commitNextOffset(producer, consumer, { ...heritage, context: own })
      await pause(env, context.random.between(100, 1_500))
    }
    consumer.crash()
  }
  live().catch((error: unknown) => {
    if (!(error instanceof KafkaClientError)) context.history.violated(`${name} failed: ${String(error)}`)
  })
  return { process, claim: () => claim(), haunt: (stale, successor) => haunting(stale, successor) }
}

function joined(client: KafkaClient, { topic }: LedgerContext, protocol: Protocol): ConsumingProgram {
  const timing = { 'session.timeout.ms': 2_000, 'heartbeat.interval.ms': 500, 'max.poll.interval.ms': 3_000 }
  const rules = { 'group.protocol': protocol, 'enable.auto.commit': false } as const
  // Only its membership matters, not the records.
  const assigned: MemberEvents['assigned'] = partitions => member.consumer.pause(partitions)
  const member = startConsuming(client, { 'group.id': heirsGroupOf(protocol), ...timing, ...rules }, [topic], { assigned })
  return member
}

/**
 * One transaction with one offset that is larger than all before. Stops with the producer, since a fenced producer stays fenced.
 */
async function commitNextOffset(
  producer: KafkaProducer,
  consumer: ConsumingProgram,
  { context, progress }: Heritage,
): Promise<void> {
  const { random, topic } = context
  if (consumer.status().state !== 'stable') return
  producer.beginTransaction()
  const offset = ++progress.asked
  try {
    const offsets = [{ topic, partition: 0, offset }]
    await producer.sendOffsetsToTransaction(offsets, consumer.consumer.groupMetadata())
    if (random.chance(0.7)) {
      await producer.commitTransaction()
      progress.told = offset
      return
    }
    progress.never.add(offset)
  } catch (error) {
    onlyKafkaErrors(error)
  }
  // Also if the answer to the end of the transaction was lost; then the producer reports that it cannot abort.
  await producer.abortTransaction()
}
