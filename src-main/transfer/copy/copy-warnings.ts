// The warnings that a user sees before copying records between topics. Each one says how the target will differ from what the user may
// expect, for example because it has fewer partitions or a shorter retention. None of them prevents the copy.
import { formatDuration, plural } from '../../shared/text/numbers.ts'
import type { CopyRequest } from './copy-context.ts'
import { type CopyTarget, hasPolicy, limitOf, usesLogAppendTime } from './copy-target.ts'

/** Masking replaces private data with pseudonyms. Warns if a resumed copy will not choose the same pseudonyms as its earlier run. */
export function warnOfOlderMasking({ continueFrom }: CopyRequest): string[] {
  const maskingState = continueFrom?.masking
  // Releases up to 0.3.0 did not store the field `hexDomains`.
  const wasMaskedByOldRelease = maskingState !== undefined && maskingState.hexDomains === undefined
  if (!wasMaskedByOldRelease) return []
  return [
    'An earlier release began this copy, so some values are masked differently in the rest. To avoid that, delete its records and start again.',
  ]
}

interface Partitioning {
  readonly sourcePartitionCount: number
  /** Whether each record will go to the partition with the same number as in the source. */
  readonly keepsPartitions: boolean
  /** Whether keys may get another schema id, which changes their bytes and thus their hash. */
  readonly changesKeys: boolean
}

/** Warns if a key's copied records may end up in another partition than the user, or a producer to the target, expects. */
export function warnOfPartitions(
  request: CopyRequest,
  target: CopyTarget,
  { sourcePartitionCount, keepsPartitions, changesKeys }: Partitioning,
): string[] {
  const partitionCounts = `The target has ${plural(target.partitionCount, 'partition')} and the source ${sourcePartitionCount}`
  const consequence = 'so producers may send a key to a different partition than its copied records.'
  // The user asked to keep the partition numbers, but the copy cannot do that.
  const targetHasTooFewPartitions = request.keepPartition && !keepsPartitions
  if (targetHasTooFewPartitions) return [`${partitionCounts}, so the key decides where each record goes.`]
  // A record keeps its partition number, but a producer chooses one from the key's bytes and the target's number of partitions.
  const mayDifferFromProducers = keepsPartitions && target.partitionCount !== 1
  if (!mayDifferFromProducers) return []
  if (target.partitionCount !== sourcePartitionCount) return [`${partitionCounts}, ${consequence}`]
  return changesKeys ? [`Keys may get another schema id, ${consequence}`] : []
}

/** What was found in the source records that were checked. */
interface RecordCounts {
  readonly tombstones: number
  /** The records that are older than the target's retention. */
  readonly beyondRetention: number
  /** False if only the first records were checked, so that the counts are lower bounds. */
  readonly hasReadAll: boolean
}

/** Warns if the target's configs will overwrite timestamps or delete copied records. */
export function warnOfSettings(request: CopyRequest, target: CopyTarget, counts: RecordCounts): string[] {
  // The settings are null if the user may not read them. A target that does not exist yet would get those of the source.
  if (target.settings === null)
    return [
      target.exists
        ? 'This user may not read the settings of the target, so the records were not checked against them.'
        : 'This user may not read the settings of the source, so the target gets its cluster’s defaults.',
    ]
  const describeCount = (count: number, singular: string, pluralForm: string) =>
    `${counts.hasReadAll ? '' : 'At least '}${plural(count, singular, pluralForm)}`
  const retention = formatDuration(limitOf(target, 'retention.ms'))
  const warnings: string[] = []
  if (request.keepTimestamp && usesLogAppendTime(target))
    warnings.push('The target has LogAppendTime, so the records get the time of the copy instead of their own timestamps.')
  else if (request.keepTimestamp && counts.beyondRetention > 0)
    warnings.push(
      `${describeCount(counts.beyondRetention, 'record is', 'records are')} older than the target’s retention of ${retention}, and may be deleted there immediately. Raise retention.ms, or do not keep the timestamps.`,
    )
  if (target.exists && hasPolicy(target, 'compact') && counts.tombstones > 0)
    warnings.push(
      `${describeCount(counts.tombstones, 'value is', 'values are')} null. The target is compacted, so a null value deletes its key.`,
    )
  return warnings
}
