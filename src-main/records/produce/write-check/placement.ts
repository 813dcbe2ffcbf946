// Chooses the partitions of a write, so that each key stays in one partition: the one that the target's producers use for it.
import { groupedBy } from '../../../../broker-core/kafka/base/grouped-by.ts'
import {
  detectPartitioner,
  fitsMostKeys,
  guessPartitioner,
  type HashedKey,
  hashKey,
  keyPartitioners,
  oddsForProof,
  partitionKey,
} from '../../../../broker-core/kafka/records/key-partitioners.ts'
import { type PartitionerChoice, partitionerIds, type Placement } from '../../../contract/partitioners.ts'
import { plural } from '../../../shared/text/numbers.ts'
import { findMixedPartitioners, provePartitioner } from './prove-partitioner.ts'
import { Rejection } from './rejection.ts'
import { formatPartitioner, indexKeys, type SampledKey, type TopicKeys } from './topic-keys.ts'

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

type KeyHashing = Pick<Placement, 'partitioner' | 'windowBytes' | 'customPartitionerOf'>

export function choosePlacement(target: PartitionedKeys, request: PlacementRequest): Placement {
  const { keepPartitions, partitioner = 'auto' } = request
  const certain = partitioner === 'auto' ? proveHashing(target) : { partitioner }
  if (certain !== undefined) return { keepsPartitions: keepPartitions === true, ...certain }

  const source = describeSource(request.source, target.partitionCount)
  const keepsPartitions = keepPartitions ?? canKeepPartitions(source, target)
  const isHashedUnasked = keepPartitions === undefined && !keepsPartitions
  // The first rule that applies decides.
  const hashing =
    followSourceIfItFits(source, target) ??
    followLikelyPartitioner(source, target) ??
    stopAtCustomTarget(source, target) ??
    (isHashedUnasked ? stopAtCustomSource(source, target) : undefined) ??
    followSourceOrJava(source)
  return { keepsPartitions, ...hashing, ...pinExistingKeys(hashing, target) }
}

function canKeepPartitions(source: SourceKeys, target: PartitionedKeys): boolean {
  if (source.partitionCount !== target.partitionCount || areKeysElsewhere(source.keys, target.keys)) return false
  // The source's partitioner also tells where it has the keys that its sample has missed.
  return source.hashing === undefined || (!source.rewritesKeys && fitsAllKeys(source.hashing, target))
}

const followSourceIfItFits = ({ hashing }: SourceKeys, target: PartitionedKeys): KeyHashing | undefined =>
  hashing !== undefined && fitsAllKeys(hashing, target) ? hashing : undefined

/** If the target's producers use several partitioners, the source's is preferred to the most common one. */
function followLikelyPartitioner(source: SourceKeys, { keys, partitionCount }: PartitionedKeys): KeyHashing | undefined {
  const mixed = findMixedPartitioners(keys, partitionCount)
  const partitioner = mixed.find(it => it === source.hashing?.partitioner) ?? guessPartitioner(keys, partitionCount) ?? mixed[0]
  return partitioner && { partitioner }
}

const stopAtCustomTarget = (source: SourceKeys, target: PartitionedKeys): KeyHashing | undefined =>
  hasCustomPartitioner(target) ? { ...followSourceOrJava(source), customPartitionerOf: 'target' } : undefined

function stopAtCustomSource(source: SourceKeys, target: PartitionedKeys): KeyHashing | undefined {
  if (target.partitionCount === 1 || source.hashing !== undefined || !hasCustomPartitioner(source)) return undefined
  return { partitioner: 'murmur2', customPartitionerOf: 'source' }
}

const followSourceOrJava = ({ hashing }: SourceKeys): KeyHashing => hashing ?? { partitioner: 'murmur2' }

