// Parses the lag history in format 1, which releases up to 0.3.0 wrote: JSON lines with short field names. For example,
// `{"t":1795262400000,"g":"billing","l":[0,7],"a":900,"c":12,"e":12}` is a sample with a lag of 7 in billing's second partition.
import { z } from 'zod'
import { tryParseJson } from '../../shared/json/try-parse-json.ts'

const timeSchema = z.number().min(0).max(Number.MAX_SAFE_INTEGER).transform(Math.round)
const amountSchema = z.number().nullable()
const lagSchema = z.union([
  z.object({ kind: z.enum(['exact', 'at-least']), records: z.number() }),
  z.object({ kind: z.literal('unknown') }),
])

const groupSampleSchema = z
  .object({
    t: timeSchema,
    g: z.string(),
    l: z.array(amountSchema),
    a: amountSchema,
    c: amountSchema,
    e: amountSchema,
    u: timeSchema.optional(),
    m: z.number().optional(),
  })
  .transform(line => ({
    kind: 'group-sample' as const,
    atMs: line.t,
    group: line.g,
    partitionLags: line.l,
    lagMs: line.a,
    committedPerSecond: line.c,
    appendedPerSecond: line.e,
    /** If sampling was interrupted before this sample, the time of the last poll before the interruption. */
    gapSinceMs: line.u,
    /** Whether the group has more partitions than `partitionLags` lists, whose lag is unknown. */
    hasFurtherUnknownLags: line.m !== undefined,
  }))

const clusterTotalSchema = z
  .object({ t: timeSchema, total: lagSchema })
  .transform(line => ({ kind: 'cluster-total' as const, atMs: line.t, total: line.total }))

/** Names a group's partitions, in the order in which its samples list their lags. */
const partitionListSchema = z.object({ g: z.string(), p: z.array(z.tuple([z.string(), z.int()])) }).transform(line => ({
  kind: 'partition-list' as const,
  group: line.g,
  partitions: line.p.map(([topic, partition]) => ({ topic, partition })),
}))

/** A period in which a group was stuck at one offset. */
const stallSchema = z
  .object({ g: z.string(), s: z.tuple([z.string(), z.int(), z.number(), timeSchema, timeSchema]) })
  .transform(line => {
    const [topic, partition, offset, fromMs, untilMs] = line.s
    return { kind: 'stall' as const, stall: { group: line.g, topic, partition, offset, fromMs, untilMs } }
  })

const appStartSchema = z
  .object({ start: timeSchema })
  .transform(line => ({ kind: 'app-start' as const, startedAtMs: line.start }))

/** The schema of each kind of line, under the name of a field that only this kind has. */
const lineSchemas = {
  l: groupSampleSchema,
  total: clusterTotalSchema,
  p: partitionListSchema,
  s: stallSchema,
  start: appStartSchema,
}

export type LegacyLine = z.output<(typeof lineSchemas)[keyof typeof lineSchemas]>

/** A line that was written by a poll of the cluster. All lines of one poll have the same time. */
export type PollLine = Extract<LegacyLine, { kind: 'group-sample' | 'cluster-total' }>

export const isPollLine = (line: LegacyLine): line is PollLine => line.kind === 'group-sample' || line.kind === 'cluster-total'

function findSchema(json: unknown) {
  if (!(json instanceof Object)) return undefined
  for (const [field, schema] of Object.entries(lineSchemas)) if (field in json) return schema
  return undefined
}

/** Skips invalid lines. */
export function* parseLines(bytes: Buffer): Generator<LegacyLine, void> {
  let start = 0
  while (start < bytes.length) {
    const lineBreak = bytes.indexOf('\n', start)
    const end = lineBreak === -1 ? bytes.length : lineBreak
    const line = parseLine(bytes.toString('utf8', start, end))
    if (line !== undefined) yield line
    start = end + 1
  }
}

function parseLine(text: string): LegacyLine | undefined {
  // A crash may leave an incomplete line without a line break. The app's next start then appends its own line directly to it.
  const appStartIndex = text.lastIndexOf('{"start":')
  const json = tryParseJson(appStartIndex === -1 ? text : text.slice(appStartIndex))
  return findSchema(json)?.safeParse(json).data
}
