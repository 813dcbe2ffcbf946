// Masking replaces private values with pseudonyms. This file keeps masked keys in their partitions: if the key "C-17" hashes to
// partition 2 of 6, candidates for its pseudonym are generated until one hashes to partition 2 too, which takes 6 tries on average.
//
// The same test also applies to values that are not keys. Suppose that "C-17" is a key in `customers`, and a `customerId` in the values of
// `orders`. It needs the same pseudonym in both, or joins would break. Fields that share their pseudonyms like this form a "domain".
// So the pseudonym of every `customerId` is also chosen as if it were a key of `customers`.
import { isVerbatimInJson } from './ascii.ts'
import type { CreatePartitionFilter, LeafType, PartitionFilter, PartitionFilters } from './pseudonyms/domain.ts'
import { dashedUuidPattern } from './pseudonyms/same-shape.ts'
import {
  fitsMostKeys,
  fitsPartitioner,
  type HashedKey,
  type PartitionerName,
  partitionKey,
} from '../../broker-core/kafka/records/key-partitioners.ts'

/** How the keys of a topic are serialized, if they differ only in one masked field. */
export interface KeySerializer {
  /** The type of the masked field: `text`, `number`, a unit of time, or `hex` for bytes that are written in hexadecimal. */
  readonly type: LeafType
  /** Returns the key that has this text in the masked field. */
  readonly serialize: (text: string) => Uint8Array
}

export interface KeyedTopic {
  /** The names of the domains of its keys. */
  readonly domains: readonly string[]
  /** Undefined if its keys differ in more than one masked field. */
  readonly serializer: KeySerializer | undefined
  readonly hashes: readonly PartitionerName[]
  readonly partitionCount: number
}

/** The partitioners that masking considers even without proof. Releases up to 0.4.0 knew no others. */
export const commonPartitioners: readonly PartitionerName[] = ['murmur2', 'crc32']

/** Masking needs a choice even if the keys prove no partitioner. Changing this choice would change pseudonyms. */
export function assumePartitioners(keys: readonly HashedKey[], partitionCount: number): readonly PartitionerName[] {
  const fitsAllKeys = (names: readonly PartitionerName[]) =>
    keys.every(key => names.some(name => fitsPartitioner(key, name, partitionCount)))
  const choices = [...commonPartitioners.map(name => [name]), commonPartitioners]
  return choices.find(fitsAllKeys) ?? [fitsMostKeys(keys, 'crc32', partitionCount) ? 'crc32' : 'murmur2']
}

/** Returns the key that the serializer makes of an arbitrary text. Serializers that make the same key are considered equal. */
export const identifySerializer = ({ serialize }: KeySerializer): string => Buffer.from(serialize('10')).toString('latin1')

/** Topics whose keys are serialized and hashed alike share a partitioner. */
interface Partitioner {
  readonly serializer: KeySerializer
  readonly hash: PartitionerName
  /**
   * The least common multiple of the topics' partition counts. A key whose hash is the same modulo 12 stays in its partition
   * both in a topic with 4 partitions and in one with 6.
   */
  readonly modulus: number
}

/** For each domain of keys, creates a function that takes an original and returns the test that its pseudonym must pass. */
export function createPartitionFilters(topics: readonly KeyedTopic[]): PartitionFilters {
  const filtersByDomain = new Map<string, CreatePartitionFilter>()
  for (const domain of new Set(topics.flatMap(topic => topic.domains))) {
    const partitioners = listPartitioners(topics.filter(topic => topic.domains.includes(domain)))
    filtersByDomain.set(domain, (text, type) => {
      const applicablePartitioners = partitioners.filter(({ serializer }) => canHold(serializer, text, type))
      return createFilter(text, applicablePartitioners)
    })
  }
  return filtersByDomain
}

/** Topics that would raise the expected number of tries beyond this limit are ignored, so their keys may change partition. */
const expectedTriesMax = 10_000

/**
 * Returns the distinct partitioners of the topics. A pseudonym must satisfy all of them, so their expected tries multiply: two
 * partitioners with the moduli 6 and 4 need 24 tries.
 */
