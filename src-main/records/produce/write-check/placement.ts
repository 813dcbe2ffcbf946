// Chooses the partitions of a write, so that each key stays in one partition: the one that the target's producers use for it.
import { groupedBy } from '../../../../broker-core/kafka/base/grouped-by.ts'
import {
  fitsMostKeys,
  fitsPartitioner,
  guessPartitioner,
  type HashedKey,
  hashKey,
  keyPartitioners,
  oddsForProof,
  type PartitionerName,
  partitionKey,
} from '../../../../broker-core/kafka/records/key-partitioners.ts'
import { type PartitionerChoice, partitionerIds, type Placement } from '../../../contract/partitioners.ts'
import { plural } from '../../../shared/text/numbers.ts'
import { provePartitioner } from './prove-partitioner.ts'
import { Rejection } from './rejection.ts'
import { formatPartitioner, type SampledKey, type TopicKeys } from './topic-keys.ts'

/** Where the records of a write come from. */
interface PlacementSource {
  /** A sample from all partitions. */
  readonly records: readonly { readonly key: Uint8Array | null; readonly partition: number | undefined }[]
  /** Without it, the count is inferred from the keys and from `highestPartition`. */
  readonly partitionCount?: number | undefined
  /** Default: that of `records`. */
  readonly highestPartition?: number | undefined
  /** True if the keys get other bytes, and so other hashes. */
  readonly rewritesKeys?: boolean | undefined
}

export interface PlacementRequest {
  /** True keeps the source's partitions, and false partitions by key. Default: whichever is right for the target. */
  readonly keepPartitions?: boolean | undefined
  /** A name partitions by key. Default: `auto`. */
  readonly partitioner?: PartitionerChoice
  readonly source?: PlacementSource | undefined
}

interface PartitionedKeys {
  readonly keys: readonly SampledKey[]
  readonly partitionCount: number
}

type KeyHashing = Pick<Placement, 'partitioner' | 'windowBytes'>

export function choosePlacement(target: PartitionedKeys, { keepPartitions, partitioner, source }: PlacementRequest): Placement {
  if (partitioner !== undefined && partitioner !== 'auto') return { keepsPartitions: keepPartitions === true, partitioner }
  const proven = proveHashing(target)
  if (proven !== undefined) return { keepsPartitions: keepPartitions === true, ...proven }

  const sourceKeys = describeSource(source, target.partitionCount)
  const guess = guessPartitioner(target.keys, target.partitionCount)
  const sourceHashing = sourceKeys.hashing
  const fitsTarget =
    sourceHashing && target.keys.every(it => hashToPartition(sourceHashing, it.key, target.partitionCount) === it.partition)
  const hashing = guess === undefined || fitsTarget ? (sourceHashing ?? { partitioner: 'murmur2' }) : { partitioner: guess }
  const hasOtherHashes = source?.rewritesKeys === true && sourceKeys.hashing !== undefined
  // The source's partitioner also tells where it has the keys that its sample has missed.
  const placesKeysDifferently = fitsTarget === false || areKeysElsewhere(sourceKeys.keys, target.keys)
  const keepsPartitions = keepPartitions ?? (sourceKeys.hasSameCount && !hasOtherHashes && !placesKeysDifferently)
  const isCustomTarget = guess === undefined && matchesNoPartitioner(target)
  const isCustomSource = sourceKeys.isCustom && keepPartitions === undefined && !keepsPartitions && guess === undefined
  const customPartitionerOf = isCustomTarget ? 'target' : isCustomSource && target.partitionCount > 1 ? 'source' : undefined
  const isHashedElsewhere = ({ key, partition }: SampledKey) => hashToPartition(hashing, key, target.partitionCount) !== partition
  const knownKeys = listKeysWithOnePartition(target.keys).filter(it => customPartitionerOf !== undefined || isHashedElsewhere(it))
  return {
    keepsPartitions,
    ...hashing,
    ...(knownKeys.length > 0 && { knownKeys: Object.fromEntries(knownKeys.map(it => [toKeyId(it.hashes), it.partition])) }),
    ...(customPartitionerOf !== undefined && { customPartitionerOf }),
  }
}

