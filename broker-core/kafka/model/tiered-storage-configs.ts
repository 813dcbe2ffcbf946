import type { TopicConfigDefinition } from './topic-configs.ts'

// These brokers don't support tiered storage (KIP-405). Its topic configs are defined anyway, because tools read and set them.

const tieredOnly = 'Tiered storage only. '

export const localRetentionConfigs: readonly TopicConfigDefinition[] = [
  {
    name: 'local.retention.bytes',
    type: 'long',
    defaultValue: '-2',
    brokerProperty: 'log.local.retention.bytes',
    min: -2,
    doc: `${tieredOnly}Bytes kept locally before they may live in remote storage alone; -2 follows retention.bytes.`,
    withoutEffect: true,
  },
  {
    name: 'local.retention.ms',
    type: 'long',
    defaultValue: '-2',
    brokerProperty: 'log.local.retention.ms',
    min: -2,
    doc: `${tieredOnly}Time kept locally before segments may live in remote storage alone; -2 follows retention.ms.`,
    withoutEffect: true,
  },
]

export const remoteStorageConfigs: readonly TopicConfigDefinition[] = [
  {
    name: 'remote.copy.lag.bytes',
    type: 'long',
    defaultValue: '-1',
    brokerProperty: 'log.remote.copy.lag.bytes',
    min: -1,
    doc: `${tieredOnly}Bytes by which copying to remote storage may lag.`,
    withoutEffect: true,
  },
  {
    name: 'remote.copy.lag.ms',
    type: 'long',
    defaultValue: '0',
    brokerProperty: 'log.remote.copy.lag.ms',
    min: -1,
    doc: `${tieredOnly}Time by which copying to remote storage may lag.`,
    withoutEffect: true,
  },
  {
    name: 'remote.log.copy.disable',
    type: 'boolean',
    defaultValue: 'false',
    brokerProperty: null,
    doc: `${tieredOnly}Stops copying while remote data stays readable.`,
    withoutEffect: true,
  },
  {
    name: 'remote.log.delete.on.disable',
    type: 'boolean',
    defaultValue: 'false',
    brokerProperty: null,
    doc: `${tieredOnly}Whether turning remote storage off drops its data.`,
    withoutEffect: true,
  },
  {
    name: 'remote.storage.enable',
    type: 'boolean',
    defaultValue: 'false',
    brokerProperty: null,
    oneOf: ['false'],
    unsupportedReason: 'These brokers do not support tiered storage (KIP-405). Remove the setting, or set it to false.',
    doc: `${tieredOnly}Not offered: only false is accepted.`,
    withoutEffect: true,
  },
]
