import { alterGroupOffsets, committedOffsets } from '../../broker-core/client/admin/group-offsets.ts'
import type { KafkaClient } from '../../broker-core/client/kafka-client.ts'
import { KafkaProducer } from '../../broker-core/client/producer/producer.ts'
import { batchesOf } from '../../broker-core/client/reading/fetched-batch.ts'
import { fetchPartitions } from '../../broker-core/client/reading/fetch-partitions.ts'
import { batchIsControl, batchProducerId } from '../../broker-core/kafka/records/batch-header.ts'
import { recordsOf } from '../../broker-core/kafka/records/record-reader.ts'
import type { Ledger } from './ledger.ts'
import type { MarkerWatch } from './marker-watch.ts'
import { onlyKafkaErrors, pause, type ClientContext } from '../helpers/simulation/sim-clients.ts'

export interface LedgerContext extends ClientContext {
  readonly ledger: Ledger
  readonly partitions: number
  readonly markers: MarkerWatch
}

const encoder = new TextEncoder()
const decoder = new TextDecoder()
const callTimeoutMs = 8_000

/**
 * Runs transactions over all partitions with one transactional id, and commits or aborts them. A producer that failed is replaced
 * by a new one.
 */
export async function transactLoop(
  client: KafkaClient,
  context: LedgerContext,
  transactionalId: string,
  progress: GroupProgress,
): Promise<void> {
  let count = 0
  while (!context.isOver()) {
    const producer = transactional(client, transactionalId)
    const reader = { client, positions: startPositions(context) }
    try {
      while (!context.isOver())
        await transactOnce(producer, context, { name: transactionalId, number: count++, progress, reader })
    } catch (error) {
      onlyKafkaErrors(error)
    }
    await producer.close().catch(onlyKafkaErrors)
    await pause(context.env, context.random.between(10, 300))
  }
}

interface TransactionOf {
  /** The name of the producer, which is part of its values. */
  readonly name: string
  readonly number: number
  /** The progress of the group whose offset the transaction commits (KIP-447), if any. */
  readonly progress?: GroupProgress
  readonly reader: InnerReader
  /** Whether another producer now has its transactional id. Then nothing that it begins may succeed (TXN-05). */
  isFenced?(): boolean
}

/** The committed data that a producer reads inside its transactions, with its position in each partition. */
export interface InnerReader {
  readonly client: KafkaClient
  readonly positions: number[]
}

export const startPositions = ({ partitions }: LedgerContext): number[] => Array.from({ length: partitions }, () => 0)

/** The group whose offsets the producer's transactions commit. */
export const groupOf = (transactionalId: string): string => `group-of-${transactionalId}`

/** A producer that gives up soon. */
export const transactional = (client: KafkaClient, transactionalId: string): KafkaProducer => {
  const limits = { 'request.timeout.ms': 3_000, 'delivery.timeout.ms': callTimeoutMs, 'transaction.timeout.ms': 10_000 }
  return new KafkaProducer({ 'transactional.id': transactionalId, 'linger.ms': 1, ...limits }, client)
}

/**
 * Throws when the producer cannot be used any more. The outcome of the transaction is then unknown, unless its end was never
 * requested.
 */
export async function transactOnce(producer: KafkaProducer, context: LedgerContext, of: TransactionOf): Promise<void> {
  const { ledger, random } = context
  const id = `${of.name}.${of.number}`
  producer.beginTransaction()
  ledger.begin(id)
  const { deliveries, offset } = await fill(producer, context, of, id)
  const isDelivered = (await Promise.allSettled(deliveries)).every(({ status }) => status === 'fulfilled')
  if (isDelivered) await readInside(context, of.reader, id)
  const isCommit = isDelivered && random.chance(0.7)
  const wasFenced = of.isFenced?.() === true
  if (offset !== undefined && !isCommit) of.progress?.never.add(offset)
  try {
    await (isCommit ? producer.commitTransaction() : producer.abortTransaction())
    if (wasFenced && isDelivered) context.history.violated(`${id} was ended although its producer was fenced before`)
    ledger.ended(id, isCommit ? 'committed' : 'aborted')
    if (isCommit && offset !== undefined && of.progress !== undefined) of.progress.told = offset
  } catch (error) {
    ledger.ended(id, isCommit && !wasFenced ? 'unknown' : 'aborted')
    throw error
  }
  await pause(context.env, random.between(1, 200))
}

/** Sometimes reads committed data before the transaction ends. Transactions whose records it sees must have ended earlier. */
export async function readInside(context: LedgerContext, { client, positions }: InnerReader, id: string): Promise<void> {
  if (!context.random.chance(0.3)) return
  const partition = context.random.integer(context.partitions)
  if (context.random.chance(0.1)) positions[partition] = 0
  await readCommitted(client, context, partition, positions, id).catch(onlyKafkaErrors)
}

