import { orCancelled, pause } from '../../../../broker-core/client/cancel.ts'
import { groupedBy } from '../../../../broker-core/kafka/base/grouped-by.ts'
import { mapConcurrently } from '../../../base/scheduling/async.ts'
import type { LogProbe, TopicBounds } from '../log-probe.ts'
import { type BatchQuery, PastLog, type TimeQuery } from './past-log.ts'

interface CachedTopic {
  readonly topicId: string
  readonly createdAtMs: number
  readonly readAtMs: number
  readonly logs: readonly PastLog[]
}

/** After this time, the start and end offsets are read again, and failed partitions are retried. */
const boundsMaxAgeMs = 10_000
/** Compaction changes what a lookup finds, and old brokers have no topic ids that would reveal a recreation. */
const topicMaxAgeMs = 600_000
/** About 10 MB. Beyond it, the topics that were read longest ago are dropped. */
const entriesMax = 100_000
/** Limits how long encoding and decoding block the thread. */
const queriesPerWave = 2_000
/** A lookup sends no further wave after this time, so a slow tiered storage leaves the oldest moments unknown. */
const lookupMaxMs = 20_000
/** The rest of a topic's download budget is left to the sampler. */
const batchBytesMax = 500_000
const batchesPerCall = 64
const arrivalWaitMs = 1_500

/** Fills and caches the `PastLog`s of one connection, which all groups share. */
export class EndOffsetLookup {
  readonly #probe: LogProbe
  readonly #topics = new Map<string, CachedTopic>()
  readonly #lastWork = new Map<string, Promise<unknown>>()

  constructor(probe: LogProbe) {
    this.#probe = probe
  }

