// Checks a group's committed offsets against the bounds of its logs: an offset past the end, and records that were deleted, or
// soon will be, before the group has consumed them. Each check returns *drafts*: problems for the user, before they are merged and ranked.
import { partitionName } from '../../../broker-core/kafka/model/ids.ts'
import { formatDuration, plural } from '../../shared/text/numbers.ts'
import { formatTimeLag } from '../../shared/wording/lag-text.ts'
import { knownLagMs, toLag } from '../../contract/lag.ts'
import type { PartitionState } from './partition-state.ts'
import type { GroupDiagnosisContext } from './group-context.ts'
import { minStallThresholdMs } from '../../sampling/progress/stall-rule.ts'
import type { Draft } from '../finding.ts'
import { groupDraft } from './group-draft.ts'

/** An unconsumed record is at risk once it has reached this share of its retention time. */
const riskyRetentionFraction = 0.9
/** Brokers check for expired segments every five minutes. This allows for two such checks. */
const deletionDelayMaxMs = 600_000

export function checkPastEnd(context: GroupDiagnosisContext): Draft[] {
  const { pastEnd } = context.detail.summary
  if (pastEnd === null || pastEnd === undefined) return []
  return [
    groupDraft(context, {
      id: 'offset-past-end',
      harmless: 'This is expected after the topic was recreated, or has lost its newest records.',
      topics: [pastEnd.topic],
      sentence: `The offset of ${context.name} is past the end of ${partitionName(pastEnd.topic, pastEnd.partition)}.`,
      evidence: `It is ahead by ${plural(pastEnd.records, 'record')}.`,
      cure: 'Reset the offsets. Otherwise a consumer starts where auto.offset.reset says, or skips the records up to this offset.',
    }),
  ]
}

/** Does not name a cause, because either retention or a DeleteRecords request may have deleted the records. */
export const describeDeleted = (records: number): string =>
  `${plural(records, 'record')} ${records === 1 ? 'was' : 'were'} deleted before being committed.`

export function checkDeleted(context: GroupDiagnosisContext): Draft[] {
  const { removed: deletedRecords = 0 } = context.detail.summary
  if (deletedRecords === 0 || context.members.length === 0) return []
  if (isPurgedByStreams(context)) return []
  return [
    groupDraft(context, {
      id: 'deleted-unread',
      harmless: 'This is harmless if they had already been processed.',
      sentence: `${plural(deletedRecords, 'record')} ${deletedRecords === 1 ? 'was' : 'were'} deleted before ${context.name} committed them.`,
      evidence: 'Retention or a DeleteRecords request removed them.',
      cure: 'Keep records for longer, or consume them faster.',
    }),
  ]
}

/**
 * Whether only the repartition topics of a Kafka Streams application have lost records. That is harmless: Streams deletes them itself
 * once it has processed them, and the deletion may be seen here before the commit.
 */
function isPurgedByStreams({ name, partitions }: GroupDiagnosisContext): boolean {
  const isRepartitionTopic = ({ topic }: PartitionState) => topic.endsWith('-repartition')
  const isStreamsGroup = partitions.some(it => it.topic.startsWith(`${name}-`) && isRepartitionTopic(it))
  const withDeletedRecords = partitions.filter(it => it.committed !== null && (it.startOffset ?? 0) > it.committed)
  return isStreamsGroup && withDeletedRecords.every(isRepartitionTopic)
}

/** Reports the oldest unconsumed record that is close to its retention time. */
export function checkRetention(context: GroupDiagnosisContext): Draft[] {
  const oldest = findOldestAtRisk(context)
  if (oldest === undefined) return []
  const age = formatTimeLag({ ...oldest.partition, lag: toLag(oldest.partition.lag) }, 'sentence')
  return [
    groupDraft(context, {
      id: 'unread-near-retention',
      harmless: 'This is harmless if the group no longer needs them.',
      topics: [oldest.partition.topic],
      sentence: `${oldest.partition.name} may soon delete records that ${context.name} has not consumed.`,
      evidence: `The oldest is ${age} old, and the topic keeps records for ${formatDuration(oldest.retentionMs)}. They are deleted when the newest record of their segment is that old.`,
      cure: 'Raise retention.ms of the topic until the group has caught up.',
    }),
  ]
}

interface RecordAtRisk {
  readonly partition: PartitionState
  readonly ageMs: number
  readonly retentionMs: number
}

function findOldestAtRisk(context: GroupDiagnosisContext): RecordAtRisk | undefined {
  let oldest: RecordAtRisk | undefined
  for (const partition of context.partitions) {
    const ageMs = knownLagMs(partition) ?? 0
    const hasLongWaitingRecord = partition.waitingRecords !== 0 && ageMs >= minStallThresholdMs
    if (!hasLongWaitingRecord) continue
    const isOldestSoFar = ageMs > (oldest?.ageMs ?? 0)
    if (!isOldestSoFar) continue
    const retentionMs = context.retentionMs?.(partition.topic)
    if (retentionMs !== undefined && isNearDeletion(ageMs, retentionMs)) oldest = { partition, ageMs, retentionMs }
  }
  return oldest
}

/** A record that is far past its retention time doesn't count: it has a misleading timestamp, or shares a segment with newer records. */
function isNearDeletion(ageMs: number, retentionMs: number): boolean {
  const plausibleAgeMaxMs = 2 * retentionMs + deletionDelayMaxMs
  return ageMs >= retentionMs * riskyRetentionFraction && ageMs <= plausibleAgeMaxMs
}
