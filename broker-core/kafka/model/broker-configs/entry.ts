// The type of an entry in the table of broker properties, and the shorthands with which that table is written.
// Example: `readOnly('int', '8', { min: 1 })` is a read-only integer with the default 8.
import { topicConfig } from '../topic-configs.ts'
import type { ConfigType } from '../config-value.ts'

/** Everything known about one of Kafka's broker properties. */
export interface BrokerConfigEntry {
  readonly type: ConfigType
  /** Kafka's default, as text. */
  readonly fallback: string | null
  /** The name of the topic config for which this property is the broker-wide default. That config's limits apply here too. */
  readonly topicName?: string
  readonly min?: number
  readonly max?: number
  /** The allowed values, or for a list, the allowed items. */
  readonly oneOf?: readonly string[]
  /** Whether `oneOf` is matched case-insensitively. */
  readonly isAnyCase?: boolean
  /** Read only when the broker starts. */
  readonly readOnly?: boolean
  /** Can only be changed for single brokers. */
  readonly isPerBroker?: boolean
  /** Can only be changed as `listener.name.<name>.…`. */
  readonly isPerListener?: boolean
  /** DescribeConfigs shows it only where it was set. */
  readonly isHidden?: boolean
  /** Set if Brokerbench accepts the property, but ignores it. The text says why. */
  readonly withoutEffect?: string
  /** Set if Brokerbench rejects any value but the default. The text says which feature is missing, and what to do instead. */
  readonly unsupported?: string
  /** Values that are accepted although the property is `unsupported` otherwise. */
  readonly supported?: readonly string[]
}

export type BrokerConfigs = Readonly<Record<string, BrokerConfigEntry>>
type Bounds = Pick<BrokerConfigEntry, 'min' | 'max' | 'oneOf' | 'isAnyCase'>

export const anyCase = (...oneOf: readonly string[]): Bounds => ({ oneOf, isAnyCase: true })

export const longMax = '9223372036854775807'

/** A dynamic property, which can be changed at runtime for one broker or for the whole cluster. */
export const clusterWide = (type: ConfigType, fallback: string | null, bounds: Bounds = {}): BrokerConfigEntry => ({
  type,
  fallback,
  ...bounds,
})
/** A read-only property, which only changes with a restart. */
export const readOnly = (type: ConfigType, fallback: string | null, bounds: Bounds = {}): BrokerConfigEntry => ({
  type,
  fallback,
  ...bounds,
  readOnly: true,
})
export const perBroker = (type: ConfigType, fallback: string | null, bounds: Bounds = {}): BrokerConfigEntry => ({
  type,
  fallback,
  ...bounds,
  isPerBroker: true,
})
export const perListener = (type: ConfigType, fallback: string | null): BrokerConfigEntry => ({
  type,
  fallback,
  isPerListener: true,
})
/**
 * A property that is the broker-wide default of the topic config `topicName`, whose type and default it takes. Pass null as `fallback` if
 * it has no default of its own, like `log.retention.ms`, which falls back to `log.retention.hours`.
 */
export function topicDefault(topicName: string, fallback?: null): BrokerConfigEntry {
  const definition = topicConfig(topicName)
  if (definition === undefined) throw new Error(`there is no topic configuration ${topicName}`)
  return { ...clusterWide(definition.type, fallback === null ? null : definition.defaultValue), topicName }
}
export const hidden = (entry: BrokerConfigEntry): BrokerConfigEntry => ({ ...entry, isHidden: true })

export const withoutEffect = (why: string, configs: BrokerConfigs): BrokerConfigs =>
  Object.fromEntries(Object.entries(configs).map(([name, entry]) => [name, { ...entry, withoutEffect: why }]))
