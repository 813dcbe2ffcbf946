// Extracts one group's records from consecutive batches of `__consumer_offsets`.
import { partitionFor } from '../../../../broker-core/broker/coordinator/runtime/partitioner.ts'
import type { FetchedBatch } from '../../../../broker-core/client/reading/fetched-batch.ts'
import { zeroUuid } from '../../../../broker-core/kafka/base/bytes/uuid.ts'
import type { Compression } from '../../../../broker-core/kafka/env/codec.ts'
import { partitionName, type TopicPartition } from '../../../../broker-core/kafka/model/ids.ts'
import { encodeRecordKey } from '../../../../broker-core/kafka/protocol/persisted/coordinator-record.ts'
import { groupMetadataRecord } from '../../../../broker-core/kafka/protocol/persisted/group/classic-group.ts'
import { decodeGroupRecord } from '../../../../broker-core/kafka/protocol/persisted/group/group-record.ts'
import { batchIsControl, batchIsTransactional } from '../../../../broker-core/kafka/records/batch-header.ts'
import { openRecords, type RecordCursor } from '../../../../broker-core/kafka/records/record-reader.ts'
import { type MemberEntry, toMemberEntry } from './member-changes.ts'

/** Where a group's records are in `__consumer_offsets`. */
export interface GroupLocation {
  readonly group: string
  readonly partition: number
  readonly partitionCount: number
}

interface CommitKey extends TopicPartition {
  readonly name: string
  /** The zero UUID if the coordinator does not store it. */
  readonly topicId: string
}

export interface CommitEntry {
  readonly kind: 'commit'
  readonly atMs: number
  readonly key: CommitKey
  readonly offset: number | 'none'
  /** A commit of -1 also leaves no offset. */
  readonly isTombstone: boolean
  /** The offset of the record itself. */
  readonly logOffset: number
}

export type ChunkEntry =
  | CommitEntry
  | MemberEntry
  /** Records of any group have been removed between these times. */
  | { readonly kind: 'hole'; readonly fromMs: number; readonly atMs: number }
  /** A producer's first marker in the chunk, which may end a transaction of an earlier chunk. */
  | { readonly kind: 'marker'; readonly atMs: number; readonly producerId: number; readonly isCommit: boolean }

export interface CommitChunk {
  readonly fromOffset: number
  /** Exclusive. */
  readonly toOffset: number
  /** Infinity and -Infinity without records. */
  readonly firstMs: number
  readonly lastMs: number
  readonly bytes: number
  /** Increases with each read of the group's past. The log may have been compacted between two reads. */
  readonly readNumber: number
  /** A transactional commit has the position and the time of its marker. */
  readonly entries: readonly ChunkEntry[]
  /** The group's commits in each transaction that is open at the end, by producer id. */
  readonly openTransactions: ReadonlyMap<number, readonly CommitEntry[]>
  /** The number of entries, members and uncommitted offsets, as a measure of memory. */
  readonly weight: number
  readonly topics: ReadonlySet<string>
  readonly hasHoles: boolean
  readonly hasOwnRecords: boolean
  /** The producers that have committed the group's offsets in transactions. */
  readonly ownProducerIds: ReadonlySet<number>
  /** Whether Kafka would store the first commit of another group in this partition too. Undefined without one. */
  readonly usesKafkaHash: boolean | undefined
}

/** Every key starts with its type, followed by the group id. */
const keyTypeBytes = 2
const toSecond = (atMs: number): number => Math.ceil(atMs / 1_000)

export class ChunkScanner {
  readonly #location: GroupLocation
  readonly #compression: Compression
  readonly #groupKey: Uint8Array
  readonly #entries: ChunkEntry[] = []
  readonly #openTransactions = new Map<number, CommitEntry[]>()
  readonly #producersWithMarker = new Set<number>()
  readonly #keys = new Map<string, CommitKey>()
  /** Each key's last commit and its index, as long as only commits have followed it. */
  readonly #lastCommits = new Map<CommitKey, { commit: CommitEntry; index: number; hasAdvanced: boolean }>()
  #fromOffset: number
  #toOffset: number
  #firstMs = Number.POSITIVE_INFINITY
  #lastMs = Number.NEGATIVE_INFINITY
  #bytes = 0
  #hasOwnRecords = false
  readonly #ownProducerIds = new Set<number>()
  #usesKafkaHash: boolean | undefined

  constructor(location: GroupLocation, fromOffset: number, compression: Compression) {
    this.#location = location
    this.#compression = compression
    this.#groupKey = encodeRecordKey(groupMetadataRecord, location)
    this.#fromOffset = fromOffset
    this.#toOffset = fromOffset
  }

