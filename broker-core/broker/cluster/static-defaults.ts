import type { ControllerDefaults } from '../controller/controller.ts'
import type { TopicDefaults } from './topic-creation.ts'
import { configBoolean, configNumber, type BrokerConfig } from '../config/broker-config.ts'

/** What the controller takes from `server.properties`: defaults for requests, and the lowest layer of topic configurations. */
export function controllerDefaults(config: BrokerConfig): Omit<ControllerDefaults, 'ignoresCase'> {
  return {
    numPartitions: configNumber(config, 'num.partitions'),
    defaultReplicationFactor: configNumber(config, 'default.replication.factor'),
    staticConfigs: config.given,
    sessionTimeoutMs: configNumber(config, 'broker.session.timeout.ms'),
    leaderBalanceIntervalMs: configBoolean(config, 'auto.leader.rebalance.enable')
      ? configNumber(config, 'leader.imbalance.check.interval.seconds') * 1000
      : undefined,
  }
}

/** This broker's defaults for topics that are created because a client named them. */
export function topicDefaults({ given }: BrokerConfig): TopicDefaults {
  const ownOr = (name: string) => Number(given.get(name) ?? -1)
  return { numPartitions: ownOr('num.partitions'), replicationFactor: ownOr('default.replication.factor') }
}
