// Imports the lag history in format 1, which releases up to 0.3.0 wrote: one file of JSON lines per day.
// Format 1 skipped zeros: of a group's consecutive samples without lag, it stored only the first of each day. So a long
// interval after a zero means that the group stayed caught up, while a long interval after a lag is a gap in the sampling. The
// current format instead links each sample to the one that it continues (`previousMs`). The import adds those links and the missing zeros.
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { type Lag, isCaughtUp, sumLags, toLag, unknownLag } from '../../contract/lag.ts'
import { storedEveryMs } from './lag-recorder.ts'
import { isPollLine, type Line, parseLines, type PollLine } from './legacy-lines.ts'
import { MemorySegment, type YieldPoint } from './segment.ts'
import { formatHour, parsePeriod, toDay } from './segment-names.ts'
import { encodePartitionLags, encodePartitionList, type StoredSample } from './series-codec.ts'

export const formatLegacyName = (day: string): string => `${day}.jsonl`

/** Returns the day of a file in format 1. */
export const parseLegacyName = (name: string): string | undefined => /^(?<day>\d{4}-\d\d-\d\d)\.jsonl$/.exec(name)?.groups?.day

/** Leaves the file as it is, so that the earlier release can still use it. */
export async function importLegacyDay(folder: string, day: string, pause: YieldPoint): Promise<MemorySegment> {
  const { endMs } = parsePeriod(day)
  const lines: Line[] = []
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

/** If the app ran past midnight, the first poll of the next day shows which zeros lasted until then. */
async function readFirstPoll(folder: string, day: string, pause: YieldPoint): Promise<Line[]> {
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
const estimatedStepsMin = 8
/** An interval is only a gap if it is this many times as long as the usual one. */
const gapFactor = 6

/**
 * Returns the interval beyond which two samples with lag have a gap between them. It depends on the usual interval between the
 * stored polls, because format 1 stored fewer polls once a file had grown large.
 */
function estimateGapMs(lines: readonly Line[]): number {
  const times = [...new Set(lines.flatMap(line => (isPollLine(line) ? line.atMs : [])))]
  const steps = times.slice(1).map((atMs, index) => atMs - (times[index] ?? atMs))
  if (steps.length < estimatedStepsMin) return gapMinMs
  const lowerQuartileMs = steps.sort((a, b) => a - b)[Math.floor(steps.length / 4)] ?? 0
  return Math.max(gapMinMs, gapFactor * lowerQuartileMs)
}

/** Before 0.3.0, no total was stored. A group with lag counts towards the sum until its sample is this old. */
const staleMs = 120_000

interface DayLimits {
  /** The end of the day that is being imported. */
  readonly endMs: number
  /** A longer interval after a sample with lag is a gap in the sampling. */
  readonly gapMs: number
}

/** The partitions of a group. */
interface EncodedList {
  readonly bytes: Uint8Array
  readonly count: number
}

/** Takes the lines of a file in order, and adds their content to `segment`. */
function createImporter(segment: MemorySegment, limits: DayLimits): { add(line: Line): void; end(): void } {
  const partitionLists = new Map<string, EncodedList>()
  /** The last sample of each group since the last start. Null is the cluster. */
  const latestSamples = new Map<string | null, StoredSample>()
  let hasRestarted = false
  /** The poll whose lines are being read. */
  let poll: { readonly atMs: number; total?: Lag; gapSinceMs?: number | undefined } | undefined
  function addSample(group: string | null, sample: StoredSample): void {
    const linkedSamples = linkSample(latestSamples.get(group), sample, { ...limits, hasRestarted })
    for (const it of linkedSamples) if (it.atMs < limits.endMs) segment.addSample(group, it)
    latestSamples.set(group, sample)
  }
  /** Adds the cluster's total for the current poll. */
  function endPoll(): void {
    if (poll === undefined) return
    const { atMs, gapSinceMs } = poll
    const total = poll.total ?? sumGroups(latestSamples, atMs)
    addSample(null, { atMs, gapSinceMs, lag: total, lagMs: null, committedPerSecond: null, appendedPerSecond: null })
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
      else if (line.kind === 'stall') segment.addStalls(line.stall.group, [line.stall])
      else if (line.kind === 'app-start') addRestart(line.startedAtMs)
      else partitionLists.set(line.group, { bytes: encodePartitionList(line.partitions), count: line.partitions.length })
    },
    end: endPoll,
  }
}

/** The lags of the partitions are only kept if they match the group's latest list of partitions. */
function toStoredSample(line: Extract<Line, { kind: 'group-sample' }>, list: EncodedList | undefined): StoredSample {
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

function sumGroups(latestSamples: ReadonlyMap<string | null, StoredSample>, atMs: number): Lag {
  const countedGroups = [...latestSamples].filter(
    ([group, last]) => group !== null && (isCaughtUp(last.lag) || atMs - last.atMs <= staleMs),
  )
  return sumLags(countedGroups.map(([, last]) => last.lag))
}

/** Returns the sample with its `previousMs`. If format 1 skipped zeros before it, a sample for the last of those zeros comes first. */
function linkSample(
  last: StoredSample | undefined,
  sample: StoredSample,
  { endMs, gapMs, hasRestarted }: DayLimits & { readonly hasRestarted: boolean },
): StoredSample[] {
  const { atMs, gapSinceMs } = sample
  /** Returns the sample as continuing the one at `previousMs`, unless the file itself says that there was a gap. */
  const linkTo = (previousMs: number | undefined) => ({
    ...sample,
    previousMs: gapSinceMs === undefined ? previousMs : undefined,
  })
  // Unless the app has restarted on this day, a group's first sample continues any recent one of the day before.
  if (last === undefined) return [linkTo(hasRestarted ? undefined : atMs - gapMs)]
  const hasClockGoneBack = atMs < last.atMs
  if (hasClockGoneBack) return [sample]
  if (!isCaughtUp(last.lag)) {
    const isGap = atMs - last.atMs > gapMs
    return [linkTo(isGap ? undefined : last.atMs)]
  }

  // The last sample was a zero. The group stayed caught up until the gap began, or else until one interval before this sample.
  const hasSkippedZeros = atMs - last.atMs > 2 * storedEveryMs
  const lastSkippedMs = hasSkippedZeros ? atMs - storedEveryMs : last.atMs
  const zeroUntilMs = Math.min(endMs - 1, gapSinceMs ?? lastSkippedMs)
  if (zeroUntilMs <= last.atMs) return [linkTo(last.atMs)]
  const lastZero = { ...last, atMs: zeroUntilMs, previousMs: last.atMs, gapSinceMs: undefined }
  return [{ ...lastZero, committedPerSecond: null, appendedPerSecond: null }, linkTo(zeroUntilMs)]
}