export function describePlacement(
  { partitioner, windowBytes, knownKeys, customPartitionerOf }: Placement,
  keys: TopicKeys,
): string {
  if (windowBytes !== undefined) return 'Windowed keys are partitioned as in Kafka Streams.'
  const hashing = `partitioned with ${formatPartitioner(partitioner)}`
  if (knownKeys === undefined) return `Keys are ${hashing}. ${keys.describeEvidence()}`
  const otherKeys = customPartitionerOf === undefined ? `, and other keys are ${hashing}` : ''
  return `A key that was found in the topic stays in its partition${otherKeys}. ${keys.describeEvidence()}`
}

interface PlacedRecord {
  /** Named by the user. */
  readonly partition?: number | undefined
  readonly sourcePartition?: number | undefined
}

/** Returns undefined if any partition is right. `hashesUnknownKeys` overrules the rejection for a custom partitioner. */
export function placeRecord(
  { placement, partitionCount, hashesUnknownKeys }: { placement: Placement; partitionCount: number; hashesUnknownKeys: boolean },
  key: Uint8Array | null,
  { partition, sourcePartition }: PlacedRecord,
): number | undefined | Rejection {
  const fixedPartition = partition ?? (placement.keepsPartitions ? sourcePartition : undefined)
  if (fixedPartition !== undefined) return checkPartition(fixedPartition, partitionCount) ?? fixedPartition
  // The records of one source partition stay together, and so in order.
  if (key === null) return sourcePartition === undefined ? undefined : sourcePartition % partitionCount
  const { customPartitionerOf } = placement
  const knownPartition = findKnownPartition(placement, key)
  if (knownPartition !== undefined) return knownPartition
  if (customPartitionerOf === undefined || hashesUnknownKeys) return hashToPartition(placement, key, partitionCount)
  const reason =
    customPartitionerOf === 'target'
      ? 'the topic’s keys match no known partitioner, so a key could end up in two partitions'
      : 'the source’s keys match no known partitioner, and the topic has other partitions, so a key could end up in two'
  const hint = sourcePartition === undefined ? undefined : 'Keep the source’s partitions, or choose a partitioner.'
  return new Rejection('unknown-partitioner', reason, { part: 'key', hint })
}

export const findKnownPartition = ({ knownKeys }: Placement, key: Uint8Array): number | undefined =>
  knownKeys?.[toKeyId(hashKey(key))]

export function checkPartition(partition: number, partitionCount: number): Rejection | undefined {
  if (partition < partitionCount) return undefined
  const reason = `the topic has only ${plural(partitionCount, 'partition')}`
  return new Rejection('no-such-partition', reason, { problem: `there is no partition ${partition}, because ${reason}` })
}

const hashToPartition = ({ partitioner, windowBytes }: KeyHashing, key: Uint8Array, partitionCount: number): number =>
  partitionKey(partitioner, windowBytes === undefined ? key : key.subarray(0, -windowBytes), partitionCount)

/** Two hashes identify a key without revealing it in a resume file. */
const toKeyId = (hashes: HashedKey['hashes']): string => `${hashes.murmur2.toString(36)}.${hashes.crc32.toString(36)}`

/** Kafka Streams appends a window's start, a start and a sequence number, or a session's end and start. */
const windowSizes = [8, 12, 16]

function proveHashing({ keys, partitionCount }: PartitionedKeys): KeyHashing | undefined {
  const { proven, possible } = provePartitioner(keys, partitionCount)
  if (proven !== undefined) return { partitioner: proven }
  if (possible.length > 0) return undefined
  const windowBytes = windowSizes.find(size => {
    const hashing = { partitioner: 'murmur2', windowBytes: size } as const
    if (!keys.every(({ key, partition }) => key.length > size && hashToPartition(hashing, key, partitionCount) === partition))
      return false
    const innerKeys = new Set(keys.map(({ key }) => keyPartitioners.murmur2.hash(key.subarray(0, -size))))
    return partitionCount ** innerKeys.size >= oddsForProof
  })
  return windowBytes === undefined ? undefined : { partitioner: 'murmur2', windowBytes }
}