/** Lists the target's keys that hashing would move or reject, so that they stay in their partitions. */
function pinExistingKeys(hashing: KeyHashing, { keys, partitionCount }: PartitionedKeys): Pick<Placement, 'knownKeys'> {
  const isMoved = ({ key, partition }: SampledKey) => hashToPartition(hashing, key, partitionCount) !== partition
  const pinned = listKeysWithOnePartition(keys).filter(it => hashing.customPartitionerOf !== undefined || isMoved(it))
  return pinned.length === 0 ? {} : { knownKeys: Object.fromEntries(pinned.map(it => [toKeyId(it.hashes), it.partition])) }
}

export function describePlacement(placement: Placement, keys: TopicKeys): string {
  if (placement.windowBytes !== undefined) return 'Windowed keys are partitioned as in Kafka Streams.'
  const hashing = `partitioned with ${formatPartitioner(placement.partitioner)}`
  if (placement.knownKeys === undefined) return `Keys are ${hashing}. ${keys.describeEvidence()}`
  const otherKeys = placement.customPartitionerOf === undefined ? `, and other keys are ${hashing}` : ''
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
  const finding = `the ${customPartitionerOf === 'target' ? 'topic' : 'source'}’s keys match no known partitioner`
  const reason = `${finding}, so a key could end up in two partitions`
  const cause = 'Its producers may use a custom partitioner, or round-robin, as kafka-go does by default'
  return new Rejection('unknown-partitioner', reason, { part: 'key', problem: `${reason}. ${cause}` })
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

const fitsAllKeys = (hashing: KeyHashing, { keys, partitionCount }: PartitionedKeys): boolean =>
  keys.every(({ key, partition }) => hashToPartition(hashing, key, partitionCount) === partition)

/** Two hashes identify a key without revealing it in a resume file. */
const toKeyId = (hashes: HashedKey['hashes']): string => `${hashes.murmur2.toString(36)}.${hashes.crc32.toString(36)}`

/** Kafka Streams appends a window's start, a start and a sequence number, or a session's end and start. */
const windowSizes = [8, 12, 16]

function proveHashing({ keys, partitionCount }: PartitionedKeys): KeyHashing | undefined {
  const { proven, possible } = provePartitioner(keys, partitionCount)
  if (proven !== undefined) return { partitioner: proven }
  if (possible.length > 0) return undefined
  const windowBytes = windowSizes.find(size => {
    if (keys.some(({ key }) => key.length <= size)) return false
    if (!fitsAllKeys({ partitioner: 'murmur2', windowBytes: size }, { keys, partitionCount })) return false
    const innerKeys = new Set(keys.map(({ key }) => keyPartitioners.murmur2.hash(key.subarray(0, -size))))
    return partitionCount ** innerKeys.size >= oddsForProof
  })
  return windowBytes === undefined ? undefined : { partitioner: 'murmur2', windowBytes }
}

/** True if there are enough keys to prove a partitioner, and yet no known ones explain them. */
function hasCustomPartitioner({ keys, partitionCount }: PartitionedKeys): boolean {
  // A key that is in several partitions shows that the producers don't partition by key, so there is nothing to preserve.
  const stableKeys = listKeysWithOnePartition(keys)
  if (stableKeys.length < keys.length || partitionCount ** stableKeys.length < oddsForProof) return false
  if (partitionerIds.some(name => fitsMostKeys(keys, name, partitionCount))) return false
  return guessPartitioner(keys, partitionCount) === undefined && findMixedPartitioners(keys, partitionCount).length === 0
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

interface SourceKeys extends PartitionedKeys {
  /** Set if it is proven. */
  readonly hashing: KeyHashing | undefined
  readonly rewritesKeys: boolean
}

function describeSource(source: PlacementSource | undefined, targetCount: number): SourceKeys {
  const records = source?.records ?? []
  const { keys } = indexKeys(records)
  const highestPartition = records.reduce((highest, it) => Math.max(highest, it.partition ?? 0), source?.highestPartition ?? 0)
  const partitionCount = source?.partitionCount ?? inferPartitionCount(keys, highestPartition, targetCount)
  return { keys, partitionCount, hashing: proveHashing({ keys, partitionCount }), rewritesKeys: source?.rewritesKeys === true }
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
    if (detectPartitioner(keys, partitionCount).possible.length > 0) return partitionCount
  }
  return fallback
}
