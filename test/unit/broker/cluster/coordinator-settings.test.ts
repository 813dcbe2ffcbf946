import { describe, expect, it } from 'vitest'
import { brokerConfig, ConfigError } from '../../../../broker-core/broker/config/broker-config.ts'
import { coordinatorSettings } from '../../../../broker-core/broker/cluster/coordinator-settings.ts'
import { defaultCoordinatorSettings } from '../../../../broker-core/broker/coordinator/coordinators.ts'

const settingsOf = (properties: Readonly<Record<string, string>>) => {
  const base = {
    'node.id': '1',
    listeners: 'PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0',
    'log.dirs': 'data',
    'controller.quorum.voters': '1@127.0.0.1:9093',
  }
  return coordinatorSettings(brokerConfig(new Map(Object.entries({ ...base, ...properties })), () => undefined))
}

describe('settings of the coordinators', () => {
  it.each([
    [{ 'offsets.topic.replication.factor': '1', 'offsets.topic.num.partitions': '4' }, [4, 1, 1]],
    [{ 'offsets.topic.replication.factor': '1', 'share.coordinator.state.topic.replication.factor': '2' }, [50, 2, 2]],
    [{ 'offsets.topic.num.partitions': '4', 'share.coordinator.state.topic.num.partitions': '7' }, [7, 3, 2]],
  ])('lets the topic of share state follow the offsets topic with %j', (given, expected) => {
    const { stateTopicInSyncReplicasMin, stateTopicPartitions, stateTopicReplicationFactor } = settingsOf(given).shareState
    expect([stateTopicPartitions, stateTopicReplicationFactor, stateTopicInSyncReplicasMin]).toEqual(expected)
  })

  it("have Kafka's defaults", () => {
    // What may change while the broker runs is a function.
    const values = (settings: object): unknown =>
      JSON.parse(JSON.stringify(settings, (_, it: unknown) => (typeof it === 'function' ? (it as () => number)() : it)))
    expect(values(settingsOf({}))).toEqual(values(defaultCoordinatorSettings))
    expect(settingsOf({}).groups.consumerAssignmentIntervalMs()).toBe(0)
  })

  it('follow server.properties', () => {
    const { groups, transactions } = settingsOf({
      'offsets.retention.minutes': '2',
      'group.consumer.assignors': 'org.apache.kafka.coordinator.group.assignor.RangeAssignor, uniform',
      'group.consumer.migration.policy': 'UPGRADE',
      'group.consumer.assignment.interval.ms': '2000',
      'group.coordinator.rebalance.protocols': 'classic',
      'transaction.abort.timed.out.transaction.cleanup.interval.ms': '50',
    })
    expect(groups).toMatchObject({
      consumerAssignors: ['range', 'uniform'],
      consumerMigrationPolicy: 'upgrade',
    })
    expect(groups.offsetsRetentionMs()).toBe(120_000)
    expect(groups.consumerAssignmentIntervalMs()).toBe(2_000)
    expect([groups.hasConsumerProtocol, settingsOf({}).groups.hasConsumerProtocol]).toEqual([false, true])
    expect(transactions.timeoutCheckIntervalMs).toBe(50)
  })

  it.each([
    ['group.consumer.assignors', 'fair'],
    ['group.consumer.migration.policy', 'sideways'],
  ])('refuse %s=%s', (name, value) => {
    expect(() => settingsOf({ [name]: value })).toThrow(ConfigError)
  })
})
