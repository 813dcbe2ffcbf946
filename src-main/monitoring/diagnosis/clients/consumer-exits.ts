// Finds consumers that disconnected soon after receiving a record, and so may have crashed on it.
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

/** Finds where consumers were when they disconnected, most recent first. */
export const findExits = (context: ClientContext): Exit[] =>
  context.activity.consumed
    .filter(it => !isTool(context.clientOf(it)))
    .flatMap(consumed => consumed.positions.flatMap(it => listExits(context, consumed, it)))
    .sort((one, other) => other.atMs - one.atMs)

/** Consumers with one client id share a position. It describes the last of them, and those that exited along with it. */
function listExits(context: ClientContext, consumed: ConsumedTopic, position: Position): Exit[] {
  if (position.isConnected) return []
  const committed = listCommitted(context, consumed, position.partition)
  // `last` is undefined for a consumer without a group.
  const [last, ...earlier] = committed.sort((one, other) => other.row.lastMs - one.row.lastMs)
  const concurrent = earlier.filter(({ row }) => row.closedMs !== null && row.closedMs >= position.receivingSinceMs)
  return [last, ...concurrent].flatMap(ownCommit => findExit(context, consumed, position, ownCommit) ?? [])
}

function findExit(
  context: ClientContext,
  consumed: ConsumedTopic,
  position: Position,
  ownCommit: CommittedPartition | undefined,
): Exit | undefined {
  const { partition, firstDelivery, deliveredMs, requestedMs } = position
  if (firstDelivery === null || deliveredMs === null) return undefined
  const groupId = ownCommit?.row.groupId
  // The end of the received records. Any delivery holds at least one record.
  const end = Math.max(position.deliveredEnd, position.offset + Math.min(1, position.deliveries))
  const committed = groupId === undefined ? -1 : findHighestCommit(context, groupId, consumed.topic, partition)
  const wasTakenOver = committed >= end && committed > (ownCommit?.offset ?? -1)
  // A transactional producer commits on a consumer's behalf.
  const commitsInTransactions = rowsOfGroup(context.activity.commits, groupId ?? '').some(it => it.isTransactional)
  if (wasTakenOver || commitsInTransactions) return undefined
  const hasCommittedPart = committed >= 0 && committed < end
  if (!hasCommittedPart && requestedMs - deliveredMs > exitWithinMs) return undefined
  const commit = groupId === undefined ? 'no-group' : classifyCommit(context, consumed, committed)
  const offset = committed < 0 ? firstDelivery.offset : committed
  const ownMembers = rowsOfGroup(context.activity.members, groupId ?? '').filter(it => it.client === consumed.client)
  const hasLeft = ownMembers.some(it => it.end?.how === 'left' && it.end.atMs >= deliveredMs)
  return { topic: consumed.topic, partition, offset, exit: { end, commit, hasLeft }, consumed, groupId, atMs: requestedMs }
}

/** Returns the highest offset that any client has committed for the group, or -1. */
function findHighestCommit({ activity }: ClientContext, groupId: string, topic: string, partition: number): number {
  const rows = rowsOfGroup(activity.offsets, groupId).filter(it => it.topic === topic)
  const commits = rows.flatMap(row => row.partitions.filter(it => it.partition === partition))
  return commits.reduce((highest, it) => Math.max(highest, it.offset), -1)
}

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
      const odd = context.oddRecords.at(stop)
      if (odd === undefined) return []
      const client = context.clientOf(consumed)
      const draft = clientDraft([client], {
        id: 'odd-record',
        sharedCause: JSON.stringify([groupId, stop.topic, odd.what, odd.isCandidate]),
        // A guess must not hide other findings.
        role: odd.isCandidate ? 'other' : 'cause',
        level: 'risk',
        harmless: 'This is harmless if the consumer handles such records, and has stopped for another reason.',
        sentence: odd.isCandidate
          ? `A consumer of ${stop.topic} may have stopped at an odd record.`
          : `A record in ${stop.topic} ${odd.what}.`,
        evidence: `${odd.sentence} ${clientName(client)} received it and disconnected, without committing any later record.`,
        cure: odd.fix,
        groups: groupId === undefined ? [] : [groupId],
        topics: [stop.topic],
        sinceMs: atMs,
        lastMs: atMs,
      })
      const records = [{ topic: stop.topic, partition: stop.partition, offset: odd.offset }]
      return { ...draft, about: { kind: 'clients', keys: [client.key], records } }
    })
}
