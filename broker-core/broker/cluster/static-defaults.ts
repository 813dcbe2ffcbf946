import type { ControllerDefaults } from '../controller/controller.ts'
import type { TopicDefaults } from './topic-creation.ts'
import { configBoolean, configNumber, type BrokerConfig } from '../config/broker-config.ts'

/**
 * Returns the controller's settings from `server.properties`. `config.given` has the properties that the user has set there. Topic
 * configs fall back to those if there is no dynamic value.
 */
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

/** Returns this broker's defaults for auto-created topics. A property that is not set gives -1, which leaves it to the controller. */
export function topicDefaults({ given }: BrokerConfig): TopicDefaults {
  const readOrUnset = (name: string) => Number(given.get(name) ?? -1)
  return { numPartitions: readOrUnset('num.partitions'), replicationFactor: readOrUnset('default.replication.factor') }
}
