// Downloads parts of a group's partition of `__consumer_offsets`, and caches what they say about the group.
import { listOffsets, type OffsetSpec } from '../../../../broker-core/client/admin/offsets.ts'
import { orCancelled } from '../../../../broker-core/client/cancel.ts'
import { KafkaClientError } from '../../../../broker-core/client/client-error.ts'
import type { KafkaClient } from '../../../../broker-core/client/kafka-client.ts'
import { batchesOf, type FetchedBatch } from '../../../../broker-core/client/reading/fetched-batch.ts'
import { fetchOne } from '../../../../broker-core/client/reading/read-partition.ts'
import { hasReason, refused } from '../../../base/failures.ts'
import { oncePer } from '../../../base/once.ts'
import { createTimeSlicer } from '../../../base/scheduling/time-slicer.ts'
import { withConnection } from '../../../base/with-send.ts'
import type { TimeRange } from '../../../contract/views/past-lag.ts'
import type { ConnectionMonitor } from '../../connection-monitor.ts'
import { offsetsTopic } from '../../groups/offline-coordinators.ts'
import { ChunkScanner, type CommitChunk, type GroupLocation } from './commit-log-chunk.ts'

export type CommitLogSource = Pick<ConnectionMonitor, 'client' | 'polling' | 'denials'>

export interface GroupPastRequest extends TimeRange {
  readonly group: string
  /** Timestamps do not vouch for a deleted offset then: in a topic that was refilled with old records, a reset would skip some. */
  readonly isForReset?: true
  /** Reads nothing around the period, so the offsets before its first commits stay unknown. */
  readonly isPeriodOnly?: true
  /** How much the user has agreed to download beyond the connection's budget. */
  readonly bytesMax: number | null
  readonly signal: AbortSignal
}

export const commitLogTimeoutMs = 10_000

const fetchBytesMin = 65_536
const fetchBytesMax = 524_288
/** Until something has been read. */
const defaultBytesPerOffset = 100
/** Offsets say nothing about the size of the compacted part, and the rest is rarely more than two segments of 100 MB. */
const estimateBytesMax = 250_000_000
/** About 100 bytes each. The limit applies to one read, and to what a connection keeps of earlier reads. */
const entriesMax = 1_000_000
/** The overhead of a chunk or a group, counted in entries. */
const overheadEntries = 20

interface CachedLog {
  /** In offset order, without overlaps. Chunks are only ever added: an eviction replaces the whole object. */
  readonly chunks: CommitChunk[]
  readCount: number
  download: Promise<unknown> | undefined
}

/** By group, least recently used first. */
const getCachedLogs = oncePer((_client: KafkaClient) => new Map<string, CachedLog>())

const weighLog = ({ chunks }: CachedLog): number => chunks.reduce((sum, it) => sum + it.weight + overheadEntries, overheadEntries)

interface WindowBounds {
  readonly logStart: number
  readonly logEnd: number
  /** The offsets of the requested period. */
  readonly periodStart: number
  readonly periodEnd: number
}

