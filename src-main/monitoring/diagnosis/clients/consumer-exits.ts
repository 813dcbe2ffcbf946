// Finds consumers that disconnected soon after receiving a record, and so may have crashed on it. That is only reported if one of
// the received records is in another format than its neighbours, or contradicts its schema.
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
import { findRetryLoops } from './retry-loops.ts'

/** The position of a consumer when it disconnected. */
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
 * groups. So this considers the group that was active last, and the groups that were still connected when its consumer began
 * to receive records.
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
  const receivedEnd = findReceivedEnd(position)
  const groupOffset = groupId === undefined ? noOffset : findHighestCommit(context, groupId, consumed.topic, partition)

  // Another member has since committed past these records, so they can be processed.
  const wasTakenOver = groupOffset >= receivedEnd && groupOffset > (ownCommit?.offset ?? noOffset)
  if (wasTakenOver || commitsInTransactions(context, groupId)) return undefined

  const hasUncommittedRecords = groupOffset >= 0 && groupOffset < receivedEnd
  const hasKeptFetching = requestedMs - deliveredMs > exitWithinMs
  if (!hasUncommittedRecords && hasKeptFetching) return undefined

  return {
    topic: consumed.topic,
    partition,
    offset: groupOffset < 0 ? firstDelivery.offset : groupOffset,
    exit: {
      end: receivedEnd,
      commit: groupId === undefined ? 'no-group' : classifyCommit(context, consumed, groupOffset),
      hasLeft: hasLeftGroupSince(context, consumed, groupId, deliveredMs),
    },
    consumed,
    groupId,
    atMs: requestedMs,
  }
}

/** The offset after the last received record. */
function findReceivedEnd({ offset, deliveries, deliveredEnd }: Position): number {
  // `deliveredEnd` is -1 if it is unknown, but a delivery at the position had at least one record.
  const lowestEnd = deliveries > 0 ? offset + 1 : offset
  return Math.max(deliveredEnd, lowestEnd)
}

/** If a transactional producer commits on the consumer's behalf, the consumer's own commits say nothing about its progress. */
const commitsInTransactions = ({ activity }: ClientContext, groupId: string | undefined): boolean =>
  rowsOfGroup(activity.commits, groupId ?? '').some(it => it.isTransactional)

function hasLeftGroupSince(
  { activity }: ClientContext,
  { client }: ConsumedTopic,
  groupId: string | undefined,
  sinceMs: number,
): boolean {
  const ownMembers = rowsOfGroup(activity.members, groupId ?? '').filter(it => it.client === client)
  return ownMembers.some(it => it.end?.how === 'left' && it.end.atMs >= sinceMs)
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
  const loops = findRetryLoops(context)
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
