import { expect, it } from 'vitest'
import type { TopicMetadata } from '../../../broker-core/client/metadata/cluster-metadata.ts'
import { describeProducers } from '../../../broker-core/kafka/protocol/messages/61-describe-producers.ts'
import { createTransactionalTopics } from '../../../src-main/sampling/topics/transactional-topics.ts'
import { scriptedCluster } from '../../helpers/fakes/scripted-cluster.ts'

const topic = (name: string, topicId = name) =>
  ({ name, topicId, isInternal: false, partitions: [{ partition: 0, leaderId: 1 }] }) as unknown as TopicMetadata
const producer = { ...describeProducers.response.zero, producerId: 1, producerEpoch: 0, lastSequence: 0, lastTimestamp: 0 }

it('remembers transactional topics after their producers have expired', async () => {
  const cluster = await scriptedCluster(1)
  const client = cluster.client()
  const writers: Record<string, { coordinatorEpoch: number; currentTxnStartOffset: number } | undefined> = {
    plain: { coordinatorEpoch: -1, currentTxnStartOffset: -1 },
    ended: { coordinatorEpoch: 0, currentTxnStartOffset: -1 },
    open: { coordinatorEpoch: -1, currentTxnStartOffset: 7 },
  }
  cluster.answer(describeProducers, body => ({
    ...describeProducers.response.zero,
    topics: body.topics.map(({ name, partitionIndexes }) => ({
      name,
      partitions: partitionIndexes.map(partitionIndex => {
        const writer = writers[name]
        const activeProducers = writer === undefined ? [] : [{ ...producer, ...writer }]
        return { partitionIndex, errorCode: 0, errorMessage: null, activeProducers }
      }),
    })),
  }))
  const topics = [topic('plain'), topic('ended'), topic('open'), topic('unused')]
  const known = createTransactionalTopics()
  const found = () => topics.filter(known.has).map(({ name }) => name)
  await known.poll(client, topics)
  expect(found()).toEqual(['ended', 'open'])
  writers['ended'] = undefined
  await known.poll(client, topics)
  expect(found()).toEqual(['ended', 'open'])
  expect(known.has(topic('ended', 'created again'))).toBe(false)
  await client.close()
})
