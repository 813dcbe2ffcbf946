// Copies a topic into another one, for every combination of their producers' partitioners, their partition counts and their keys.
import { expect, it } from 'vitest'
import { hashKey, type PartitionerName, partitionKey } from '../../../../broker-core/kafka/records/key-partitioners.ts'
import {
  choosePlacement,
  type PlacementRequest,
  placeRecord,
} from '../../../../src-main/records/produce/write-check/placement.ts'
import { Rejection } from '../../../../src-main/records/produce/write-check/rejection.ts'
import { bulk } from '../../../helpers/project/bulk.ts'

/** `streams` is Kafka Streams, which does not hash the window at the end of a key. `mixed` has producers of Java and librdkafka. The others are custom. */
type Partitioner = PartitionerName | 'streams' | 'mixed' | 'round-robin' | 'ranges'

interface Topic {
  readonly partitioner: Partitioner
  readonly partitionCount: number
  readonly ids: readonly number[]
}

interface Copy {
  readonly source: Topic
  /** Its `ids` are those in the sample. Its producers may have used any other key too. */
  readonly target: Topic
  /** A file does not state its partition count. */
  readonly isFromFile: boolean
  /** How many of the source's keys are in its sample. Default: all. */
  readonly sampleSize?: number
}

const range = (from: number, count: number) => Array.from({ length: count }, (_, index) => from + index)
const toKey = (id: number) => Buffer.from(`key-${id}@${String(id * 60_000).padStart(8, '0')}`)
const sampledKeys = range(0, 100).map(id => ({ key: toKey(id), hashes: hashKey(toKey(id)) }))
const isCustom = ({ partitioner }: Topic) => partitioner === 'round-robin' || partitioner === 'ranges'

/** Where the topic's own producers send a key. */
function findPartition({ partitioner, partitionCount }: Topic, id: number): number {
  if (partitioner === 'round-robin') return id % partitionCount
  if (partitioner === 'ranges') return Math.floor(id / 4) % partitionCount
  const { key } = sampledKeys[id]!
  if (partitioner === 'mixed') return partitionKey(id % 2 === 0 ? 'murmur2' : 'crc32', key, partitionCount)
  return partitioner === 'streams'
    ? partitionKey('murmur2', key.subarray(0, -8), partitionCount)
    : partitionKey(partitioner, key, partitionCount)
}

/** Returns the partition of each of the source's keys in the target, or the code of its rejection. */
function runCopy({ source, target, isFromFile, sampleSize }: Copy, request: PlacementRequest = {}) {
  const listRecords = (topic: Topic) => topic.ids.map(id => ({ ...sampledKeys[id]!, partition: findPartition(topic, id) }))
  const records = listRecords(source)
  const { partitionCount } = target
  const placement = choosePlacement(
    { keys: listRecords(target), partitionCount },
    {
      ...request,
      source: { records: records.slice(0, sampleSize), partitionCount: isFromFile ? undefined : source.partitionCount },
    },
  )
  return records.map(({ key, partition }) => {
    const result = placeRecord({ placement, partitionCount, hashesUnknownKeys: false }, key, { sourcePartition: partition })
    return result instanceof Rejection ? result.code : result
  })
}

const sourceIds = range(0, 24)
/** This many keys prove a partitioner, or that there is no known one. */
const manyKeys = 24
const partitioners = bulk<Partitioner[]>(
  ['murmur2', 'crc32', 'streams', 'round-robin', 'ranges'],
  ['murmur2', 'crc32', 'fnv1a', 'fnv1a-reference', 'murmur2-legacy', 'streams', 'round-robin', 'ranges'],
)
const partitionCounts = [
  [3, 3],
  [3, 6],
  [6, 3],
] as const
const targetSamples = [[], [1], [1, 2, 3], [1, 50], sourceIds, range(12, manyKeys), range(50, manyKeys)]

const copies: Copy[] = []
// Inferring the partition count of a file with a custom partitioner is slow.
for (const sourcePartitioner of partitioners)
  for (const targetPartitioner of partitioners)
    for (const [sourceCount, targetCount] of partitionCounts)
      for (const ids of targetSamples)
        for (const isFromFile of bulk(sourcePartitioner === 'crc32' ? [false, true] : [false], [false, true]))
          copies.push({
            source: { partitioner: sourcePartitioner, partitionCount: sourceCount, ids: sourceIds },
            target: { partitioner: targetPartitioner, partitionCount: targetCount, ids },
            isFromFile,
          })

const describeTopic = ({ partitioner, partitionCount, ids }: Topic) =>
  `${partitioner} in ${partitionCount} partitions with ${ids.length} keys from ${ids[0]}`

/** Checks each key of each selected copy, and names the copies in which one is misplaced. */
function findViolations(
  isSelected: (copy: Copy) => boolean,
  isRight: (result: ReturnType<typeof runCopy>[number], id: number, copy: Copy) => boolean,
  request?: PlacementRequest,
): string[] {
  const selected = copies.filter(isSelected)
  expect(selected).not.toEqual([])
  return selected
    .filter(copy => !runCopy(copy, request).every((result, id) => isRight(result, id, copy)))
    .map(it => `${it.isFromFile ? 'a file of ' : ''}${describeTopic(it.source)} → ${describeTopic(it.target)}`)
}

