// Samples the records that one client produces to one topic, so that the app can diagnose the producer. It finds out three things:
// - How the records are spread over the partitions, and whether one key dominates a partition.
// - Some keys with their partitions and hashes, which show which partitioner the client uses.
// - How much gzip would save. For this *gzip trial*, the start of one uncompressed batch is copied and later compressed.
import { type Compression, CompressionError } from '../kafka/env/codec.ts'
import { batchCompression, batchHeaderBytes, batchRecordCount } from '../kafka/records/batch-header.ts'
import { CorruptRecords, openRecords } from '../kafka/records/record-reader.ts'
import { type Count, recentMs, type Scope, Tally } from './tally.ts'
import { crc32, murmur2 } from '../kafka/base/bytes/hashes.ts'

/** The key hashes that client libraries partition by. Each hash is non-negative, and is taken modulo the partition count. */
export const partitionerNames = ['murmur2', 'CRC32', 'FNV-1a', 'legacy murmur2'] as const
export type PartitionerName = (typeof partitionerNames)[number]

export const hashKey = (key: Uint8Array): Readonly<Record<PartitionerName, number>> => ({
  murmur2: murmur2(key) & 0x7fffffff,
  CRC32: crc32(key),
  'FNV-1a': Math.abs(key.reduce((hash, byte) => Math.imul(hash ^ byte, 0x01000193), 0x811c9dc5 | 0)),
  'legacy murmur2': legacyMurmur2(key) & 0x7fffffff,
})

/**
 * The faulty murmur2 of kafkajs 1, later its `LegacyPartitioner`. Its bugs are reproduced on purpose: it multiplies in floating point,
 * which loses low bits, and it hashes the bytes after the last complete word twice.
 */
function legacyMurmur2(key: Uint8Array): number {
  const multiply = (value: number): number => (value * 0x5bd1e995) | 0
  const readLittleEndianWord = (at: number): number =>
    key.subarray(at, at + 4).reduce((word, byte, index) => word | (byte << (8 * index)), 0)
  let hash = 0x9747b28c ^ key.length
  for (let at = 0; at < key.length; at += 4) {
    const word = multiply(readLittleEndianWord(at))
    hash = multiply(hash) ^ multiply(word ^ (word >>> 24))
  }
  if (key.length % 4 !== 0) hash = multiply(hash ^ readLittleEndianWord(key.length & ~3))
  hash = multiply(hash ^ (hash >>> 13))
  return hash ^ (hash >>> 15)
}

/** A key that was seen in a partition. */
export interface SampledKey {
  /** The beginning of the key, as text or in hexadecimal. Empty for an empty key. */
  readonly text: string
  readonly hashes: Readonly<Record<PartitionerName, number>>
  readonly partition: number
  readonly lastMs: number
}

/** A key that occurred in `matches` of the last `of` sampled records. */
interface CommonKey {
  readonly key: SampledKey
  readonly matches: number
  readonly of: number
}

interface PartitionWrites {
  readonly partition: number
  /** The number of records. */
  readonly count: Count
  readonly commonKey: CommonKey | null
}

/** What is known from the few batches that were sampled. */
export interface SampledRecords {
  readonly partitions: readonly PartitionWrites[]
  readonly keys: readonly SampledKey[]
  /** The size of the start of one uncompressed batch, before and after gzip. */
  readonly gzipTrial: { readonly bytes: number; readonly gzipBytes: number } | null
}

interface PartitionState {
  readonly records: Tally
  batches: number
  /** When a batch was last opened to sample its records. */
  openedMs: number
  commonKey: CommonKey | null
}

/** The first batches of a client in a partition are all sampled, which covers a short test. Later ones are sampled periodically. */
const initialBatchCount = 8
const sampleIntervalMs = 500
const sampledRecordsPerBatchMax = 8
/** Larger compressed batches are not sampled, because decompressing them would cost too much. */
const compressedBytesMax = 32 * 1024
const decompressedBytesMax = 256 * 1024
const keyBytesMax = 512
const keyTextMax = 40
const keysMax = 32
/** Further partitions are not counted. */
const partitionsMax = 256
const trialBytesMax = 16 * 1024
const trialEveryMs = 5_000
/** Compression is not worth evaluating for a client that has produced less. */
const trialAfterBytes = 32 * 1024
/** The memory that each item takes, in units of about 200 bytes. The owner of the samplers limits their total `weight`. */
const weights = { key: 1, partition: 2, trial: 80 } as const

