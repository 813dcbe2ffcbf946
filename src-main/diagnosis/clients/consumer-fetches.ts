// Checks what consumers fetch: aborted records, records that they skip, and batches that they cannot decompress.
// The input is `context.activity.consumed`. It has one `ConsumedTopic` for each client and topic, with what the brokers have observed:
// counters, and the client's fetch `Position` in each partition.
//
// A check returns *drafts* of findings, which are later ranked, merged and shown to the user. A draft has these fields:
// - `sentence`, `evidence` and `cure` are its headline, its explanation and its fix. `settings` has that fix for each client library.
// - `of` tells it apart from other drafts with the same `id` and client. Drafts with the same `id` and `sharedCause` are merged.
// - `harm` is proof of actual damage. With it, the finding is a problem. Without it, it is a risk, and `harmless` says when to ignore it.
import type { ConsumedTopic } from '../../../broker-core/traffic/consuming/consumed-topics.ts'
import type { Position } from '../../../broker-core/traffic/consuming/positions.ts'
import { groupedBy } from '../../../broker-core/kafka/base/grouped-by.ts'
import { formatCount, plural } from '../../shared/text/numbers.ts'
import { minStallThresholdMs } from '../../sampling/progress/stall-rule.ts'
import { Harm } from '../harm.ts'
import { clientName, isTool } from '../libraries.ts'
import * as librarySettings from '../library-settings.ts'
import { distinct } from '../wording.ts'
import {
  type Check,
  type ClientContext,
  type CommittedPartition,
  clientDraft,
  findConsumedTopic,
  listCommitted,
  listGroupOffsets,
  rowsOfClient,
  rowsOfGroup,
  rowsOfTopic,
  toOccurrences,
} from './client-context.ts'
import { findLatest } from './recovery.ts'
import { findUnreadCodec } from './unread-codecs.ts'

const listGroupIds = (context: ClientContext, consumed: ConsumedTopic): string[] =>
  distinct(listGroupOffsets(context, consumed).map(it => it.groupId))

/** Reports consumers that have received records of aborted transactions. Command-line tools, such as kcat, are ignored. */
export const abortedRecordsRead: Check = context =>
  context.activity.consumed.flatMap(consumed => {
    const client = context.clientOf(consumed)
    const { aborted } = consumed.counts
    if (aborted.total === 0 || isTool(client)) return []
    // The consumer has used read_uncommitted before. `isReadCommitted` is the isolation level of its latest fetch.
    const hasSwitchedToReadCommitted = consumed.isReadCommitted
    return clientDraft([client], {
      id: 'aborted-records-read',
      of: consumed.topic,
      harm: Harm.fromCounter([consumed], 'aborted'),
      sentence: `${clientName(client)} consumes aborted records from ${consumed.topic}.`,
      evidence: `It ${hasSwitchedToReadCommitted ? 'fetched' : 'fetches'} with read_uncommitted and received at least ${plural(aborted.total, 'aborted record')}, which it cannot distinguish from committed ones.`,
      cure: hasSwitchedToReadCommitted
        ? 'Its latest fetch used read_committed. Check what was done with the aborted records, and whether another consumer shares this client id.'
        : 'Consume only committed records. The consumer then waits for the end of each transaction.',
      settings: hasSwitchedToReadCommitted ? {} : librarySettings.readCommittedSetting,
      groups: listGroupIds(context, consumed),
      topics: [consumed.topic],
      ...toOccurrences(aborted),
    })
  })

/** Reports offset resets after OFFSET_OUT_OF_RANGE. Example: retention has deleted offset 100, so the consumer continues at 500. */
export const positionLost: Check = context =>
  context.activity.consumed.flatMap(consumed => {
    const { jumps: forwardResetCounter } = consumed.counts
    if (forwardResetCounter.total === 0) return []
    const resets = consumed.positions.flatMap(position => findUnintendedReset(context, consumed, position) ?? [])
    const [firstReset] = resets
    if (firstReset === undefined) return []
    const client = context.clientOf(consumed)
    const skippedCount = resets.reduce((sum, { from, to }) => sum + to - from, 0)
    const isToEnd = resets.some(it => it.isToEnd)
    return clientDraft([client], {
      id: 'position-lost',
      of: consumed.topic,
      harm: Harm.fromCounter([consumed], 'jumps'),
      sentence: `${clientName(client)} skipped up to ${plural(skippedCount, 'record')} of ${consumed.topic}.`,
      evidence: `Offset ${formatCount(firstReset.from)} of partition ${firstReset.partition} was deleted before it was consumed. The consumer continued at ${formatCount(firstReset.to)}${firstReset.isToEnd ? ', the end of the partition' : ''}.`,
      cure: `Keep records for longer than the consumer can lag (retention.ms, retention.bytes).${isToEnd ? ' Reset to the earliest offset instead of the latest; a new group then starts there too.' : ''}`,
      settings: isToEnd ? librarySettings.resetToEarliest : {},
      groups: listGroupIds(context, consumed),
      topics: [consumed.topic],
      ...toOccurrences(forwardResetCounter),
    })
  })

