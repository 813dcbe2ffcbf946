import type { GroupDetail, GroupMember, GroupSummary } from '../../../src-main/contract/views/groups.ts'
import type { HeldPartition } from '../../../src-main/contract/views/transactions.ts'
import { sumLags, toPartitionLag } from '../../../src-main/contract/lag.ts'
import type { GroupInput } from '../../../src-main/diagnosis/groups/group-input.ts'

export const startMs = 10_000_000
export const member = (memberId: string, clientId = memberId): GroupMember => ({
  memberId,
  clientId,
  instanceId: null,
  host: '127.0.0.1',
  rack: null,
  assigned: [{ topic: 't', partitions: [0, 1] }],
})
export type Given = readonly [committed: number | null, end: number, memberId: string | null]

export function reading(seconds: number, given: readonly Given[], summary: Partial<GroupSummary> = {}): GroupDetail {
  const partitions = given.map(([committed, endOffset, memberId], partition) => ({
    topic: 't',
    partition,
    committed,
    startOffset: 0,
    endOffset,
    lag: committed === null ? null : endOffset - committed,
    lagMs: null,
    memberId: summary.type === 'share' ? null : memberId,
    metadata: null,
  }))
  const members = [...new Set(given.flatMap(([, , memberId]) => memberId ?? []))].map(id => member(id))
  const usual = {
    group: 'g',
    state: members.length === 0 ? 'Empty' : 'Stable',
    type: 'classic',
    protocolType: 'consumer',
    memberCount: members.length,
    coordinatorId: 1,
    topics: ['t'],
    worstLag: null,
    lagMs: null,
    secondsToCatchUp: null,
    lag: sumLags(partitions.map(toPartitionLag)),
    lagGrowthPerSecond: null,
  }
  const asOfMs = startMs + seconds * 1_000
  return { summary: { ...usual, ...summary }, asOfMs, assignor: null, epoch: null, members, partitions, missing: [] }
}

export const one = (given: Given, summary: Partial<GroupSummary> = {}): GroupInput => ({ detail: reading(0, [given], summary) })
export const two = (
  seconds: number,
  before: readonly Given[],
  after = before,
  summary: Partial<GroupSummary> = {},
): GroupInput => ({
  earlier: reading(0, before, summary),
  detail: reading(seconds, after, summary),
})
export const held: HeldPartition = {
  topic: 't',
  partition: 0,
  lastStableOffset: 100,
  endOffset: 150,
  producerId: 7,
  producerEpoch: 0,
  isHanging: false,
  isBlocking: true,
  lastWrittenAtMs: startMs - 900_000,
  lastActiveAtMs: startMs - 40_000,
  transactionalId: 'payments',
  waitingGroups: ['g'],
}