/** A rate limiter: `take` succeeds `perSecond` times per second on average, and up to `burst` times at once. */
class TokenBucket {
  readonly #burst: number
  readonly #perSecond: number
  #tokens: number
  #refilledAtMs = 0

  constructor(burst: number, perSecond: number) {
    this.#burst = this.#tokens = burst
    this.#perSecond = perSecond
  }

  take(nowMs: number): boolean {
    this.#tokens = Math.min(this.#burst, this.#tokens + (Math.max(0, nowMs - this.#refilledAtMs) * this.#perSecond) / 1000)
    this.#refilledAtMs = nowMs
    if (this.#tokens < 1) return false
    this.#tokens -= 1
    return true
  }
}

/** Limits how many batches one broker samples. Initial batches have their own budget, `first`, so that busy producers cannot use it up. */
export class SampleBudget {
  readonly first = new TokenBucket(400, 10)
  readonly later = new TokenBucket(20, 10)
}

/** Tracks how one client's records are distributed over a topic's partitions, and samples a few of them. */
export class RecordSampler {
  readonly #compression: Compression
  readonly #budget: SampleBudget
  readonly #partitions = new Map<number, PartitionState>()
  readonly #keys: SampledKey[] = []
  #producedBytes = 0
  /** `bytes` includes the batch header. `content` has the copied records, until `#runGzipTrial` replaces them by their compressed size. */
  #trial: { readonly atMs: number; readonly bytes: number; content: Uint8Array | number } | undefined

  constructor(compression: Compression, budget: SampleBudget) {
    this.#compression = compression
    this.#budget = budget
  }

  get weight(): number {
    const trial = this.#trial === undefined ? 0 : weights.trial
    return this.#keys.length * weights.key + this.#partitions.size * weights.partition + trial
  }

  /** Counts a batch that the client has produced, and samples it if that is due and within the budget. */
  wrote(partition: number, batch: Uint8Array, nowMs: number): void {
    let state = this.#partitions.get(partition)
    if (state === undefined) {
      if (this.#partitions.size === partitionsMax) return
      state = { records: new Tally(), batches: 0, openedMs: 0, commonKey: null }
      this.#partitions.set(partition, state)
    }
    state.records.add(nowMs, batchRecordCount(batch, 0))
    state.batches += 1
    this.#producedBytes += batch.length
    const isInitialBatch = state.batches <= initialBatchCount
    if (!isInitialBatch && Math.abs(nowMs - state.openedMs) < sampleIntervalMs) return
    const isUncompressed = batchCompression(batch, 0) === 'none'
    if (!isUncompressed && batch.length > compressedBytesMax) return
    const bucket = isInitialBatch ? this.#budget.first : this.#budget.later
    if (!bucket.take(nowMs)) return
    state.openedMs = nowMs
    if (isUncompressed) this.#copyForTrial(batch, nowMs)
    for (const key of readFirstKeys(batch, this.#compression)) {
      const sampled = key === null ? null : { text: formatKey(key), hashes: hashKey(key), partition, lastMs: nowMs }
      state.commonKey = updateCommonKey(state.commonKey, sampled)
      if (sampled !== null) this.#storeKey(sampled)
    }
  }

  /** Returns the results. `scope` selects either the recent past or everything since the start. */
  activity(scope: Scope, nowMs: number): SampledRecords {
    const partitions = [...this.#partitions].map(([partition, { commonKey, records }]) => ({
      partition,
      count: records.count(scope, nowMs),
      commonKey,
    }))
    return {
      partitions: partitions.filter(it => it.count.total > 0),
      keys: this.#keys.filter(key => scope === 'all' || nowMs - key.lastMs < recentMs),
      gzipTrial: this.#runGzipTrial(),
    }
  }

  #storeKey(key: SampledKey): void {
    const index = this.#findSlotFor(key)
    if (index >= 0) this.#keys[index] = key
  }