  /** Returns the topics' partitions, with end offsets that were read at `notBeforeMs` or later, or else just now. */
  open(topics: readonly string[], notBeforeMs: number, signal: AbortSignal): Promise<PastLog[]> {
    return this.#runExclusively(topics, signal, async () => {
      const nowMs = this.#probe.clock.nowMs()
      this.#evict(nowMs)
      const opened = new Map(topics.map(topic => [topic, this.#topics.get(topic)]))
      const stale = topics.filter(it => (opened.get(it)?.readAtMs ?? -Infinity) < Math.max(notBeforeMs, nowMs - boundsMaxAgeMs))
      const [bounds, settings] =
        stale.length === 0
          ? [[], []]
          : await Promise.all([this.#probe.readBounds(stale, signal), this.#probe.readSettings(stale, signal)])
      for (const [index, topic] of stale.entries()) {
        const { topicId, partitions } = bounds[index] as TopicBounds
        const previous = opened.get(topic)?.topicId === topicId ? opened.get(topic) : undefined
        const logs = partitions.map(it => new PastLog(it, nowMs, settings[index], previous?.logs[it.partition]))
        const cached = { topicId, createdAtMs: previous?.createdAtMs ?? nowMs, readAtMs: nowMs, logs }
        opened.set(topic, cached)
        this.#topics.delete(topic)
        this.#topics.set(topic, cached)
      }
      return [...opened.values()].flatMap(it => it?.logs ?? [])
    })
  }

  /** Looks up the moments that no earlier response covers. */
  async lookUp(queries: readonly TimeQuery[], signal: AbortSignal): Promise<void> {
    const isNeeded = ({ log, atMs }: TimeQuery) => atMs >= 0 && log.failure === undefined && log.findSpan(atMs) === undefined
    // Callers compute between their lookups, which would be one long task if everything is cached.
    await new Promise<void>(resolve => this.#probe.timers.soon(resolve))
    const needed = queries.filter(isNeeded)
    await this.#runExclusively(listTopics(needed), signal, async () => {
      const deadlineMs = this.#probe.clock.monotonicMs() + lookupMaxMs
      for (const planned of planWaves(needed)) {
        const wave = planned.filter(isNeeded)
        if (wave.length === 0) continue
        const isOverdue = this.#probe.clock.monotonicMs() > deadlineMs
        const results = isOverdue ? [] : await this.#findOffsets(wave, signal)
        for (const [index, { log, atMs }] of wave.entries()) {
          const result = results[index]
          if (result === undefined) log.failure = 'the lookups took too long'
          else if (result !== null && 'failure' in result) log.failure = result.failure
          else log.add(atMs, result)
        }
      }
    })
  }

  /** Fetches the batches that the topics' download limit allows. The most important ones must come first. */
  async readBatches(queries: readonly BatchQuery[], signal: AbortSignal): Promise<void> {
    const allowed = new Set(queries.slice(0, batchesPerCall))
    await this.#runExclusively(listTopics(queries), signal, () =>
      mapConcurrently([...groupedBy(queries, it => it.log.topic)], 4, async ([topic, topicQueries]) => {
        const known = this.#topics.get(topic)?.logs.flatMap(it => [...it.batches.values()]) ?? []
        let spentBytes = known.reduce((sum, it) => sum + (it?.downloadedBytes ?? 0), 0)
        const read = async (query: BatchQuery) => {
          const { log, offset } = query
          if (log.batches.has(offset) || log.failure !== undefined) return
          const batch = allowed.has(query) && spentBytes < batchBytesMax ? await this.#probe.readBatch(log, offset, signal) : null
          spentBytes += batch?.downloadedBytes ?? 0
          log.batches.set(offset, batch)
        }
        // The first response shows whether reading is denied, and whether the batches are large.
        await read(topicQueries[0] as BatchQuery)
        await mapConcurrently(topicQueries.slice(1), 3, read)
      }),
    )
  }

  /** Waits briefly, and sets `hasLateRecords` if a log has grown but still has no record with a timestamp from `atMs` on. */
  async watchArrivals(queries: readonly TimeQuery[], signal: AbortSignal): Promise<void> {
    const unchecked = queries.filter(it => it.log.hasLateRecords === undefined)
    if (unchecked[0] === undefined) return
    const waitedMs = Math.abs(this.#probe.clock.nowMs() - unchecked[0].log.readAtMs)
    await pause(this.#probe.timers, Math.max(0, arrivalWaitMs - waitedMs), signal)
    const topics = listTopics(unchecked)
    const bounds = await this.#probe.readBounds(topics, signal)
    const results = await this.#findOffsets(unchecked, signal)
    for (const [index, { log }] of unchecked.entries()) {
      const endOffset = bounds[topics.indexOf(log.topic)]?.partitions[log.partition]?.endOffset ?? -1
      log.hasLateRecords = endOffset > log.endOffset && results[index] === null
    }
  }

  #findOffsets(queries: readonly TimeQuery[], signal: AbortSignal) {
    const byTime = queries.map(({ log, atMs }) => ({ topic: log.topic, partition: log.partition, timestampMs: Math.floor(atMs) }))
    return this.#probe.findOffsets(byTime, signal)
  }

  /** Groups that consume the same topic take turns, so that the second one finds the first one's responses. */
  #runExclusively<T>(topics: readonly string[], signal: AbortSignal, work: () => Promise<T>): Promise<T> {
    const result = Promise.all(topics.map(topic => this.#lastWork.get(topic))).then(() => {
      signal.throwIfAborted()
      return work()
    })
    const release = () => {
      for (const topic of topics) if (this.#lastWork.get(topic) === finished) this.#lastWork.delete(topic)
    }
    const finished = result.then(release, release)
    for (const topic of topics) this.#lastWork.set(topic, finished)
    return orCancelled(result, signal)
  }

  #evict(nowMs: number): void {
    let entryCount = 0
    for (const [topic, { createdAtMs, readAtMs, logs }] of [...this.#topics].reverse()) {
      entryCount += logs.reduce((sum, it) => sum + it.entryCount, 1)
      if (entryCount > entriesMax || nowMs - createdAtMs > topicMaxAgeMs || nowMs < readAtMs) this.#topics.delete(topic)
    }
  }
}

const listTopics = (queries: readonly { readonly log: PastLog }[]): string[] => [...new Set(queries.map(it => it.log.topic))]

/** Every 16th moment of a long list goes first, because in a quiet partition its response also covers the following ones. */
function* planWaves(queries: readonly TimeQuery[]): Generator<TimeQuery[]> {
  const first: TimeQuery[] = []
  const rest: TimeQuery[] = []
  for (const [log, logQueries] of groupedBy(queries, it => it.log)) {
    const moments = [...new Set(logQueries.map(it => it.atMs))].sort((a, b) => a - b)
    for (const [index, atMs] of moments.entries()) (moments.length <= 16 || index % 16 === 0 ? first : rest).push({ log, atMs })
  }
  for (const pass of [first, rest]) {
    pass.sort((a, b) => b.atMs - a.atMs)
    for (let start = 0; start < pass.length; start += queriesPerWave) yield pass.slice(start, start + queriesPerWave)
  }
}