  /** Throws if a record of the group cannot be decoded. */
  add(batch: FetchedBatch): void {
    const { baseOffset, recordCount, lastOffsetDelta, maxTimestampMs, sizeBytes } = batch.header
    if (baseOffset > this.#toOffset || recordCount <= lastOffsetDelta) this.#addHole(maxTimestampMs)
    this.#fromOffset = Math.min(this.#fromOffset, baseOffset)
    this.#toOffset = batch.lastOffset + 1
    this.#bytes += sizeBytes
    if (recordCount === 0) return
    this.#firstMs = Math.min(this.#firstMs, maxTimestampMs)
    this.#lastMs = Math.max(this.#lastMs, maxTimestampMs)
    if (batchIsControl(batch.bytes, 0)) this.#addMarker(batch)
    else this.#addRecords(batch)
  }

  /** There are no more batches before `offset`, and the next one is from `atMs`. */
  skipTo(offset: number, atMs: number): void {
    if (offset <= this.#toOffset) return
    this.#addHole(atMs)
    this.#toOffset = offset
  }

  finish(readNumber: number): CommitChunk {
    return {
      fromOffset: this.#fromOffset,
      toOffset: this.#toOffset,
      firstMs: this.#firstMs,
      lastMs: this.#lastMs,
      bytes: this.#bytes,
      readNumber,
      entries: this.#entries,
      openTransactions: this.#openTransactions,
      weight:
        this.#entries.reduce((sum, it) => sum + 1 + (it.kind === 'generation' ? it.members.size : 0), 0) +
        [...this.#openTransactions.values()].reduce((sum, it) => sum + 1 + it.length, 0),
      topics: new Set([...this.#keys.values()].map(it => it.topic)),
      hasHoles: this.#entries.some(it => it.kind === 'hole'),
      hasOwnRecords: this.#hasOwnRecords,
      ownProducerIds: this.#ownProducerIds,
      usesKafkaHash: this.#usesKafkaHash,
    }
  }

  #addRecords({ bytes, header }: FetchedBatch): void {
    const { producerId, baseOffset, maxTimestampMs: atMs } = header
    const transaction = batchIsTransactional(bytes, 0) ? (this.#openTransactions.get(producerId) ?? []) : undefined
    if (transaction !== undefined) this.#openTransactions.set(producerId, transaction)
    const cursor = openRecords(bytes, 0, this.#compression)
    while (cursor.next()) {
      if (!this.#isOwn(cursor)) {
        this.#usesKafkaHash ??= this.#checkHash(cursor)
        continue
      }
      this.#hasOwnRecords = true
      if (transaction !== undefined) this.#ownProducerIds.add(producerId)
      const record = decodeGroupRecord(cursor.key() as Uint8Array, cursor.value())
      if (record?.type === 'OffsetCommit' || record?.type === 'LegacyOffsetCommit') {
        const topicId = record.type === 'OffsetCommit' ? record.value?.topicId : undefined
        const key = this.#internKey(record.key, topicId ?? zeroUuid)
        const offset = record.value === null || record.value.offset < 0 ? 'none' : record.value.offset
        const commit: CommitEntry = {
          kind: 'commit',
          atMs,
          key,
          offset,
          isTombstone: record.value === null,
          logOffset: baseOffset + cursor.offsetDelta,
        }
        if (transaction === undefined) this.#addCommit(commit)
        else transaction.push(commit)
      } else {
        const entry = record && toMemberEntry(record, atMs)
        if (entry !== undefined) this.#addOther(entry)
      }
    }
  }

  #isOwn({ bytes, keyAt, keyLength }: RecordCursor): boolean {
    const groupKey = this.#groupKey
    if (keyLength < groupKey.length) return false
    for (let at = keyTypeBytes; at < groupKey.length; at++) if (bytes[keyAt + at] !== groupKey[at]) return false
    return true
  }

  #checkHash(cursor: RecordCursor): boolean | undefined {
    try {
      const record = decodeGroupRecord(cursor.key() as Uint8Array, null)
      if (record?.type !== 'OffsetCommit') return undefined
      return partitionFor(record.key.group, this.#location.partitionCount) === this.#location.partition
    } catch {
      // Kafka would not have written this key.
      return false
    }
  }

  #internKey({ topic, partition }: TopicPartition, topicId: string): CommitKey {
    const name = partitionName(topic, partition)
    const known = this.#keys.get(name)
    if (known?.topicId === topicId) return known
    const key = { name, topic, partition, topicId }
    this.#keys.set(name, key)
    return key
  }

  #addMarker({ header: { producerId, maxTimestampMs: atMs }, outcome }: FetchedBatch): void {
    const commits = this.#openTransactions.get(producerId)
    const isCommit = outcome === 'committed'
    if (!this.#producersWithMarker.has(producerId)) this.#addOther({ kind: 'marker', atMs, producerId, isCommit })
    this.#producersWithMarker.add(producerId)
    this.#openTransactions.delete(producerId)
    if (isCommit) for (const commit of commits ?? []) this.#addCommit({ ...commit, atMs })
  }

  /** Keeps the last commit of each second, and any that may have moved backwards. */
  #addCommit(commit: CommitEntry): void {
    const last = this.#lastCommits.get(commit.key)
    const hasAdvanced = last !== undefined && advances(last.commit, commit)
    const replacesLast = hasAdvanced && last.hasAdvanced && toSecond(last.commit.atMs) === toSecond(commit.atMs)
    const index = replacesLast ? last.index : this.#entries.length
    this.#entries[index] = commit
    this.#lastCommits.set(commit.key, { commit, index, hasAdvanced })
  }

  #addHole(atMs: number): void {
    const previous = this.#entries.at(-1)
    if (previous?.kind === 'hole') this.#entries.pop()
    const fromMs = previous?.kind === 'hole' ? previous.fromMs : this.#lastMs
    this.#addOther({ kind: 'hole', fromMs, atMs: Math.max(atMs, this.#lastMs) })
  }

  #addOther(entry: ChunkEntry): void {
    this.#entries.push(entry)
    this.#lastCommits.clear()
  }
}

const advances = (previous: CommitEntry, next: CommitEntry): boolean =>
  previous.logOffset < next.logOffset && previous.offset !== 'none' && next.offset !== 'none' && previous.offset <= next.offset