  /** Returns the index in `#keys` at which to store a key, or -1 if the key is not worth storing. */
  #findSlotFor(key: SampledKey): number {
    const keys = this.#keys
    const sameKeyIndex = keys.findIndex(it => isSameKey(it, key) && it.partition === key.partition)
    if (sameKeyIndex >= 0) return sameKeyIndex
    if (keys.length < keysMax) return keys.length
    const oldKeyIndex = keys.findIndex(it => key.lastMs - it.lastMs >= recentMs)
    if (oldKeyIndex >= 0) return oldKeyIndex
    // Keep the keys with the lowest hashes, so that the samples of two producers tend to contain the same keys.
    const highestHash = Math.max(...keys.map(it => it.hashes.murmur2))
    return highestHash > key.hashes.murmur2 ? keys.findIndex(it => it.hashes.murmur2 === highestHash) : -1
  }

  /** Replaces the copy if it is old, or if this batch provides a much larger one. */
  #copyForTrial(batch: Uint8Array, nowMs: number): void {
    const bytes = Math.min(batch.length, trialBytesMax)
    const last = this.#trial
    const isDue = last === undefined || nowMs - last.atMs >= trialEveryMs || bytes > 2 * last.bytes
    if (isDue && this.#producedBytes >= trialAfterBytes)
      this.#trial = { atMs: nowMs, bytes, content: new Uint8Array(batch.subarray(batchHeaderBytes, bytes)) }
  }

  #runGzipTrial(): SampledRecords['gzipTrial'] {
    const trial = this.#trial
    if (trial === undefined) return null
    if (typeof trial.content !== 'number') trial.content = this.#compression.compress('gzip', trial.content).length
    return { bytes: trial.bytes, gzipBytes: batchHeaderBytes + trial.content }
  }
}

export const isSameKey = (one: SampledKey, other: SampledKey): boolean =>
  one.hashes.murmur2 === other.hashes.murmur2 && one.hashes.CRC32 === other.hashes.CRC32

/** Returns the keys of the first records in a batch, with null for a missing or very long key. */
function readFirstKeys(batch: Uint8Array, compression: Compression): (Uint8Array | null)[] {
  const keys: (Uint8Array | null)[] = []
  try {
    const cursor = openRecords(batch, 0, compression, decompressedBytesMax)
    while (keys.length < sampledRecordsPerBatchMax && cursor.next())
      keys.push(cursor.keyLength > keyBytesMax ? null : cursor.key())
  } catch (error) {
    // A malformed batch is ignored. It can get here with acks=0, where no response shows that the broker has rejected it.
    if (!(error instanceof CorruptRecords || error instanceof CompressionError)) throw error
  }
  return keys
}

/** When this many records have been counted, both counts are halved, so that recent records weigh more. */
const countedRecordsMax = 128

/** Counts one more record. The common key stays while at least half of the records have it. Otherwise this record's key replaces it. */
function updateCommonKey(common: CommonKey | null, key: SampledKey | null): CommonKey | null {
  if (common !== null) {
    const matches = common.matches + (key !== null && isSameKey(common.key, key) ? 1 : 0)
    const total = common.of + 1
    if (2 * matches >= total) {
      if (total < countedRecordsMax) return { key: common.key, matches, of: total }
      return { key: common.key, matches: matches >> 1, of: countedRecordsMax / 2 }
    }
  }
  return key === null ? null : { key, matches: 1, of: 1 }
}

const decoder = new TextDecoder()

/** Returns the start of the key as text if it is printable UTF-8, and in hexadecimal otherwise. */
function formatKey(key: Uint8Array): string {
  const start = key.subarray(0, keyTextMax)
  const isTruncated = key.length > keyTextMax
  // Truncation may split the last character.
  const text = isTruncated ? decoder.decode(start).replace(/\uFFFD$/, '') : decoder.decode(start)
  const hasControlOrInvalidCharacter = /[\p{Cc}\uFFFD]/u.test(text)
  if (!hasControlOrInvalidCharacter) return isTruncated ? `${text}…` : text
  const digits = [...key.subarray(0, keyTextMax / 2)].map(byte => byte.toString(16).padStart(2, '0'))
  return `0x${digits.join('')}${key.length > digits.length ? '…' : ''}`
}
