import { errorCode } from '../../../broker-core/kafka/model/kafka-errors.ts'
import type { RequestOf, ResponseOf } from '../../../broker-core/kafka/protocol/api.ts'
import { fetch } from '../../../broker-core/kafka/protocol/messages/01-fetch.ts'
import { listOffsets } from '../../../broker-core/kafka/protocol/messages/02-list-offsets.ts'
import {
  batchIsTransactional,
  batchLastOffset,
  batchProducerId,
  batchSizeBytes,
} from '../../../broker-core/kafka/records/batch-header.ts'
import { type BatchToWrite, encodeBatch } from '../../../broker-core/kafka/records/batch-writer.ts'
import { encodeTransactionMarker } from '../../../broker-core/kafka/records/control-records.ts'
import { env } from '../system/loopback.ts'
import type { ScriptedCluster } from './scripted-cluster.ts'

/** The smallest message of the oldest format. */
const messageBytesMin = 26
const noBytes = new Uint8Array(0)

/** One partition in memory, served like by a leader. */
export class ScriptedLog {
  readonly batches: Uint8Array[] = []
  readonly aborted: { producerId: number; firstOffset: number }[] = []
  /** Transaction markers with their offsets. */
  readonly endings: { producerId: number; offset: number; committed: boolean }[] = []
  /** The offsets after the batches, as they were written. */
  readonly #ends = new Map<Uint8Array, number>()
  readonly #refused: { from: number; to: number }[] = []
  readonly #openSince = new Map<number, number>()
  startOffset = 0
  endOffset = 0

  lastStableOffset(): number {
    return Math.min(this.endOffset, ...this.#openSince.values())
  }

  /** Appends values at the offsets in `deltas`, with gaps as after compaction. Returns their offsets. */
  append(
    values: readonly string[],
    more: Partial<BatchToWrite> & { readonly deltas?: readonly number[] } = {},
  ): readonly number[] {
    const { deltas, ...batch } = more
    const records = values.map((value, index) => ({
      timestampMs: 1_700_000_000_000 + this.endOffset + index,
      key: null,
      value: new TextEncoder().encode(value),
      offsetDelta: deltas?.[index] ?? index,
    }))
    const bytes = encodeBatch({ records, baseOffset: this.endOffset, ...batch }, env)
    if (batch.transactional === true && !this.#openSince.has(batch.producerId ?? -1))
      this.#openSince.set(batch.producerId ?? -1, this.endOffset)
    return this.#add(
      bytes,
      records.map(it => this.endOffset + it.offsetDelta),
    )
  }

  end(producerId: number, committed: boolean): void {
    const firstOffset = this.#openSince.get(producerId)
    if (firstOffset === undefined) return
    this.#openSince.delete(producerId)
    if (!committed) this.aborted.push({ producerId, firstOffset })
    this.endings.push({ producerId, offset: this.endOffset, committed })
    const marker = encodeTransactionMarker({ producerId, producerEpoch: 0, coordinatorEpoch: 0, committed, timestampMs: 1 }, env)
    new DataView(marker.buffer, marker.byteOffset).setBigInt64(0, BigInt(this.endOffset))
    this.#add(marker, [])
  }

  #add(bytes: Uint8Array, offsets: readonly number[]): readonly number[] {
    this.batches.push(bytes)
    this.endOffset = batchLastOffset(bytes, 0) + 1
    this.#ends.set(bytes, this.endOffset)
    return offsets
  }

