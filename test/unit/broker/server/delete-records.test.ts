import { describe, expect, it } from 'vitest'
import { errorName } from '../../../../broker-core/kafka/model/kafka-errors.ts'
import type { ResponseOf } from '../../../../broker-core/kafka/protocol/api.ts'
import { deleteRecords } from '../../../../broker-core/kafka/protocol/messages/21-delete-records.ts'
import { Replicas } from '../../../../broker-core/broker/replication/replicas.ts'
import { deleteRecordsHandler } from '../../../../broker-core/broker/server/handlers/21-delete-records.ts'
import { assignmentOf, replicaWorld, topicId, write } from '../replication/replica-world.ts'
import { contextOf, imageOf, partitionOf, topicOf } from '../../../helpers/data/metadata-images.ts'

function ground(policy: readonly string[] = ['delete']) {
  const world = replicaWorld()
  const replicas = new Replicas()
  replicas.add(world.replica)
  world.replica.assign(assignmentOf({ replicas: [1], isr: [1] }))
  const internal = topicOf('__consumer_offsets', 'BBBBBBBBBBBBBBBBBBBBBA', [partitionOf(0)])
  const image = imageOf([topicOf('t', topicId, [partitionOf(0)]), internal])
  const { timers } = world.env
  const handler = deleteRecordsHandler({ replicas, image: () => image, timers, cleanupPolicy: () => policy })
  const ask = (name: string, offset: number, partitionIndex = 0) => {
    const request = { topics: [{ name, partitions: [{ partitionIndex, offset }] }], timeoutMs: 0 }
    const [result] = (handler.handle(request, contextOf(2)) as ResponseOf<typeof deleteRecords>).topics[0]?.partitions ?? []
    return [errorName(result?.errorCode ?? -1), result?.lowWatermark]
  }
  return { ...world, ask, handler }
}

describe('DeleteRecords', () => {
  it('RET-08: records of internal topics are not deleted, whatever the policy', () => {
    expect(ground().ask('__consumer_offsets', 0)).toEqual(['INVALID_TOPIC_EXCEPTION', -1])
    expect(ground().ask('__consumer_offsets', 0, 7)).toEqual(['UNKNOWN_TOPIC_OR_PARTITION', -1])
  })

  it('RET-08: a broker that does not lead says so before it checks the policy', () => {
    const { ask, replica } = ground(['compact'])
    expect(ask('t', 0)).toEqual(['POLICY_VIOLATION', -1])
    replica.assign(assignmentOf({ leader: 2, leaderEpoch: 2, partitionEpoch: 2 }))
    expect(ask('t', 0)).toEqual(['NOT_LEADER_OR_FOLLOWER', -1])
  })

  it('RET-08: only topics with compaction alone keep their records', async () => {
    for (const [policy, error] of [
      [['compact'], 'POLICY_VIOLATION'],
      [['compact', 'delete'], 'NONE'],
      [['delete'], 'NONE'],
      [[], 'NONE'],
    ] as const) {
      const { handler } = ground(policy)
      const request = { topics: [{ name: 't', partitions: [{ partitionIndex: 0, offset: 0 }] }], timeoutMs: 0 }
      const { topics } = (await handler.handle(request, contextOf(2))) as ResponseOf<typeof deleteRecords>
      expect([policy, errorName(topics[0]?.partitions[0]?.errorCode ?? -1)]).toEqual([policy, error])
    }
  })

  it('RET-08: refuses offsets below 0 and above the high watermark; offsets below the log start are already deleted', async () => {
    const { ask, replica } = ground()
    write(replica, 'a', 'b')
    expect(ask('t', -2)).toEqual(['OFFSET_OUT_OF_RANGE', -1])
    expect(ask('t', 3)).toEqual(['OFFSET_OUT_OF_RANGE', -1])
    expect(replica.deleteRecordsBefore(-1)).toBe(2)
    expect(replica.deleteRecordsBefore(1)).toBe(1)
    expect(replica.log.logStartOffset).toBe(2)
  })
})
