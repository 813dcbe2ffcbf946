import type { ProducerValues } from '../properties/producer-properties.ts'
import type { Backoff } from '../retry.ts'
import type { Packing } from './batch-builder.ts'

const levelProperties = {
  none: undefined,
  snappy: undefined,
  gzip: 'compression.gzip.level',
  lz4: 'compression.lz4.level',
  zstd: 'compression.zstd.level',
} as const

/** Selects the producer properties that are needed to build batches and send them. */
export function senderSettings<K, V>(values: ProducerValues<K, V>): SenderSettings {
  const compression = values['compression.type']
  const levelProperty = levelProperties[compression]
  return {
    acks: values.acks === 'all' ? -1 : values.acks,
    transactionalId: values['transactional.id'],
    lingerMs: values['linger.ms'],
    deliveryTimeoutMs: values['delivery.timeout.ms'],
    retries: values.retries,
    inFlightMax: values['max.in.flight.requests.per.connection'],
    requestBytesMax: values['max.request.size'],
    backoff: { firstMs: values['retry.backoff.ms'], maxMs: values['retry.backoff.max.ms'] },
    packing: {
      compression,
      level: levelProperty === undefined ? undefined : values[levelProperty],
      transactional: values['transactional.id'] !== null,
    },
  }
}

export interface SenderSettings {
  readonly acks: -1 | 0 | 1
  readonly transactionalId: string | null
  readonly lingerMs: number
  readonly deliveryTimeoutMs: number
  readonly retries: number
  readonly inFlightMax: number
  readonly requestBytesMax: number
  readonly backoff: Backoff
  /** How batches are encoded: their codec, its level, and whether they are transactional. */
  readonly packing: Packing
}
