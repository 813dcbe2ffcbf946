import { KafkaClientError } from '../client-error.ts'
import type { Shareable } from '../client-source.ts'
import { type ClientProperties, clientRules, propertiesWithoutEffect } from './client-properties.ts'
import { type ConsumerProperties, consumerRules } from './consumer-properties.ts'
import { enumProperty, readProperties, type Rules, textProperty, type Values } from './read-properties.ts'

/** A share consumer has these properties in common with an ordinary consumer. */
const fetchPropertyNames = ['max.poll.records', 'fetch.min.bytes', 'fetch.max.wait.ms', 'fetch.max.bytes', 'client.rack'] as const
const commonPropertyNames = [...fetchPropertyNames, 'key.deserializer', 'value.deserializer', 'allow.auto.create.topics'] as const
type CommonConsumerProperties<K, V> = Pick<ConsumerProperties<K, V>, (typeof commonPropertyNames)[number]>

/** The properties of a share consumer (KIP-932), with Kafka's names and defaults. The start offset and lock duration are group configs. */
export interface ShareConsumerProperties<K = Uint8Array, V = Uint8Array>
  extends ClientProperties,
    CommonConsumerProperties<K, V> {
  /** Share consumers with the same id share the records. */
  readonly 'group.id': string
  /** `implicit`: continuing to consume accepts the records received so far. `explicit`: call `acknowledge` for each record. */
  readonly 'share.acknowledgement.mode'?: 'implicit' | 'explicit'
  /** `batch_optimized` locks whole batches. `record_limit` locks at most `max.poll.records` on each broker (KIP-1206). */
  readonly 'share.acquire.mode'?: 'batch_optimized' | 'record_limit'
}

/** The parsed properties, with defaults filled in. */
export type ShareValues<K, V> = Values<ShareConsumerProperties<K, V>>

const adviseGroupConfig = (setting: string): string =>
  `It is a setting of the group: call admin.incrementalAlterConfigs({ type: 'group', name: GROUP }, { '${setting}': VALUE }), ` +
  `or run kafka-configs --alter --group GROUP --add-config ${setting}=VALUE.`
const assignmentAdvice = 'The brokers assign the partitions of a share group: leave it out.'

/** Consumer properties that a share consumer rejects, as Java's does, each with advice on what to do instead. */
export const refusedInShareGroups: Readonly<Record<string, string>> = {
  'auto.offset.reset': adviseGroupConfig('share.auto.offset.reset'),
  'enable.auto.commit': 'Records are acknowledged instead: see share.acknowledgement.mode.',
  'group.instance.id': 'Members of a share group own no partitions that they could keep: leave it out.',
  'isolation.level': adviseGroupConfig('share.isolation.level'),
  'partition.assignment.strategy': assignmentAdvice,
  'interceptor.classes': 'It has no interceptors: leave it out.',
  'session.timeout.ms': adviseGroupConfig('share.session.timeout.ms'),
  'heartbeat.interval.ms': adviseGroupConfig('share.heartbeat.interval.ms'),
  'group.protocol': assignmentAdvice,
  'group.remote.assignor': assignmentAdvice,
}

/** Matches the configs of a share group, such as `share.record.lock.duration.ms`, which users may mistake for client properties. */
const groupConfigName =
  /^(share\.(auto\.offset|isolation|session|heartbeat|record\.lock|delivery|partition|renew)|errors\.deadletterqueue)\./
/** These properties are accepted but ignored. In a share group, record locks take the place of `max.poll.interval.ms`. */
const ignoredProperties = new Set([...propertiesWithoutEffect, 'max.poll.interval.ms', 'max.partition.fetch.bytes'])

/** Returns a rule for each property, which parses it and has its default. The first argument of each rule below is the default. */
function createShareRules<K, V>(): Rules<ShareConsumerProperties<K, V>> {
  const allConsumerRules = consumerRules<K, V>()
  return {
    ...clientRules,
    ...(Object.fromEntries(commonPropertyNames.map(name => [name, allConsumerRules[name]])) as Rules<
      CommonConsumerProperties<K, V>
    >),
    'group.id': textProperty(''),
    'share.acknowledgement.mode': enumProperty('implicit', ['implicit', 'explicit']),
    'share.acquire.mode': enumProperty('batch_optimized', ['batch_optimized', 'record_limit']),
  }
}

export function readShareProperties<K, V>(given: Shareable<ShareConsumerProperties<K, V>>): ShareValues<K, V> {
  for (const name of Object.keys(given)) {
    const advice = groupConfigName.test(name) ? adviseGroupConfig(name) : refusedInShareGroups[name]
    if (advice !== undefined)
      throw new KafkaClientError('INVALID_CONFIG', {}, `${name} cannot be set on a share consumer. ${advice}`)
  }
  const values = readProperties(createShareRules<K, V>(), given, ignoredProperties)
  if (values['group.id'].trim() === '')
    throw new KafkaClientError('INVALID_CONFIG', {}, 'group.id is missing: give the name of the share group.')
  return values
}

/**
 * Extracts the settings for ShareFetch requests.
 * @internal
 */
export const extractShareFetchSettings = (
  values: Pick<ShareValues<unknown, unknown>, (typeof fetchPropertyNames)[number] | 'share.acquire.mode'>,
) => ({
  rackId: values['client.rack'] || null,
  isStrict: values['share.acquire.mode'] === 'record_limit',
  waitMs: values['fetch.max.wait.ms'],
  bytesMin: values['fetch.min.bytes'],
  bytesMax: values['fetch.max.bytes'],
  recordsMax: values['max.poll.records'],
})
