// Compaction and ordering treat two records as having the same key only if its bytes and their partition are equal. This file compares
// both with a sample of the topic.
import {
  type HashedKey,
  hashKey,
  keyPartitioners,
  type PartitionerName,
} from '../../../../broker-core/kafka/records/key-partitioners.ts'
import { oncePer } from '../../../base/once.ts'
import type { SpreadSample } from '../../../formats/decoders/topic-format/usual-format-cache.ts'
import { isJson, minifyJson } from '../../../shared/json/json-scanner.ts'
import { plural } from '../../../shared/text/numbers.ts'
import { findMixedPartitioners, provePartitioner } from './prove-partitioner.ts'

interface PlacedRecord {
  readonly key: Uint8Array | null
  readonly value: Uint8Array | null
  readonly partition: number | undefined
}

export interface SampledKey extends HashedKey {
  readonly key: Uint8Array
}

/** What a sample shows about the keys of a topic. */
export class TopicKeys {
  /** Each sampled key, once for each partition in which it was found. */
  readonly sampledKeys: readonly SampledKey[]
  readonly provenPartitioner: PartitionerName | undefined
  /** Whether the topic's producers use several known partitioners. */
  readonly isMixed: boolean
  readonly #isUnreadable: boolean
  readonly #sample: ReturnType<typeof indexSample>
  readonly #evidence: ReturnType<typeof provePartitioner>

  constructor(windows: SpreadSample['windows'] | 'unreadable', partitionCount: number) {
    this.#isUnreadable = windows === 'unreadable'
    this.#sample = indexSample(windows === 'unreadable' ? [] : windows)
    this.sampledKeys = this.#sample.keys
    this.#evidence = provePartitioner(this.sampledKeys, partitionCount)
    this.provenPartitioner = this.#evidence.proven
    this.isMixed = findMixedPartitioners(this.sampledKeys, partitionCount).length > 0
  }

  /** Describes how a record may miss the earlier records of its key. */
  findWarning(
    { key, value, partition }: PlacedRecord,
    { isPartitionNamed, partitioner }: { readonly isPartitionNamed: boolean; readonly partitioner: PartitionerName },
  ): string | undefined {
    if (key === null || key.length === 0 || partition === undefined) return undefined
    const id = toKeyId(key)
    const foundIn = this.#sample.partitionsByKey.get(id) ?? []
    if (foundIn.length === 0 && this.#sample.minifiedKeys.has(minifyKey(id)))
      return 'The key differs from an existing key only in whitespace, which makes it another key.'
    const elsewhere = foundIn.find(it => it !== partition)
    if (value === null && elsewhere !== undefined)
      return `The key has records in partition ${elsewhere}, which a tombstone in partition ${partition} does not delete.`
    if (isPartitionNamed || foundIn.includes(partition)) return undefined
    if (elsewhere !== undefined) return `The key has records in partition ${elsewhere}, but goes to partition ${partition}.`
    const { proven, possible } = this.#evidence
    return value === null && partitioner !== proven && !possible.includes(partitioner)
      ? `The key may be in another partition than its tombstone, because some of the topic’s keys do not match ${formatPartitioner(partitioner)}.`
      : undefined
  }

  describeEvidence(): string {
    const { proven, possible, distinctKeys, strayKeys } = this.#evidence
    if (this.#isUnreadable) return 'The topic’s own partitioner is unknown, because its records could not be read.'
    const exceptions = strayKeys === 0 ? '' : `but ${strayKeys} of the `
    if (proven !== undefined)
      return `All ${exceptions}${plural(distinctKeys, 'key')} sampled from the topic match ${keyPartitioners[proven].title}.`
    if (possible.length > 0) return 'The topic’s own partitioner is unknown, because too few keys were found.'
    if (this.isMixed) return `The ${plural(distinctKeys, 'key')} sampled from the topic show several partitioners.`
    return 'The topic’s keys match no single partitioner: partitions may have been added, or its producers use round-robin or a custom one.'
  }
}

export const formatPartitioner = (name: PartitionerName): string =>
  `${keyPartitioners[name].title} (${keyPartitioners[name].usedBy})`
const toKeyId = (key: Uint8Array): string => Buffer.from(key.buffer, key.byteOffset, key.length).toString('latin1')

/** Removes the whitespace of a JSON key, which may follow a schema id. */
function minifyKey(id: string): string {
  const start = id.search(/[{[]/)
  return start >= 0 && isJson(id.slice(start)) ? id.slice(0, start) + minifyJson(id.slice(start)) : id
}

/** Lists each key once for each partition in which it was found. */
export function indexKeys(records: readonly { readonly key: Uint8Array | null; readonly partition?: number | undefined }[]) {
  const keys: SampledKey[] = []
  const partitionsByKey = new Map<string, number[]>()
  for (const { key, partition } of records) {
    if (key === null || key.length === 0 || partition === undefined) continue
    const id = toKeyId(key)
    const partitions = partitionsByKey.get(id) ?? []
    if (partitions.includes(partition)) continue
    partitionsByKey.set(id, [...partitions, partition])
    keys.push({ key, hashes: hashKey(key), partition })
  }
  return { keys, partitionsByKey }
}

const indexSample = oncePer((windows: SpreadSample['windows']) => {
  // Tombstones are no evidence: they are often sent by hand, with a tool that has another partitioner.
  const index = indexKeys(windows.flat().filter(it => it.value !== null))
  return { ...index, minifiedKeys: new Set([...index.partitionsByKey.keys()].map(minifyKey)) }
})
