// Checks what consumers fetch: aborted records, records that they skip, and batches that they cannot decompress.
// The input is `context.activity.consumed`. It has one `ConsumedTopic` for each client and topic, with what the brokers have observed:
// counters, and the client's fetch `Position` in each partition.
//
// A check returns *drafts* of findings, which are later ranked, merged and shown to the user. A draft has these fields:
// - `sentence`, `evidence` and `cure` are its headline, its explanation and its fix. `settings` has that fix for each client library.
// - `of` tells it apart from other drafts with the same `id` and client. Drafts with the same `id` and `sharedCause` are merged.
// - `harm` is proof of actual damage. With it, the finding is a problem. Without it, it is a risk, and `harmless` says when to ignore it.
import type { ConsumedTopic } from '../../../../broker-core/traffic/consumed-topics.ts'
import type { Position } from '../../../../broker-core/traffic/positions.ts'
import { groupedBy } from '../../../../broker-core/kafka/base/grouped-by.ts'
import { formatCount, plural } from '../../../shared/text/numbers.ts'
import { Harm } from '../harm.ts'
import { clientName, identifyLibrary, isTool, type Library } from '../libraries.ts'
import * as librarySettings from '../library-settings.ts'
import { distinct } from '../wording.ts'
import {
  type Check,
  type ClientContext,
  type CommittedPartition,
  clientDraft,
  listCommitted,
  listGroupOffsets,
  rowsOfTopic,
  toOccurrences,
} from './client-context.ts'

const listGroupIds = (context: ClientContext, consumed: ConsumedTopic): string[] =>
  distinct(listGroupOffsets(context, consumed).map(it => it.groupId))

/** Reports consumers that have received records of aborted transactions. Command-line tools, such as kcat, are ignored. */
export const abortedRecordsRead: Check = context =>
  context.activity.consumed.flatMap(consumed => {
    const client = context.clientOf(consumed)
    const { aborted } = consumed.counts
    if (aborted.total === 0 || isTool(client)) return []
    // The isolation level is that of the latest fetch.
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
 * A reset counts only if the consumer got to the deleted offset by consuming, or from its group's committed offset. Otherwise the
 * application sought to that offset on purpose.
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
    const { codec, hasStopped, position } = unreadCodec
    // Null unless the consumer has been sent the same records more than once.
    const { repeat: redelivery } = position
    const client = context.clientOf(consumed)
    const producer = rowsOfTopic(context.activity.produced, consumed.topic).find(it => it.codec === codec)
    const producerNote = producer === undefined ? '' : ` from ${clientName(context.clientOf(producer))}`
    const draft = clientDraft([client], {
      id: hasStopped ? 'missing-codec' : 'unread-codec',
      of: consumed.topic,
      // As a cause, this finding hides those about its effects, such as a growing lag.
      role: 'cause',
      harm: Harm.fromRedelivery(redelivery),
      harmless: 'If the package is installed, the consumer has stopped there for another reason.',
      sentence: `${clientName(client)} ${hasStopped ? 'stops at' : 'may be unable to read'} ${codec} batches in ${consumed.topic}.`,
      evidence: `It received a ${codec} batch${producerNote} at offset ${formatCount(position.offset)} of partition ${position.partition}, and has not read past it. Its library needs a package for ${codec}.`,
      cure: 'Add the codec to the consumer. Changing the producer does not help with the existing records.',
      settings: librarySettings.codecPackage(codec),
      topics: [consumed.topic],
      sinceMs: redelivery?.sinceMs ?? position.deliveredMs,
      occurrences: 1 + (redelivery?.times ?? 0),
    })
    const groups = listGroupIds(context, consumed)
    return groups.length === 0 ? [draft] : groups.map(group => ({ ...draft, of: `${consumed.topic} ${group}`, groups: [group] }))
  })

interface UnreadCodec {
  readonly codec: Position['codecs'][number]
  readonly position: Position
  /** True if the consumer behaves as its library does without the package, and false if that is only possible. */
  readonly hasStopped: boolean
}