function listPartitioners(topics: readonly KeyedTopic[]): readonly Partitioner[] {
  let acceptedPartitioners = new Map<string, Partitioner>()
  for (const { serializer, hashes, partitionCount } of topics) {
    if (serializer === undefined || partitionCount === 1) continue
    for (const hash of hashes) {
      const id = `${hash} ${serializer.type} ${identifySerializer(serializer)}`
      const modulus = findLeastCommonMultiple(acceptedPartitioners.get(id)?.modulus ?? 1, partitionCount)
      const partitioner = { serializer: speedUpSerializer(serializer), hash, modulus }
      const extendedPartitioners = new Map(acceptedPartitioners).set(id, partitioner)
      if (computeExpectedTries([...extendedPartitioners.values()]) <= expectedTriesMax)
        acceptedPartitioners = extendedPartitioners
    }
  }
  return [...acceptedPartitioners.values()]
}

const computeExpectedTries = (partitioners: readonly Partitioner[]): number =>
  partitioners.reduce((expectedTries, { modulus }) => expectedTries * modulus, 1)
const findGreatestCommonDivisor = (left: number, right: number): number =>
  right === 0 ? left : findGreatestCommonDivisor(right, left % right)
const findLeastCommonMultiple = (left: number, right: number): number => (left / findGreatestCommonDivisor(left, right)) * right

/** Whether a value could be the masked field of a key with this serializer. */
function canHold(serializer: KeySerializer, text: string, type: LeafType): boolean {
  if (serializer.type === 'text') return true
  if (serializer.type === 'hex') return type === 'hex' || dashedUuidPattern.test(text)
  // The remaining serializers are for numbers and times. Only an integer can be such a key.
  const integerPattern = /^(?:0|-?[1-9]\d*)$/
  return type !== 'hex' && integerPattern.test(text)
}

const computePartition = ({ serializer, hash, modulus }: Partitioner, text: string): number =>
  partitionKey(hash, serializer.serialize(text), modulus)

function createFilter(text: string, partitioners: readonly Partitioner[]): PartitionFilter {
  const partitions = partitioners.map(partitioner => computePartition(partitioner, text))
  return {
    expectedTries: computeExpectedTries(partitioners),
    accepts: candidate =>
      partitioners.every((partitioner, index) => computePartition(partitioner, candidate) === partitions[index]),
  }
}

/** A serialized key whose text, which starts at the byte `textAt`, can be overwritten with another text of the same length. */
interface Template {
  readonly key: Buffer
  readonly textAt: number
}

const templateCharsMax = 100

/**
 * Returns a faster version of the serializer. Most keys contain their text verbatim, as `{"id":"C-17"}` does. Overwriting the text in
 * such a key is ten times as fast as serializing a new one. The result of `serialize` is only valid until its next call.
 */
function speedUpSerializer({ type, serialize }: KeySerializer): KeySerializer {
  const templatesByLength: (Template | 'not verbatim')[] = []
  return {
    type,
    serialize(text) {
      if (type === 'hex' || text.length > templateCharsMax) return serialize(text)
      templatesByLength[text.length] ??= createTemplate(serialize, text.length)
      const template = templatesByLength[text.length] as Template | 'not verbatim'
      if (template === 'not verbatim') return serialize(text)
      return fillTemplate(template, text) ?? serialize(text)
    },
  }
}

/** Locates the text in a key by serializing two different texts. The keys must differ in that position only. */
function createTemplate(serialize: KeySerializer['serialize'], length: number): Template | 'not verbatim' {
  const key = Buffer.from(serialize('1'.repeat(length)))
  const otherKey = Buffer.from(serialize('2'.repeat(length)))
  const textAt = key.findIndex((byte, at) => byte !== otherKey[at])
  if (textAt < 0 || textAt + length > key.length) return 'not verbatim'
  key.fill('2', textAt, textAt + length)
  return key.equals(otherKey) ? { key, textAt } : 'not verbatim'
}

/** Writes the text into the template's key, and returns that. Returns undefined if a character would need escaping. */
function fillTemplate({ key, textAt }: Template, text: string): Buffer | undefined {
  for (let at = 0; at < text.length; at += 1) {
    const code = text.charCodeAt(at)
    if (!isVerbatimInJson(code)) return undefined
    key[textAt + at] = code
  }
  return key
}
