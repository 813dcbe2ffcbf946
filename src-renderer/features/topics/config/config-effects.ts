// Predicts what changes to a topic's configs would do, such as deleting records, so that the user sees it before applying them.
// A `ChangeLine` is one changed config, with its value before and after. The `entries` are the topic's current configs.
import type { GroupLoss, TopicForecast } from '../../../../src-main/contract/views/forecast.ts'
import type { ConfigEntryView, PartitionView } from '../../../../src-main/contract/views/topics.ts'
import { readableDuration } from '../../../common/configs/config-value-text.ts'
import { formatBytes, formatCount, formatCountShort } from '../../../../src-main/shared/text/numbers.ts'
import type { ChangeLine } from './config-changes.ts'
import { texts } from './config-texts.ts'

const words = texts.effects
/** In `retention.ms` and `retention.bytes`, any negative value means that there is no limit. */
const noLimit = -1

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
  const currentConfigs = toValueMap(entries)
  const proposedConfigs = new Map([...currentConfigs, ...lines.map(line => [line.name, line.after ?? ''] as const)])
  const currentMs = findEffectiveRetentionMs(currentConfigs)
  const proposedMs = findEffectiveRetentionMs(proposedConfigs)
  if (proposedMs >= currentMs) return undefined
  return { name: lines.some(line => line.name === 'retention.ms') ? 'retention.ms' : 'cleanup.policy', retentionMs: proposedMs }
}

const toValueMap = (entries: readonly ConfigEntryView[]) => new Map(entries.map(({ name, value }) => [name, value ?? '']))

/** Returns Infinity if records are never deleted by age. */
function findEffectiveRetentionMs(configs: ReadonlyMap<string, string>): number {
  const retentionMs = Number(configs.get('retention.ms') ?? noLimit)
  const hasTimeLimit = retentionMs >= 0
  return hasDeletePolicy(configs) && hasTimeLimit ? retentionMs : Number.POSITIVE_INFINITY
}

const hasDeletePolicy = (configs: ReadonlyMap<string, string>): boolean =>
  (configs.get('cleanup.policy') ?? 'delete').includes('delete')

/** The placeholder while the affected records are being counted. */
export const countingPlaceholder: Effect = { text: words.counting, isLoss: false }

/** `olderRecords` is undefined while they are being counted, and null if that failed. */
export function describeAgeEffect({ retentionMs }: RetentionChange, olderRecords: number | null | undefined): Effect {
  if (olderRecords === undefined) return countingPlaceholder
  if (olderRecords === null) return { text: words.unknown, isLoss: true }
  if (olderRecords === 0) return { text: words.nothingDeleted, isLoss: false }
  return { text: words.tooOld(formatRecordCount(olderRecords), readableDuration(retentionMs)), isLoss: true }
}

const retentionConfigNames = ['retention.ms', 'retention.bytes', 'cleanup.policy']

/** Returns the changed property next to which the combined effect on retention is shown. */
export const findDeletionChange = (lines: readonly ChangeLine[]): string | undefined =>
  retentionConfigNames.find(name => lines.some(line => line.name === name))

const listedGroupsMax = 3

/** Counts the records that retention is going to delete, whether in its next check or in a later one. */
const countExpiring = ({ records, laterRecords }: { readonly records: number; readonly laterRecords: number }): number =>
  records + laterRecords

/**
 * Describes what the next retention check would delete with the proposed configs, compared with the current ones. `laterRecords` have
 * expired too, but survive that check because their segment also has newer records.
 */
export function describeDeletionEffect({ now: current, tried: proposed }: Pick<TopicForecast, 'now' | 'tried'>): Effect {
  if (proposed === null || countExpiring(proposed) === 0) return { text: words.nothingDeleted, isLoss: false }
  if (countExpiring(proposed) <= countExpiring(current)) return { text: words.noMore, isLoss: false }
  // The difference is only worth mentioning if the current configs delete some records too.
  const extraRecords = proposed.records - current.records
  const mentionsDifference = current.records > 0 && extraRecords > 0
  const extraRecordsText = mentionsDifference ? formatCount(extraRecords) : null
  const parts = [
    ...(proposed.records === 0
      ? []
      : [words.byNextCheck(formatRecordCount(proposed.records), formatBytes(proposed.bytes), extraRecordsText)]),
    ...(proposed.laterRecords === 0 ? [] : [words.later(formatRecordCount(proposed.laterRecords))]),
    ...describeUnreadRecords(proposed.groups),
  ]
  return { text: parts.join(' '), isLoss: true }
}

/** Names the groups that have not yet consumed some of the records that would be deleted. */
function describeUnreadRecords(groups: readonly GroupLoss[]): string[] {
  if (groups.length === 0) return []
  const shown = groups.slice(0, listedGroupsMax).map(it => words.unreadBy(it.group, formatRecordCount(it.unreadRecords)))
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
      return hasDeletePolicy(toValueMap(entries)) ? estimateSizeEffect(Number(line.after ?? noLimit), partitions) : undefined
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

/** Estimates the loss, assuming that a partition's records have equal sizes: 1,000 records in 4 MB lose 250 under a limit of 3 MB. */
function estimateSizeEffect(bytesMax: number, partitions: readonly PartitionView[]): Effect | undefined {
  if (bytesMax < 0) return undefined
  const excessRecords = partitions.reduce((sum, { sizeBytes, startOffset, endOffset }) => {
    if (sizeBytes === null || startOffset === null || endOffset === null || sizeBytes <= bytesMax) return sum
    const recordCount = endOffset - startOffset
    const excessBytes = sizeBytes - bytesMax
    return sum + Math.round((recordCount * excessBytes) / sizeBytes)
  }, 0)
  return excessRecords === 0
    ? { text: words.nothingDeleted, isLoss: false }
    : { text: words.tooLarge(formatRecordCount(excessRecords)), isLoss: true }
}

/** Formats a record count, rounding large ones, for example `1.2 M records`. */
const formatRecordCount = (count: number): string =>
  `${count < 100_000 ? formatCount(count) : formatCountShort(count)} ${count === 1 ? 'record' : 'records'}`