  /**
   * Finds batches like a broker: with an index, then by their headers, which may be damaged. Does not read past a batch without a
   * valid length.
   */
  #batchesFrom(offset: number, limit: number): readonly Uint8Array[] | 'corrupt' {
    const indexed = this.batches.findLastIndex((_, index) => (this.#ends.get(this.batches[index - 1] ?? noBytes) ?? 0) <= offset)
    const rest = this.batches.slice(Math.max(0, indexed))
    for (const [index, batch] of rest.entries()) {
      if (batchSizeBytes(batch, 0) < messageBytesMin) return 'corrupt'
      if (batchLastOffset(batch, 0) >= offset) return rest.slice(index).filter(it => (this.#ends.get(it) ?? 0) <= limit)
    }
    return []
  }

  /** Replaces a batch by other bytes. */
  replace(index: number, bytes: Uint8Array): void {
    this.#ends.set(bytes, this.#ends.get(this.batches[index] as Uint8Array) ?? 0)
    this.batches[index] = bytes
  }

  /** Makes these offsets unreadable, like on a broker whose file is damaged there. */
  refuse(from: number, to: number): void {
    this.#refused.push({ from, to })
  }

  /** Serves this log as the only topic of the cluster. Requests with another topic id are refused. */
  serve(cluster: ScriptedCluster, ownTopicId?: string): void {
    cluster.answer(listOffsets, (body, { version }) => this.#listOffsets(body, version))
    cluster.answer(fetch, body => this.#fetch(body, ownTopicId))
  }

  /** The response to a Fetch, for tests that modify it. */
  fetchAnswer(): (body: RequestOf<typeof fetch>) => ResponseOf<typeof fetch> {
    return body => this.#fetch(body, undefined)
  }

  /** Serves these logs as the partitions of one topic. */
  static serveAll(cluster: ScriptedCluster, logs: readonly ScriptedLog[]): void {
    const logOf = (partition: number) => logs[partition] as ScriptedLog
    cluster.answer(listOffsets, (body, { version }) => ({
      throttleTimeMs: 0,
      topics: body.topics.map(topic => ({
        name: topic.name,
        partitions: topic.partitions.flatMap(it => {
          const answer = logOf(it.partitionIndex).#listOffsets({ ...body, topics: [{ ...topic, partitions: [it] }] }, version)
          return answer.topics[0]?.partitions ?? []
        }),
      })),
    }))
    cluster.answer(fetch, body => ({
      ...fetch.response.zero,
      responses: body.topics.map(({ topic, topicId, partitions }) => ({
        topic,
        topicId,
        partitions: partitions.map(it => ({
          ...logOf(it.partition).#fetchPartition(it.fetchOffset, it.partitionMaxBytes, body.isolationLevel === 1),
          partitionIndex: it.partition,
        })),
      })),
    }))
  }

  #listOffsets(body: RequestOf<typeof listOffsets>, version: number): ResponseOf<typeof listOffsets> {
    const end = body.isolationLevel === 1 ? this.lastStableOffset() : this.endOffset
    const topics = body.topics.map(({ name, partitions }) => ({
      name,
      partitions: partitions.map(it => ({
        partitionIndex: it.partitionIndex,
        errorCode: 0,
        timestamp: -1,
        offset: it.timestamp === -2 ? this.startOffset : end,
        leaderEpoch: version >= 4 ? 1 : -1,
      })),
    }))
    return { throttleTimeMs: 0, topics }
  }

  #fetch(body: RequestOf<typeof fetch>, ownTopicId: string | undefined): ResponseOf<typeof fetch> {
    const responses = body.topics.map(({ topic, topicId, partitions }) => ({
      topic,
      topicId,
      partitions: partitions.map(it => {
        const found = this.#fetchPartition(it.fetchOffset, it.partitionMaxBytes, body.isolationLevel === 1)
        const isOther = ownTopicId !== undefined && topicId !== ownTopicId
        return isOther ? { ...found, records: null, errorCode: errorCode('UNKNOWN_TOPIC_ID') } : found
      }),
    }))
    return { ...fetch.response.zero, responses }
  }

  #fetchPartition(
    offset: number,
    bytesMax: number,
    isCommitted: boolean,
  ): ResponseOf<typeof fetch>['responses'][number]['partitions'][number] {
    const isOutside = offset < this.startOffset || offset > this.endOffset
    const isRefused = this.#refused.some(({ from, to }) => offset >= from && offset <= to)
    const ownLimit = isCommitted ? this.lastStableOffset() : this.endOffset
    const limit = Math.min(ownLimit, ...this.#refused.filter(it => it.from > offset).map(it => it.from))
    const found = isOutside || isRefused ? [] : this.#batchesFrom(offset, limit)
    const isReported = !isOutside && !isRefused && found !== 'corrupt'
    const chunks: Uint8Array[] = []
    let sizeBytes = 0
    for (const batch of found === 'corrupt' ? [] : found) {
      if (chunks.length > 0 && sizeBytes + batch.length > bytesMax) break
      chunks.push(batch)
      sizeBytes += batch.length
    }
    const last = chunks.at(-1)
    const upTo = last === undefined ? -1 : (this.#ends.get(last) ?? 0) - 1
    const aborted = this.aborted.filter(it => it.firstOffset <= upTo && this.endOfAborted(it) >= offset)
    return {
      partitionIndex: 0,
      errorCode: errorCode(isOutside ? 'OFFSET_OUT_OF_RANGE' : isRefused || found === 'corrupt' ? 'CORRUPT_MESSAGE' : 'NONE'),
      // An error response contains nothing about the log.
      highWatermark: isReported ? this.endOffset : -1,
      lastStableOffset: isReported ? this.lastStableOffset() : -1,
      logStartOffset: isReported ? this.startOffset : -1,
      divergingEpoch: { epoch: -1, endOffset: -1 },
      currentLeader: { leaderId: -1, leaderEpoch: -1 },
      snapshotId: { endOffset: -1, epoch: -1 },
      abortedTransactions: isCommitted ? aborted : null,
      preferredReadReplica: -1,
      records: { chunks, sizeBytes },
    }
  }

  /** The offset of the marker that ended an aborted transaction. */
  endOfAborted({ producerId, firstOffset }: { producerId: number; firstOffset: number }): number {
    const control = (batch: Uint8Array) => ((batch[22] as number) & 0b10_0000) !== 0
    const marker = this.batches.find(
      it =>
        batchIsTransactional(it, 0) &&
        control(it) &&
        batchProducerId(it, 0) === producerId &&
        batchLastOffset(it, 0) > firstOffset,
    )
    return marker === undefined ? Number.POSITIVE_INFINITY : batchLastOffset(marker, 0)
  }
}
