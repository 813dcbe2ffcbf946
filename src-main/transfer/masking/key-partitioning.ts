// Keeps masked keys in their partitions. For example, if the key "C-17" hashes to partition 2 of 6, candidates for its
// pseudonym are generated until one hashes to partition 2 too, which takes 6 tries on average.
// A domain is a set of fields in which equal values get equal pseudonyms, such as a key and the `customerId` of another topic.
// A pseudonym must not depend on the field in which its value is found, or joins would break. So every value in the domain of a
// key is treated as if it were a key of each topic with that domain.
import { crc32, murmur2 } from '../../../broker-core/kafka/base/bytes/hashes.ts'
import { isVerbatimInJson } from './ascii.ts'
import type { FindPartitionTarget, LeafType, PartitionTarget, PartitionTargets } from './pseudonyms/domain.ts'
import { dashedUuidPattern } from './pseudonyms/same-shape.ts'

/** As in Kafka's `Utils.toPositive`. */
const withoutSignBit = 0x7fffffff

/** The hashes of the default partitioners: murmur2 in Java's clients, and CRC-32 in librdkafka. */
export const keyHashes = {
  murmur2: (key: Uint8Array): number => murmur2(key) & withoutSignBit,
  crc32: (key: Uint8Array): number => crc32(key),
} as const
export type KeyHash = keyof typeof keyHashes

/** How the keys of a topic are serialized, if they differ only in one masked field. */
export interface KeyForm {
  readonly type: LeafType
  /** Returns the key that has this text in the masked field. */
  readonly serialize: (text: string) => Uint8Array
}

export interface KeyedTopic {
  /** The names of the domains of its keys. */
  readonly domains: readonly string[]
  /** Undefined if its keys differ in more than one masked field. */
  readonly form: KeyForm | undefined
  readonly hashes: readonly KeyHash[]
  readonly partitionCount: number
}

const crc32ShareMin = 0.75

/**
 * Returns the hashes that sent these keys to their partitions. If no choice fits all keys, it is CRC-32 if that fits most of
 * them, and otherwise Java's murmur2.
 */
export function detectKeyHashes(
  keys: readonly { key: Uint8Array; partition: number }[],
  partitionCount: number,
): readonly KeyHash[] {
  const countMatchingKeys = (hashes: readonly KeyHash[]) =>
    keys.filter(({ key, partition }) => hashes.some(hash => keyHashes[hash](key) % partitionCount === partition)).length
  const choices: readonly (readonly KeyHash[])[] = [['murmur2'], ['crc32'], ['murmur2', 'crc32']]
  const exactHashes = choices.find(hashes => countMatchingKeys(hashes) === keys.length)
  if (exactHashes !== undefined) return exactHashes
  return countMatchingKeys(['crc32']) > keys.length * crc32ShareMin ? ['crc32'] : ['murmur2']
}

/** Serializes an arbitrary sample value, which gives the same result for forms that serialize keys alike. */
export const identifyForm = ({ serialize }: KeyForm): string => Buffer.from(serialize('10')).toString('latin1')

/** Topics whose keys are serialized and hashed alike share a partitioner. */
interface Partitioner {
  readonly form: KeyForm
  readonly hash: KeyHash
  /**
   * The least common multiple of the topics' partition counts. A key whose hash is the same modulo 12 stays in its partition
   * both in a topic with 4 partitions and in one with 6.
   */
  readonly modulus: number
}

export function createPartitionTargets(topics: readonly KeyedTopic[]): PartitionTargets {
  const targets = new Map<string, FindPartitionTarget>()
  for (const domain of new Set(topics.flatMap(topic => topic.domains))) {
    const partitioners = listPartitioners(topics.filter(topic => topic.domains.includes(domain)))
    targets.set(domain, (text, type) => {
      const applicablePartitioners = partitioners.filter(({ form }) => canHold(form, text, type))
      return createTarget(text, applicablePartitioners)
    })
  }
  return targets
}

/** Topics that would raise the expected number of tries beyond this limit are ignored, so their keys may change partition. */
const expectedTriesMax = 10_000

function listPartitioners(topics: readonly KeyedTopic[]): readonly Partitioner[] {
  let acceptedPartitioners = new Map<string, Partitioner>()
  for (const { form, hashes, partitionCount } of topics) {
    if (form === undefined || partitionCount === 1) continue
    for (const hash of hashes) {
      const id = `${hash} ${form.type} ${identifyForm(form)}`
      const modulus = findLeastCommonMultiple(acceptedPartitioners.get(id)?.modulus ?? 1, partitionCount)
      const extendedPartitioners = new Map(acceptedPartitioners).set(id, { form: withTemplates(form), hash, modulus })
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

/** Whether a value could be the masked field of a key with this form. */
function canHold(form: KeyForm, text: string, type: LeafType): boolean {
  if (form.type === 'text') return true
  if (form.type === 'hex') return type === 'hex' || dashedUuidPattern.test(text)
  const integerPattern = /^(?:0|-?[1-9]\d*)$/
  return type !== 'hex' && integerPattern.test(text)
}

const computePartition = ({ form, hash, modulus }: Partitioner, text: string): number =>
  keyHashes[hash](form.serialize(text)) % modulus

function createTarget(text: string, partitioners: readonly Partitioner[]): PartitionTarget {
  const partitions = partitioners.map(partitioner => computePartition(partitioner, text))
  return {
    expectedTries: computeExpectedTries(partitioners),
    accepts: candidate =>
      partitioners.every((partitioner, index) => computePartition(partitioner, candidate) === partitions[index]),
  }
}

/** A serialized key, into which any text of one length can be written at `textAt`. */
interface Template {
  readonly key: Buffer
  readonly textAt: number
}

const templateCharsMax = 100

/**
 * Returns a faster version of the form. Most keys contain their text verbatim, as `{"id":"C-17"}` does. Overwriting the text in
 * such a key is ten times as fast as serializing a new one. The result of `serialize` is only valid until its next call.
 */
function withTemplates({ type, serialize }: KeyForm): KeyForm {
  /** By the length of the text. Null if such keys have no template. */
  const templates: (Template | null)[] = []
  return {
    type,
    serialize(text) {
      const { length } = text
      if (type === 'hex' || length > templateCharsMax) return serialize(text)
      let template = templates[length]
      if (template === undefined) {
        template = createTemplate(serialize, length)
        templates[length] = template
      }
      if (template === null) return serialize(text)
      for (let at = 0; at < length; at += 1) {
        const code = text.charCodeAt(at)
        if (!isVerbatimInJson(code)) return serialize(text)
        template.key[template.textAt + at] = code
      }
      return template.key
    },
  }
}

/** Locates the text by comparing the keys of two different texts. Returns null if they differ anywhere else too. */
function createTemplate(serialize: KeyForm['serialize'], length: number): Template | null {
  const key = Buffer.from(serialize('1'.repeat(length)))
  const otherKey = Buffer.from(serialize('2'.repeat(length)))
  const textAt = key.findIndex((byte, at) => byte !== otherKey[at])
  if (textAt < 0 || textAt + length > key.length) return null
  key.fill('2', textAt, textAt + length)
  return key.equals(otherKey) ? { key, textAt } : null
}
