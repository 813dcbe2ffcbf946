import { afterEach, describe, expect, it } from 'vitest'
import { describeQuorum } from '../../broker-core/kafka/protocol/messages/55-describe-quorum.ts'
import {
  batchOf,
  createBrokerRequester,
  createTopic,
  describeTopic,
  fetchFrom,
  leaderPort,
  produceTo,
  type BrokerRequester,
} from '../helpers/clients/broker-requests.ts'
import { eventually } from '../helpers/waiting/eventually.ts'
import { startCluster, type InProcessCluster } from '../helpers/clusters/in-process-cluster.ts'

const metadataPartition = { topics: [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }] }

async function quorum(talk: BrokerRequester, port: number) {
  const answer = await talk.call(port, describeQuorum, metadataPartition)
  return answer.topics[0]?.partitions[0]
}

describe('a broker that stops or is killed', () => {
  let cluster: InProcessCluster
  let talk: BrokerRequester
  const portOfNode = (nodeId: number) => cluster.bootstrap[nodeId - 1]?.port ?? 0
  const others = (nodeId: number) => [1, 2, 3].filter(id => id !== nodeId)
  afterEach(async () => {
    talk.close()
    await cluster.close()
  })

  /** Ends the leader of a partition, and waits until another broker leads it and serves its record. */
  async function failover(end: (nodeId: number) => Promise<void>, isController: boolean): Promise<void> {
    // No session ends during the test, so the cluster has to notice in another way that the leader is gone.
    cluster = await startCluster({ properties: { 'broker.session.timeout.ms': '600000' } })
    talk = createBrokerRequester()
    const controllerId = (await quorum(talk, portOfNode(1)))?.leaderId ?? -1
    const topic = await createTopic(talk, portOfNode(1), { name: 't', partitions: 3 })
    const partition = topic.partitions.find(each => (each.leaderId === controllerId) === isController)
    if (partition === undefined) throw new Error('no partition with such a leader')
    const index = partition.partitionIndex
    const produced = await produceTo(talk, leaderPort(topic, index), topic, batchOf(['kept']), { partition: index })
    expect(produced.error).toBe('NONE')
    const survivor = others(partition.leaderId).find(id => id !== controllerId) ?? -1
    const ended = end(partition.leaderId)
    const next = await eventually(async () => {
      const found = await describeTopic(talk, portOfNode(survivor), 't')
      const leaderId = found?.partitions.find(each => each.partitionIndex === index)?.leaderId ?? -1
      return found !== undefined && leaderId >= 0 && leaderId !== partition.leaderId ? found : undefined
    }, 'another broker leads')
    const read = await eventually(async () => {
      const answer = await fetchFrom(talk, leaderPort(next, index), next, 0, { partition: index })
      return answer.values.length > 0 ? answer : undefined
    }, 'the record is there')
    expect(read.values).toEqual(['kept'])
    await ended
  }

  it('REPL-20: killed: its partitions get another leader long before its session ends', async () => {
    await failover(nodeId => cluster.kill(nodeId), false)
  })

  it('REPL-20: killed while it is the active controller: its partitions get another leader long before its session ends', async () => {
    await failover(nodeId => cluster.kill(nodeId), true)
  })

  it('REPL-19: stopped cleanly while it is the active controller: its partitions get another leader, whatever the session timeout', async () => {
    await failover(nodeId => cluster.stop(nodeId), true)
  })

  it('rejoins every ISR', async () => {
    await failover(nodeId => cluster.kill(nodeId), true)
    const gone = [1, 2, 3].find(nodeId => cluster.broker(nodeId) === undefined) ?? -1
    await (await cluster.start(gone)).ready
    await eventually(async () => {
      const found = await describeTopic(talk, portOfNode(gone), 't')
      return found?.partitions.every(each => each.isrNodes.length === 3) === true ? found : undefined
    }, 'all replicas are in sync')
  })
})