/**
 * Returns the consumer's last forward reset in a partition, if it got to the deleted offset by consuming, or from its group's committed
 * offset. Otherwise the application has called seek() with that offset on purpose.
 */
function findUnintendedReset(context: ClientContext, consumed: ConsumedTopic, { jump: reset, partition }: Position) {
  if (reset === null) return undefined
  const { from: deletedOffset, wasReading: wasReachedByConsuming } = reset
  // `resumedAt` has the committed offsets that OffsetFetch has recently returned to this client.
  const wasResumedFromGroup = () => listCommitted(context, consumed, partition).some(it => it.resumedAt.includes(deletedOffset))
  return wasReachedByConsuming || wasResumedFromGroup() ? { ...reset, partition } : undefined
}

/** Reports consumers that seem to be stuck at a compressed batch, because their library lacks the package for its codec. */
export const missingCodec: Check = context =>
  context.activity.consumed.flatMap(consumed => {
    const unreadCodec = findUnreadCodec(context, consumed)
    if (unreadCodec === undefined) return []
    // `hasStopped` is false if the consumer may also just be slow.
    const { codec, hasStopped, position } = unreadCodec
    // Null unless the consumer has been sent the same records more than once.
    const { repeat: redelivery } = position
    const client = context.clientOf(consumed)
    const producer = rowsOfTopic(context.activity.produced, consumed.topic).find(it => it.codec === codec)
    const producerNote = producer === undefined ? '' : ` from ${clientName(context.clientOf(producer))}`
    const draft = clientDraft([client], {
      id: hasStopped ? 'missing-codec' : 'unread-codec',
      of: consumed.topic,
      harm: Harm.fromRedelivery(redelivery),
      harmless: 'If the package is installed, the consumer has stopped there for another reason.',
      sentence: `${clientName(client)} ${hasStopped ? 'stops at' : 'may be unable to read'} ${codec} batches in ${consumed.topic}.`,
      evidence: `It received a ${codec} batch${producerNote} at offset ${formatCount(position.offset)} of partition ${position.partition}, and has not read past it. Its library needs a package for ${codec}.`,
      cure: 'Add the codec to the consumer. Changing the producer does not help with the existing records.',
      settings: librarySettings.codecPackage(codec),
      topics: [consumed.topic],
      sinceMs: redelivery?.sinceMs ?? position.deliveredMs,
      occurrences: 1 + (redelivery?.times ?? 0),
      ...(!position.isConnected && { goneSinceMs: position.requestedMs }),
    })
    const groups = listGroupIds(context, consumed)
    if (groups.length === 0) return [draft]
    // Each of the consumer's groups gets a finding of its own.
    return groups.map(group => ({ ...draft, of: `${consumed.topic} ${group}`, groups: [group] }))
  })

/** A consumer looks up the latest offset soon after it has learned that its group has none. */
const resetWithinMs = 10_000

/** A new member may have to wait for the session of its predecessor to expire. */
const firstFetchWithinMs = 60_000

