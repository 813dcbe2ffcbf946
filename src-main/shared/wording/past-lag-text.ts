// What the group's page and `lag --since` say about a group's past.
import type { Stall } from '../../contract/views/groups.ts'
import type { CommitPeriod, SkippedRecords, TimeRange } from '../../contract/views/past-lag.ts'
import { formatList } from '../text/lists.ts'
import { formatCount, formatDuration, plural } from '../text/numbers.ts'

export const commitKindNames: Readonly<Record<CommitPeriod['kind'], string>> = {
  advanced: 'Advanced',
  'in-place': 'Committed in place',
  silent: 'No commits',
  jumped: 'Jumped',
}

/** The edges of stalls and of commit periods are only accurate to a few seconds. */
const overlapMinMs = 10_000

/** Returns the parts of the stalls within a period, longest first. */
function listStallsDuring(stalls: readonly Stall[], { fromMs, toMs }: TimeRange): Stall[] {
  return stalls
    .map(it => ({ ...it, fromMs: Math.max(it.fromMs, fromMs), untilMs: Math.min(it.untilMs, toMs) }))
    .filter(it => it.untilMs - it.fromMs >= overlapMinMs)
    .sort(compareByCost)
}

/** The longest comes first, and among equals, a certain one. */
const compareByCost = (a: Stall, b: Stall): number =>
  b.untilMs - b.fromMs - (a.untilMs - a.fromMs) || Number(a.isProbable === true) - Number(b.isProbable === true)

const listPartitions = (items: readonly (Stall | SkippedRecords)[]): string[] => [
  ...new Set(items.map(it => `${it.topic}-${it.partition}`)),
]

function namePartitions(items: readonly (Stall | SkippedRecords)[]): string {
  const [first, ...others] = listPartitions(items)
  return `${first}${others.length === 0 ? '' : ` and ${plural(others.length, 'more partition')}`}`
}

/** A group has advanced if any partition has. Returns those that were stalled meanwhile, longest first. */
export const listBlockedPartitions = (period: CommitPeriod, stalls: readonly Stall[]): string[] =>
  period.kind === 'advanced' ? listPartitions(listStallsDuring(stalls, period)) : []

export function describeCommitPeriod(period: CommitPeriod, stalls: readonly Stall[] = []): string {
  if (period.kind === 'jumped') return 'Offsets jumped'
  const text = `${commitKindNames[period.kind]} for ${formatDuration(period.toMs - period.fromMs)}`
  const blocked = period.kind === 'advanced' ? listStallsDuring(stalls, period) : []
  if (blocked[0] === undefined) return text
  const duration = `${blocked.length > 1 ? 'up to ' : ''}${formatDuration(blocked[0].untilMs - blocked[0].fromMs)}`
  return `${text}, but ${namePartitions(blocked)} made no progress for ${duration}`
}

/** Undefined without skips. */
export function describeSkips(group: string, skips: readonly SkippedRecords[]): string | undefined {
  if (skips.length === 0) return undefined
  const records = skips.reduce((sum, it) => sum + it.recordsMax, 0)
  const largestFirst = skips.toSorted((a, b) => b.recordsMax - a.recordsMax)
  const topics = [...new Set(largestFirst.map(it => it.topic))]
  const where = topics.length === 1 ? namePartitions(largestFirst) : `topics ${formatList(topics)}`
  const deleted = skips.reduce((sum, it) => sum + (it.isPending ? it.recordsMax : (it.deletedRecords ?? 0)), 0)
  const cause =
    deleted === 0
      ? 'it either skipped deleted records, or caught up before they were deleted'
      : `${deleted === records ? 'they were' : `at least ${formatCount(deleted)} of them ${deleted === 1 ? 'was' : 'were'}`} deleted before being committed`
  return `${group} may have lost up to ${plural(records, 'record')} of ${where}: ${cause}`
}

/** Rebuilt points lie on whole seconds. */
const edgeMs = 1_000

/** Only a stall without `isProbable` is stated as a fact. One that reaches an edge of the range has been cut there. */
export function describeStall(stall: Stall, range: TimeRange, stalls: readonly Stall[]): string {
  const { group, fromMs, untilMs, isProbable } = stall
  const isCut = fromMs <= range.fromMs || untilMs > range.toMs - edgeMs
  const simultaneous = stalls.filter(
    it => it.isProbable === isProbable && it.fromMs < fromMs + overlapMinMs && it.untilMs > untilMs - overlapMinMs,
  )
  const duration = `${isCut ? 'at least ' : ''}${formatDuration(untilMs - fromMs)}`
  return `${group} stalled for ${duration} on ${namePartitions([stall, ...simultaneous])}${isProbable ? ', or its producer delivered late' : ''}`
}

/** The longest one, even if it is only probable: the pause for a repair is often certain, while the incident is not. */
export const findMainStall = (stalls: readonly Stall[]): Stall | undefined => stalls.toSorted(compareByCost)[0]
