import type { TopicPartition } from '../../kafka/model/ids.ts'
import type { IsolationLevel } from '../admin/offsets.ts'
import type { CancelSignal } from '../cancel.ts'
import { KafkaClientError } from '../client-error.ts'
import type { KafkaClient } from '../kafka-client.ts'
import type { FetchedPartition } from './fetch-partitions.ts'
import { batchesOf, readAnswer, type AnswerBatch, type FetchedBatch } from './fetched-batch.ts'
import { readPartition } from './read-partition.ts'
import { partitionBytesMax, Tail } from './tail-loops.ts'

export interface TailOptions {
  readonly positions: readonly (TopicPartition & { readonly offset: number })[]
  readonly isolation?: IsolationLevel
  /** The name of this tail's connections. Must differ from that of other running tails. */
  readonly connectionName: string
  readonly signal: CancelSignal
  /** How long one request may wait at the broker. Default: 500. */
  readonly waitMs?: number
  /** The size limit of one request. Default: 4 MiB. */
  readonly fetchBytesMax?: number
  /** Whether to follow partitions that are added to the topics later, from their start. Default: false. */
  readonly newPartitions?: boolean
}

export interface TailBatches<Batch extends AnswerBatch = FetchedBatch> extends TopicPartition {
  readonly batches: readonly Batch[]
  /** The first batch may start before this offset. Those records were already delivered. */
  readonly fromOffset: number
  readonly highWatermark: number
  /** Set if records were deleted before they could be read: those from this offset to `fromOffset` are missing. */
  readonly skippedFrom?: number
}

/** Called for errors after which the tail continues. The pauses between retries grow. */
export type OnTailError = (error: KafkaClientError) => void

export type Receive<Batch extends AnswerBatch> = (batches: TailBatches<Batch>) => Promise<void> | void

/**
 * Follows partitions until the signal aborts, with one waiting request per leader, so that any number of partitions needs only
 * one connection per broker. `receive` is awaited before the next request to that broker, so a slow receiver slows down the tail
 * and nothing piles up. Follows leader changes. Rejects if all topics have been deleted, and with permanent errors, including
 * damaged records.
 */
export async function tailPartitions(
  client: KafkaClient,
  options: TailOptions,
  receive: Receive<FetchedBatch>,
  onError: OnTailError = () => {},
): Promise<void> {
  const read = (fetched: FetchedPartition, offset: number) => batchesOf(fetched, offset, client.env)
  await runTail(client, options, new Tail({ client, options, receive, onError, read, skipsDamage: false }))
}

/** Like `tailPartitions`, but for viewing: damaged batches are passed to `receive`, and the tail continues after them. */
export async function tailWithDamage(
  client: KafkaClient,
  options: TailOptions,
  receive: Receive<AnswerBatch>,
  onError: OnTailError = () => {},
): Promise<void> {
  const { isolation = 'read_uncommitted', signal } = options
  const read = async (fetched: FetchedPartition, offset: number) => {
    const { batches, unclear } = readAnswer(fetched, offset, client.env)
    if (unclear === undefined && fetched.error === 'NONE') return batches
    const { topic, partition } = fetched
    return (await readPartition(client, { topic, partition, offset, isolation, bytesMax: partitionBytesMax, signal })).batches
  }
  await runTail(client, options, new Tail({ client, options, receive, onError, read, skipsDamage: true }))
}

async function runTail(client: KafkaClient, { connectionName }: TailOptions, tail: { run(): Promise<void> }): Promise<void> {
  try {
    await tail.run()
  } catch (error) {
    if (!(error instanceof KafkaClientError && error.code === 'CANCELLED')) throw error
  } finally {
    client.closeConnections(connectionName)
  }
}