/** True if there are enough keys to prove a partitioner, and yet none fits most of them. */
function matchesNoPartitioner({ keys, partitionCount }: PartitionedKeys): boolean {
  // A key that is in several partitions shows that the producers don't partition by key, so there is nothing to preserve.
  const stableKeys = listKeysWithOnePartition(keys)
  if (stableKeys.length < keys.length || partitionCount ** stableKeys.length < oddsForProof) return false
  return !partitionerIds.some(name => fitsMostKeys(keys, name, partitionCount))
}

const groupByKey = (keys: readonly SampledKey[]) => groupedBy(keys, it => toKeyId(it.hashes))

const listKeysWithOnePartition = (keys: readonly SampledKey[]): SampledKey[] =>
  [...groupByKey(keys).values()].flatMap(group => (group.length === 1 ? group : []))

/** Whether the target has one of the source's keys only in partitions in which the source does not. */
function areKeysElsewhere(sourceKeys: readonly SampledKey[], targetKeys: readonly SampledKey[]): boolean {
  if (targetKeys.length === 0) return false
  const inSource = groupByKey(sourceKeys)
  return [...groupByKey(targetKeys)].some(([id, inTarget]) => {
    const sourcePartitions = inSource.get(id)?.map(it => it.partition)
    return sourcePartitions !== undefined && !inTarget.some(it => sourcePartitions.includes(it.partition))
  })
}

interface SourceKeys {
  readonly keys: readonly SampledKey[]
  readonly hasSameCount: boolean
  /** Set if it is proven. */
  readonly hashing: KeyHashing | undefined
  readonly isCustom: boolean
}

function describeSource(source: PlacementSource | undefined, targetCount: number): SourceKeys {
  const distinctKeys = new Map<string, SampledKey>()
  let highestPartition = source?.highestPartition ?? 0
  for (const { key, partition } of source?.records ?? []) {
    if (partition === undefined) continue
    highestPartition = Math.max(highestPartition, partition)
    if (key === null || key.length === 0) continue
    const hashes = hashKey(key)
    distinctKeys.set(`${toKeyId(hashes)} ${partition}`, { key, hashes, partition })
  }
  const keys = [...distinctKeys.values()]
  const partitionCount = source?.partitionCount ?? inferPartitionCount(keys, highestPartition, targetCount)
  const hashing = proveHashing({ keys, partitionCount })
  const isCustom =
    hashing === undefined &&
    matchesNoPartitioner({ keys, partitionCount }) &&
    guessPartitioner(keys, partitionCount) === undefined
  return { keys, hasSameCount: partitionCount === targetCount, hashing, isCustom }
}

/** Fewer keys could fit one of the many partition counts by chance. */
const keysForInferenceMin = 5
const keysForInferenceMax = 200
const countsTriedMax = 256

/** Returns the partition count that a file's keys prove, or else the target's if all of the file's partitions exist there. */
function inferPartitionCount(allKeys: readonly SampledKey[], highestPartition: number, targetCount: number): number {
  const fallback = Math.max(targetCount, highestPartition + 1)
  if (allKeys.length < keysForInferenceMin) return fallback
  const stride = Math.ceil(allKeys.length / keysForInferenceMax)
  const keys = allKeys.filter((_key, index) => index % stride === 0)
  // In descending order, because the keys in partition 0 of 6 also fit 2 and 3 partitions.
  const otherCounts = Array.from({ length: countsTriedMax }, (_, index) => highestPartition + countsTriedMax - index)
  for (const partitionCount of [fallback, ...otherCounts]) {
    if (proveHashing({ keys, partitionCount }) !== undefined) return partitionCount
    const fitsAllKeys = (name: PartitionerName) => keys.every(key => fitsPartitioner(key, name, partitionCount))
    if (partitionerIds.some(fitsAllKeys)) return partitionCount
  }
  return fallback
}
