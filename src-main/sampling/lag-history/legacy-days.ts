// Imports the lag history in format 1, which releases up to 0.3.0 wrote: one file of JSON lines per day. Each poll of the cluster wrote one
// line per group, all with the same time. A group that stayed at zero lag got no further lines that day.
// The current format differs in two ways, and `linkSample` takes care of both. Each sample has the time of the one before it. And a period
// of zero lag ends with a sample of its own: zero lag at 9:00 and a lag of 7 at 10:00 need another zero just before 10:00.
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { type Lag, isCaughtUp, sumLags, toLag, unknownLag } from '../../contract/lag.ts'
import { isPollLine, type LegacyLine, parseLines, type PollLine } from './legacy-lines.ts'
import { type DayLimits, estimateGapMs, linkSample } from './legacy-links.ts'
import { MemorySegment, type YieldPoint } from './segment.ts'
import { formatHour, parsePeriod, toDay } from './segment-names.ts'
import { encodePartitionLags, encodePartitionList, type StoredSample } from './series-codec.ts'

export const formatLegacyName = (day: string): string => `${day}.jsonl`

/** Returns the day of a file in format 1. */
export const parseLegacyName = (name: string): string | undefined => /^(?<day>\d{4}-\d\d-\d\d)\.jsonl$/.exec(name)?.groups?.day

/** Converts one day into a segment: the samples of one period in the current format. `pause` lets the event loop run. */
export async function importLegacyDay(folder: string, day: string, pause: YieldPoint): Promise<MemorySegment> {
  const { endMs } = parsePeriod(day)
  const lines: LegacyLine[] = []
  for (const line of parseLines(await readFile(join(folder, formatLegacyName(day))))) {
    lines.push(line)
    await pause()
  }
  const segment = new MemorySegment()
  const pollTimesMs = [...new Set(lines.flatMap(line => (isPollLine(line) ? line.atMs : [])))]
  // An interval of more than `gapMs` after a sample with lag means that sampling was interrupted.
  const importer = new DayImporter(segment, { endMs, gapMs: estimateGapMs(pollTimesMs) })
  // If a group ends the day at zero lag, only the next day's first poll shows how long that lasted.
  const nextDay = toDay(formatHour(endMs))
  const firstPollOfNextDay = await readFirstPoll(folder, nextDay, pause)
  for (const line of [...lines, ...firstPollOfNextDay]) {
    importer.add(line)
    await pause()
  }
  importer.endPoll()
  return segment
}

/**
 * Returns the lines of a day's first poll. Returns no lines unless the app was running through midnight: the file must exist, and must not
 * begin with a start of the app.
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

/** The names of a group's partitions, already encoded in the current format. */
interface EncodedPartitionList {
  readonly bytes: Uint8Array
  readonly count: number
}

/** The total lag of the cluster is stored like that of a group, with this in place of the group id. */
const clusterTotal = null

interface OpenPoll {
  readonly atMs: number
  /** The cluster's total lag, if the file has a line for it. */
  total?: Lag
  /** Set if sampling was interrupted before this poll. */
  gapSinceMs?: number | undefined
}

/** Takes the lines of a file in order, and adds their content to a segment. */
class DayImporter {
  readonly #segment: MemorySegment
  readonly #limits: DayLimits
  readonly #partitionLists = new Map<string, EncodedPartitionList>()
  /** The last sample of each group, and of the cluster's total, since the app was last started. */
  readonly #latestSamples = new Map<string | null, StoredSample>()
  /** Once the app has restarted, a group's first sample follows a gap. Before that, it may continue from the previous day. */
  #hasRestarted = false
  /** The poll whose lines are being read. */
  #poll: OpenPoll | undefined

  constructor(segment: MemorySegment, limits: DayLimits) {
    this.#segment = segment
    this.#limits = limits
  }

  add(line: LegacyLine): void {
    if (isPollLine(line)) this.#addPollLine(line)
    // A stall is a period in which a group was stuck at one offset.
    else if (line.kind === 'stall') this.#segment.addStalls(line.stall.group, [line.stall])
    else if (line.kind === 'app-start') this.#addRestart(line.startedAtMs)
    // The only other kind of line names the partitions of a group, for the samples that follow.
    else this.#partitionLists.set(line.group, { bytes: encodePartitionList(line.partitions), count: line.partitions.length })
  }

  /** Adds the cluster's total for the current poll. The caller must call this after the last line. */
  endPoll(): void {
    if (this.#poll === undefined) return
    const { atMs, gapSinceMs, total } = this.#poll
    const lag = total ?? sumGroups(this.#latestSamples, atMs)
    this.#addSample(clusterTotal, { atMs, gapSinceMs, lag, lagMs: null, committedPerSecond: null, appendedPerSecond: null })
    this.#poll = undefined
  }

  #addPollLine(line: PollLine): void {
    const startsNewPoll = line.atMs !== this.#poll?.atMs
    if (startsNewPoll) this.endPoll()
    this.#poll ??= { atMs: line.atMs }
    if (line.kind === 'cluster-total') {
      this.#poll.total = line.total
      return
    }
    this.#poll.gapSinceMs ??= line.gapSinceMs
    this.#addSample(line.group, toStoredSample(line, this.#partitionLists.get(line.group)))
  }

  #addSample(group: string | null, sample: StoredSample): void {
    const linkedSamples = linkSample(this.#latestSamples.get(group), sample, {
      ...this.#limits,
      hasRestarted: this.#hasRestarted,
    })
    // A sample of the next day is left out. Only the zero that `linkSample` may have inserted before it belongs to this day.
    for (const it of linkedSamples) if (it.atMs < this.#limits.endMs) this.#segment.addSample(group, it)
    this.#latestSamples.set(group, sample)
  }

  #addRestart(atMs: number): void {
    this.endPoll()
    this.#latestSamples.clear()
    this.#hasRestarted = true
    this.#segment.addRestart(atMs)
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
