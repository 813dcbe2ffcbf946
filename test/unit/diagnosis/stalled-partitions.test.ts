import { expect, it } from 'vitest'
import type { GroupDiagnosisContext, MemberContext } from '../../../src-main/diagnosis/groups/group-context.ts'
import type { PartitionState } from '../../../src-main/diagnosis/groups/partition-state.ts'
import { findStalledPartitions } from '../../../src-main/diagnosis/groups/stalled-partitions.ts'

const nowMs = 10_000_000
const createContext = (firstCommitAfterMs = 0) => ({ nowMs, progress: { firstCommitAfterMs } }) as GroupDiagnosisContext

interface Situation {
  /** Undefined if the commit interval is unknown. */
  readonly intervalMs?: number
  readonly firstCommitAfterMs?: number
  readonly partition?: object
  /** Overrides the position of a member that has just fetched the waiting records once. */
  readonly fetched?: object
}

function isStalled({ intervalMs, firstCommitAfterMs = 0, partition, fetched }: Situation, stalledMs: number): boolean {
  const state = { committed: 100, nextOffset: 100, waitingRecords: 50, stalledMs, ...partition } as PartitionState
  const position = () => ({ offset: 100, deliveries: 1, requestedMs: nowMs, ...fetched })
  const member = {
    partitions: [state],
    commitIntervalMs: intervalMs ?? null,
    isCommitIntervalKnown: intervalMs !== undefined,
    activity: fetched && { position },
  }
  return findStalledPartitions(createContext(firstCommitAfterMs), member as unknown as MemberContext).length > 0
}

const stopped = { requestedMs: nowMs - 15_000 }

it.each<[string, number, Situation]>([
  ['commits often', 15_000, { intervalMs: 1_000 }],
  ['may miss one commit', 65_000, { intervalMs: 30_000 }],
  ['has an unknown commit interval', 150_000, {}],
  ['still fetches', 150_000, { fetched: { requestedMs: nowMs - 14_999 } }],
  ['has stopped fetching', 30_000, { fetched: stopped }],
  ['commits often, and has stopped fetching', 15_000, { intervalMs: 1_000, fetched: stopped }],
  ['commits rarely, and has stopped fetching', 120_000, { intervalMs: 60_000, fetched: stopped }],
  ['has never committed, and has stopped fetching', 30_000, { partition: { committed: null }, fetched: stopped }],
  ['keeps fetching the same records', 15_000, { partition: { committed: null }, fetched: { deliveries: 4 } }],
  ['has fetched the same records three times', 150_000, { fetched: { deliveries: 3 } }],
  ['keeps fetching later records', 150_000, { fetched: { deliveries: 4, offset: 120 } }],
  ['is working off a backlog', 900_000, { intervalMs: 1_000, partition: { progress: { lastBacklogCommitMs: nowMs - 14_999 } } }],
  ['may be processing a full batch', 150_000, { intervalMs: 5_000, partition: { waitingRecords: 900 }, fetched: stopped }],
  [
    'has received only 100 records',
    30_000,
    { intervalMs: 5_000, partition: { waitingRecords: 900 }, fetched: { deliveredEnd: 200 } },
  ],
])('a member that %s is stalled after %i ms', (_, thresholdMs, situation) => {
  expect([isStalled(situation, thresholdMs - 1), isStalled(situation, thresholdMs)]).toEqual([false, true])
})

it('finds a partition that was paused before its first commit, although the member fetches others', () => {
  const paused = { committed: null, nextOffset: 0, waitingRecords: 50, stalledMs: 60_000 } as PartitionState
  const other = { committed: 100, nextOffset: 100, waitingRecords: 0, stalledMs: 0 } as PartitionState
  const position = (partition: PartitionState) => ({ deliveredEnd: 50, requestedMs: nowMs - partition.stalledMs })
  const member = { partitions: [paused, other], commitIntervalMs: 1_000, isCommitIntervalKnown: true, activity: { position } }
  expect(findStalledPartitions(createContext(), member as unknown as MemberContext)).toEqual([paused])
})

it.each<[string, Situation]>([
  ['waits for an open transaction', { partition: { openTransaction: { producerId: 7 } } }],
  ['keeps fetching without ever committing', { partition: { committed: null }, fetched: {} }],
])('a member that %s is not stalled', (_, situation) => {
  expect(isStalled(situation, 3_600_000)).toBe(false)
})

it.each([
  ['has nothing buffered', 100, nowMs, 1],
  ['has records buffered', 150, nowMs, 0],
  ['may share its broker with a partition that has records buffered', 100, nowMs - 60_000, 0],
])('beside a backlog, a partition that is no longer fetched and %s', (_, deliveredEnd, neighbourFetchedMs, stalledCount) => {
  const positions = [
    { deliveredEnd, requestedMs: nowMs - 60_000 },
    { deliveredEnd: 150, requestedMs: neighbourFetchedMs },
    { deliveredEnd: 150, requestedMs: nowMs },
  ]
  const backlog = { committed: 100, nextOffset: 100, waitingRecords: 50, progress: { lastBacklogCommitMs: nowMs } }
  const member = {
    partitions: [60_000, 0, 0].map((stalledMs, partition) => ({ ...backlog, partition, stalledMs })),
    commitIntervalMs: 5_000,
    isCommitIntervalKnown: true,
    activity: { position: ({ partition }: PartitionState) => positions[partition] },
  }
  expect(findStalledPartitions(createContext(), member as unknown as MemberContext)).toHaveLength(stalledCount)
})

it.each([
  [0, 150_000],
  [100_000, 205_000],
  [3_600_000, 300_000],
])('after a first commit that took %i ms, the second is overdue after %i ms', (firstCommitAfterMs, limitMs) => {
  expect([limitMs - 1, limitMs].map(stalledMs => isStalled({ firstCommitAfterMs }, stalledMs))).toEqual([false, true])
})
