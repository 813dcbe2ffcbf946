import { expect, it } from 'vitest'
import { keepOffsetsProperty, withKeptOffsets } from '../../../../broker-core/broker/controller/kept-offsets.ts'

type Values = Readonly<Record<string, string>>
const persistent = { [keepOffsetsProperty]: 'auto' }
const kept = { '4:': { [keepOffsetsProperty]: 'true' } }
const unlimited = { 'retention.ms': '-1' }

it.each<[string, Values, Record<string, Values>, string | undefined]>([
  ['a cluster that keeps nothing', persistent, { '2:orders': { 'retention.ms': '5' } }, undefined],
  ['a cluster that keeps its offsets', persistent, kept, '2147483647'],
  ['a topic that an earlier release has kept', persistent, { '2:orders': unlimited }, '2147483647'],
  ['internal topics', persistent, { '2:_own': unlimited, '2:shop-by-key-repartition': unlimited }, undefined],
  ['a config of the brokers', persistent, { '4:1': unlimited }, undefined],
  ['a chosen retention', { ...persistent, 'offsets.retention.minutes': '10080' }, kept, '10080'],
  ['a test cluster', {}, { ...kept, '2:orders': unlimited }, undefined],
])('OFF-09: the retention of offsets with %s', (_name, properties, configs, minutes) => {
  const configsByKey = new Map(Object.entries(configs).map(([key, values]) => [key, new Map(Object.entries(values))]))
  expect(withKeptOffsets(new Map(Object.entries(properties)), configsByKey).get('offsets.retention.minutes')).toBe(minutes)
})
