import { readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { type PartitionerName, partitionKey } from '../../../../broker-core/kafka/records/key-partitioners.ts'
import type { PartitionerChoice } from '../../../../src-main/contract/partitioners.ts'
import type { SpreadSample } from '../../../../src-main/formats/decoders/topic-format/usual-format-cache.ts'
import { WriteCheck } from '../../../../src-main/records/produce/write-check/write-check.ts'
import { WriteGate } from '../../../../src-main/records/produce/write-check/write-gate.ts'
import { createMetadataClient } from '../../../helpers/app/write-check.ts'

async function openGate(
  windows: SpreadSample['windows'] | 'unreadable',
  partitionCount: number,
  partitioner?: PartitionerChoice,
) {
  const readSample = () => (windows === 'unreadable' ? Promise.reject(new Error('denied')) : Promise.resolve(windows))
  const check = await WriteCheck.open({ client: createMetadataClient(partitionCount), topic: 't', registry: null, readSample })
  return await WriteGate.open(check, { audience: 'user', isConfirmed: true, partitioner })
}

const recorded = JSON.parse(readFileSync(new URL('../../../fixtures/partitioners.json', import.meta.url), 'utf8')) as {
  partitionCount: number
  keysHex: string[]
  partitions: Record<string, number[]>
}
const value = Buffer.from('{}')
const toKey = (id: number) => Buffer.from(`{"id": ${id}}`)
const sample = (count: number, choose: (id: number) => number) =>
  Array.from({ length: count }, (_, id) => ({ key: toKey(id), value, headers: [], partition: choose(id) }))
const by =
  (name: PartitionerName, partitionCount = 6) =>
  (id: number) =>
    partitionKey(name, toKey(id), partitionCount)

it.each([
  ['librdkafka default', 'crc32'],
  ['librdkafka murmur2_random', 'murmur2'],
  ['librdkafka fnv1a_random', 'fnv1a'],
  ['Sarama NewHashPartitioner', 'fnv1a'],
  ['Sarama NewReferenceHashPartitioner', 'fnv1a-reference'],
  ['Sarama NewConsistentCRCHashPartitioner', 'crc32'],
  ['kafka-go Hash', 'fnv1a'],
  ['kafka-go ReferenceHash', 'fnv1a-reference'],
  ['kafka-go CRC32Balancer', 'crc32'],
  ['kafka-go Murmur2Balancer', 'murmur2'],
])('learns from half of the keys of %s where it sends the others', async (client, partitioner) => {
  const records = recorded.keysHex.map((hex, at) => ({
    key: Buffer.from(hex, 'hex'),
    value,
    headers: [],
    partition: recorded.partitions[client]?.[at] ?? -1,
  }))
  const keys = await openGate([records.slice(0, 12)], recorded.partitionCount)
  expect(records.map(it => keys.findKeyPartition(it.key))).toMatchObject(
    records.map(({ partition }) => ({ partition, partitioner, isProven: true })),
  )
})

it.each([
  ['no records', [], 'too few'],
  ['five keys, however often they repeat', [sample(5, by('crc32')), sample(5, by('crc32'))], 'too few'],
  [
    'keys that fit two partitioners',
    [sample(60, by('fnv1a')).filter((it, id) => it.partition === by('fnv1a-reference')(id))],
    'too few',
  ],
  ['an unreadable topic', 'unreadable', 'could not be read'],
  ['two partitioners', [sample(60, id => by(id < 30 ? 'crc32' : 'murmur2')(id))], 'several partitioners'],
  ['a custom partitioner', [sample(60, id => id % 6)], 'no single'],
] as const)('proves nothing from %s', async (_, windows, note) => {
  expect((await openGate(windows, 6)).partitioning).toMatchObject({
    isProven: false,
    note: expect.stringContaining(note),
  })
})

it('detects FNV-1a in two partitions, despite stray tombstones and empty keys', async () => {
  const strays = sample(8, id => id % 2).flatMap(it => [
    { ...it, value: null, partition: 0 },
    { ...it, key: Buffer.alloc(0) },
  ])
  const records = recorded.keysHex
    .map(hex => Buffer.from(hex, 'hex'))
    .map(key => ({ key, value, headers: [], partition: partitionKey('fnv1a', key, 2) }))
  expect((await openGate([records, strays], 2)).partitioning.partitioner).toBe('fnv1a')
})

it.each([
  ['a few keys', sample(5, by('crc32'))],
  ['the keys from before partitions were added', sample(60, by('crc32', 3))],
])('follows a partitioner that %s only suggest', async (_, records) => {
  expect((await openGate([records], 6)).findKeyPartition(toKey(99))).toMatchObject({ partitioner: 'crc32', isProven: false })
})

const besideJava = (id: number) => (by('murmur2')(id) + 1) % 6

it.each([
  ['a healthy tombstone', by('crc32'), { value: null }, undefined],
  ['a new key with a custom partitioner', besideJava, { key: toKey(99) }, undefined],
  ['a tombstone in the partition of its key', besideJava, { value: null, partition: besideJava(1) }, undefined],
  ['a tombstone elsewhere', besideJava, { value: null }, 'does not delete'],
  ['a tombstone for a key that was not sampled', besideJava, { key: toKey(99), value: null }, 'may be in another'],
  ['a key that moves', besideJava, {}, `has records in partition ${besideJava(1)}`],
  ['other whitespace', by('murmur2'), { key: Buffer.from('{"id":1}') }, 'only in whitespace'],
])('checks %s', async (_, choose, change, warning) => {
  const gate = await openGate([sample(40, choose)], 6, choose === besideJava ? 'murmur2' : 'auto')
  const record = await gate.admitOrThrow({ key: toKey(1), value, headers: [], ...change })
  expect(gate.findKeyWarning(record, { isPartitionNamed: 'partition' in change })).toEqual(
    warning && expect.stringContaining(warning),
  )
})

it('proves a partitioner despite a stray record, but not from a few keys', async () => {
  const stray = sample(9, by('murmur2'))
    .filter((it, id) => it.partition !== by('crc32')(id))
    .slice(0, 1)
  expect((await openGate([sample(40, by('crc32')), stray], 6)).partitioning).toMatchObject({
    partitioner: 'crc32',
    isProven: true,
    note: expect.stringContaining('All but 1 of the 40 keys'),
  })
  expect((await openGate([sample(6, by('crc32')), stray], 6)).partitioning.partitioner).toBe('murmur2')
})

it('follows a sampled key only with auto, and only if it is in one partition', async () => {
  const windows = [sample(40, besideJava), sample(1, by('murmur2'))]
  const gate = await openGate(windows, 6)
  expect(gate.findKeyPartition(toKey(1))).toMatchObject({ partition: besideJava(1), note: expect.stringContaining('was found') })
  expect((await openGate(windows, 6, 'murmur2')).findKeyPartition(toKey(1))?.partition).toBe(by('murmur2')(1))
  expect(gate.findKeyPartition(toKey(0))?.partition).toBe(by('murmur2')(0))
})
