import type { CompressionName } from '../../kafka/env/codec.ts'
import { KafkaClientError } from '../client-error.ts'
import type { Shareable } from '../client-source.ts'
import type { Partitioner } from '../producer/partitioners.ts'
import { defaultSerializer, type Serializer } from '../serializers.ts'
import type { ProducerInterceptor } from '../producer/producer-types.ts'
import { type ClientProperties, clientRules, propertiesWithoutEffect } from './client-properties.ts'
import {
  booleanProperty,
  isFunction,
  objectProperty,
  enumProperty,
  readProperties,
  type PropertyRule,
  type Rules,
  textOrNull,
  type Values,
  wholeNumber,
} from './read-properties.ts'

/** Kafka's property names and defaults. */
export interface ProducerProperties<K = Uint8Array | string, V = Uint8Array | string> extends ClientProperties {
  /** Default: texts as UTF-8, bytes unchanged. */
  readonly 'key.serializer'?: Serializer<K>
  readonly 'value.serializer'?: Serializer<V>
  /**
   * When a record counts as written. `all`: every in-sync replica has it. 1: the leader has it. 0: there is no acknowledgement,
   * so records can be lost unnoticed.
   */
  readonly acks?: 'all' | -1 | 0 | 1
  /** A batch is sent as soon as it has this many bytes before compression. */
  readonly 'batch.size'?: number
  /** How long a batch waits for more records. */
  readonly 'linger.ms'?: number
  /** The memory limit for all records that are waiting to be sent or acknowledged. */
  readonly 'buffer.memory'?: number
  /** How long `send` waits for space in `buffer.memory` and for the partitions of a topic. */
  readonly 'max.block.ms'?: number
  readonly 'max.request.size'?: number
  readonly 'compression.type'?: CompressionName
  readonly 'compression.gzip.level'?: number
  readonly 'compression.lz4.level'?: number
  readonly 'compression.zstd.level'?: number
  /** The time from `send` until the record is acknowledged or fails, including retries. */
  readonly 'delivery.timeout.ms'?: number
  readonly retries?: number
  readonly 'max.in.flight.requests.per.connection'?: number
  /**
   * Retries create no duplicates and keep the order. Default: true, unless `acks` or the number of requests in flight prevents
   * it.
   */
  readonly 'enable.idempotence'?: boolean
  /** All records belong to transactions, which start with `initTransactions` and `beginTransaction`. */
  readonly 'transactional.id'?: string | null
  readonly 'transaction.timeout.ms'?: number
  /** Default: the hash of the key. Records without a key fill one partition after the other. */
  readonly 'partitioner.class'?: Partitioner<K, V> | null
  /** Sends fewer records without a key to slow partitions. */
  readonly 'partitioner.adaptive.partitioning.enable'?: boolean
  /** Records without a key avoid partitions whose batches could not be sent for this long. 0: never. */
  readonly 'partitioner.availability.timeout.ms'?: number
  /** Ignores keys when choosing a partition. */
  readonly 'partitioner.ignore.keys'?: boolean
  readonly 'interceptor.classes'?: readonly ProducerInterceptor<K, V>[]
}

export type ProducerValues<K, V> = Values<ProducerProperties<K, V>>

/** A rule has a property's default (`fallback`), and a `read` that returns the parsed value, or the valid `names` for an error message. */
const acks: PropertyRule<-1 | 0 | 1> = {
  fallback: -1,
  read(given) {
    const value = given === 'all' ? -1 : Number(given)
    return value === -1 || value === 0 || value === 1 ? { value } : { names: ['all', '-1', '0', '1'] }
  },
}