/** Returns an empty window at the end of the requested period. */
export async function openLogWindow(
  source: CommitLogSource,
  location: GroupLocation,
  request: GroupPastRequest,
): Promise<LogWindow> {
  // A lookup by time can be slow, and on the shared connection would make the sampler's polls time out.
  const client = withConnection(source.client, 'past commit offsets')
  const lookUp = async (at: OffsetSpec) => {
    const query = { topic: offsetsTopic, partition: location.partition, at }
    const [found] = await listOffsets(client, [query], { signal: request.signal, timeoutMs: commitLogTimeoutMs })
    if (found?.error !== 'NONE') throw new KafkaClientError(found?.error ?? 'UNKNOWN_SERVER_ERROR', query)
    return found
  }
  const logs = getCachedLogs(source.client)
  const key = `${location.partition} ${location.group}`
  const newestMs = logs.get(key)?.chunks.reduce((max, it) => Math.max(max, it.lastMs), 0) ?? 0
  const [start, end, from, to, newest] = await Promise.all([
    lookUp('earliest'),
    lookUp('latest'),
    lookUp({ timestampMs: Math.max(0, Math.floor(request.fromMs)) }),
    lookUp({ timestampMs: Math.max(0, Math.floor(request.toMs) + 1) }),
    newestMs === 0 ? undefined : lookUp({ timestampMs: newestMs }),
  ])
  const orEnd = (offset: number) => (offset < 0 ? end.offset : Math.min(offset, end.offset))
  const bounds = { logStart: start.offset, logEnd: end.offset, periodStart: orEnd(from.offset), periodEnd: orEnd(to.offset) }

  // If the newest cached record is gone, the log may have been truncated, or restored from a snapshot.
  const isIntact = newest === undefined || newest.timestampMs === newestMs
  let log = (isIntact ? logs.get(key) : undefined) ?? { chunks: [], readCount: 0, download: undefined }
  if (weighLog(log) > entriesMax) {
    const chunks = log.chunks.filter(it => it.toOffset >= bounds.periodStart && it.fromOffset <= bounds.periodEnd)
    log = { chunks, readCount: log.readCount, download: undefined }
  }
  logs.delete(key)
  let weight = weighLog(log)
  for (const [otherKey, other] of [...logs].reverse()) {
    weight += weighLog(other)
    if (weight > entriesMax) logs.delete(otherKey)
  }
  logs.set(key, log)
  return new LogWindow({ source, location, request, log }, bounds)
}

interface WindowContext {
  readonly source: CommitLogSource
  readonly location: GroupLocation
  readonly request: GroupPastRequest
  readonly log: CachedLog
}

/** Consecutive chunks. Extending them throws a failure with the reason DOWNLOAD_LIMIT once the budget and `bytesMax` are spent. */
export class LogWindow {
  readonly bounds: WindowBounds
  chunks: readonly CommitChunk[] = []
  bytesBeyondBudget = 0
  readonly #context: WindowContext
  #weight = 0

  constructor(context: WindowContext, bounds: WindowBounds) {
    this.bounds = bounds
    this.#context = context
    context.log.readCount++
  }

  get fromOffset(): number {
    return this.chunks[0]?.fromOffset ?? this.bounds.periodEnd
  }

  get toOffset(): number {
    return this.chunks.at(-1)?.toOffset ?? this.bounds.periodEnd
  }

  get bytes(): number {
    return this.chunks.reduce((sum, it) => sum + it.bytes, 0)
  }

