import { describe, expect, it } from 'vitest'
import type { ReplicaStorage } from '../../../../src-main/contract/views/storage.ts'
import { findReplicaDifferences, buildReplicaRows } from '../../../../src-renderer/features/storage/map/topic-rows.ts'

const replica = (partition: number, brokerId: number, sizeBytes: number, more: Partial<ReplicaStorage> = {}): ReplicaStorage => ({
  partition,
  brokerId,
  sizeBytes,
  isLeader: brokerId === 1,
  hasFiles: true,
  segmentCount: 1,
  runs: [],
  ...more,
})

describe('the partitions of a topic', () => {
  it('list the leader first, and include partitions that have not been read', () => {
    const rows = buildReplicaRows(3, [replica(0, 2, 5), replica(0, 1, 5), replica(2, 1, 5)])
    expect(rows.map(({ replicas }) => replicas.map(({ brokerId }) => brokerId))).toEqual([[1, 2], [], [1]])
  })

  it('report replicas that are missing or differ notably, but not those that lag slightly', () => {
    const rows = buildReplicaRows(2, [
      replica(0, 1, 50_000_000),
      replica(0, 2, 49_900_000),
      replica(0, 3, 40_000_000),
      replica(1, 1, 5_000),
      replica(1, 2, 100),
      replica(1, 3, 0, { hasFiles: false }),
    ])
    expect(findReplicaDifferences(rows)).toEqual([
      { kind: 'missing', partition: 1, brokerId: 3 },
      { kind: 'size', partition: 0, brokerId: 3, bytes: -10_000_000 },
    ])
  })
})