/** Reports groups that have skipped existing records at their start: by `auto.offset.reset=latest`, or by ignoring their offsets. */
export const startedAtEnd: Check = context =>
  context.activity.consumed.flatMap(consumed => {
    const client = context.clientOf(consumed)
    if (isTool(client)) return []
    const resets = consumed.positions.flatMap(
      position => findRestartPastCommit(context, consumed, position) ?? findResetToEnd(context, consumed, position) ?? [],
    )
    // What a consumer is missing after it has consumed and then stopped are the newer records.
    const lastFetchMs = findLatest(consumed.positions.map(it => it.requestedMs))
    const hasStopped =
      consumed.counts.deliveries.lastMs > 0 && context.activity.asOfMs - lastFetchMs > minStallThresholdMs + consumed.maxWaitMs
    return [...groupedBy(resets, it => it.groupId)].map(([groupId, groupResets]) => {
      const skipped = groupResets.reduce((sum, it) => sum + it.skipped, 0)
      const restart = groupResets.find(it => it.restart)?.restart
      const texts = restart
        ? {
            sentence: `${groupId} skipped up to ${plural(skipped, 'record')} of ${consumed.topic} at a restart.`,
            evidence: `The group had committed offset ${formatCount(restart.committed)} of partition ${restart.partition}, but the consumer began at ${formatCount(restart.offset)}.`,
            cure: "Start the consumer from its committed offsets; @platformatic/kafka needs mode: 'committed'. To process the skipped records, also reset the group's offsets.",
          }
        : {
            sentence: `${groupId} started at the end of ${consumed.topic}, past its existing records.`,
            evidence: `The group had no committed offset, so the consumer reset to the latest one. It skipped up to ${plural(skipped, 'record')}.`,
            cure: "Reset to the earliest offset instead. If the group has committed since, also reset the group's offsets.",
            settings: librarySettings.resetToEarliest,
          }
      return clientDraft([client], {
        id: 'started-at-end',
        sharedCause: `${groupId} ${consumed.topic}`,
        harmless: 'This is fine if it needs only new records.',
        ...texts,
        groups: [groupId],
        topics: [consumed.topic],
        sinceMs: groupResets[0]?.atMs ?? null,
        ...(hasStopped && { closed: { atMs: lastFetchMs, by: 'departure' } }),
      })
    })
  })

/** Finds a new member that began past its group's committed offset, and past all that the group had received. */
export function findRestartPastCommit(context: ClientContext, consumed: ConsumedTopic, { partition, startAhead }: Position) {
  // A Fetch request names no group, so consumers that share a client id cannot be told apart.
  if (startAhead === null || consumed.counts.concurrentFetches.total > 0) return undefined
  const { offset, previousEnd, atMs } = startAhead
  const { topic } = consumed
  const { cumulative = context } = context
  const own = listCommitted(cumulative, consumed, partition)
  if (own.some(it => it.resumedAt.includes(offset) || findCommitAt(it, atMs) === undefined)) return undefined
  const members = rowsOfClient(cumulative.activity.members, consumed.client).filter(it => it.topics?.includes(topic))
  const groupId = members.find(it => it.firstMs <= atMs && atMs - it.firstMs < firstFetchWithinMs)?.groupId
  if (groupId === undefined || members.some(it => it.groupId !== groupId)) return undefined
  const rows = rowsOfGroup(cumulative.allOffsets, groupId).filter(it => it.topic === topic)
  const commits = rows.flatMap(row => row.partitions.flatMap(it => (it.partition === partition && findCommitAt(it, atMs)) || []))
  const committed = commits.sort((one, other) => other.sinceMs - one.sinceMs)[0]?.offset ?? -1
  const receivedEnds = rows
    .flatMap(row => findConsumedTopic(cumulative, row)?.positions ?? [])
    .flatMap(it => (it.partition === partition && it.sinceMs < atMs ? Math.max(it.offset, it.deliveredEnd) : []))
  const logStartOffset = context.topics.get(topic)?.startOffset?.(partition) ?? 0
  const skipped = offset - Math.max(committed, previousEnd, logStartOffset, ...receivedEnds)
  return committed >= 0 && skipped > 0 ? { groupId, skipped, atMs, restart: { partition, committed, offset } } : undefined
}

/** Returns the committed offset as one client knew it at that time, or undefined if that has been overwritten. */
function findCommitAt({ offset, sinceMs, replaced }: Omit<CommittedPartition, 'row'>, atMs: number) {
  if (sinceMs <= atMs) return { offset, sinceMs }
  return replaced !== null && replaced.sinceMs <= atMs && atMs <= replaced.untilMs ? replaced : undefined
}

/** Finds the group whose missing offset made the consumer start at the end of a partition that had records. */
function findResetToEnd(context: ClientContext, consumed: ConsumedTopic, { partition, startAtEnd }: Position) {
  if (startAtEnd === null) return undefined
  const { offset: endOffset, atMs } = startAtEnd
  const logStartOffset = context.topics.get(consumed.topic)?.startOffset?.(partition)
  const skipped = logStartOffset === undefined ? 0 : endOffset - logStartOffset
  // `missingMs` is when OffsetFetch told the client that the group has no committed offset. That must be shortly before the reset.
  const hadNoOffset = ({ missingMs }: CommittedPartition) => missingMs <= atMs && atMs - missingMs < resetWithinMs
  const groupsWithoutOffset = listCommitted(context, consumed, partition).filter(hadNoOffset)
  const [mostRecent] = groupsWithoutOffset.sort((one, other) => other.missingMs - one.missingMs)
  if (mostRecent === undefined || skipped <= 0) return undefined
  return { groupId: mostRecent.row.groupId, skipped, atMs, restart: undefined }
}
