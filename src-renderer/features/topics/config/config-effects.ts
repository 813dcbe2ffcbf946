import type { GroupLoss, TopicForecast } from '../../../../src-main/contract/views/forecast.ts'
import type { ConfigEntryView, PartitionView } from '../../../../src-main/contract/views/topics.ts'
import { readableDuration } from '../../../common/configs/config-value-text.ts'
import { formatBytes, formatCount, formatCountShort } from '../../../../src-main/shared/text/numbers.ts'
import type { ChangeLine } from './config-changes.ts'
import { texts } from './config-texts.ts'

const words = texts.effects

/** How a config change affects existing records. */
export interface Effect {
  readonly text: string
  readonly isLoss: boolean
}

/** A change that gets records older than `retentionMs` deleted. Those records still have to be counted. */
export interface RetentionChange {
  /** The property that causes the loss. */
  readonly name: string
  readonly retentionMs: number
}

/** Returns undefined if the changes don't shorten the retention time. */
export function findRetentionChange(
  lines: readonly ChangeLine[],
  entries: readonly ConfigEntryView[],
): RetentionChange | undefined {
  const now = valuesOf(entries)
  const then = new Map([...now, ...lines.map(line => [line.name, line.after ?? ''] as const)])
  const [before, after] = [now, then].map(deletedAfterMs) as [number, number]
  if (after >= before) return undefined
  return { name: lines.some(line => line.name === 'retention.ms') ? 'retention.ms' : 'cleanup.policy', retentionMs: after }
}

const valuesOf = (entries: readonly ConfigEntryView[]) => new Map(entries.map(({ name, value }) => [name, value ?? '']))

/** Returns Infinity if records are never deleted by age. */
function deletedAfterMs(configs: ReadonlyMap<string, string>): number {
  const retentionMs = Number(configs.get('retention.ms') ?? -1)
  return deletes(configs) && retentionMs >= 0 ? retentionMs : Number.POSITIVE_INFINITY
}

const deletes = (configs: ReadonlyMap<string, string>): boolean => (configs.get('cleanup.policy') ?? 'delete').includes('delete')

export const counting: Effect = { text: words.counting, isLoss: false }

/** `olderRecords` is undefined while they are being counted, and null if that failed. */
export function describeAgeEffect({ retentionMs }: RetentionChange, olderRecords: number | null | undefined): Effect {
  if (olderRecords === undefined) return counting
  if (olderRecords === null) return { text: words.unknown, isLoss: true }
  if (olderRecords === 0) return { text: words.nothingDeleted, isLoss: false }
  return { text: words.tooOld(recordsText(olderRecords), readableDuration(retentionMs)), isLoss: true }
}

const deletionNames = ['retention.ms', 'retention.bytes', 'cleanup.policy']

/** Returns the changed property next to which the combined effect on retention is shown. */
export const findDeletionChange = (lines: readonly ChangeLine[]): string | undefined =>
  deletionNames.find(name => lines.some(line => line.name === name))

const groupsShown = 3

/** Describes what the next retention check would delete, as computed from the log files. */
export function describeDeletionEffect({ now, tried }: Pick<TopicForecast, 'now' | 'tried'>): Effect {
  if (tried === null || tried.records + tried.laterRecords === 0) return { text: words.nothingDeleted, isLoss: false }
  const more = tried.records - now.records
  if (more + tried.laterRecords - now.laterRecords <= 0) return { text: words.noMore, isLoss: false }
  const moreText = now.records === 0 || more <= 0 ? null : formatCount(more)
  const parts = [
    ...(tried.records === 0 ? [] : [words.byNextCheck(recordsText(tried.records), formatBytes(tried.bytes), moreText)]),
    ...(tried.laterRecords === 0 ? [] : [words.later(recordsText(tried.laterRecords))]),
    ...unreadText(tried.groups),
  ]
  return { text: parts.join(' '), isLoss: true }
}

function unreadText(groups: readonly GroupLoss[]): string[] {
  if (groups.length === 0) return []
  const shown = groups.slice(0, groupsShown).map(it => words.unreadBy(it.group, recordsText(it.unreadRecords)))
  const others = groups.length - shown.length
  return [words.unread([...shown, ...(others === 0 ? [] : [words.otherGroups(others)])].join(', '))]
}

/** Estimates a change's effect from the current partitions. Returns undefined if there is nothing to report. */
export function estimateEffect(
  line: ChangeLine,
  entries: readonly ConfigEntryView[],
  partitions: readonly PartitionView[],
): Effect | undefined {
  switch (line.name) {
    case 'retention.bytes':
      return deletes(valuesOf(entries)) ? sizeEffect(Number(line.after ?? -1), partitions) : undefined
    case 'cleanup.policy': {
      const startsCompacting = line.after?.includes('compact') === true && line.before?.includes('compact') !== true
      return startsCompacting ? { text: words.compacted, isLoss: true } : undefined
    }
    case 'min.insync.replicas': {
      const inSync = Math.min(...partitions.map(it => it.inSync.length))
      return Number(line.after) > inSync ? { text: words.tooFewReplicas(inSync), isLoss: true } : undefined
    }
    default:
      return undefined
  }
}

/** Estimates the loss, assuming that all of a partition's records have the same size. */
function sizeEffect(bytesMax: number, partitions: readonly PartitionView[]): Effect | undefined {
  if (bytesMax < 0) return undefined
  const beyond = partitions.reduce((sum, { sizeBytes, startOffset, endOffset }) => {
    if (sizeBytes === null || startOffset === null || endOffset === null || sizeBytes <= bytesMax) return sum
    return sum + Math.round(((endOffset - startOffset) * (sizeBytes - bytesMax)) / sizeBytes)
  }, 0)
  return beyond === 0
    ? { text: words.nothingDeleted, isLoss: false }
    : { text: words.tooLarge(recordsText(beyond)), isLoss: true }
}

/** Formats a record count, rounding large ones, for example `1.2 M records`. */
const recordsText = (count: number): string =>
  `${count < 100_000 ? formatCount(count) : formatCountShort(count)} ${count === 1 ? 'record' : 'records'}`
