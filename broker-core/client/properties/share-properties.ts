import { KafkaClientError } from '../client-error.ts'
import type { Shareable } from '../client-source.ts'
import { type ClientProperties, clientRules, propertiesWithoutEffect } from './client-properties.ts'
import { type ConsumerProperties, consumerRules } from './consumer-properties.ts'
import { oneOf, readProperties, type Rules, textProperty, type Values } from './read-properties.ts'

const fetchNames = ['max.poll.records', 'fetch.min.bytes', 'fetch.max.wait.ms', 'fetch.max.bytes', 'client.rack'] as const
const consumerNames = [...fetchNames, 'key.deserializer', 'value.deserializer', 'allow.auto.create.topics'] as const
type AsForConsumers<K, V> = Pick<ConsumerProperties<K, V>, (typeof consumerNames)[number]>

/** Kafka's property names and defaults. Where a share group starts, and how long it locks records, are settings of the group. */
export interface ShareConsumerProperties<K = Uint8Array, V = Uint8Array> extends ClientProperties, AsForConsumers<K, V> {
  /** Share consumers with the same id share the records. */
  readonly 'group.id': string
  /** `implicit`: going on accepts the records so far. `explicit`: the program calls `acknowledge` for each record. */
  readonly 'share.acknowledgement.mode'?: 'implicit' | 'explicit'
  /** `batch_optimized` locks whole batches. `record_limit` locks at most `max.poll.records` on each broker (KIP-1206). */
  readonly 'share.acquire.mode'?: 'batch_optimized' | 'record_limit'
}

export type ShareValues<K, V> = Values<ShareConsumerProperties<K, V>>

const ofTheGroup = (setting: string): string =>
  `It is a setting of the group: call admin.incrementalAlterConfigs({ type: 'group', name: GROUP }, { '${setting}': VALUE }), ` +
  `or run kafka-configs --alter --group GROUP --add-config ${setting}=VALUE.`
const brokersAssign = 'The brokers assign the partitions of a share group: leave it out.'

/** The properties of consumers that Java's share consumer refuses too, each with what to do instead. */
export const refusedInShareGroups: Readonly<Record<string, string>> = {
  'auto.offset.reset': ofTheGroup('share.auto.offset.reset'),
  'enable.auto.commit': 'Records are acknowledged instead: see share.acknowledgement.mode.',
  'group.instance.id': 'Members of a share group own no partitions that they could keep: leave it out.',
  'isolation.level': ofTheGroup('share.isolation.level'),
  'partition.assignment.strategy': brokersAssign,
  'interceptor.classes': 'It has no interceptors: leave it out.',
  'session.timeout.ms': ofTheGroup('share.session.timeout.ms'),
  'heartbeat.interval.ms': ofTheGroup('share.heartbeat.interval.ms'),
  'group.protocol': brokersAssign,
  'group.remote.assignor': brokersAssign,
}

const groupSetting =
  /^(share\.(auto\.offset|isolation|session|heartbeat|record\.lock|delivery|partition|renew)|errors\.deadletterqueue)\./
/** The locks of records do the work of `max.poll.interval.ms`. */
const withoutEffect = new Set([...propertiesWithoutEffect, 'max.poll.interval.ms', 'max.partition.fetch.bytes'])

function shareRules<K, V>(): Rules<ShareConsumerProperties<K, V>> {
  const ofConsumers = consumerRules<K, V>()
  return {
    ...clientRules,
    ...(Object.fromEntries(consumerNames.map(name => [name, ofConsumers[name]])) as Rules<AsForConsumers<K, V>>),
    'group.id': textProperty(''),
    'share.acknowledgement.mode': oneOf('implicit', ['implicit', 'explicit']),
    'share.acquire.mode': oneOf('batch_optimized', ['batch_optimized', 'record_limit']),
  }
}

export function readShareProperties<K, V>(given: Shareable<ShareConsumerProperties<K, V>>): ShareValues<K, V> {
  for (const name of Object.keys(given)) {
    const advice = groupSetting.test(name) ? ofTheGroup(name) : refusedInShareGroups[name]
    if (advice !== undefined)
      throw new KafkaClientError('INVALID_CONFIG', {}, `${name} cannot be set on a share consumer. ${advice}`)
  }
  const values = readProperties(shareRules<K, V>(), given, withoutEffect)
  if (values['group.id'].trim() === '')
    throw new KafkaClientError('INVALID_CONFIG', {}, 'group.id is missing: give the name of the share group.')
  return values
}

/** @internal */
export const shareSettingsOf = (
  values: Pick<ShareValues<unknown, unknown>, (typeof fetchNames)[number] | 'share.acquire.mode'>,
) => ({
  rackId: values['client.rack'] || null,
  isStrict: values['share.acquire.mode'] === 'record_limit',
  waitMs: values['fetch.max.wait.ms'],
  bytesMin: values['fetch.min.bytes'],
  bytesMax: values['fetch.max.bytes'],
  recordsMax: values['max.poll.records'],
})