/** Finds a batch that the consumer has never read past, in a codec for which its library needs an extra package. */
function findUnreadCodec(context: ClientContext, consumed: ConsumedTopic): UnreadCodec | undefined {
  const library = identifyLibrary(context.clientOf(consumed))?.library
  if (library === undefined) return undefined
  // `codecPackage` returns an object with install instructions, which has a key for each library that lacks the codec.
  const needsPackage = (codec: UnreadCodec['codec']) => library in librarySettings.codecPackage(codec)
  const hasReceivedRecords = consumed.counts.deliveries.total > 0
  // The position of a closed connection counts only if the consumer has received records in the period that is being checked.
  const positions = consumed.positions.filter(it => it.isConnected || hasReceivedRecords)
  for (const position of positions) {
    // `position.codecs` are the codecs of the batches at the fetch offset. `codecsRead` are those that the consumer has got past before.
    const codec = position.codecs.find(it => needsPackage(it) && !consumed.codecsRead.includes(it))
    if (codec === undefined) continue
    const groupCommits = listCommitted(context, consumed, position.partition)
    const hasCommittedPastBatch = groupCommits.some(it => it.offset > position.offset)
    if (hasCommittedPastBatch) continue
    if (hasStoppedAtBatch(library, position)) return { codec, position, hasStopped: true }
    const hasGroup = groupCommits.length > 0
    if (hasGroup && mayHaveStoppedAtBatch(context, library, position)) return { codec, position, hasStopped: false }
  }
  return undefined
}

/** A batch that was delivered this often at the same offset is not being processed. */
const stuckDeliveriesMin = 3

/** kafkajs disconnects for good at the first batch that it cannot decompress. The others, such as aiokafka, fetch it again. */
function hasStoppedAtBatch(library: Library, { isConnected, repeat: redelivery, deliveries }: Position): boolean {
  if (library === 'kafkajs') return !isConnected
  return redelivery !== null && deliveries >= stuckDeliveriesMin
}

const codecPauseMinMs = 5_000

/** kafka-python throws once and stops fetching. A slow handler looks the same to the brokers, so a pause is no proof. */
function mayHaveStoppedAtBatch({ activity }: ClientContext, library: Library, { deliveredMs }: Position): boolean {
  const hasPausedSinceDelivery = deliveredMs !== null && activity.asOfMs - deliveredMs >= codecPauseMinMs
  return library === 'kafka-python' && hasPausedSinceDelivery
}

/** A consumer looks up the latest offset soon after it has learned that its group has none. */
const resetWithinMs = 10_000

/** Reports groups that have skipped existing records, because they had no committed offset and `auto.offset.reset` was `latest`. */
export const startedAtEnd: Check = context =>
  context.activity.consumed.flatMap(consumed => {
    const client = context.clientOf(consumed)
    if (isTool(client)) return []
    const resets = consumed.positions.flatMap(position => findResetToEnd(context, consumed, position) ?? [])
    return [...groupedBy(resets, it => it.groupId)].map(([groupId, groupResets]) => {
      const skipped = groupResets.reduce((sum, it) => sum + it.skipped, 0)
      return clientDraft([client], {
        id: 'started-at-end',
        sharedCause: `${groupId} ${consumed.topic}`,
        level: 'hint',
        harmless: 'This is fine if it needs only new records.',
        sentence: `${groupId} started at the end of ${consumed.topic}, past its existing records.`,
        evidence: `The group had no committed offset, so the consumer reset to the latest one. It skipped up to ${plural(skipped, 'record')}.`,
        cure: "Reset to the earliest offset instead. If the group has committed since, also reset the group's offsets.",
        settings: librarySettings.resetToEarliest,
        groups: [groupId],
        topics: [consumed.topic],
        sinceMs: groupResets[0]?.atMs ?? null,
      })
    })
  })

/** Finds the group whose missing offset made the consumer start at the end of a partition that had records. */
function findResetToEnd(context: ClientContext, consumed: ConsumedTopic, { partition, startAtEnd }: Position) {
  if (startAtEnd === null) return undefined
  const { offset, atMs } = startAtEnd
  const logStart = context.topics.get(consumed.topic)?.startOffset?.(partition) ?? offset
  const skipped = offset - logStart
  // Shortly before the reset, OffsetFetch must have told the client that the group has no committed offset.
  const hadNoOffset = ({ missingMs: toldAtMs }: CommittedPartition) => toldAtMs <= atMs && atMs - toldAtMs < resetWithinMs
  const groupsWithoutOffset = listCommitted(context, consumed, partition).filter(hadNoOffset)
  const [mostRecent] = groupsWithoutOffset.sort((one, other) => other.missingMs - one.missingMs)
  if (mostRecent === undefined || skipped <= 0) return undefined
  return { groupId: mostRecent.row.groupId, skipped, atMs }
}
