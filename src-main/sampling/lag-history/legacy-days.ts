// Imports the lag history in format 1, which releases up to 0.3.0 wrote: one file of JSON lines per day.
// A *poll* is one round of sampling all groups. It wrote one line per group, all with the same time. A *zero* is a sample without lag.
// Format 1 skipped zeros: of a group's consecutive zeros, it stored only the first of each day. So a long interval after a zero means
// that the group stayed caught up, while a long interval after a lag is a gap in the sampling.
// The current format instead links each sample to the one before it (`previousMs`). Without that link, the chart shows a gap.
// The import adds the links, and the last zero of each run. Example: a zero at 9:00:00 and a lag of 7 at 10:00:00 become three linked
// samples: the zero, another zero at 9:59:45, and the lag of 7.
// In both formats, the first sample after a known interruption has `gapSinceMs`: the time of the last poll before the interruption.
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { type Lag, isCaughtUp, sumLags, toLag, unknownLag } from '../../contract/lag.ts'
import { storedEveryMs as sampleIntervalMs } from './lag-recorder.ts'
import { isPollLine, type LegacyLine, parseLines, type PollLine } from './legacy-lines.ts'
import { MemorySegment, type YieldPoint } from './segment.ts'
import { formatHour, parsePeriod, toDay } from './segment-names.ts'
import { encodePartitionLags, encodePartitionList, type StoredSample } from './series-codec.ts'

export const formatLegacyName = (day: string): string => `${day}.jsonl`

/** Returns the day of a file in format 1. */
export const parseLegacyName = (name: string): string | undefined => /^(?<day>\d{4}-\d\d-\d\d)\.jsonl$/.exec(name)?.groups?.day

/**
 * Converts one day into a segment: the samples of one period in the current format. The file is left as it is, so that the earlier release
 * can still use it. `pause` lets the event loop run.
 */
export async function importLegacyDay(folder: string, day: string, pause: YieldPoint): Promise<MemorySegment> {
  const { endMs } = parsePeriod(day)
  const lines: LegacyLine[] = []
  for (const line of parseLines(await readFile(join(folder, formatLegacyName(day))))) {
    lines.push(line)
    await pause()
  }
  const segment = new MemorySegment()
  const importer = createImporter(segment, { endMs, gapMs: estimateGapMs(lines) })
  const nextDay = toDay(formatHour(endMs))
  const firstPollOfNextDay = await readFirstPoll(folder, nextDay, pause)
  for (const line of [...lines, ...firstPollOfNextDay]) {
    importer.add(line)
    await pause()
  }
  importer.end()
  return segment
}

/**
 * Returns the lines of a day's first poll, which show how long the last zeros of the day before lasted. Returns no lines unless the app was
 * running through midnight: the file must exist, and must not begin with a start of the app.
 */
async function readFirstPoll(folder: string, day: string, pause: YieldPoint): Promise<LegacyLine[]> {
  const samples: PollLine[] = []
  const bytes = await readFile(join(folder, formatLegacyName(day))).catch(() => Buffer.alloc(0))
  for (const line of parseLines(bytes)) {
    if (line.kind === 'app-start') break
    if (isPollLine(line)) {
      const firstPollMs = samples[0]?.atMs ?? line.atMs
      if (line.atMs !== firstPollMs) break
      samples.push(line)
    }
    await pause()
  }
  return samples
}

const gapMinMs = 160_000
/** With fewer intervals between polls than this, their usual length cannot be estimated. */
const intervalsForEstimateMin = 8
/** An interval is only a gap if it is this many times as long as the usual one. */
const gapFactor = 6

/**
 * Returns the interval beyond which two samples with lag have a gap between them. It depends on the usual interval between the
 * stored polls, because format 1 stored fewer polls once a file had grown large.
 */
function estimateGapMs(lines: readonly LegacyLine[]): number {
  const times = [...new Set(lines.flatMap(line => (isPollLine(line) ? line.atMs : [])))]
  const intervals = times.slice(1).map((atMs, index) => atMs - (times[index] ?? atMs))
  if (intervals.length < intervalsForEstimateMin) return gapMinMs
  const lowerQuartileMs = intervals.sort((a, b) => a - b)[Math.floor(intervals.length / 4)] ?? 0
  return Math.max(gapMinMs, gapFactor * lowerQuartileMs)
}

interface DayLimits {
  /** The end of the day that is being imported. */
  readonly endMs: number
  /** A longer interval after a sample with lag is a gap in the sampling. */
  readonly gapMs: number
}

/** The names of a group's partitions, already encoded in the current format. */
interface EncodedPartitionList {
  readonly bytes: Uint8Array
  readonly count: number
}

/** The total lag of the cluster is stored like that of a group, with this in place of the group id. */
const clusterTotal = null

