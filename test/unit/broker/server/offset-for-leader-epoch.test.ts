import { describe, expect, it } from 'vitest'
import { errorName } from '../../../../broker-core/kafka/model/kafka-errors.ts'
import type { ResponseOf } from '../../../../broker-core/kafka/protocol/api.ts'
import { offsetForLeaderEpoch } from '../../../../broker-core/kafka/protocol/messages/23-offset-for-leader-epoch.ts'
import { Replicas } from '../../../../broker-core/broker/replication/replicas.ts'
import { offsetForLeaderEpochHandler } from '../../../../broker-core/broker/server/handlers/23-offset-for-leader-epoch.ts'
import { assignmentOf, replicaWorld, topicId, write } from '../replication/replica-world.ts'
import { contextOf, imageOf, partitionOf, topicOf } from '../../../helpers/data/metadata-images.ts'

describe('OffsetForLeaderEpoch', () => {
  it('REPL-12, REPL-17: only the leader answers, also before v3, where the request has no replica id', () => {
    const { replica } = replicaWorld()
    const replicas = new Replicas()
    replicas.add(replica)
    const image = imageOf([topicOf('t', topicId, [partitionOf(0, { leader: 2, leaderEpoch: 2 })])])
    const handler = offsetForLeaderEpochHandler({ replicas, image: () => image })
    const ask = (replicaId: number, version: number) => {
      const topics = [{ topic: 't', partitions: [{ partition: 0, currentLeaderEpoch: -1, leaderEpoch: 1 }] }]
      const answer = handler.handle({ replicaId, topics }, contextOf(version)) as ResponseOf<typeof offsetForLeaderEpoch>
      const end = answer.topics[0]?.partitions[0]
      return [errorName(end?.errorCode ?? -1), end?.leaderEpoch, end?.endOffset]
    }
    const { replicaId: notNamed } = offsetForLeaderEpoch.request.zero
    replica.assign(assignmentOf())
    write(replica, 'a')
    for (const replicaId of [notNamed, -1, 2]) expect(ask(replicaId, 4)).toEqual(['NONE', 1, 1])
    replica.assign(assignmentOf({ leader: 2, leaderEpoch: 2, partitionEpoch: 2 }))
    for (const replicaId of [notNamed, -1, 2]) expect(ask(replicaId, 4)).toEqual(['NOT_LEADER_OR_FOLLOWER', -1, -1])
    expect(ask(notNamed, 2)).toEqual(['NOT_LEADER_OR_FOLLOWER', -1, -1])
  })
})
