import type { TopicPartition } from '../../broker-core/kafka/model/ids.ts'
import { mapConcurrently } from '../base/async.ts'
import { findUncommitted } from './group-lag.ts'
import { keyOf, type Committed, type Probe, type SampledGroup } from './probe.ts'
import { BudgetExhausted } from '../records/reading/background-reads.ts'

/** Fetches what end offsets cannot provide: start offsets, and the age of records that were produced before the app started. */
export interface UnreadRecords {
  /** The log start offset. Undefined while unknown. */
  startOffset(at: TopicPartition): number | undefined
  /** The time of the record at this offset, if it has been read. */
  timestampMs(at: TopicPartition, offset: number): number | undefined
  /** The offset itself, or a later one if only transaction markers are known to lie between them. */
  pastMarkers(at: TopicPartition, offset: number): number
  /** Fetches the start offsets of the partitions in which some group has lag, or no commit. */
  fetchStarts(round: Round): Promise<void>
  /** Fetches the timestamps of the records that groups consume next, a few per poll. */
  readTimes(round: Round, isAgeKnown?: (at: TopicPartition, offset: number) => boolean): Promise<void>
}

interface Round {
  readonly atMs: number
  readonly groups: readonly SampledGroup[]
  readonly end: (at: TopicPartition) => number | undefined
  readonly partitionCount?: ((topic: string) => number) | undefined
  readonly probe: Probe
  readonly signal: AbortSignal
}

const startsMaxAgeMs = 10_000
const partitionsMax = 5_000
const readsPerRound = 32
const readsAtOnce = 8
/** How often to check whether an exhausted budget has been renewed. */
const retryMs = 60_000
/** A longer lag is assumed to contain records, not just transaction markers. */
const markersMax = 50

export function createUnreadRecords(): UnreadRecords {
  let starts: ReadonlyMap<string, number> = new Map()
  let requestedKeys: ReadonlySet<string> = new Set()
  let requestedAtMs = Number.NEGATIVE_INFINITY
  /** What follows an offset, by partition and offset. Empty if it could not be read. */
  let times = new Map<string, { readonly timestampMs?: number; readonly markersUpTo?: number; readonly retryAtMs?: number }>()
  const recordKey = (at: TopicPartition, offset: number) => `${keyOf(at.topic, at.partition)} ${offset}`
  const nextOf = (at: Committed) => Math.max(at.offset, starts.get(keyOf(at.topic, at.partition)) ?? 0)
  return {
    startOffset: at => starts.get(keyOf(at.topic, at.partition)),
    timestampMs: (at, offset) => times.get(recordKey(at, offset))?.timestampMs,
    pastMarkers: (at, offset) => times.get(recordKey(at, offset))?.markersUpTo ?? offset,
    async fetchStarts(round) {
      const uncommitted = round.groups.flatMap(it => findUncommitted(it.committed, round)).slice(0, partitionsMax)
      const partitions = new Map([...unreadIn(round), ...uncommitted].map(at => [keyOf(at.topic, at.partition), at]))
      // A start offset beyond the end belongs to a log that has since been replaced.
      const isNew = [...partitions].some(
        ([key, at]) => !requestedKeys.has(key) || (starts.get(key) ?? 0) > (round.end(at) ?? Infinity),
      )
      if (partitions.size === 0 || (!isNew && round.atMs - requestedAtMs < startsMaxAgeMs)) return
      requestedKeys = new Set(partitions.keys())
      requestedAtMs = round.atMs
      const found = await round.probe.starts([...partitions.values()], round.signal).catch(() => undefined)
      const earlier = [...starts].filter(([key]) => partitions.has(key))
      if (found !== undefined) starts = new Map([...earlier, ...found])
    },
    async readTimes(round, isAgeKnown) {
      const unread = new Map(unreadIn(round).map(at => [recordKey(at, nextOf(at)), at]))
      // Keep only the entries for the groups' current offsets.
      times = new Map(
        [...times].filter(([key, { retryAtMs }]) => unread.has(key) && (retryAtMs === undefined || retryAtMs > round.atMs)),
      )
      // A busy group has a new offset in every poll, and would use up the budget of its topics.
      const isNeeded = (at: Committed) => (round.end(at) ?? 0) - nextOf(at) <= markersMax || isAgeKnown?.(at, nextOf(at)) !== true
      const unknown = [...unread].filter(([key, at]) => !times.has(key) && isNeeded(at)).slice(0, readsPerRound)
      await mapConcurrently(unknown, readsAtOnce, async ([key, at]) => {
        const position = { ...at, offset: nextOf(at), endOffset: round.end(at) ?? 0 }
        const time = await round.probe
          .timeOfNext(position, round.signal)
          .catch(error => (error instanceof BudgetExhausted ? 'later' : null))
        if (time === 'later') times.set(key, { retryAtMs: round.atMs + retryMs })
        else
          times.set(key, time === null ? {} : time === 'no record' ? { markersUpTo: position.endOffset } : { timestampMs: time })
      })
    },
  }
}

function unreadIn({ groups, end }: Round): readonly Committed[] {
  const unread: Committed[] = []
  for (const { committed } of groups)
    for (const at of committed) if (unread.length < partitionsMax && at.offset < (end(at) ?? 0)) unread.push(at)
  return unread
}