/** Takes the lines of a file in order, and adds their content to `segment`. */
function createImporter(segment: MemorySegment, limits: DayLimits): { add(line: LegacyLine): void; end(): void } {
  const partitionLists = new Map<string, EncodedPartitionList>()
  /** The last sample of each group, and of the cluster's total, since the app was last started. */
  const latestSamples = new Map<string | null, StoredSample>()
  let hasRestarted = false
  /** The poll whose lines are being read. */
  let poll: { readonly atMs: number; total?: Lag; gapSinceMs?: number | undefined } | undefined
  function addSample(group: string | null, sample: StoredSample): void {
    const linkedSamples = linkSample(latestSamples.get(group), sample, { ...limits, hasRestarted })
    // A sample of the next day is left out. Only the zero that `linkSample` may have inserted before it belongs to this day.
    for (const it of linkedSamples) if (it.atMs < limits.endMs) segment.addSample(group, it)
    latestSamples.set(group, sample)
  }
  /** Adds the cluster's total for the current poll. */
  function endPoll(): void {
    if (poll === undefined) return
    const { atMs, gapSinceMs } = poll
    const total = poll.total ?? sumGroups(latestSamples, atMs)
    addSample(clusterTotal, { atMs, gapSinceMs, lag: total, lagMs: null, committedPerSecond: null, appendedPerSecond: null })
    poll = undefined
  }
  function addPollLine(line: PollLine): void {
    if (line.atMs !== poll?.atMs) endPoll()
    poll ??= { atMs: line.atMs }
    if (line.kind === 'cluster-total') {
      poll.total = line.total
      return
    }
    poll.gapSinceMs ??= line.gapSinceMs
    addSample(line.group, toStoredSample(line, partitionLists.get(line.group)))
  }
  function addRestart(atMs: number): void {
    endPoll()
    latestSamples.clear()
    hasRestarted = true
    segment.addRestart(atMs)
  }
  return {
    add(line) {
      if (isPollLine(line)) addPollLine(line)
      // A stall is a period in which a group was stuck at one offset.
      else if (line.kind === 'stall') segment.addStalls(line.stall.group, [line.stall])
      else if (line.kind === 'app-start') addRestart(line.startedAtMs)
      else partitionLists.set(line.group, { bytes: encodePartitionList(line.partitions), count: line.partitions.length })
    },
    end: endPoll,
  }
}

/** The lags of the partitions are only kept if they match the group's latest list of partitions. */
function toStoredSample(
  line: Extract<LegacyLine, { kind: 'group-sample' }>,
  list: EncodedPartitionList | undefined,
): StoredSample {
  const { atMs, partitionLags, lagMs, committedPerSecond, appendedPerSecond, gapSinceMs } = line
  return {
    atMs,
    lag: sumLags([...partitionLags.map(toLag), ...(line.hasFurtherUnknownLags ? [unknownLag] : [])]),
    lagMs,
    committedPerSecond,
    appendedPerSecond,
    gapSinceMs,
    partitions: list?.count === partitionLags.length ? { list: list.bytes, lags: encodePartitionLags(partitionLags) } : undefined,
  }
}

/** A group with lag only counts towards the total until its sample is this old. */
const staleMs = 120_000

/** Computes the cluster's total, which releases before 0.3.0 did not store. An old zero still counts, since further zeros were skipped. */
function sumGroups(latestSamples: ReadonlyMap<string | null, StoredSample>, atMs: number): Lag {
  const countedGroups = [...latestSamples].filter(
    ([group, last]) => group !== clusterTotal && (isCaughtUp(last.lag) || atMs - last.atMs <= staleMs),
  )
  return sumLags(countedGroups.map(([, last]) => last.lag))
}

/** Returns the sample with its `previousMs`. If format 1 skipped zeros before it, a sample for the last of those zeros comes first. */
function linkSample(
  last: StoredSample | undefined,
  sample: StoredSample,
  { endMs, gapMs, hasRestarted }: DayLimits & { readonly hasRestarted: boolean },
): StoredSample[] {
  if (last === undefined) return [hasRestarted ? markAfterGap(sample) : linkToPreviousDay(sample, gapMs)]
  const hasClockGoneBack = sample.atMs < last.atMs
  if (hasClockGoneBack) return [sample]
  if (isCaughtUp(last.lag)) return linkAfterZero(last, sample, endMs)
  const isGap = sample.atMs - last.atMs > gapMs
  return [isGap ? markAfterGap(sample) : linkTo(sample, last.atMs)]
}

/**
 * Links a group's first sample of the day, whose predecessor is in another file and has an unknown time. The chart connects a sample to
 * the stored one before it if that is not older than `previousMs`. So linking to the earliest possible time accepts any recent sample.
 */
const linkToPreviousDay = (sample: StoredSample, gapMs: number): StoredSample => linkTo(sample, sample.atMs - gapMs)

/** Restores the end of a period without lag, so that the chart stays at zero instead of rising slowly towards the next sample. */
function linkAfterZero(zero: StoredSample, sample: StoredSample, dayEndMs: number): StoredSample[] {
  const caughtUpUntilMs = Math.min(dayEndMs - 1, findCaughtUpUntilMs(zero, sample))
  if (caughtUpUntilMs <= zero.atMs) return [linkTo(sample, zero.atMs)]
  const lastZero = {
    ...zero,
    atMs: caughtUpUntilMs,
    previousMs: zero.atMs,
    gapSinceMs: undefined,
    committedPerSecond: null,
    appendedPerSecond: null,
  }
  return [lastZero, linkTo(sample, caughtUpUntilMs)]
}

/** The group stayed caught up until sampling was interrupted, or else until one interval before its next stored sample. */
function findCaughtUpUntilMs(zero: StoredSample, next: StoredSample): number {
  if (next.gapSinceMs !== undefined) return next.gapSinceMs
  const hasSkippedZeros = next.atMs - zero.atMs > 2 * sampleIntervalMs
  return hasSkippedZeros ? next.atMs - sampleIntervalMs : zero.atMs
}

/** Returns the sample as continuing the one at `previousMs`, unless the file itself says that there was a gap. */
const linkTo = (sample: StoredSample, previousMs: number): StoredSample => ({
  ...sample,
  previousMs: sample.gapSinceMs === undefined ? previousMs : undefined,
})

const markAfterGap = (sample: StoredSample): StoredSample => ({ ...sample, previousMs: undefined })