  /** Takes one step towards `offset`. The steps grow with the part of the window that lies before `growsFrom`. */
  async extendBack(offset: number, growsFrom: number): Promise<void> {
    const { fromOffset } = this
    const bytesPerOffset = this.#measureDensity(fromOffset)
    const stepBytes = clampFetchBytes(2 * (growsFrom - fromOffset) * bytesPerOffset)
    // In the compacted part, a few records may span billions of offsets.
    const stepStart = this.chunks[0]?.hasHoles ? offset : Math.max(offset, fromOffset - Math.ceil(stepBytes / bytesPerOffset))
    const isCached = this.#findCached(fromOffset - 1) !== undefined
    this.chunks = [...(await this.#read(isCached ? fromOffset - 1 : stepStart, fromOffset)), ...this.chunks]
  }

  async extendToEnd(): Promise<void> {
    this.chunks = [...this.chunks, ...(await this.#read(this.toOffset, this.bounds.logEnd))]
  }

  /** Estimates the download for a range of offsets, leaving out what is cached. */
  estimateBytes(from: number, to: number): number {
    const countOverlap = (chunk: CommitChunk) => Math.max(0, Math.min(to, chunk.toOffset) - Math.max(from, chunk.fromOffset))
    const offsets = this.#context.log.chunks.reduce((left, it) => left - countOverlap(it), Math.max(0, to - from))
    return Math.min(estimateBytesMax, Math.ceil(offsets * this.#measureDensity(to)))
  }

  #findCached(offset: number): CommitChunk | undefined {
    return this.#context.log.chunks.find(it => it.fromOffset <= offset && offset < it.toOffset)
  }

  /** The bytes per offset near this one, before compaction. */
  #measureDensity(offset: number): number {
    const complete = this.#context.log.chunks.filter(it => !it.hasHoles)
    const near = complete.find(it => it.toOffset >= offset) ?? complete.at(-1)
    return near === undefined ? defaultBytesPerOffset : near.bytes / (near.toOffset - near.fromOffset)
  }

  async #read(from: number, to: number): Promise<CommitChunk[]> {
    const { log, request } = this.#context
    const chunks: CommitChunk[] = []
    for (let offset = from; offset < to; ) {
      if (this.#weight > entriesMax) throw refused('the group has too many commits for a time range of this length')
      const cached = this.#findCached(offset)
      if (cached !== undefined) {
        chunks.push(cached)
        this.#weight += cached.weight + overheadEntries
        offset = cached.toOffset
      } else if (log.download === undefined) {
        const isSparse = (chunks.at(-1) ?? this.chunks[0])?.hasHoles === true
        const bytesMax = isSparse ? clampFetchBytes(2 * (chunks.at(-1)?.bytes ?? 0)) : fetchBytesMax
        log.download = this.#download(offset, to, bytesMax).finally(() => (log.download = undefined))
        await log.download
      } else await orCancelled(Promise.allSettled([log.download]), request.signal)
    }
    return chunks
  }

  /** Adds the chunk that contains `from` to the cache. */
  async #download(from: number, to: number, bytesMax: number): Promise<void> {
    const { log, location, source } = this.#context
    const { env } = source.client
    const index = log.chunks.findLastIndex(it => it.toOffset <= from) + 1
    const limit = log.chunks[index]?.fromOffset ?? Number.POSITIVE_INFINITY
    const expectedBytes = Math.min(bytesMax, (Math.min(to, limit) - from) * this.#measureDensity(from))
    // Fetching a little too much is cheaper than another round trip.
    const batches = await this.#fetchWithinLimits(from, Math.ceil(expectedBytes * 1.02) + 8_192)
    const scanner = new ChunkScanner(location, from, env.compression)
    const yieldToEventLoop = createTimeSlicer(env)
    for (const batch of batches) {
      if (batch.header.baseOffset < limit) scanner.add(batch)
      else scanner.skipTo(limit, batch.header.maxTimestampMs)
      await yieldToEventLoop()
    }
    if (batches.length === 0) scanner.skipTo(Math.min(to, limit), env.clock.nowMs())
    log.chunks.splice(index, 0, scanner.finish(log.readCount))
  }

  async #fetchWithinLimits(offset: number, bytesMax: number): Promise<readonly FetchedBatch[]> {
    const { source, request } = this.#context
    try {
      return await this.#fetch(source.polling, offset, bytesMax)
    } catch (error) {
      const bytesLeft = (request.bytesMax ?? 0) - this.bytesBeyondBudget
      if (!hasReason(error, 'DOWNLOAD_LIMIT') || bytesLeft <= 0) throw error
      const batches = await this.#fetch(source.client, offset, Math.min(bytesMax, bytesLeft))
      for (const { header } of batches) this.bytesBeyondBudget += header.sizeBytes
      return batches
    }
  }

  async #fetch(sharedClient: KafkaClient, offset: number, bytesMax: number): Promise<readonly FetchedBatch[]> {
    const client = withConnection(sharedClient, 'past commits')
    const position = { topic: offsetsTopic, partition: this.#context.location.partition, offset }
    const { signal } = this.#context.request
    const request = { ...position, bytesMax, signal, isolation: 'read_committed' } as const
    // Groups in the same partition share read_committed responses through the batch cache. These end at any open transaction, however.
    const stable = await fetchOne(client, request, 'read_committed')
    const fetched = stable.records.length > 0 ? stable : await fetchOne(client, request, 'read_uncommitted')
    if (fetched.error !== 'NONE') throw new KafkaClientError(fetched.error, position)
    return batchesOf(fetched, offset, client.env)
  }
}

const clampFetchBytes = (bytes: number): number => Math.min(Math.max(bytes, fetchBytesMin), fetchBytesMax)
