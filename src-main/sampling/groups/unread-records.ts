import { setNewest } from '../../../broker-core/kafka/base/newest-entries.ts'
import type { TopicPartition } from '../../../broker-core/kafka/model/ids.ts'
import { mapConcurrently } from '../../base/scheduling/async.ts'
import { BudgetExhausted } from '../../records/reading/background-reads.ts'
import type { ClusterOffsets } from '../cluster-offsets.ts'
import type { PartitionLag } from './partition-lag.ts'
import type { Probe } from '../polling/probe.ts'
import type { TrackedGroup } from './tracked-groups.ts'

const readsPerPoll = 32
/** How often to check whether a topic's exhausted budget has been renewed. */
const retryMs = 60_000
/** A longer lag is assumed to contain records, not just transaction markers. */
const markersMax = 50

/** What follows an offset. Empty if it could not be read. */
interface NextRecord {
  readonly timestampMs?: number
  readonly markersUpTo?: number
  readonly retryAtMs?: number
}

export interface TimesRequest {
  readonly atMs: number
  /** The most important come first. */
  readonly groups: readonly TrackedGroup[]
  readonly probe: Pick<Probe, 'timeOfNext'>
  readonly signal: AbortSignal
  readonly concurrency: number
  /** Checked before each read. */
  readonly mayRead: (group: TrackedGroup) => boolean
  /** A small lag that is younger than this is not checked for transaction markers. */
  readonly markersAfterMs: number
}

/** Reads what end offsets cannot tell about the records that groups consume next: their age, and whether they are transaction markers. */
export class UnreadRecords {
  readonly #offsets: ClusterOffsets
  /** Least recently used first. */
  readonly #known = new Map<string, NextRecord>()
  /** With an entry for each committed offset, none is evicted while a group still needs it. */
  entriesMax = 1_000

  constructor(offsets: ClusterOffsets) {
    this.#offsets = offsets
  }

  timestampMs(at: TopicPartition, offset: number): number | undefined {
    return this.#find(at, offset)?.timestampMs
  }

  pastMarkers(at: TopicPartition, offset: number): number {
    return this.#find(at, offset)?.markersUpTo ?? offset
  }

  /** Reads a few records. Groups that still lack some keep `needsTimes`, and get them in later polls. */
  async readTimes(request: TimesRequest): Promise<void> {
    const { atMs, probe, signal, concurrency, mayRead } = request
    await mapConcurrently([...this.#chooseReads(request)], concurrency, async ([key, { group, at }]) => {
      if (!mayRead(group)) return
      const { topic, partition } = at
      const position = { topic, partition, offset: findNextOffset(at), endOffset: at.endOffset ?? 0 }
      const next = await probe.timeOfNext(position, signal).then(
        time => toNextRecord(time, position.endOffset),
        (error: unknown): NextRecord => (error instanceof BudgetExhausted ? { retryAtMs: atMs + retryMs } : {}),
      )
      setNewest(this.#known, key, next, this.entriesMax)
      // The result only counts from the group's next sample on.
      group.needsRecheck = true
    })
  }

  #chooseReads(request: TimesRequest): Map<string, { readonly group: TrackedGroup; readonly at: PartitionLag }> {
    const reads = new Map<string, { readonly group: TrackedGroup; readonly at: PartitionLag }>()
    for (const group of request.groups.filter(request.mayRead)) {
      const missing = group.lag.now.lags.list().filter(at => this.#isMissing(at, request))
      group.needsTimes = missing.length > 0
      for (const at of missing) {
        reads.set(this.#toKey(at, findNextOffset(at)), { group, at })
        if (reads.size === readsPerPoll) return reads
      }
    }
    return reads
  }

  #isMissing(at: PartitionLag, { atMs, markersAfterMs }: TimesRequest): boolean {
    if (!at.isBehind) return false
    const next = findNextOffset(at)
    // A busy group has a new offset in every poll, and would use up the budget of its topics.
    const mayBeMarkers = (at.endOffset ?? 0) - next <= markersMax && (at.lagMs ?? 0) >= markersAfterMs
    if (at.lagMs !== null && !mayBeMarkers) return false
    const known = this.#find(at, next)
    return known === undefined || (known.retryAtMs ?? Number.POSITIVE_INFINITY) <= atMs
  }

  #find(at: TopicPartition, offset: number): NextRecord | undefined {
    if (this.#known.size === 0) return undefined
    const key = this.#toKey(at, offset)
    const known = this.#known.get(key)
    if (known !== undefined) setNewest(this.#known, key, known, this.entriesMax)
    return known
  }

  #toKey({ topic, partition }: TopicPartition, offset: number): string {
    const known = this.#offsets.topics.get(topic)
    return `${topic} ${known?.metadata.topicId} ${known?.truncations} ${partition} ${offset}`
  }
}

function toNextRecord(time: number | 'no record' | null, endOffset: number): NextRecord {
  if (time === null) return {}
  return time === 'no record' ? { markersUpTo: endOffset } : { timestampMs: time }
}

const findNextOffset = ({ offset, removed }: PartitionLag): number => offset + removed
