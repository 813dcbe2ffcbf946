import { durationOfResetMs } from '../../kafka/model/offset-reset.ts'
import type { IsolationLevel, OffsetSpec } from '../admin/offsets.ts'
import { KafkaClientError } from '../client-error.ts'
import type { Shareable } from '../client-source.ts'
import type { AssignorName } from '../consumer/assignors.ts'
import { type Deserializer, deserializers } from '../serializers.ts'
import { type ClientProperties, clientRules, propertiesWithoutEffect } from './client-properties.ts'
import {
  booleanProperty,
  isFunction,
  objectProperty,
  enumProperty,
  readProperties,
  type PropertyRule,
  type Rules,
  textProperty,
  textOrNull,
  type Values,
  wholeNumber,
} from './read-properties.ts'

/** Kafka's property names and defaults. */
export interface ConsumerProperties<K = Uint8Array, V = Uint8Array> extends ClientProperties {
  /** Consumers with the same id share the partitions and continue where the group stopped. Not needed with `assign`. */
  readonly 'group.id'?: string | null
  /** Default: bytes. */
  readonly 'key.deserializer'?: Deserializer<K>
  readonly 'value.deserializer'?: Deserializer<V>
  /** Where to start without a committed offset: `earliest`, `latest`, `none` (an error), or `by_duration:P1DT12H`. */
  readonly 'auto.offset.reset'?: string
  /** Commits the records of earlier polls. */
  readonly 'enable.auto.commit'?: boolean
  readonly 'auto.commit.interval.ms'?: number
  /** `read_committed` skips records of aborted transactions and waits for open ones. */
  readonly 'isolation.level'?: IsolationLevel
  readonly 'max.poll.records'?: number
  /** A consumer that does not poll for this long leaves the group until the next poll. */
  readonly 'max.poll.interval.ms'?: number
  readonly 'fetch.min.bytes'?: number
  readonly 'fetch.max.wait.ms'?: number
  readonly 'fetch.max.bytes'?: number
  readonly 'max.partition.fetch.bytes'?: number
  /** `consumer`: the brokers assign the partitions (KIP-848). `classic`: one of the members does. */
  readonly 'group.protocol'?: 'classic' | 'consumer'
  /** The brokers' assignor for `group.protocol=consumer`: `uniform` or `range`. */
  readonly 'group.remote.assignor'?: string | null
  /** A member with its own id keeps its partitions if it restarts within the session timeout. */
  readonly 'group.instance.id'?: string | null
  readonly 'partition.assignment.strategy'?: AssignorName | readonly AssignorName[]
  readonly 'session.timeout.ms'?: number
  readonly 'heartbeat.interval.ms'?: number
  readonly 'allow.auto.create.topics'?: boolean
  /**
   * The rack or zone of this program. Records are then read from a replica in it, if the brokers' `replica.selector.class` allows
   * that.
   */
  readonly 'client.rack'?: string
  /** Whether patterns skip internal topics such as `__consumer_offsets`. */
  readonly 'exclude.internal.topics'?: boolean
}

export type ConsumerValues<K, V> = Values<ConsumerProperties<K, V>>

/** Java's class names for the assignors are accepted too, so that properties can be copied from a Java program. */
const assignorClasses: Readonly<Record<string, AssignorName>> = {
  RangeAssignor: 'range',
  RoundRobinAssignor: 'roundrobin',
  StickyAssignor: 'sticky',
  CooperativeStickyAssignor: 'cooperative-sticky',
}
const toAssignorName = (name: string): string =>
  assignorClasses[name.replace(/^(class )?org\.apache\.kafka\.clients\.consumer\./, '')] ?? name

const assignorNames: readonly AssignorName[] = ['range', 'roundrobin', 'sticky', 'cooperative-sticky']

/** A rule has a property's default (`fallback`), and parses a given value or says what is `expected` instead. */
const assignorsRule: PropertyRule<AssignorName | readonly AssignorName[]> = {
  fallback: ['range', 'cooperative-sticky'],
  read(given) {
    const names = typeof given === 'string' ? given.split(',').map(name => toAssignorName(name.trim())) : given
    const isValid = Array.isArray(names) && names.length > 0 && names.every(name => assignorNames.includes(name as AssignorName))
    return isValid ? { value: names as AssignorName[] } : { expected: `one or more of ${assignorNames.join(', ')}` }
  },
}

const offsetResetRule: PropertyRule<string> = {
  fallback: 'latest',
  read(given) {
    const value = String(given).trim()
    const isValid = ['earliest', 'latest', 'none'].includes(value) || durationOfResetMs(value) !== undefined
    return isValid ? { value } : { expected: 'earliest, latest, none or by_duration: with a duration such as P1DT12H' }
  },
}

/** Converts `auto.offset.reset` to an offset query. */
export function offsetResetAt(value: string, nowMs: number): OffsetSpec | 'none' {
  if (value === 'earliest' || value === 'latest' || value === 'none') return value
  return { timestampMs: Math.max(0, Math.floor(nowMs - (durationOfResetMs(value) ?? 0))) }
}

/** The first argument of each rule is the default. The second one of `wholeNumber` is the minimum. */
export function consumerRules<K, V>(): Rules<ConsumerProperties<K, V>> {
  const isDeserializer = (given: unknown): given is Deserializer<never> => isFunction(given)
  // The cast is safe: without a deserializer, `K` and `V` default to bytes.
  const bytes = deserializers.bytes as unknown as Deserializer<never>
  const deserializer = objectProperty(bytes, isDeserializer, 'a function, such as deserializers.string')
  return {
    ...clientRules,
    'group.id': textOrNull,
    'key.deserializer': deserializer,
    'value.deserializer': deserializer,
    'auto.offset.reset': offsetResetRule,
    'enable.auto.commit': booleanProperty(true),
    'auto.commit.interval.ms': wholeNumber(5_000),
    'isolation.level': enumProperty('read_uncommitted', ['read_uncommitted', 'read_committed']),
    'max.poll.records': wholeNumber(500, 1),
    'max.poll.interval.ms': wholeNumber(300_000, 1),
    'fetch.min.bytes': wholeNumber(1),
    'fetch.max.wait.ms': wholeNumber(500),
    'fetch.max.bytes': wholeNumber(52_428_800),
    'max.partition.fetch.bytes': wholeNumber(1_048_576),
    'group.protocol': enumProperty('classic', ['classic', 'consumer']),
    'group.remote.assignor': textOrNull,
    'group.instance.id': textOrNull,
    'partition.assignment.strategy': assignorsRule,
    'session.timeout.ms': wholeNumber(45_000, 1),
    'heartbeat.interval.ms': wholeNumber(3_000, 1),
    'allow.auto.create.topics': booleanProperty(true),
    'client.rack': textProperty(''),
    'exclude.internal.topics': booleanProperty(true),
  }
}

export function readConsumerProperties<K, V>(given: Shareable<ConsumerProperties<K, V>>): ConsumerValues<K, V> {
  const values = readProperties(consumerRules<K, V>(), given, propertiesWithoutEffect)
  if (values['heartbeat.interval.ms'] >= values['session.timeout.ms'])
    throw new KafkaClientError('INVALID_CONFIG', {}, 'heartbeat.interval.ms must be below session.timeout.ms.')
  return values
}
