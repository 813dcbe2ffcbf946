// Imports the lag history in format 1, which releases up to 0.3.0 wrote: one file of JSON lines per day. A line has a sample of
// one group, a group's list of partitions, a stall, a start of the app, or the cluster's total in one poll. For example,
// `{"t":1795262400000,"g":"billing","l":[0,7],"a":900,"c":12,"e":12}` is a sample with a lag of 7 in billing's second partition.
// Format 1 skipped zeros: of a group's consecutive samples without lag, it stored only the first of each day. So a long
// interval after a zero means that the group stayed caught up, while a long interval after a lag is a gap in the sampling. The
// current format instead links each sample to the one that it continues (`previousMs`). The import adds those links and the missing zeros.
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { z } from 'zod'
import { type Lag, isCaughtUp, sumLags, toLag, unknownLag } from '../../contract/lag.ts'
import { tryParseJson } from '../../shared/json/try-parse-json.ts'
import { storedEveryMs } from './lag-recorder.ts'
import { MemorySegment, type YieldPoint } from './segment.ts'
import { formatHour, parsePeriod, toDay } from './segment-names.ts'
import { encodePartitionLags, encodePartitionList, type StoredSample } from './series-codec.ts'

export const formatLegacyName = (day: string): string => `${day}.jsonl`

/** Returns the day of a file in format 1. */
export const parseLegacyName = (name: string): string | undefined => /^(?<day>\d{4}-\d\d-\d\d)\.jsonl$/.exec(name)?.groups?.day

const timeSchema = z.number().min(0).max(Number.MAX_SAFE_INTEGER).transform(Math.round)
const amountSchema = z.number().nullable()
const lagSchema = z.union([
  z.object({ kind: z.enum(['exact', 'at-least']), records: z.number() }),
  z.object({ kind: z.literal('unknown') }),
])
/**
 * The schema of each kind of line, under the name of a field that only this kind has. The short fields are:
 * - `t`: the time of the poll
 * - `g`: the group
 * - `l`: the lag of each partition
 * - `a`: the age of the lag
 * - `c` and `e`: the rates at which the committed offsets and the end offsets grow
 * - `u`: the start of a gap before this sample
 * - `m`: present if further partitions have an unknown lag
 * - `p`: the list of partitions
 * - `s`: a stall
 */
const lineSchemas = {
  l: z.object({
    t: timeSchema,
    g: z.string(),
    l: z.array(amountSchema),
    a: amountSchema,
    c: amountSchema,
    e: amountSchema,
    u: timeSchema.optional(),
    m: z.number().optional(),
  }),
  total: z.object({ t: timeSchema, total: lagSchema }),
  p: z.object({ g: z.string(), p: z.array(z.tuple([z.string(), z.int()])) }),
  s: z.object({ g: z.string(), s: z.tuple([z.string(), z.int(), z.number(), timeSchema, timeSchema]) }),
  start: z.object({ start: timeSchema }),
}
type Line = z.output<(typeof lineSchemas)[keyof typeof lineSchemas]>

function findSchema(json: unknown) {
  if (!(json instanceof Object)) return undefined
  for (const [field, schema] of Object.entries(lineSchemas)) if (field in json) return schema
  return undefined
}

/** Skips invalid lines. */
function* parseLines(bytes: Buffer): Generator<Line, void> {
  for (let start = 0, end = 0; start < bytes.length; start = end + 1) {
    end = bytes.indexOf('\n', start)
    if (end === -1) end = bytes.length
    const text = bytes.toString('utf8', start, end)
    // After a crash, the line for the next start of the app may follow an incomplete line without a line break.
    const jsonStart = Math.max(0, text.lastIndexOf('{"start":'))
    const json = tryParseJson(text.slice(jsonStart))
    const line = findSchema(json)?.safeParse(json).data
    if (line !== undefined) yield line
  }
}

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
  const samples: Extract<Line, { t: number }>[] = []
  const bytes = await readFile(join(folder, formatLegacyName(day))).catch(() => Buffer.alloc(0))
  for (const line of parseLines(bytes)) {
    if ('start' in line) break
    if ('t' in line) {
      const firstPollMs = samples[0]?.t ?? line.t
      if (line.t !== firstPollMs) break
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
  const times = [...new Set(lines.flatMap(line => ('t' in line ? line.t : [])))]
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
  /** The result of `estimateGapMs`. */
  readonly gapMs: number
}

/** Takes the lines of a file in order, and adds their content to `segment`. */
function createImporter(segment: MemorySegment, limits: DayLimits): { add(line: Line): void; end(): void } {
  const partitionLists = new Map<string, { readonly bytes: Uint8Array; readonly count: number }>()
  /** The last sample of each group since the last start. Null is the cluster. */
  const latestSamples = new Map<string | null, StoredSample>()
  let hasRestarted = false
  /** The poll whose lines are being read. They all have the same time. */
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
  function addPollLine(line: Extract<Line, { t: number }>): void {
    if (line.t !== poll?.atMs) endPoll()
    poll ??= { atMs: line.t }
    if ('total' in line) {
      poll.total = line.total
      return
    }
    poll.gapSinceMs ??= line.u
    const list = partitionLists.get(line.g)
    addSample(line.g, {
      atMs: line.t,
      lag: sumLags([...line.l.map(toLag), ...(line.m === undefined ? [] : [unknownLag])]),
      lagMs: line.a,
      committedPerSecond: line.c,
      appendedPerSecond: line.e,
      gapSinceMs: line.u,
      partitions: list?.count === line.l.length ? { list: list.bytes, lags: encodePartitionLags(line.l) } : undefined,
    })
  }
  return {
    add(line) {
      if ('t' in line) addPollLine(line)
      else if ('p' in line) {
        const bytes = encodePartitionList(line.p.map(([topic, partition]) => ({ topic, partition })))
        partitionLists.set(line.g, { bytes, count: line.p.length })
      } else if ('s' in line) {
        const [topic, partition, offset, fromMs, untilMs] = line.s
        segment.addStalls(line.g, [{ group: line.g, topic, partition, offset, fromMs, untilMs }])
      } else {
        endPoll()
        latestSamples.clear()
        hasRestarted = true
        segment.addRestart(line.start)
      }
    },
    end: endPoll,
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
