import type { Stall } from '../contract/views/groups.ts'
import type { GroupLagTracker, PartitionLag } from './group-lag.ts'
import { keyOf } from './probe.ts'

/** Most clients commit every 5 s, so a shorter wait means nothing. */
const minStallThresholdMs = 10_000
/** Until a group's commit interval is known, allow for applications that commit only every minute or two. */
const defaultStallThresholdMs = 150_000
const waitsMin = 3
const waitsMax = 8

export interface StallTracker {
  /** Takes the newest sample of all groups, and returns the stalls that have just ended. */
  add(groups: ReadonlyMap<string, GroupLagTracker>): readonly Stall[]
  /** The partitions in which a group has lag and is not advancing, however briefly, by `keyOf`. */
  now(group: string): ReadonlyMap<string, Stall>
  /** The current waits that are long enough to count as stalls. */
  stalls(group: string): readonly Stall[]
}

interface PartitionWait {
  offset: number
  wait: Stall | undefined
  /** How long records waited for each of the last commits. */
  readonly waitsMs: number[]
}

interface GroupWaits {
  readonly atMs: number
  readonly partitions: ReadonlyMap<string, PartitionWait>
}

/**
 * Detects stalls: a partition has lag, but its committed offset stays the same for much longer than the group's usual commit interval. A
 * stall lasts from the first to the last sample that shows it, and a gap in the samples ends it.
 */
export function createStallTracker(): StallTracker {
  const known = new Map<string, GroupWaits>()
  const partitionsOf = (group: string) => [...(known.get(group)?.partitions ?? [])]
  return {
    add(groups) {
      const ended: Stall[] = []
      for (const [group, { history, now }] of groups) {
        const before = known.get(group)
        const sample = history.samples.at(-1)
        if (sample === undefined || sample.atMs === before?.atMs) continue
        const seen = { group, atMs: sample.atMs, isAfterGap: sample.gapSinceMs !== undefined }
        const partitions = new Map<string, PartitionWait>()
        for (const at of now.partitions) {
          const key = keyOf(at.topic, at.partition)
          const watched = before?.partitions.get(key) ?? { offset: at.offset, wait: undefined, waitsMs: [] }
          const stall = advance(watched, at, seen)
          if (stall !== undefined) ended.push(stall)
          partitions.set(key, watched)
        }
        known.set(group, { atMs: sample.atMs, partitions })
      }
      for (const group of known.keys()) if (!groups.has(group)) known.delete(group)
      return ended
    },
    now: group => new Map(partitionsOf(group).flatMap(([key, { wait }]) => (wait === undefined ? [] : [[key, wait]]))),
    stalls: group => partitionsOf(group).flatMap(([, watched]) => stallOf(watched) ?? []),
  }
}

interface SampleContext {
  readonly group: string
  readonly atMs: number
  readonly isAfterGap: boolean
}

/** Returns the stall that has ended with this sample, if any. */
function advance(watched: PartitionWait, at: PartitionLag, { group, atMs, isAfterGap }: SampleContext): Stall | undefined {
  const { topic, partition, offset, isBehind } = at
  const { wait, waitsMs } = watched
  // A sample in which the lag is unknown neither extends a wait nor ends it.
  if (at.lag === null && offset === watched.offset && !isAfterGap) return undefined
  if (wait?.offset === offset && isBehind && !isAfterGap) {
    watched.wait = { ...wait, untilMs: atMs }
    return undefined
  }
  const stall = stallOf(watched)
  if (offset > watched.offset && !isAfterGap && waitsMs.push(lengthOf(wait)) > waitsMax) waitsMs.shift()
  watched.offset = offset
  watched.wait = isBehind ? { group, topic, partition, offset, fromMs: atMs, untilMs: atMs } : undefined
  return stall
}

const lengthOf = (wait: Stall | undefined): number => (wait === undefined ? 0 : wait.untilMs - wait.fromMs)

function stallOf({ wait, waitsMs }: PartitionWait): Stall | undefined {
  const limitMs = Math.max(waitsMs.length < waitsMin ? defaultStallThresholdMs : minStallThresholdMs, 2 * Math.max(0, ...waitsMs))
  return lengthOf(wait) >= limitMs ? wait : undefined
}
