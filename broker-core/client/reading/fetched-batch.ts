import type { Compression } from '../../kafka/env/codec.ts'
import {
  batchIsControl,
  batchIsTransactional,
  batchLastOffset,
  batchProducerId,
  readBatchHeader,
  type BatchHeader,
} from '../../kafka/records/batch-header.ts'
import { controlTypeOf, controlTypes } from '../../kafka/records/control-records.ts'
import { CorruptRecords, openRecords } from '../../kafka/records/record-reader.ts'
import type { ClientEnv } from '../client-options.ts'
import { batchesInAnswer } from './answer-batches.ts'
import type { DamagedBatch } from './damaged-batch.ts'
import type { FetchedPartition } from './fetch-partitions.ts'

/**
 * The state of the transaction that a batch belongs to. `none`: it belongs to none. `unknown`: the transaction has ended, but its
 * marker was not read.
 */
export type TransactionOutcome = 'none' | 'committed' | 'aborted' | 'open' | 'unknown'

export interface FetchedBatch {
  readonly header: BatchHeader
  readonly lastOffset: number
  /** The complete batch. Not copied from the response, unless its messages had the format from before Kafka 0.11. */
  readonly bytes: Uint8Array
  readonly outcome: TransactionOutcome
}

/** A valid batch, or the damaged bytes in its place. */
export type AnswerBatch = FetchedBatch | DamagedBatch

export const isDamaged = (batch: AnswerBatch): batch is DamagedBatch => 'damage' in batch

export interface ReadAnswer {
  /** Batches that end at or after `fromOffset`, in order of offsets. The first one may start before it. */
  readonly batches: readonly AnswerBatch[]
  /** Damaged bytes at the start of the response, whose end is not known. */
  readonly unclear: Uint8Array | undefined
}

type Codecs = Pick<ClientEnv, 'compression' | 'crc32c'>

/** Splits one response into batches. This is the only place where batches are checked. */
export function readAnswer(fetched: FetchedPartition, fromOffset: number, env: Codecs): ReadAnswer {
  const { batches, unclear } = batchesInAnswer(fetched.records, { from: fromOffset, highWatermark: fetched.highWatermark }, env)
  const outcomes = transactionOutcomes(fetched, batches, env.compression)
  const read = batches.map((batch, index): AnswerBatch => {
    if (!(batch instanceof Uint8Array)) return batch
    const outcome = outcomes[index] ?? 'none'
    return { header: readBatchHeader(batch), lastOffset: batchLastOffset(batch, 0), bytes: batch, outcome }
  })
  // Earlier batches were only needed to find the state of the transactions.
  return { batches: read.filter(it => it.lastOffset >= fromOffset), unclear }
}

/**
 * Returns the valid batches before the first damaged one, for readers that must not skip anything. Throws CorruptRecords if the
 * first batch is damaged.
 */
export function batchesOf(fetched: FetchedPartition, fromOffset: number, env: Codecs): readonly FetchedBatch[] {
  const { batches, unclear } = readAnswer(fetched, fromOffset, env)
  const sound: FetchedBatch[] = []
  for (const batch of batches) {
    if (!isDamaged(batch)) sound.push(batch)
    else if (sound.length > 0) return sound
    else throw corrupt(fetched, batch.firstOffset, batch.damage)
  }
  if (unclear !== undefined) throw corrupt(fetched, fromOffset, 'the batch is damaged or cut off')
  return sound
}

const corrupt = ({ topic, partition }: FetchedPartition, offset: number, damage: string): CorruptRecords =>
  new CorruptRecords(`${topic}-${partition} at offset ${offset}: ${damage}`)

type AnswerPart = Uint8Array | DamagedBatch
type Facts = Pick<FetchedPartition, 'isolation' | 'aborted' | 'lastStableOffset'>

/** Finds the transaction state of each batch in a response. Only read_committed responses contain the aborted transactions. */
function transactionOutcomes(
  fetched: Facts,
  parts: readonly AnswerPart[],
  compression: Compression,
): readonly TransactionOutcome[] {
  if (!parts.some(part => part instanceof Uint8Array && batchIsTransactional(part, 0))) return []
  return fetched.isolation === 'read_committed'
    ? outcomesByList(fetched, parts, compression)
    : outcomesByMarkers(fetched, parts, compression)
}

/** A producer's batches are aborted from the first offset of its transaction up to its ABORT marker (TXN). */
function outcomesByList(fetched: Facts, parts: readonly AnswerPart[], compression: Compression): TransactionOutcome[] {
  const upcoming = [...fetched.aborted].sort((a, b) => a.firstOffset - b.firstOffset)
  const aborting = new Set<number>()
  let next = 0
  return parts.map(part => {
    if (!(part instanceof Uint8Array)) return 'none'
    const lastOffset = batchLastOffset(part, 0)
    for (let it = upcoming[next]; it !== undefined && it.firstOffset <= lastOffset; it = upcoming[++next])
      aborting.add(it.producerId)
    if (!batchIsTransactional(part, 0)) return 'none'
    const producerId = batchProducerId(part, 0)
    if (!batchIsControl(part, 0)) return aborting.has(producerId) ? 'aborted' : 'committed'
    const outcome = markerOutcome(part, compression)
    if (outcome === 'aborted') aborting.delete(producerId)
    return outcome
  })
}

/**
 * After the last stable offset, there is no list of aborted transactions. The next marker of the same producer shows how a
 * transaction ended.
 */
function outcomesByMarkers(fetched: Facts, parts: readonly AnswerPart[], compression: Compression): TransactionOutcome[] {
  const endings = new Map<number, TransactionOutcome>()
  const outcomes: TransactionOutcome[] = []
  for (let index = parts.length - 1; index >= 0; index--) {
    const part = parts[index]
    if (!(part instanceof Uint8Array) || !batchIsTransactional(part, 0)) continue
    const producerId = batchProducerId(part, 0)
    if (batchIsControl(part, 0)) endings.set(producerId, markerOutcome(part, compression))
    const isDecided = batchLastOffset(part, 0) < fetched.lastStableOffset
    outcomes[index] = endings.get(producerId) ?? (isDecided ? 'unknown' : 'open')
  }
  return outcomes
}

/** Reads from a marker how its transaction ended. */
function markerOutcome(marker: Uint8Array, compression: Compression): TransactionOutcome {
  try {
    const records = openRecords(marker, 0, compression)
    return records.next() && controlTypeOf(records.key()) === controlTypes.commit ? 'committed' : 'aborted'
  } catch (error) {
    if (error instanceof CorruptRecords) return 'unknown'
    throw error
  }
}
