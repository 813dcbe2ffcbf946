import type { GroupLagLine } from '../contract/views/groups.ts'

/** A group that had lag and has no sample for this long no longer exists, or its offsets could not be read. */
const staleMs = 120_000

export interface TotalLag {
  readonly atMs: number
  readonly totalLag: number
}

/**
 * The beginning of a sample: its time, its group as JSON, and the lag of each partition. There can be a million of them, and this
 * takes a fifth of the time of parsing the whole line.
 */
const sampleLinePrefix = /^\{"t":(\d+),"g":("(?:[^"\\]|\\.)*"),"l":\[([^\]]*)\]/

/** Adds up the lag of several groups over time. Samples must be added in chronological order. */
export function createTotalLagCollector({
  fromMs,
  toMs,
  max,
}: {
  readonly fromMs: number
  readonly toMs: number
  readonly max: number
}): {
  /** Adds a line of the lag history. Ignores lines that are not samples and, unless `only` is null, all other groups. */
  addLine(line: string, only: string | null): void
  samples(): TotalLag[]
} {
  const stepMs = Math.max(1, (toMs - fromMs) / max)
  const groups = new Map<string, { readonly atMs: number; readonly lag: number }>()
  const highest = new Map<number, TotalLag>()
  let atMs = Number.NEGATIVE_INFINITY

  /** All groups are sampled at the same times, so the sum is known when the next time comes. */
  function sumUp(): void {
    if (atMs < fromMs || atMs > toMs) return
    let sum = 0
    for (const [group, last] of groups)
      if (last.lag > 0 && atMs - last.atMs > staleMs) groups.delete(group)
      else sum += last.lag
    const step = Math.min(max - 1, Math.floor((atMs - fromMs) / stepMs))
    if (sum >= (highest.get(step)?.totalLag ?? 0)) highest.set(step, { atMs, totalLag: sum })
  }

  return {
    addLine(line, only) {
      const [, time, group, lags] = sampleLinePrefix.exec(line) ?? []
      if (time === undefined || group === undefined || lags === undefined) return
      if (only !== null && group !== JSON.stringify(only)) return
      const sampledAtMs = Number(time)
      if (sampledAtMs !== atMs) sumUp()
      atMs = sampledAtMs
      let lag = 0
      // Partitions without committed offsets are null.
      for (const one of lags.split(',')) lag += Number.parseInt(one, 10) || 0
      groups.set(group, { atMs, lag })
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
  readonly lag: number
  readonly lagMs: number | null
  readonly gapSinceMs?: number | undefined
}

type Point = Omit<Sample, 'lag'> & { readonly lag: number | null }

/** Collects the lag of several groups over time, keeping the maximum of each interval. A group's samples must be added in order. */
export function createLagCollector({ fromMs, toMs, max }: Period) {
  const stepMs = Math.max(1, (toMs - fromMs) / max)
  const lines = new Map<string, { last: Sample; points: Point[] }>()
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
      if (!isSameStep || before.lag === null) line.points.push(sample)
      else if (sample.lag > before.lag) line.points.splice(-1, 1, sample)
      line.last = sample
    },
    /** The groups with the highest lag first, at most `groupsMax`. */
    lines(groupsMax: number): GroupLagLine[] {
      const all = [...lines].map(([group, { last, points }]) => {
        const inside = withStart(points, fromMs)
        const isStill = last.lag === 0 && last.atMs < toMs
        return { group, points: isStill ? [...inside, { atMs: toMs, lag: 0, lagMs: 0 }] : inside }
      })
      const greatest = (points: readonly Point[]) => points.reduce((most, { lag }) => Math.max(most, lag ?? 0), 0)
      return all
        .map(line => ({ ...line, most: greatest(line.points) }))
        .sort((a, b) => b.most - a.most || (a.group < b.group ? -1 : 1))
        .slice(0, groupsMax)
        .map(({ group, points }) => ({
          group,
          atMs: points.map(it => it.atMs),
          lags: points.map(it => it.lag),
          ages: points.map(it => it.lagMs),
        }))
    },
  }
}

/** Fills in the zeros that were not stored, and a gap if the group was not being sampled. */
function pointsBetween(last: Sample, next: Sample, restartMs: number): Point[] {
  const zeroAt = (atMs: number): Point[] => (last.lag === 0 && atMs > last.atMs ? [{ atMs, lag: 0, lagMs: 0 }] : [])
  const stepMs = next.atMs - last.atMs
  const isUnwatched = restartMs > last.atMs || (last.lag > 0 && stepMs > unwatchedMs)
  const gapSinceMs = isUnwatched ? last.atMs : next.gapSinceMs
  if (gapSinceMs !== undefined) return [...zeroAt(gapSinceMs), { atMs: gapSinceMs + 1, lag: null, lagMs: null }]
  return stepMs > 2 * storedEveryMs ? zeroAt(next.atMs - storedEveryMs) : []
}

/** The points of the period, and the last one before it, so that the line starts at the left edge. */
function withStart(points: readonly Point[], fromMs: number): readonly Point[] {
  const first = points.findIndex(({ atMs }) => atMs >= fromMs)
  return first === -1 ? points.slice(-1) : points.slice(Math.max(0, first - 1))
}
