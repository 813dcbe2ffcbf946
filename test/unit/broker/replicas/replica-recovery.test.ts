import { expect, it, vi } from 'vitest'
import type { PartitionImage } from '../../../../broker-core/broker/controller/image.ts'
import type { LogEndReport } from '../../../../broker-core/broker/controller/log-end-reports.ts'
import { ReplicaRecovery } from '../../../../broker-core/broker/replicas/replica-recovery.ts'
import type { MissingRange } from '../../../../broker-core/broker/storage/recovery/missing-ranges.ts'
import { DiskError } from '../../../../broker-core/kafka/env/disk.ts'
import { assignmentOf, followerAt, replicaWorld } from '../replication/replica-world.ts'
import { append } from '../../../helpers/fakes/storage-env.ts'

/** A replica on broker 1 with ten committed records of epoch 1, which knows that it has lost `missing`. */
function createDamaged(missing: MissingRange) {
  const world = replicaWorld()
  const { replica, directory, env } = world
  const addRecords = (count: number, epoch: number) =>
    append(
      replica.log,
      Array.from({ length: count }, () => ({})),
      {},
      epoch,
    )
  addRecords(5, 1)
  addRecords(5, 1)
  replica.log.advanceHighWatermark(5)
  directory.missingRecords.set(replica, [missing])
  const events: string[] = []
  let listReports = (): readonly LogEndReport[] => []
  const recovery = new ReplicaRecovery({
    nodeId: 1,
    env: { ...env, logger: { write: (_level, event, fields) => events.push(`${event} ${fields?.['offsets'] ?? ''}`.trim()) } },
    reportLogEnds: reports => (listReports = reports),
  })
  let partitionEpoch = 0
  function assign(leader: number, isr: readonly number[], leaderEpoch: number): void {
    const lists = { directories: [], addingReplicas: [], removingReplicas: [], eligibleLeaderReplicas: [], lastKnownElr: [] }
    const state: PartitionImage = {
      ...assignmentOf({ leader, isr, leaderEpoch, partitionEpoch: ++partitionEpoch }),
      ...lists,
      partition: 0,
    }
    replica.assign(state)
    recovery.update(replica, state)
  }
  return { world, replica, events, assign, addRecords, reports: () => listReports() }
}

const lostEnd: MissingRange = { kind: 'end', from: 10, to: 20 }

it('LEAD-07: reports its log end only while the partition needs unclean recovery', () => {
  const { assign, reports } = createDamaged(lostEnd)
  assign(-1, [], 2)
  expect(reports()).toMatchObject([{ leaderEpoch: 2, lastEpoch: 1, endOffset: 10, hasLostRecords: true }])
  assign(2, [2], 3)
  expect(reports()).toEqual([])
})

it('LEAD-07: with a gap, reports only the committed part, and fetches again from the gap', () => {
  const { assign, reports, replica } = createDamaged({ kind: 'gap', from: 0, to: 3 })
  assign(-1, [], 2)
  expect(reports()).toMatchObject([{ endOffset: 5 }])
  assign(2, [2], 3)
  expect(replica.log.logEndOffset).toBe(0)
})

it.each([
  [10, 'log.records-recovered'],
  [4, 'log.records-lost offsets 14 to 19'],
])('DISK-42: after a leader from unclean recovery had %i of the 10 missing records: %s', (count, event) => {
  const { assign, addRecords, events, replica } = createDamaged(lostEnd)
  assign(-1, [], 2)
  assign(2, [2], 3)
  addRecords(count, 1)
  addRecords(50, 3)
  expect(events).toEqual([])
  assign(2, [2, 1], 3)
  expect([events, replica.log.missing]).toEqual([[event], []])
})

it('DISK-42: a replica that becomes the leader reports what it still lacks', () => {
  const { assign, addRecords, events } = createDamaged(lostEnd)
  assign(2, [2], 2)
  addRecords(3, 1)
  assign(1, [1], 3)
  expect(events).toEqual(['log.records-lost offsets 13 to 19'])
})

it('LEAD-14: a running follower truncates only in a new leader epoch, outside of the ISR', () => {
  const { assign, replica, reports } = createDamaged({ kind: 'gap', from: 0, to: 5 })
  assign(2, [2, 1], 2)
  assign(2, [2], 2)
  expect([replica.log.logEndOffset, reports()]).toMatchObject([10, [{ leaderEpoch: 2, hasLostRecords: true }]])
  assign(2, [2], 3)
  expect([replica.log.logEndOffset, reports()]).toEqual([0, []])
})

it('LEAD-14: a leader gives up on a gap only when no follower has fetched beyond it for 10 s', () => {
  const { assign, events, world } = createDamaged({ kind: 'gap', from: 0, to: 5 })
  assign(1, [1], 2)
  world.env.advance(9_000)
  followerAt(world, 2, 5)
  world.env.advance(9_000)
  followerAt(world, 3, 0)
  expect(events).toEqual([])
  world.env.advance(1_000)
  expect(events).toEqual(['log.records-lost offsets 0 to 4'])
})

it('LEAD-14: after a locked file, a follower asks for another leader epoch a second later', () => {
  const { assign, replica, reports, world } = createDamaged({ kind: 'gap', from: 0, to: 5 })
  vi.spyOn(replica.log, 'truncateToFirstGap').mockImplementationOnce(() => {
    throw new DiskError('busy', 'segment', 'locked')
  })
  assign(2, [2], 2)
  expect(reports()).toEqual([])
  world.env.advance(1_000)
  expect(reports()).toHaveLength(1)
  assign(2, [2], 3)
  expect(replica.log.logEndOffset).toBe(0)
})

it('LEAD-14: a leader stops waiting once all followers are known to lack its gap', () => {
  const { assign, events, world } = createDamaged({ kind: 'gap', from: 0, to: 5 })
  assign(1, [1], 2)
  for (const brokerId of [2, 3]) {
    expect(events).toEqual([])
    followerAt(world, brokerId, 0)
    world.env.advance(1_000)
  }
  expect(events).toEqual(['log.records-lost offsets 0 to 4'])
})