const hasSameCount = ({ source, target }: Copy) => source.partitionCount === target.partitionCount
const hasCommonKeys = ({ target }: Copy) => target.ids.some(id => sourceIds.includes(id))
const isEmptyTarget = ({ target }: Copy) => target.ids.length === 0
const followsTarget = (result: unknown, id: number, { target }: Copy) => result === findPartition(target, id)

it('adds each key that was found in the target to the partition that has it', () => {
  const violations = findViolations(
    hasCommonKeys,
    (result, id, copy) => !copy.target.ids.includes(id) || followsTarget(result, id, copy),
  )
  expect(violations).toEqual([])
})

it('also does so for a key that the source’s sample has missed', () => {
  const source = { partitioner: 'murmur2', partitionCount: 3, ids: range(0, 40) } as const
  const target = { partitioner: 'crc32', partitionCount: 3, ids: range(36, 4) } as const
  const partitions = runCopy({ source, target, isFromFile: false, sampleSize: manyKeys })
  expect(target.ids.map(id => partitions[id])).toEqual(target.ids.map(id => findPartition(target, id)))
})

it('sends every key where the target’s producers would, if many keys show their partitioner', () => {
  expect(findViolations(({ target }) => target.ids.length >= manyKeys && !isCustom(target), followsTarget)).toEqual([])
})

it('keeps the keys of mixed producers in their partitions, and hashes new ones as one of those producers would', () => {
  const violations = copies.filter(({ source, target }) => {
    if (
      source.partitioner === 'streams' ||
      target.partitioner !== 'murmur2' ||
      target.ids.length < manyKeys ||
      target.partitionCount < 6
    )
      return false
    const mixed = { ...target, partitioner: 'mixed' } as const
    const isSourceProven = source.ids.length >= manyKeys && source.partitionCount >= 6
    const known = ['murmur2', 'crc32'] as const
    const ofSource = known.filter(it => isSourceProven && it === source.partitioner)
    const forNewKeys = ofSource.length > 0 ? ofSource : known
    const listAllowed = (id: number) =>
      (mixed.ids.includes(id) ? (['mixed'] as const) : forNewKeys).map(partitioner =>
        findPartition({ ...target, partitioner }, id),
      )
    return !runCopy({ source, target: mixed, isFromFile: false }).every((result, id) =>
      listAllowed(id).includes(result as number),
    )
  })
  expect(violations).toEqual([])
})

const isCustomTarget = ({ target }: Copy) => target.ids.length >= manyKeys && isCustom(target)
const followsTargetOrRejects = (result: unknown, id: number, copy: Copy) =>
  result === 'unknown-partitioner' || followsTarget(result, id, copy)

it('rejects a key rather than guess where the target’s custom partitioner would send it', () => {
  const isSelected = (copy: Copy) => isCustomTarget(copy) && (hasCommonKeys(copy) || !hasSameCount(copy))
  expect(findViolations(isSelected, followsTargetOrRejects)).toEqual([])
})

// If both partitioners are custom, nothing can show that they differ.
it('also rejects it if the partition counts are equal, and the samples have no key in common', () => {
  const isSelected = (copy: Copy) => isCustomTarget(copy) && !hasCommonKeys(copy) && hasSameCount(copy) && !isCustom(copy.source)
  expect(findViolations(isSelected, followsTargetOrRejects)).toEqual([])
})

it('keeps the partitions if the target has as many, and is empty or has the same partitioner', () => {
  const violations = findViolations(
    copy => hasSameCount(copy) && (isEmptyTarget(copy) || copy.source.partitioner === copy.target.partitioner),
    (result, id, { source }) => result === findPartition(source, id),
  )
  expect(violations).toEqual([])
})

it('lets the source’s producers continue in an empty target with another partition count, or rejects their keys', () => {
  const violations = findViolations(
    // Nothing shows the partition count of a file with a custom partitioner.
    copy => isEmptyTarget(copy) && !hasSameCount(copy) && !(copy.isFromFile && isCustom(copy.source)),
    (result, id, { source, target: { partitionCount } }) =>
      result === (isCustom(source) ? 'unknown-partitioner' : findPartition({ ...source, partitionCount }, id)),
  )
  expect(violations).toEqual([])
})

it('keeps every partition that exists in the target, if the user says so', () => {
  const violations = findViolations(
    ({ target }) => target.ids.length === 0 || target.ids === sourceIds,
    (result, id, { source, target }) => {
      const partition = findPartition(source, id)
      return result === (partition < target.partitionCount ? partition : 'no-such-partition')
    },
    { keepPartitions: true },
  )
  expect(violations).toEqual([])
})

it('hashes every key with the partitioner that the user names', () => {
  const violations = findViolations(
    ({ target }) => target.ids.length === 0 || target.ids === sourceIds,
    (result, id, { target }) => result === findPartition({ ...target, partitioner: 'fnv1a' }, id),
    { partitioner: 'fnv1a' },
  )
  expect(violations).toEqual([])
})

it('keeps the records without a key of each source partition together, and so in order', () => {
  for (const partitionCount of range(1, 4))
    for (const sourcePartition of range(0, 6)) {
      const placement = choosePlacement({ keys: [], partitionCount }, { source: { records: [], partitionCount: 6 } })
      const partition = placeRecord({ placement, partitionCount, hashesUnknownKeys: false }, null, { sourcePartition })
      expect(range(0, partitionCount)).toContain(partition)
    }
})
