import { createReadStream, appendFileSync, mkdirSync, readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { z } from 'zod'
import type { TopicPartition } from '../../broker-core/kafka/model/ids.ts'
import { discardPathSync } from '../base/file-operations.ts'
import { tryParseJson } from '../contract/text/try-parse-json.ts'
import type { GroupLagLine, LagHistory, LagSample, Stall } from '../contract/views/groups.ts'
import type { GroupLagTracker } from './group-lag.ts'
import { createLagCollector, createTotalLagCollector, parseSampleLine, sumStoredLags, type TotalLag } from './lag-series.ts'
import { createStallTracker } from './stall-tracker.ts'
import { keyOf } from './probe.ts'
import { dayMs } from '../contract/time-units.ts'
import { type Lag, isCaughtUp, knownRecords, unknownLag } from '../contract/lag.ts'

const writeIntervalMs = 15_000
const daysKept = 14
/** The size limit of a day's file. If there is more data, samples are left out evenly over the day. */
const dayBytesMax = 8_388_608

const dayOf = (atMs: number): string => new Date(atMs).toISOString().slice(0, 10)

/** Appends samples and stalls to the file of their day, in the format that `LagStore` describes. */
function createLagWriter(folder: string, reportProblem: (problem: string) => void) {
  let lastMs = Number.NEGATIVE_INFINITY
  let day = ''
  let isBroken = false
  let totalWritten = JSON.stringify(unknownLag)
  const partitionsWritten = new Map<string, string>()
  const withoutLag = new Set<string>()
  const append = (atMs: number, text: string) => {
    try {
      mkdirSync(folder, { recursive: true })
      appendFileSync(join(folder, `${dayOf(atMs)}.jsonl`), text, { mode: 0o600 })
      isBroken = false
    } catch (error) {
      if (!isBroken) reportProblem(`could not write the lag history: ${(error as Error).message}`)
      isBroken = true
    }
  }
  const beginDay = (atMs: number) => {
    if (day === dayOf(atMs)) return
    day = dayOf(atMs)
    partitionsWritten.clear()
    withoutLag.clear()
    removeOld(folder, atMs)
  }
  return {
    start(atMs: number) {
      beginDay(atMs)
      append(atMs, `${JSON.stringify({ start: atMs })}\n`)
    },
    addStalls(atMs: number, stalls: readonly Stall[]) {
      if (stalls.length === 0 || sizeOf(join(folder, `${day}.jsonl`)) > sizeLimitAt(atMs)) return
      const lines = stalls.map(({ group, topic, partition, offset, fromMs, untilMs }) =>
        JSON.stringify({ g: group, s: [topic, partition, offset, fromMs, untilMs] }),
      )
      append(atMs, `${lines.join('\n')}\n`)
    },
    add(atMs: number, groups: ReadonlyMap<string, GroupLagTracker>, total: Lag) {
      if (atMs - lastMs < writeIntervalMs && ![...groups.values()].some(it => endsGap(it, atMs))) return
      lastMs = atMs
      beginDay(atMs)
      if (sizeOf(join(folder, `${day}.jsonl`)) > sizeLimitAt(atMs)) return
      let text = ''
      for (const [group, lagTracker] of groups) text += groupLines(group, lagTracker, { partitionsWritten, withoutLag })
      if (text !== '' || JSON.stringify(total) !== totalWritten) text += `${JSON.stringify({ t: atMs, total })}\n`
      totalWritten = JSON.stringify(total)
      if (text !== '') append(atMs, text)
    },
  }
}

/** The size that the day's file may have at this time: a tenth of the limit at midnight, and the rest spread over the day. */
const sizeLimitAt = (atMs: number): number => dayBytesMax * (0.1 + 0.9 * ((atMs % dayMs) / dayMs))

function endsGap({ history }: GroupLagTracker, atMs: number): boolean {
  const sample = history.samples.at(-1)
  return sample?.atMs === atMs && sample.gapSinceMs !== undefined
}

interface Written {
  readonly partitionsWritten: Map<string, string>
  /** Groups whose last written sample had no lag. */
  readonly withoutLag: Set<string>
}

function groupLines(group: string, lagTracker: GroupLagTracker, written: Written): string {
  const { partitions, samples } = lagTracker.history
  const sample = samples.at(-1)
  if (sample === undefined || partitions.length === 0) return ''
  const hasNoLag = isCaughtUp(sample.lag)
  if (hasNoLag && written.withoutLag.has(group) && sample.gapSinceMs === undefined) return ''
  if (hasNoLag) written.withoutLag.add(group)
  else written.withoutLag.delete(group)
  const partitionList = JSON.stringify({ g: group, p: partitions.map(({ topic, partition }) => [topic, partition]) })
  const head = written.partitionsWritten.get(group) === partitionList ? '' : `${partitionList}\n`
  written.partitionsWritten.set(group, partitionList)
  const { atMs, lags, lagMs, committedPerSecond, appendedPerSecond, gapSinceMs } = sample
  const uncommitted = lagTracker.now.uncommitted.length || undefined
  return `${head}${JSON.stringify({ t: atMs, g: group, l: lags, a: rounded(lagMs), u: gapSinceMs, m: uncommitted, c: rounded(committedPerSecond), e: rounded(appendedPerSecond) })}\n`
}

const rounded = (value: number | null): number | null => (value === null ? null : Math.round(value * 100) / 100)

function removeOld(folder: string, atMs: number): void {
  for (const name of filesOf(folder))
    if (name < `${dayOf(atMs - daysKept * dayMs)}.jsonl`) discardPathSync(join(folder, name), { waitMs: 0 })
}

function filesOf(folder: string): string[] {
  try {
    return readdirSync(folder)
      .filter(name => /^\d{4}-\d\d-\d\d\.jsonl$/.test(name))
      .sort()
  } catch {
    return []
  }
}

function sizeOf(path: string): number {
  try {
    return statSync(path).size
  } catch {
    // The file does not exist yet, or it cannot be accessed, which the next write will report.
    return 0
  }
}

/** The maximum number of points in a chart. Longer periods are downsampled. */
const samplesMax = 2_000

/**
 * Stores the lag history of one connection for 14 days, with one file of JSON lines per day and at most 8 MiB each. A line
 * contains one sample of one group. Its partitions are listed in a line of their own, at the start of each file and whenever they
 * change. While a group has no lag, only its first sample is written. Each stall has a line too, and the
 * first sample after a gap is always written. The samples of one poll are followed by a line with the total.
 */
export interface LagStore {
  /** Called with every sample, but writes only every 15 s. */
  add(atMs: number, groups: ReadonlyMap<string, GroupLagTracker>, total: Lag): void
  read(group: string, fromMs: number, toMs: number): Promise<LagHistory>
  /** The lag of one group or of all groups, downsampled to the maximum of each of at most `max` intervals. */
  total(group: string | null, period: Range & { readonly max: number }): Promise<TotalLag[]>
  /** The lag of each group, in at most `max` points. Only the `groupsMax` groups with the highest lag. */
  lines(period: Range & { readonly max: number; readonly groupsMax: number }): Promise<GroupLagLine[]>
  /** The stalls of one group or of all groups in this period, oldest first; at most the newest 1,000. */
  stalls(group: string | null, period: Range): Promise<Stall[]>
  /** The partitions in which a group currently has lag and is not advancing, by `keyOf`. */
  currentWaits(group: string): ReadonlyMap<string, Stall>
}

const stallsMax = 1_000

const stallLine = z.object({ g: z.string(), s: z.tuple([z.string(), z.number(), z.number(), z.number(), z.number()]) })
const line = z.union([
  z.object({ start: z.number() }),
  z.object({ g: z.string(), p: z.array(z.tuple([z.string(), z.number()])) }),
  z.object({
    t: z.number(),
    g: z.string(),
    l: z.array(z.number().nullable()),
    a: z.number().nullable(),
    c: z.number().nullable(),
    e: z.number().nullable(),
    u: z.number().optional(),
    m: z.number().optional(),
  }),
])

export function openLagStore(folder: string, nowMs: () => number, reportProblem: (problem: string) => void): LagStore {
  const writer = createLagWriter(folder, reportProblem)
  const tracker = createStallTracker()
  writer.start(nowMs())
  return {
    add(atMs, groups, total) {
      writer.add(atMs, groups, total)
      writer.addStalls(atMs, tracker.add(groups))
    },
    currentWaits: tracker.now,
    async lines({ groupsMax, ...period }) {
      const collected = createLagCollector(period)
      for await (const lines of linesOf(folder, period))
        for (const text of lines) {
          if (text.startsWith(startPrefix)) collected.restart(Number.parseInt(text.slice(startPrefix.length), 10))
          const sample = parseSampleLine(text)
          if (sample !== undefined) collected.add(JSON.parse(sample.groupJson) as string, sample)
        }
      return collected.lines(groupsMax)
    },
    async stalls(group, range) {
      const found: Stall[] = []
      for await (const lines of linesOf(folder, range)) {
        for (const text of lines) {
          const one = text.includes('"s":[') ? parseStall(text) : undefined
          if (one !== undefined && (group === null || one.group === group)) found.push(one)
        }
        if (found.length > 2 * stallsMax) found.splice(0, stallsMax)
      }
      const open = group === null ? [] : tracker.stalls(group)
      return [...found, ...open].filter(it => it.untilMs >= range.fromMs && it.fromMs <= range.toMs).slice(-stallsMax)
    },
    read: (group, fromMs, toMs) => readHistory(folder, group, { fromMs, toMs }),
    async total(group, period) {
      const total = createTotalLagCollector(period)
      // Groups without lag have only one line a day, so the whole first day is needed.
      for await (const lines of linesOf(folder, period)) for (const text of lines) total.addLine(text, group)
      return total.samples()
    },
  }
}

const startPrefix = '{"start":'

function parseStall(text: string): Stall | undefined {
  const parsed = stallLine.safeParse(tryParseJson(text))
  if (!parsed.success) return undefined
  const [topic, partition, offset, fromMs, untilMs] = parsed.data.s
  return { group: parsed.data.g, topic, partition, offset, fromMs, untilMs }
}

interface Range {
  readonly fromMs: number
  readonly toMs: number
}

async function readHistory(folder: string, group: string, range: Range): Promise<LagHistory> {
  const reader = historyReader(group, range)
  for await (const lines of linesOf(folder, range)) for (const text of lines) reader.addLine(text)
  return reader.history()
}

/** The lines of all days that the range touches, a few hundred at a time. */
async function* linesOf(folder: string, range: Range): AsyncGenerator<readonly string[], void> {
  for (const name of filesOf(folder)) {
    if (name < `${dayOf(range.fromMs)}.jsonl` || name > `${dayOf(range.toMs)}.jsonl`) continue
    let rest = ''
    for await (const chunk of createReadStream(join(folder, name), 'utf8')) {
      const lines = `${rest}${chunk}`.split('\n')
      rest = lines.pop() ?? ''
      yield lines
    }
    yield [rest]
  }
}

/** Collects the lines of one group. Lines of other groups are skipped without parsing them. */
function historyReader(group: string, range: Range) {
  const groupMarker = `"g":${JSON.stringify(group)}`
  const partitionList = new Map<string, TopicPartition>()
  const samples: { readonly sample: Omit<LagSample, 'lags'>; readonly lags: ReadonlyMap<string, number | null> }[] = []
  const restartsAtMs: number[] = []
  let keys: readonly string[] = []
  return {
    addLine(text: string) {
      if (!text.includes(groupMarker) && !text.startsWith(startPrefix)) return
      const parsed = parsedLine(text)
      if (parsed === undefined) return
      if ('start' in parsed) {
        if (parsed.start >= range.fromMs && parsed.start <= range.toMs) restartsAtMs.push(parsed.start)
      } else if ('p' in parsed) {
        keys = parsed.p.map(([topic, partition]) => keyOf(topic, partition))
        for (const [topic, partition] of parsed.p) partitionList.set(keyOf(topic, partition), { topic, partition })
      } else if (parsed.t >= range.fromMs && parsed.t <= range.toMs) {
        const lags = new Map(keys.map((key, index) => [key, parsed.l[index] ?? null]))
        const lag = sumStoredLags(parsed.l, parsed.m !== undefined)
        const gap = parsed.u === undefined ? {} : { gapSinceMs: parsed.u }
        samples.push({
          sample: {
            ...gap,
            atMs: parsed.t,
            lag,
            totalLag: knownRecords(lag),
            lagMs: parsed.a,
            committedPerSecond: parsed.c,
            appendedPerSecond: parsed.e,
          },
          lags,
        })
      }
    },
    history(): LagHistory {
      const order = [...partitionList.keys()].sort()
      const step = Math.max(1, Math.ceil(samples.length / samplesMax))
      const isUnknown = (index: number) => samples[index]?.sample.lag.kind === 'unknown'
      const isGapEdge = (index: number) => isUnknown(index) !== isUnknown(index + 1)
      const kept = samples.filter(
        ({ sample }, index) =>
          index % step === 0 || sample.gapSinceMs !== undefined || isGapEdge(index) || index === samples.length - 1,
      )
      return {
        group,
        partitions: order.map(key => partitionList.get(key) as TopicPartition),
        samples: kept.map(({ sample, lags }) => ({ ...sample, lags: order.map(key => lags.get(key) ?? null) })),
        restartsAtMs,
      }
    },
  }
}

/** Undefined for an invalid line: a crash may have cut off the last one. */
const parsedLine = (text: string): z.output<typeof line> | undefined => line.safeParse(tryParseJson(text)).data
