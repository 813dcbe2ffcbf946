import { topicConfig } from '../topic-configs.ts'
import type { ConfigType } from '../config-value.ts'

/** Everything known about one of Kafka's broker properties. */
export interface BrokerConfigEntry {
  readonly type: ConfigType
  /** Kafka's default, as text. */
  readonly fallback: string | null
  /** The topic configuration for which this is the default in the whole broker. Its limits apply here too. */
  readonly topicName?: string
  readonly min?: number
  readonly max?: number
  /** For a list, the allowed items. */
  readonly oneOf?: readonly string[]
  /** `oneOf` regardless of upper or lower case. */
  readonly isAnyCase?: boolean
  /** Read only when the broker starts. */
  readonly readOnly?: boolean
  /** Can only be changed for single brokers. */
  readonly isPerBroker?: boolean
  /** Can only be changed as `listener.name.<name>.…`. */
  readonly isPerListener?: boolean
  /** DescribeConfigs shows it only where it was set. */
  readonly isHidden?: boolean
  /** Accepted without effect here; the text gives the reason. */
  readonly withoutEffect?: string
  /** Refused unless it is the default; the text says what is missing here and what to do. */
  readonly unsupported?: string
  /** Values that are accepted although the property is `unsupported` otherwise. */
  readonly supported?: readonly string[]
}

export type BrokerConfigs = Readonly<Record<string, BrokerConfigEntry>>
type Bounds = Pick<BrokerConfigEntry, 'min' | 'max' | 'oneOf' | 'isAnyCase'>

export const anyCase = (...oneOf: readonly string[]): Bounds => ({ oneOf, isAnyCase: true })

export const longMax = '9223372036854775807'

/** Can be changed while brokers run, for one or for all. */
export const open = (type: ConfigType, fallback: string | null, bounds: Bounds = {}): BrokerConfigEntry => ({
  type,
  fallback,
  ...bounds,
})
export const fixed = (type: ConfigType, fallback: string | null, bounds: Bounds = {}): BrokerConfigEntry => ({
  ...open(type, fallback, bounds),
  readOnly: true,
})
export const perBroker = (type: ConfigType, fallback: string | null, bounds: Bounds = {}): BrokerConfigEntry => ({
  ...open(type, fallback, bounds),
  isPerBroker: true,
})
export const perListener = (type: ConfigType, fallback: string | null): BrokerConfigEntry => ({
  ...open(type, fallback),
  isPerListener: true,
})
/** The default of a topic configuration in the whole broker. `fallback` is null if a property in another unit has the default. */
export function ofTopics(topicName: string, fallback?: null): BrokerConfigEntry {
  const definition = topicConfig(topicName)
  if (definition === undefined) throw new Error(`there is no topic configuration ${topicName}`)
  return { ...open(definition.type, fallback === null ? null : definition.defaultValue), topicName }
}
export const hidden = (entry: BrokerConfigEntry): BrokerConfigEntry => ({ ...entry, isHidden: true })

export const withoutEffect = (why: string, configs: BrokerConfigs): BrokerConfigs =>
  Object.fromEntries(Object.entries(configs).map(([name, entry]) => [name, { ...entry, withoutEffect: why }]))
