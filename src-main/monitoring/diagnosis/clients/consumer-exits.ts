// Finds consumers that disconnected soon after receiving a record, and so may have crashed on it. Such a disconnect is an "exit".
// It is only reported if a record at that position is "odd": in another format than its neighbours, or at odds with its schema.
// Example: billing committed offset 40, received offsets 40 to 44 and disconnected. Offset 42 is malformed JSON, so it is reported.
import type { ConsumedTopic } from '../../../../broker-core/traffic/consumed-topics.ts'
import type { Position } from '../../../../broker-core/traffic/positions.ts'
import { clientName, identifyLibrary, isTool } from '../libraries.ts'
import type { Stop } from '../records/odd-records.ts'
import {
  type Check,
  type ClientContext,
  type CommittedPartition,
  clientDraft,
  listCommitted,
  rowsOfGroup,
} from './client-context.ts'
import { findLoops } from './redeliveries.ts'

interface Exit extends Stop {
  readonly consumed: ConsumedTopic
  readonly groupId: string | undefined
  readonly atMs: number
}

/** A consumer that fails on a record exits soon after receiving it. Its library may retry for a while first. */
const exitWithinMs = 15_000

const noOffset = -1

/** Finds where consumers were when they disconnected, most recent first. */
export const findExits = (context: ClientContext): Exit[] =>
  context.activity.consumed
    .filter(it => !isTool(context.clientOf(it)))
    .flatMap(consumed => consumed.positions.flatMap(it => listExits(context, consumed, it)))
    .sort((one, other) => other.atMs - one.atMs)

/**
 * Returns the exits at one fetch position. Consumers with the same client id share a position, even if they are in different
 * groups. So this considers the group that was active last, and the groups that were still connected when its consumer began to receive records.
 */
function listExits(context: ClientContext, consumed: ConsumedTopic, position: Position): Exit[] {
  if (position.isConnected) return []
  const groupCommits = listCommitted(context, consumed, position.partition)
  // `latestCommit` is undefined for a consumer without a group.
  const [latestCommit, ...earlierCommits] = groupCommits.sort((one, other) => other.row.lastMs - one.row.lastMs)
  const concurrentCommits = earlierCommits.filter(({ row }) => row.closedMs !== null && row.closedMs >= position.receivingSinceMs)
  return [latestCommit, ...concurrentCommits].flatMap(ownCommit => findExit(context, consumed, position, ownCommit) ?? [])
}

/** Returns undefined if nothing suggests that the consumer failed on a record. `ownCommit` is the offset as this client last saw it. */
function findExit(
  context: ClientContext,
  consumed: ConsumedTopic,
  position: Position,
  ownCommit: CommittedPartition | undefined,
): Exit | undefined {
  const { partition, firstDelivery, deliveredMs, requestedMs } = position
  if (firstDelivery === null || deliveredMs === null) return undefined
  const groupId = ownCommit?.row.groupId
  // The offset after the last received record. If `deliveredEnd` is unknown, a delivery at the position had at least one record.
  const receivedEnd = Math.max(position.deliveredEnd, position.offset + Math.min(1, position.deliveries))
  const committedOffset = groupId === undefined ? noOffset : findHighestCommit(context, groupId, consumed.topic, partition)
  // Another member has since committed past these records, so they can be processed.
  const wasTakenOver = committedOffset >= receivedEnd && committedOffset > (ownCommit?.offset ?? noOffset)
  // If a transactional producer commits on the consumer's behalf, the consumer's own commits say nothing about its progress.
  const commitsInTransactions = rowsOfGroup(context.activity.commits, groupId ?? '').some(it => it.isTransactional)
  if (wasTakenOver || commitsInTransactions) return undefined
  const hasUncommittedRecords = committedOffset >= 0 && committedOffset < receivedEnd
  const hasKeptFetching = requestedMs - deliveredMs > exitWithinMs
  if (!hasUncommittedRecords && hasKeptFetching) return undefined
  const commitKind = groupId === undefined ? 'no-group' : classifyCommit(context, consumed, committedOffset)
  const offset = committedOffset < 0 ? firstDelivery.offset : committedOffset
  const ownMembers = rowsOfGroup(context.activity.members, groupId ?? '').filter(it => it.client === consumed.client)
  const hasLeft = ownMembers.some(it => it.end?.how === 'left' && it.end.atMs >= deliveredMs)
  return {
    topic: consumed.topic,
    partition,
    offset,
    exit: { end: receivedEnd, commit: commitKind, hasLeft },
    consumed,
    groupId,
    atMs: requestedMs,
  }
}

/** Returns the highest offset that any client has committed for the group, or `noOffset`. */
function findHighestCommit({ activity }: ClientContext, groupId: string, topic: string, partition: number): number {
  const rows = rowsOfGroup(activity.offsets, groupId).filter(it => it.topic === topic)
  const commits = rows.flatMap(row => row.partitions.filter(it => it.partition === partition))
  return commits.reduce((highest, it) => Math.max(highest, it.offset), noOffset)
}

/**
 * Tells what the committed offset means. KafkaJS commits only what was processed (`exact`). Other libraries commit what they have
 * handed to the application (`automatic`), so their offset may be one past the failing record.
 */
function classifyCommit(context: ClientContext, consumed: ConsumedTopic, committed: number): 'none' | 'exact' | 'automatic' {
  if (committed < 0) return 'none'
  return identifyLibrary(context.clientOf(consumed))?.library === 'kafkajs' ? 'exact' : 'automatic'
}

/** A consumer that keeps coming back to the record is reported as `poison-record` instead. */
export const exitAtOddRecord: Check = context => {
  const loops = findLoops(context)
  const isLooping = ({ groupId, topic, partition }: Exit) =>
    loops.some(it => it.groupId === groupId && it.topic === topic && it.partition === partition)
  return findExits(context)
    .filter(it => context.oddRecords.at(it) !== undefined && !isLooping(it))
    .flatMap(({ consumed, groupId, atMs, ...stop }) => {
      const oddRecord = context.oddRecords.at(stop)
      if (oddRecord === undefined) return []
      const client = context.clientOf(consumed)
      const draft = clientDraft([client], {
        id: 'odd-record',
        sharedCause: JSON.stringify([groupId, stop.topic, oddRecord.what, oddRecord.isCandidate]),
        // A candidate is only a guess, so it doesn't get the role `cause`, which would hide other findings.
        role: oddRecord.isCandidate ? 'other' : 'cause',
        level: 'risk',
        harmless: 'This is harmless if the consumer handles such records, and has stopped for another reason.',
        sentence: oddRecord.isCandidate
          ? `A consumer of ${stop.topic} may have stopped at an odd record.`
          : `A record in ${stop.topic} ${oddRecord.what}.`,
        evidence: `${oddRecord.sentence} ${clientName(client)} received it and disconnected, without committing any later record.`,
        cure: oddRecord.fix,
        groups: groupId === undefined ? [] : [groupId],
        topics: [stop.topic],
        sinceMs: atMs,
        lastMs: atMs,
      })
      const records = [{ topic: stop.topic, partition: stop.partition, offset: oddRecord.offset }]
      return { ...draft, about: { kind: 'clients', keys: [client.key], records } }
    })
}
