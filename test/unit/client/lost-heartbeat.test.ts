import { expect, it, onTestFinished } from 'vitest'
import { consumerGroupHeartbeat } from '../../../broker-core/kafka/protocol/messages/68-consumer-group-heartbeat.ts'
import { startConsuming } from '../../helpers/clients/consuming-program.ts'
import { scriptedCluster } from '../../helpers/fakes/scripted-cluster.ts'

it('CG-08: reports everything after a heartbeat without a response, since Apache Kafka repeats an assignment only then', async () => {
  const cluster = await scriptedCluster(1)
  cluster.topics.set('t', { leaderId: 1, leaderEpoch: 1 })
  const requests: string[] = []
  cluster.answer(consumerGroupHeartbeat, ({ memberId, rebalanceTimeoutMs, subscribedTopicNames, topicPartitions }) => {
    const isFull = rebalanceTimeoutMs >= 0 && subscribedTopicNames !== null && topicPartitions !== null
    requests.push(isFull ? 'full' : 'changes')
    if (requests.length === 2) throw new Error('the connection breaks')
    return { ...consumerGroupHeartbeat.response.zero, memberId, memberEpoch: 1, heartbeatIntervalMs: 10 }
  })
  const client = cluster.client()
  const member = startConsuming(client, { 'group.id': 'g', 'group.protocol': 'consumer' }, ['t'])
  onTestFinished(() => {
    member.crash()
    return client.close()
  })
  await expect.poll(() => requests.slice(0, 4)).toEqual(['full', 'changes', 'full', 'changes'])
})
