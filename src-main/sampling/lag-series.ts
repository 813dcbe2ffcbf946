import type { GroupLagLine } from '../contract/views/groups.ts'
import type { TimelineLag } from '../contract/views/timeline.ts'
import { type Lag, isCaughtUp, knownRecords, sumLags, toLag, unknownLag } from '../contract/lag.ts'

/** A group that had lag and has no sample for this long no longer exists, or its offsets could not be read. */
const staleMs = 120_000

export type TotalLag = TimelineLag['samples'][number]

/** Matches the start of a stored sample. A long period has a million samples, and JSON.parse takes five times as long. */
const sampleLine = /^\{"t":(\d+),"g":("(?:[^"\\]|\\.)*"),"l":\[([^\]]*)\],"a":(null|[\d.e+]+)(?:,"u":(\d+))?(,"m":)?/
const totalLine = /^\{"t":(\d+),"total":\{"kind":"(exact|at-least|unknown)"(?:,"records":(\d+))?\}/

/** The lag of a stored sample. `hasUncommitted` is true if the group had more partitions, without a committed offset. */
export const sumStoredLags = (lags: readonly (number | null)[], hasUncommitted: boolean): Lag =>
  sumLags([...lags.map(toLag), ...(hasUncommitted ? [unknownLag] : [])])

/** Returns undefined for other lines of the lag history. The group's name is still encoded as JSON. */
export function parseSampleLine(line: string): (Sample & { readonly groupJson: string }) | undefined {
  const [, time, groupJson, listed = '', age, gap, uncommitted] = sampleLine.exec(line) ?? []
  if (groupJson === undefined) return undefined
  const lags = listed.split(',').map(it => (it === 'null' ? null : Number(it)))
  return {
    groupJson,
    atMs: Number(time),
    lag: sumStoredLags(lags, uncommitted !== undefined),
    lagMs: age === 'null' ? null : Number(age),
    gapSinceMs: gap === undefined ? undefined : Number(gap),
  }
}

/** Orders lags by size, with unknown ones first. */
const sizeOf = (lag: Lag): number => knownRecords(lag) ?? -1

/**
 * Collects the sampler's totals over time. For the history of earlier releases, which stored none, it adds up the groups. Lines must be
 * added in chronological order.
 */
export function createTotalLagCollector({
  fromMs,
  toMs,
  max,
}: {
  readonly fromMs: number
  readonly toMs: number
  readonly max: number
}): {
  /** Adds a line of the lag history. Ignores lines that have no lag and, unless `only` is null, all other groups. */
  addLine(line: string, only: string | null): void
  samples(): TotalLag[]
} {
  const stepMs = Math.max(1, (toMs - fromMs) / max)
  const groups = new Map<string, { readonly atMs: number; readonly lag: Lag }>()
  const highest = new Map<number, TotalLag>()
  let atMs = Number.NEGATIVE_INFINITY
  let stored: Lag | undefined

  /** All groups are sampled at the same times, so the sum is known when the next time comes. */
  function sumUp(): void {
    if (atMs < fromMs || atMs > toMs) return
    for (const [group, last] of groups) if (!isCaughtUp(last.lag) && atMs - last.atMs > staleMs) groups.delete(group)
    const lag = stored ?? sumLags([...groups.values()].map(it => it.lag))
    const step = Math.min(max - 1, Math.floor((atMs - fromMs) / stepMs))
    if (sizeOf(lag) >= sizeOf(highest.get(step)?.lag ?? unknownLag)) highest.set(step, { atMs, lag, totalLag: knownRecords(lag) })
  }

  function advanceTo(nextMs: number): void {
    if (nextMs === atMs) return
    sumUp()
    atMs = nextMs
    stored = undefined
  }

  return {
    addLine(line, only) {
      const sample = parseSampleLine(line)
      if (sample !== undefined && (only === null || sample.groupJson === JSON.stringify(only))) {
        advanceTo(sample.atMs)
        groups.set(sample.groupJson, sample)
      }
      const [, time, kind, records] = (only === null && totalLine.exec(line)) || []
      if (time === undefined) return
      advanceTo(Number(time))
      stored = kind === 'exact' || kind === 'at-least' ? { kind, records: Number(records) } : unknownLag
    },
    samples() {
      sumUp()
      return [...highest.values()]
    },
  }
}

/** Nothing is stored while a group has no lag. But if a group with lag has no sample for this long, it was not being sampled. */
const unwatchedMs = 160_000
/** The interval between stored samples. A lag may have begun up to this long before its first sample. */
const storedEveryMs = 15_000

interface Period {
  readonly fromMs: number
  readonly toMs: number
  /** At most this many points for each group. */
  readonly max: number
}

interface Sample {
  readonly atMs: number
  readonly lag: Lag
  readonly lagMs: number | null
  readonly gapSinceMs?: number | undefined
}

/** Collects the lag of several groups over time, keeping the maximum of each interval. A group's samples must be added in order. */
export function createLagCollector({ fromMs, toMs, max }: Period) {
  const stepMs = Math.max(1, (toMs - fromMs) / max)
  const lines = new Map<string, { last: Sample; points: Sample[] }>()
  let restartMs = Number.NEGATIVE_INFINITY
  return {
    /** Marks a restart: the app was not running between the samples before and after this call. */
    restart(atMs: number): void {
      restartMs = atMs
    },
    add(group: string, sample: Sample): void {
      const { atMs } = sample
      if (atMs > toMs) return
      const line = lines.get(group) ?? { last: sample, points: [] }
      lines.set(group, line)
      if (line.last !== sample) line.points.push(...pointsBetween(line.last, sample, restartMs))
      const before = line.points.at(-1)
      const isSameStep = before !== undefined && Math.floor(before.atMs / stepMs) === Math.floor(atMs / stepMs)
      const isGapEdge = (before?.lag.kind === 'unknown') !== (sample.lag.kind === 'unknown')
      if (!isSameStep || isGapEdge) line.points.push(sample)
      else if (sizeOf(sample.lag) > sizeOf(before.lag)) line.points.splice(-1, 1, sample)
      line.last = sample
    },
    /** The groups with the highest lag first, at most `groupsMax`. */
    lines(groupsMax: number): GroupLagLine[] {
      const all = [...lines].map(([group, { last, points }]) => {
        const inside = withStart(points, fromMs)
        const isStill = isCaughtUp(last.lag) && last.atMs < toMs
        return { group, points: isStill ? [...inside, { atMs: toMs, lag: last.lag, lagMs: 0 }] : inside }
      })
      const greatest = (points: readonly Sample[]) => points.reduce((most, { lag }) => Math.max(most, sizeOf(lag)), 0)
      return all
        .map(line => ({ ...line, most: greatest(line.points) }))
        .sort((a, b) => b.most - a.most || (a.group < b.group ? -1 : 1))
        .slice(0, groupsMax)
        .map(({ group, points }) => ({
          group,
          atMs: points.map(it => it.atMs),
          lags: points.map(it => knownRecords(it.lag)),
          lowerBounds: points.flatMap((it, index) => (it.lag.kind === 'at-least' ? [index] : [])),
          ages: points.map(it => it.lagMs),
        }))
    },
  }
}

/** Fills in the zeros that were not stored, and a gap if the group was not being sampled. */
function pointsBetween(last: Sample, next: Sample, restartMs: number): Sample[] {
  const zeroAt = (atMs: number): Sample[] => (isCaughtUp(last.lag) && atMs > last.atMs ? [{ atMs, lag: last.lag, lagMs: 0 }] : [])
  const stepMs = next.atMs - last.atMs
  const isUnwatched = restartMs > last.atMs || (!isCaughtUp(last.lag) && stepMs > unwatchedMs)
  const gapSinceMs = isUnwatched ? last.atMs : next.gapSinceMs
  if (gapSinceMs !== undefined) return [...zeroAt(gapSinceMs), { atMs: gapSinceMs + 1, lag: unknownLag, lagMs: null }]
  return stepMs > 2 * storedEveryMs ? zeroAt(next.atMs - storedEveryMs) : []
}

/** The points of the period, and the last one before it, so that the line starts at the left edge. */
function withStart(points: readonly Sample[], fromMs: number): readonly Sample[] {
  const first = points.findIndex(({ atMs }) => atMs >= fromMs)
  return first === -1 ? points.slice(-1) : points.slice(Math.max(0, first - 1))
}
