/** Resource types of the configuration APIs. */
export const resourceTypes = { topic: 2, broker: 4, brokerLogger: 8, clientMetrics: 16, group: 32 } as const

/** The source of a value, in order of precedence (KIP-226). The numbers are those of the protocol. */
export const configSource = {
  topic: 1,
  dynamicBroker: 2,
  dynamicBrokerDefault: 3,
  staticBroker: 4,
  builtIn: 5,
  brokerLogger: 6,
  clientMetrics: 7,
  group: 8,
} as const

/** Converts the value of a broker property such as `log.retention.hours` to milliseconds, which the matching topic config uses. */
export function inMilliseconds(property: string, value: string): string {
  const isInHours = property.endsWith('.hours')
  if (!isInHours && !property.endsWith('.minutes')) return value
  const unitMs = isInHours ? 3_600_000 : 60_000
  // Any negative value means unlimited.
  return Number(value) < 0 ? '-1' : String(Number(value) * unitMs)
}
