import { describe, expect, it } from 'vitest'
import { brokerConfig } from '../../../../broker-core/broker/config/broker-config.ts'
import { topicDefaults } from '../../../../broker-core/broker/cluster/static-defaults.ts'
import { topicCreation } from '../../../../broker-core/broker/cluster/topic-creation.ts'
import type { ControllerChannel } from '../../../../broker-core/broker/controller/controller-channel.ts'
import type { MetadataView } from '../../../../broker-core/broker/controller/image.ts'
import { coordinatorTopics, defaultCoordinatorSettings } from '../../../../broker-core/broker/coordinator/coordinators.ts'
import type { RequestOf, ResponseOf } from '../../../../broker-core/kafka/protocol/api.ts'
import { createTopics } from '../../../../broker-core/kafka/protocol/messages/19-create-topics.ts'
import { imageOf } from '../../../helpers/data/metadata-images.ts'

type Request = RequestOf<typeof createTopics>

function creation(defaults = { numPartitions: -1, replicationFactor: -1 }) {
  const asked: Request['topics'][number][] = []
  const controller = {
    send(_api: unknown, { topics }: Request) {
      asked.push(...topics)
      const answered = topics.map(({ name }) => ({ name, errorCode: 0 }))
      return Promise.resolve({ throttleTimeMs: 0, topics: answered } as unknown as ResponseOf<typeof createTopics>)
    },
    close: () => {},
  } as unknown as ControllerChannel
  const metadata = { image: () => imageOf([]) } as unknown as MetadataView
  const internalTopics = Object.values(coordinatorTopics(defaultCoordinatorSettings))
  const options = { controller, metadata, logger: { write: () => {} }, timeoutMs: 1000, internalTopics, defaults }
  return { asked, topics: topicCreation(options) }
}

describe('topics that a broker creates', () => {
  it('META-01, INT-01: an internal topic that a client names gets the settings of its coordinator, not the defaults', async () => {
    const { asked, topics } = creation()
    const results = await topics.createByName(['__consumer_offsets', '__transaction_state', 'plain'])
    expect([...results.values()]).toEqual(['NONE', 'NONE', 'NONE'])
    expect(asked[0]).toMatchObject({ numPartitions: 50, replicationFactor: 3 })
    expect(asked[0]?.configs).toContainEqual({ name: 'cleanup.policy', value: 'compact' })
    expect(asked[1]).toMatchObject({ numPartitions: 50, replicationFactor: 3 })
    expect(asked[1]?.configs).toContainEqual({ name: 'min.insync.replicas', value: '2' })
    expect(asked[2]).toEqual({ name: 'plain', numPartitions: -1, replicationFactor: -1, assignments: [], configs: [] })
  })

  it('META-01: a topic that a client names gets the partitions and replicas of its broker, otherwise those of the controller', async () => {
    const given = (more: Record<string, string>) =>
      brokerConfig(new Map(Object.entries({ 'node.id': '1', 'log.dirs': '/data', ...more })), () => undefined)
    const { asked, topics } = creation(topicDefaults(given({ 'num.partitions': '7' })))
    await topics.createByName(['plain', '__consumer_offsets'])
    expect(asked[0]).toMatchObject({ name: 'plain', numPartitions: 7, replicationFactor: -1 })
    expect(asked[1]).toMatchObject({ numPartitions: 50, replicationFactor: 3 })
    expect(topicDefaults(given({ 'default.replication.factor': '2' }))).toEqual({ numPartitions: -1, replicationFactor: 2 })
  })
})
