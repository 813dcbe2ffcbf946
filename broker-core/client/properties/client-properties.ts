import { KafkaClientError } from '../client-error.ts'
import { type ClientOptions, parseBootstrap } from '../client-options.ts'
import type { Logger } from '../warnings.ts'
import { objectProperty, type PropertyRule, type Rules, textProperty, type Values, wholeNumber } from './read-properties.ts'

/** Properties of every client of the library. */
export interface ClientProperties {
  /** `host:port` of some brokers, comma-separated. The other brokers are discovered. */
  readonly 'bootstrap.servers': string
  /** Identifies this program in the brokers' logs and quotas. */
  readonly 'client.id'?: string
  readonly 'request.timeout.ms'?: number
  /** Limit for one call with all its retries. */
  readonly 'default.api.timeout.ms'?: number
  readonly 'metadata.max.age.ms'?: number
  readonly 'connections.max.idle.ms'?: number
  readonly 'socket.connection.setup.timeout.ms'?: number
  /** The pause before the first retry. It doubles for each further one. */
  readonly 'retry.backoff.ms'?: number
  readonly 'retry.backoff.max.ms'?: number
  /**
   * Receives one warning for each kind of error that the client retries. Pass `console`, or another object with a `warn` method.
   * Null turns the warnings off.
   */
  readonly logger?: Logger | null
}

const bootstrapServersRule: PropertyRule<string> = {
  fallback: '',
  read(given) {
    try {
      parseBootstrap(String(given))
      return { value: String(given) }
    } catch {
      return { expected: 'host:port of some brokers, comma separated' }
    }
  },
}

const isLogger = (given: unknown): given is Logger | null =>
  given === null || (typeof given === 'object' && typeof (given as Partial<Logger>).warn === 'function')

/** How each property is validated. The first argument is the default, and the second one of `wholeNumber` is the minimum. */
export const clientRules: Rules<ClientProperties> = {
  'bootstrap.servers': bootstrapServersRule,
  'client.id': textProperty(''),
  'request.timeout.ms': wholeNumber(30_000, 1),
  'default.api.timeout.ms': wholeNumber(60_000, 1),
  'metadata.max.age.ms': wholeNumber(300_000, 1),
  'connections.max.idle.ms': wholeNumber(540_000, 1),
  'socket.connection.setup.timeout.ms': wholeNumber(10_000, 1),
  'retry.backoff.ms': wholeNumber(100),
  'retry.backoff.max.ms': wholeNumber(1_000),
  logger: objectProperty<Logger | null>(null, isLogger, 'an object with a method `warn`, or null'),
}

/** Socket and metrics properties of the Java client, which have no effect here. */
export const propertiesWithoutEffect: ReadonlySet<string> = new Set([
  'auto.include.jmx.reporter',
  'metric.reporters',
  'metrics.num.samples',
  'metrics.recording.level',
  'metrics.sample.window.ms',
  'enable.metrics.push',
  'client.dns.lookup',
  'security.providers',
  'send.buffer.bytes',
  'receive.buffer.bytes',
  'reconnect.backoff.ms',
  'reconnect.backoff.max.ms',
  'socket.connection.setup.timeout.max.ms',
  'metadata.recovery.strategy',
  'metadata.recovery.rebootstrap.trigger.ms',
  'metadata.max.idle.ms',
  'client.rack',
  'check.crcs',
])

export type Security = Pick<ClientOptions, 'tls' | 'sasl'>

/** Converts validated properties to client options. `defaultClientId` is used without a `client.id`, so that the client has a name. */
export function clientOptionsOf(values: Values<ClientProperties>, security: Security, defaultClientId: string): ClientOptions {
  const bootstrap = values['bootstrap.servers']
  if (bootstrap === '')
    throw new KafkaClientError('INVALID_CONFIG', {}, 'bootstrap.servers is missing: give host:port of a broker.')
  return { ...security, ...connectionOptionsOf(values), bootstrap, clientId: values['client.id'] || defaultClientId }
}

/** Returns the timeouts, the retry backoff and the logger. */
export function connectionOptionsOf(values: Omit<Values<ClientProperties>, 'bootstrap.servers' | 'client.id'>) {
  return {
    connectTimeoutMs: values['socket.connection.setup.timeout.ms'],
    requestTimeoutMs: values['request.timeout.ms'],
    apiTimeoutMs: values['default.api.timeout.ms'],
    metadataMaxAgeMs: values['metadata.max.age.ms'],
    idleConnectionMs: values['connections.max.idle.ms'],
    logger: values.logger,
    backoff: { firstMs: values['retry.backoff.ms'], maxMs: values['retry.backoff.max.ms'] },
  }
}