/** The first argument of each rule is the default. Any further arguments of `wholeNumber` are the minimum and the maximum. */
export function producerRules<K, V>(): Rules<ProducerProperties<K, V>> {
  const isSerializer = (given: unknown): given is Serializer<unknown> => isFunction(given)
  const serializer = objectProperty<Serializer<unknown>>(defaultSerializer, isSerializer, 'a function, such as serializers.json')
  const isPartitioner = (given: unknown): given is Partitioner<K, V> | null => given === null || isFunction(given)
  const isList = (given: unknown): given is readonly ProducerInterceptor<K, V>[] => Array.isArray(given)
  return {
    ...clientRules,
    'key.serializer': serializer,
    'value.serializer': serializer,
    acks,
    'batch.size': wholeNumber(16_384),
    'linger.ms': wholeNumber(5),
    'buffer.memory': wholeNumber(33_554_432, 0, Number.MAX_SAFE_INTEGER),
    'max.block.ms': wholeNumber(60_000),
    'max.request.size': wholeNumber(1_048_576),
    'compression.type': enumProperty('none', ['none', 'gzip', 'snappy', 'lz4', 'zstd']),
    'compression.gzip.level': wholeNumber(-1, -1, 9),
    'compression.lz4.level': wholeNumber(9, 1, 17),
    'compression.zstd.level': wholeNumber(3, -131_072, 22),
    'delivery.timeout.ms': wholeNumber(120_000),
    retries: wholeNumber(2_147_483_647),
    'max.in.flight.requests.per.connection': wholeNumber(5, 1),
    'enable.idempotence': booleanProperty(true),
    'transactional.id': textOrNull,
    'transaction.timeout.ms': wholeNumber(60_000),
    'partitioner.class': objectProperty<Partitioner<K, V> | null>(
      null,
      isPartitioner,
      'a function, such as partitioners.roundRobin()',
    ),
    'partitioner.adaptive.partitioning.enable': booleanProperty(true),
    'partitioner.availability.timeout.ms': wholeNumber(0),
    'partitioner.ignore.keys': booleanProperty(false),
    'interceptor.classes': objectProperty<readonly ProducerInterceptor<K, V>[]>([], isList, 'a list of interceptors'),
  }
}

const inFlightMaxWithIdempotence = 5

/**
 * Validates the properties, and fills in the defaults. As in Kafka, a setting that conflicts with idempotence is an error if idempotence
 * was requested explicitly or by a transactional id. Otherwise it just disables idempotence.
 */
export function readProducerProperties<K, V>(given: Shareable<ProducerProperties<K, V>>): ProducerValues<K, V> {
  const values = readProperties(producerRules<K, V>(), given, propertiesWithoutEffect)
  const unmetRequirement = findUnmetIdempotenceRequirement(values)
  const isExplicitlyEnabled = given['enable.idempotence'] !== undefined && values['enable.idempotence']
  const isTransactional = values['transactional.id'] !== null
  if (unmetRequirement !== undefined && (isExplicitlyEnabled || isTransactional)) {
    const name = isTransactional ? 'transactional.id' : 'enable.idempotence'
    throw new KafkaClientError('INVALID_CONFIG', {}, `${name} needs ${unmetRequirement}.`)
  }
  if (isTransactional && !values['enable.idempotence'])
    throw new KafkaClientError('INVALID_CONFIG', {}, 'transactional.id needs enable.idempotence=true.')
  checkDeliveryTimeout(values, given['delivery.timeout.ms'] !== undefined)
  return { ...values, 'enable.idempotence': values['enable.idempotence'] && unmetRequirement === undefined }
}

/** Throws if the user has set `delivery.timeout.ms` so low that a batch could expire before its first response. */
function checkDeliveryTimeout<K, V>(values: ProducerValues<K, V>, isSetExplicitly: boolean): void {
  const timeoutMinMs = values['linger.ms'] + values['request.timeout.ms']
  if (!isSetExplicitly || values['delivery.timeout.ms'] >= timeoutMinMs) return
  const text = `delivery.timeout.ms must be at least linger.ms and request.timeout.ms together, which is ${timeoutMinMs}.`
  throw new KafkaClientError('INVALID_CONFIG', {}, text)
}

function findUnmetIdempotenceRequirement<K, V>(values: ProducerValues<K, V>): string | undefined {
  if (values.acks !== -1) return 'acks=all'
  if (values.retries === 0) return 'retries above 0'
  return values['max.in.flight.requests.per.connection'] > inFlightMaxWithIdempotence
    ? `max.in.flight.requests.per.connection of at most ${inFlightMaxWithIdempotence}`
    : undefined
}
