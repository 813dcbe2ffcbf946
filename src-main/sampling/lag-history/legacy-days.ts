/*
 * Imports format 1, which releases up to 0.3.0 wrote: one file of JSON lines per day. A line has a sample of one group, its list of
 * partitions, a stall, a start, or the total of one poll. All groups were sampled together, and of consecutive zeros only the first of
 * each day was stored. The import fills in those zeros and finds the gaps, so that readers need to know only the current format.
 */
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

const time = z.number().min(0).max(Number.MAX_SAFE_INTEGER).transform(Math.round)
const amount = z.number().nullable()
const lag = z.union([
  z.object({ kind: z.enum(['exact', 'at-least']), records: z.number() }),
  z.object({ kind: z.literal('unknown') }),
])
/**
 * The schema of each kind of line, by a field that only it has. The short fields are `t` time, `g` group, `l` the lag of each partition,
 * `a` its age, `c` and `e` the rates of the committed and end offsets, `u` the start of a gap, `m` partitions with an unknown lag, `p` the
 * list of partitions, and `s` a stall.
 */
const lineSchemas = {
  l: z.object({
    t: time,
    g: z.string(),
    l: z.array(amount),
    a: amount,
    c: amount,
    e: amount,
    u: time.optional(),
    m: z.number().optional(),
  }),
  total: z.object({ t: time, total: lag }),
  p: z.object({ g: z.string(), p: z.array(z.tuple([z.string(), z.int()])) }),
  s: z.object({ g: z.string(), s: z.tuple([z.string(), z.int(), z.number(), time, time]) }),
  start: z.object({ start: time }),
}
type Line = z.output<(typeof lineSchemas)[keyof typeof lineSchemas]>

function findSchema(json: unknown) {
  if (!(json instanceof Object)) return undefined
  for (const [field, schema] of Object.entries(lineSchemas)) if (field in json) return schema
  return undefined
}

/** Skips invalid lines. After a crash, the start line may follow the torn one without a line break. */
function* parseLines(bytes: Buffer): Generator<Line, void> {
  for (let start = 0, end = 0; start < bytes.length; start = end + 1) {
    end = bytes.indexOf('\n', start)
    if (end === -1) end = bytes.length
    const text = bytes.toString('utf8', start, end)
    const json = tryParseJson(text.slice(Math.max(0, text.lastIndexOf('{"start":'))))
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

/** A longer interval after a sample with lag is a gap. A full file skipped polls evenly, so the usual interval counts too. */
function estimateGapMs(lines: readonly Line[]): number {
  const times = [...new Set(lines.flatMap(line => ('t' in line ? line.t : [])))]
  const steps = times.slice(1).map((atMs, index) => atMs - (times[index] ?? atMs))
  if (steps.length < 8) return gapMinMs
  const lowerQuartileMs = steps.sort((a, b) => a - b)[Math.floor(steps.length / 4)] ?? 0
  return Math.max(gapMinMs, 6 * lowerQuartileMs)
}

/** Before 0.3.0, no total was stored. A group with lag counts towards the sum until its sample is this old. */
const staleMs = 120_000

interface DayLimits {
  readonly endMs: number
  readonly gapMs: number
}

function createImporter(segment: MemorySegment, limits: DayLimits): { add(line: Line): void; end(): void } {
  const lists = new Map<string, { readonly bytes: Uint8Array; readonly count: number }>()
  /** The last sample of each group since the last start. Null is the cluster. */
  const latest = new Map<string | null, StoredSample>()
  let hasRestarted = false
  let poll: { readonly atMs: number; total?: Lag; gapSinceMs?: number | undefined } | undefined
  function addSample(group: string | null, sample: StoredSample): void {
    const linked = linkSample(latest.get(group), sample, { ...limits, hasRestarted })
    for (const it of linked) if (it.atMs < limits.endMs) segment.addSample(group, it)
    latest.set(group, sample)
  }
  function endPoll(): void {
    if (poll === undefined) return
    const { atMs, gapSinceMs } = poll
    const total = poll.total ?? sumGroups(latest, atMs)
    addSample(null, { atMs, gapSinceMs, lag: total, lagMs: null, committedPerSecond: null, appendedPerSecond: null })
    poll = undefined
  }
  function addPolled(line: Extract<Line, { t: number }>): void {
    if (line.t !== poll?.atMs) endPoll()
    poll ??= { atMs: line.t }
    if ('total' in line) {
      poll.total = line.total
      return
    }
    poll.gapSinceMs ??= line.u
    const list = lists.get(line.g)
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
      if ('t' in line) addPolled(line)
      else if ('p' in line) {
        const bytes = encodePartitionList(line.p.map(([topic, partition]) => ({ topic, partition })))
        lists.set(line.g, { bytes, count: line.p.length })
      } else if ('s' in line) {
        const [topic, partition, offset, fromMs, untilMs] = line.s
        segment.addStalls(line.g, [{ group: line.g, topic, partition, offset, fromMs, untilMs }])
      } else {
        endPoll()
        latest.clear()
        hasRestarted = true
        segment.addRestart(line.start)
      }
    },
    end: endPoll,
  }
}

function sumGroups(latest: ReadonlyMap<string | null, StoredSample>, atMs: number): Lag {
  const current = [...latest].filter(([group, last]) => group !== null && (isCaughtUp(last.lag) || atMs - last.atMs <= staleMs))
  return sumLags(current.map(([, last]) => last.lag))
}

/** Returns the sample with its `previousMs`. If format 1 skipped zeros before it, a sample for the last of those zeros comes first. */
function linkSample(
  last: StoredSample | undefined,
  sample: StoredSample,
  { endMs, gapMs, hasRestarted }: DayLimits & { readonly hasRestarted: boolean },
): StoredSample[] {
  const { atMs, gapSinceMs } = sample
  const link = (previousMs: number | undefined) => ({ ...sample, previousMs: gapSinceMs === undefined ? previousMs : undefined })
  // Without a start in this file, the sample continues any recent one of the day before.
  if (last === undefined) return [link(hasRestarted ? undefined : atMs - gapMs)]
  if (atMs < last.atMs) return [sample]
  if (!isCaughtUp(last.lag)) return [link(atMs - last.atMs <= gapMs ? last.atMs : undefined)]
  const hasSkippedZeros = atMs - last.atMs > 2 * storedEveryMs
  const lastSkippedMs = hasSkippedZeros ? atMs - storedEveryMs : 0
  const zeroUntilMs = Math.min(endMs - 1, gapSinceMs ?? lastSkippedMs)
  if (zeroUntilMs <= last.atMs) return [link(last.atMs)]
  const zero = { ...last, atMs: zeroUntilMs, previousMs: last.atMs, gapSinceMs: undefined }
  return [{ ...zero, committedPerSecond: null, appendedPerSecond: null }, link(zeroUntilMs)]
}