/** Sends the records of the transaction, perhaps with an offset, and returns the promises of their deliveries. */
async function fill(producer: KafkaProducer, context: LedgerContext, of: TransactionOf, id: string) {
  const { history, ledger, random } = context
  const deliveries: Promise<unknown>[] = []
  for (let number = 0; number < 1 + random.integer(6); number++) {
    const value = `${id}:${number}`
    ledger.sent(id, value)
    const partition = random.integer(context.partitions)
    const wasFenced = of.isFenced?.() === true
    const delivery = producer.send({ topic: context.topic, partition, key: null, value: encoder.encode(value) })
    // Failures are handled later; this avoids an unhandled rejection until then.
    delivery.then(
      ({ offset }) => wasFenced && history.violated(`${value} was taken, at ${offset}, although its producer was fenced before`),
      () => {},
    )
    deliveries.push(delivery)
    if (random.chance(0.3)) await pause(context.env, random.between(1, 30))
  }
  const offset = of.progress !== undefined && random.chance(0.4) ? of.number + 1 : undefined
  if (offset !== undefined && of.progress !== undefined) {
    of.progress.asked = offset
    const offsets = [{ topic: context.topic, partition: 0, offset }]
    const sending = producer.sendOffsetsToTransaction(offsets, { groupId: groupOf(of.name) })
    sending.catch(() => {})
    deliveries.push(sending)
  }
  return { deliveries, offset }
}

/** Reads committed data until the end of the run, starting at `positions`. */
export async function readCommittedLoop(client: KafkaClient, context: LedgerContext, positions: number[]): Promise<void> {
  for (;;) {
    for (let partition = 0; partition < context.partitions; partition++) {
      await readCommitted(client, context, partition, positions).catch(onlyKafkaErrors)
    }
    await pause(context.env, 60)
  }
}

/**
 * One fetch. Returns the last stable offset and the high watermark, or undefined without an answer. `inside` is the transaction
 * that reads, if any.
 */
export async function readCommitted(
  client: KafkaClient,
  context: LedgerContext,
  partition: number,
  positions: number[],
  inside?: string,
): Promise<{ readonly stable: number; readonly watermark: number } | undefined> {
  const { env, topic } = context
  const known = (await client.topic(topic, { timeoutMs: 1_000 })).partitions[partition]
  if (known === undefined || known.leaderId < 0) return undefined
  const offset = positions[partition] ?? 0
  const options = { isolation: 'read_committed', waitMs: 100, bytesMax: 100_000, connectionName: 'committed' } as const
  const position = { topic, partition, offset, bytesMax: 100_000, leaderEpoch: known.leaderEpoch }
  const [answer] = await fetchPartitions(client, known.leaderId, [position], options)
  if (answer === undefined || answer.error !== 'NONE') {
    await client.refresh([topic], { timeoutMs: 1_000 }).catch(() => {})
    return undefined
  }
  const values: string[] = []
  let end = offset
  for (const batch of batchesOf(answer, offset, env)) {
    end = batch.lastOffset + 1
    const shown = { partition, producerId: batchProducerId(batch.bytes, 0), offset: batch.lastOffset }
    if (batchIsControl(batch.bytes, 0)) context.markers.marker(shown)
    else context.markers.data({ ...shown, highWatermark: answer.highWatermark })
    if (batchIsControl(batch.bytes, 0) || batch.outcome === 'aborted') continue
    for (const record of recordsOf(batch.bytes, env.compression)) {
      if (record.offset < offset) continue
      const [value, key] = [record.value, record.key].map(bytes => decoder.decode(bytes ?? new Uint8Array(0)))
      values.push(value ?? '')
      context.ledger.saw(partition, record.offset, value ?? '', key ?? '')
    }
  }
  positions[partition] = Math.max(positions[partition] ?? 0, end)
  if (inside !== undefined) context.ledger.read(inside, { partition, from: offset, end }, values)
  return { stable: answer.lastStableOffset, watermark: answer.highWatermark }
}

/** The offsets that a group has requested to commit, and those that were confirmed. */
export interface GroupProgress {
  told: number
  asked: number
  /** The offsets of aborted transactions. */
  readonly never: Set<number>
  /** Commits without a member and without an answer: a slow broker may still apply one, after later ones. */
  readonly perhaps: Set<number>
}

export const noProgress = (): GroupProgress => ({ told: -1, asked: -1, never: new Set(), perhaps: new Set() })

/**
 * A group without members commits ever larger offsets (OFF-01). A coordinator that has been replaced without knowing it may
 * return an older offset for a while, as in Kafka, but never one that was not requested.
 */
export async function commitLoop(
  client: KafkaClient,
  context: LedgerContext,
  groupId: string,
  progress: GroupProgress,
): Promise<void> {
  const at = { topic: context.topic, partition: 0 }
  for (let offset = 1; !context.isOver(); offset++) {
    try {
      progress.asked = offset
      progress.perhaps.add(offset)
      const [outcome] = await alterGroupOffsets(client, groupId, [{ ...at, offset }], { timeoutMs: callTimeoutMs })
      if (outcome?.error === 'NONE') {
        progress.told = offset
        progress.perhaps.delete(offset)
      }
      const found = await committedOffset(client, context, groupId)
      if (found !== undefined && found > offset) {
        context.history.violated(`group ${groupId}: ${found} is committed, where ${offset} was the last that anybody asked for`)
      }
    } catch (error) {
      onlyKafkaErrors(error)
    }
    await pause(context.env, context.random.between(5, 200))
  }
}

/** Undefined without an answer; -1 if nothing is committed. */
export async function committedOffset(client: KafkaClient, context: LedgerContext, groupId: string): Promise<number | undefined> {
  const partitions = [{ topic: context.topic, partition: 0 }]
  const [found] = await committedOffsets(client, groupId, { partitions, timeoutMs: callTimeoutMs })
  return found?.error === 'NONE' ? found.offset : undefined
}

/** Whether this committed offset of a group is possible after all faults are repaired. */
export function isPossible(found: number, { told, asked, never, perhaps }: GroupProgress): boolean {
  return (found >= told && found <= asked && !never.has(found)) || perhaps.has(found)
}
