// Reads the batch headers in a Fetch response, without decompressing any records. They show which compression codecs a consumer
// receives, where the response ends, and how many aborted records a read_uncommitted consumer has received.

import { type CompressionName, compressionNames } from '../../kafka/env/codec.ts'
import type { Records } from '../../kafka/protocol/api.ts'
import {
  batchCompression,
  batchHeaderBytes,
  batchIsControl,
  batchIsTransactional,
  batchLastOffset,
  batchProducerId,
  batchRecordCount,
  batchSizeBytes,
} from '../../kafka/records/batch-header.ts'
import { controlTypes } from '../../kafka/records/control-records.ts'

/** A set of codecs as a bit mask, so that no set is allocated per response. Bit n stands for `compressionNames[n]`. */
export type CodecBits = number

export const codecNames = (codecs: CodecBits): CompressionName[] => compressionNames.filter((_, bit) => codecs & (1 << bit))

// Limits on the batch headers read per partition and response. Transactional data gets a higher limit, to reach its markers.
const headersMax = 16
const transactionalHeadersMax = 500
/** The most open transactions that are tracked at a time. */
const transactionsMax = 16
/**
 * The byte of a control batch that says "commit" or "abort". Its record starts with five one-byte fields, and the type is the last
 * byte of the four-byte key that follows.
 */
const markerTypePosition = batchHeaderBytes + 8

const unknownOffset = -1

/** Inspects the headers of the batches that one consumer fetches from one partition. */
export class DeliveredBatches {
  /** The codecs in the most recent response. */
  codecs: CodecBits = 0
  /**
   * The offset after the last delivered record. It is unknown if the last batch is transactional, because that batch may be a marker or
   * hold aborted records, which the application may never see.
   */
  endOffset = unknownOffset
  /** The record counts of transactions whose marker has not been seen yet, by producer id. Undefined until the first one is tracked. */
  #openTransactions: Map<number, number> | undefined

  /**
   * Updates `codecs` and `endOffset` from a response. For a read_uncommitted consumer, returns the number of delivered records that this
   * response's abort markers have aborted. The number may be too low, because only a limited number of headers is read.
   */
  inspect({ chunks }: Records, isReadCommitted: boolean): number {
    let abortedCount = 0
    let headerCount = 0
    this.codecs = 0
    for (const chunk of chunks) {
      for (let batchStart = 0; batchStart < chunk.length; batchStart += batchSizeBytes(chunk, batchStart)) {
        headerCount += 1
        const hasSeenTransactions = this.#openTransactions !== undefined
        const headerLimit = hasSeenTransactions ? transactionalHeadersMax : headersMax
        if (headerCount > headerLimit || !isCompleteBatch(chunk, batchStart)) {
          this.forgetTransactions()
          this.endOffset = unknownOffset
          return abortedCount
        }
        this.codecs |= 1 << compressionNames.indexOf(batchCompression(chunk, batchStart) ?? 'none')
        const isTransactional = batchIsTransactional(chunk, batchStart)
        this.endOffset = isTransactional ? unknownOffset : batchLastOffset(chunk, batchStart) + 1
        if (!isReadCommitted && isTransactional) abortedCount += this.#trackTransaction(chunk, batchStart)
      }
    }
    return abortedCount
  }

  /** Call this after skipping batches, because one of them may have committed an open transaction. */
  forgetTransactions(): void {
    this.#openTransactions?.clear()
  }

  /** Returns the record count of the transaction if this batch is its abort marker, and 0 otherwise. */
  #trackTransaction(chunk: Uint8Array, batchStart: number): number {
    this.#openTransactions ??= new Map<number, number>()
    const openTransactions = this.#openTransactions
    const producerId = batchProducerId(chunk, batchStart)
    const recordCount = openTransactions.get(producerId) ?? 0
    if (batchIsControl(chunk, batchStart)) {
      openTransactions.delete(producerId)
      return chunk[batchStart + markerTypePosition] === controlTypes.abort ? recordCount : 0
    }
    const isTracked = recordCount > 0
    if (isTracked || openTransactions.size < transactionsMax)
      openTransactions.set(producerId, recordCount + batchRecordCount(chunk, batchStart))
    return 0
  }
}

export function isCompleteBatch(chunk: Uint8Array, batchStart: number): boolean {
  if (batchStart + batchHeaderBytes > chunk.length) return false
  const sizeBytes = batchSizeBytes(chunk, batchStart)
  return sizeBytes >= batchHeaderBytes && batchStart + sizeBytes <= chunk.length
}
