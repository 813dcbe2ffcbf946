import { expect } from '@playwright/test'
import { coordinatorOf } from '../../broker-core/client/admin/describe-group.ts'
import { createClient } from '../../broker-core/client/connect-cluster.ts'
import { nodeEnv } from '../../broker-core/kafka/env/node/node-env.ts'
import { streamsGroupHeartbeat } from '../../broker-core/kafka/protocol/messages/88-streams-group-heartbeat.ts'
import { streamsGroupTopologyDescriptionUpdate } from '../../broker-core/kafka/protocol/messages/93-streams-group-topology-description-update.ts'
import { createTestKafka, createTopics } from '../helpers/clients/kafkajs-client.ts'

export const streamsGroup = 'shop'
const memberId = 'AAAAAAAAAAAAAAAAAAAAAQ'
export const hostileProcessor = '<img src=x onerror="document.title=1">'

/** Joins with 200 subtopologies. Number 120 lacks its source topic, and only number 150 has a store. */
export async function joinStreamsGroup(bootstrap: string): Promise<void> {
  const admin = createTestKafka(bootstrap).admin()
  await admin.connect()
  await createTopics(
    admin,
    ['clicks', 'shop-counts-changelog'].map(topic => ({ topic, numPartitions: 1, replicationFactor: 1 })),
  )
  await admin.disconnect()
  const changelog = { name: 'shop-counts-changelog', partitions: 0, replicationFactor: 0, topicConfigs: [] }
  const subtopologies = Array.from({ length: 200 }, (_, id) => ({
    subtopologyId: String(id),
    sourceTopics: [id === 120 ? 'absent' : 'clicks'],
    sourceTopicRegex: [],
    stateChangelogTopics: id === 150 ? [changelog] : [],
    repartitionSinkTopics: [],
    repartitionSourceTopics: [],
    copartitionGroups: [],
  }))
  const join = {
    ...streamsGroupHeartbeat.request.zero,
    groupId: streamsGroup,
    memberId,
    rebalanceTimeoutMs: 60_000,
    processId: 'process',
    topology: { epoch: 0, subtopologies },
    activeTasks: [],
    standbyTasks: [],
    warmupTasks: [],
  }
  const node = { name: hostileProcessor, nodeType: 2, sourceTopics: [], sinkTopic: null, stores: ['counts'], successors: [] }
  const topologyDescription = { subtopologies: [{ subtopologyId: '150', nodes: [node] }], globalStores: [] }
  const client = createClient({ bootstrap, clientId: 'shop-1' }, nodeEnv())
  const coordinator = coordinatorOf(streamsGroup)
  try {
    await expect(async () => expect((await client.send(streamsGroupHeartbeat, join, coordinator)).errorCode).toBe(0)).toPass()
    const update = { groupId: streamsGroup, memberId, topologyEpoch: 0, topologyDescription }
    expect((await client.send(streamsGroupTopologyDescriptionUpdate, update, coordinator)).errorCode).toBe(0)
  } finally {
    await client.close()
  }
}
