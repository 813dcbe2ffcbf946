import type { TopicPartition } from '../../kafka/model/ids.ts'
import type { IsolationLevel } from '../admin/offsets.ts'
import type { CancelSignal } from '../cancel.ts'
import { KafkaClientError } from '../client-error.ts'
import type { KafkaClient } from '../kafka-client.ts'
import type { FetchedPartition } from './fetch-partitions.ts'
import type { FetchedOrDamagedBatch } from './fetched-batch.ts'
import { Tail } from './tail-loops.ts'
import type { Subscription } from './tail-subscription.ts'

export interface TailOptions {
  /** Where to start in each partition. */
  readonly positions: readonly (TopicPartition & { readonly offset: number })[]
  /** Follows a changing set of topics instead of `positions`. No error of a topic or of a broker then ends the tail. */
  readonly subscription?: Subscription
  readonly isolation?: IsolationLevel
  /** The name of this tail's connections. Must differ from that of other running tails. */
  readonly connectionName: string
  readonly signal: CancelSignal
  /** How long one request may wait at the broker. Default: 500, or longer for a large subscription. */
  readonly waitMs?: number
  /** The size limit of one request. Default: 4 MiB. */
  readonly fetchBytesMax?: number
  /** Called for each partition of each response, even if it has no new records. */
  readonly onFetched?: (fetched: FetchedPartition) => void
  /** Called for a partition that has no leader, or that a throttled response leaves out. In a subscription, also for any other error. */
  readonly onUnreadable?: (partition: TopicPartition, error: KafkaClientError) => void
}

export interface TailBatches extends TopicPartition {
  readonly batches: readonly FetchedOrDamagedBatch[]
  /** The first batch may start before this offset. Those records were already delivered. */
  readonly fromOffset: number
  readonly highWatermark: number
  /** Set if records were deleted before they could be read: those from this offset to `fromOffset` are missing. */
  readonly skippedFrom?: number
}

/** Called for errors after which the tail continues. The pauses between retries grow. */
export type OnTailError = (error: KafkaClientError) => void

export type Receive = (batches: TailBatches) => Promise<void> | void

/**
 * Follows partitions until the signal aborts, with one waiting request per leader, so that any number of partitions needs only
 * one connection per broker. `receive` is awaited before the next request to that broker, so a slow receiver slows down the tail
 * and nothing piles up. Follows leader changes. Damaged batches are passed to `receive`, and the tail continues after them.
 * Rejects if all topics have been deleted, and with permanent errors.
 */
export async function tailPartitions(
  client: KafkaClient,
  options: TailOptions,
  receive: Receive,
  onError: OnTailError = () => {},
): Promise<void> {
  try {
    await new Tail(client, options, receive, onError).run()
  } catch (error) {
    if (!(error instanceof KafkaClientError && error.code === 'CANCELLED')) throw error
  } finally {
    client.closeConnections(options.connectionName)
  }
}
