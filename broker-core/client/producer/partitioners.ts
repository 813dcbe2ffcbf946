import { murmur2 } from '../../kafka/base/bytes/hashes.ts'
import type { Random } from '../../kafka/env/clock.ts'
import type { TopicMetadata } from '../metadata/cluster-metadata.ts'

/**
 * The partition that the Java client's default partitioner chooses for a key, so that clients in all languages choose the same
 * one.
 */
export const partitionOfKey = (key: Uint8Array, partitionCount: number): number => (murmur2(key) & 0x7fffffff) % partitionCount

/** A record that needs a partition. */
export interface RecordToPartition<K = Uint8Array | string, V = Uint8Array | string> {
  readonly topic: string
  readonly key: K | null
  readonly value: V | null
  readonly keyBytes: Uint8Array | null
  readonly valueBytes: Uint8Array | null
}

/** Returns a partition from 0 to `partitionCount` - 1. */
export type Partitioner<K = Uint8Array | string, V = Uint8Array | string> = (
  record: RecordToPartition<K, V>,
  partitionCount: number,
) => number

/** Alternatives to the default partitioner, for `partitioner.class`. */
export const partitioners: { readonly roundRobin: () => Partitioner<unknown, unknown> } = {
  /** Uses the partitions in turn, whatever the key is. */
  roundRobin() {
    const turns = new Map<string, number>()
    return ({ topic }, partitionCount) => {
      const turn = turns.get(topic) ?? 0
      turns.set(topic, turn + 1)
      return turn % partitionCount
    }
  },
}

export interface StickyOptions {
  /** The number of bytes for one partition before another one is chosen. */
  readonly batchSize: number
  /** Partitions with more waiting batches are chosen less often. */
  readonly isAdaptive: boolean
}

/** The number of batches that are waiting to be sent, by partition. `stuck` means that a batch has been waiting for too long. */
export type QueueLengths = readonly (number | 'stuck')[]

interface CurrentPartition {
  readonly partition: number
  /** The bytes that have been assigned to the partition since it was chosen. */
  bytes: number
}

/**
 * Chooses partitions for records without a key. They fill one batch after the other, each on a random partition, which results in
 * fewer and fuller batches (KIP-794).
 */
export class StickyPartitioner {
  readonly #options: StickyOptions
  readonly #random: Pick<Random, 'fraction'>
  readonly #current = new Map<string, CurrentPartition>()

  constructor(options: StickyOptions, random: Pick<Random, 'fraction'>) {
    this.#options = options
    this.#random = random
  }

  /** Returns the partition for a record of `bytes` bytes. `queueLengths` is only called when switching to another partition. */
  choose(topic: TopicMetadata, bytes: number, queueLengths: () => QueueLengths): number {
    let current = this.#current.get(topic.name)
    if (current === undefined || this.#shouldSwitch(topic, current)) {
      current = { partition: this.#chooseNextPartition(topic, queueLengths), bytes: 0 }
      this.#current.set(topic.name, current)
    }
    current.bytes += bytes
    return current.partition
  }

  #shouldSwitch(topic: TopicMetadata, current: CurrentPartition): boolean {
    const isBatchFull = current.bytes >= this.#options.batchSize
    const leaderId = topic.partitions[current.partition]?.leaderId
    const hasLeader = leaderId !== undefined && leaderId >= 0
    return isBatchFull || !hasLeader
  }

  #chooseNextPartition(topic: TopicMetadata, queueLengths: () => QueueLengths): number {
    // Partitions without a leader and stuck partitions are avoided, unless there are no others.
    const partitionsWithLeader = topic.partitions.filter(it => it.leaderId >= 0)
    const eligible = (partitionsWithLeader.length > 0 ? partitionsWithLeader : topic.partitions).map(it => it.partition)
    if (!this.#options.isAdaptive) return eligible[Math.floor(this.#random.fraction() * eligible.length)] ?? 0
    const lengths = queueLengths()
    const available = eligible.filter(partition => lengths[partition] !== 'stuck')
    const candidates = available.length > 0 ? available : eligible
    const candidateLengths = candidates.map(partition => countWaitingBatches(lengths[partition]))
    return chooseByQueueLength(candidates, candidateLengths, this.#random.fraction())
  }
}

/** A stuck partition is a candidate only if all are stuck. Counting their queues as empty gives each the same chance. */
const countWaitingBatches = (length: QueueLengths[number] | undefined): number => (typeof length === 'number' ? length : 0)

/**
 * Chooses a partition by `fraction`, a random number from 0 to 1. The partition with the longest queue has weight 1, and one with n fewer
 * batches has weight n + 1. Example: queues of 0, 2 and 3 batches have the weights 4, 2 and 1, so the first is chosen 4 times out of 7.
 */
function chooseByQueueLength(candidates: readonly number[], lengths: readonly number[], fraction: number): number {
  const longest = Math.max(...lengths)
  const weigh = (length: number): number => longest + 1 - length
  const totalWeight = lengths.reduce((sum, length) => sum + weigh(length), 0)
  let remainingWeight = Math.floor(fraction * totalWeight)
  for (const [index, length] of lengths.entries()) {
    remainingWeight -= weigh(length)
    if (remainingWeight < 0) return candidates[index] as number
  }
  return candidates[0] ?? 0
}
