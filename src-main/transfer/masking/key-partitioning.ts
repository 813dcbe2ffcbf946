// Keeps masked keys in their partitions. A pseudonym must not depend on where its value is found, or joins would break. So every value
// in the domain of a key is treated as if it were a key of each such topic: it gets a pseudonym that hashes to the same partitions.
import { crc32, murmur2 } from '../../../broker-core/kafka/base/bytes/hashes.ts'
import { isVerbatimInJson } from './ascii.ts'
import type { FindPartitionTarget, LeafType, PartitionTarget, PartitionTargets } from './pseudonyms/domain.ts'
import { dashedUuidPattern } from './pseudonyms/same-shape.ts'

/** The hashes of the default partitioners: murmur2 in Java's clients, and CRC-32 in librdkafka. */
export const keyHashes = {
  murmur2: (key: Uint8Array): number => murmur2(key) & 0x7fffffff,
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

/** Returns the hashes that sent these keys to their partitions. If none did, later records are assumed to come from Java. */
export function detectKeyHashes(
  keys: readonly { key: Uint8Array; partition: number }[],
  partitionCount: number,
): readonly KeyHash[] {
  const countExplained = (hashes: readonly KeyHash[]) =>
    keys.filter(({ key, partition }) => hashes.some(hash => keyHashes[hash](key) % partitionCount === partition)).length
  const choices: readonly (readonly KeyHash[])[] = [['murmur2'], ['crc32'], ['murmur2', 'crc32']]
  const explainingAll = choices.find(hashes => countExplained(hashes) === keys.length)
  if (explainingAll !== undefined) return explainingAll
  return countExplained(['crc32']) > keys.length * 0.75 ? ['crc32'] : ['murmur2']
}

/** Returns a text that is equal for forms that serialize keys alike. */
export const identifyForm = ({ serialize }: KeyForm): string => Buffer.from(serialize('10')).toString('latin1')

/** Topics whose keys are serialized and hashed alike share a partitioner. */
interface Partitioner {
  readonly form: KeyForm
  readonly hash: KeyHash
  /** The least common multiple of the topics' partition counts. */
  readonly modulus: number
}

export function createPartitionTargets(topics: readonly KeyedTopic[]): PartitionTargets {
  const targets = new Map<string, FindPartitionTarget>()
  for (const domain of new Set(topics.flatMap(topic => topic.domains))) {
    const partitioners = listPartitioners(topics.filter(topic => topic.domains.includes(domain)))
    targets.set(domain, (text, type) => {
      const applicable = partitioners.filter(({ form }) => canHold(form, text, type))
      return createTarget(text, applicable)
    })
  }
  return targets
}

/**
 * The odds are the average number of candidates to try until a pseudonym hashes to the right partitions. Topics that would raise them
 * beyond this limit are ignored, so their keys may change partition.
 */
const oddsMax = 10_000

function listPartitioners(topics: readonly KeyedTopic[]): readonly Partitioner[] {
  let accepted = new Map<string, Partitioner>()
  for (const { form, hashes, partitionCount } of topics) {
    if (form === undefined || partitionCount === 1) continue
    for (const hash of hashes) {
      const id = `${hash} ${form.type} ${identifyForm(form)}`
      const modulus = findCommonMultiple(accepted.get(id)?.modulus ?? 1, partitionCount)
      const extended = new Map(accepted).set(id, { form: withTemplates(form), hash, modulus })
      if (computeOdds([...extended.values()]) <= oddsMax) accepted = extended
    }
  }
  return [...accepted.values()]
}

const computeOdds = (partitioners: readonly Partitioner[]): number =>
  partitioners.reduce((odds, { modulus }) => odds * modulus, 1)
const findCommonDivisor = (left: number, right: number): number => (right === 0 ? left : findCommonDivisor(right, left % right))
const findCommonMultiple = (left: number, right: number): number => (left / findCommonDivisor(left, right)) * right

/** Whether a value could be the masked field of a key with this form. */
function canHold(form: KeyForm, text: string, type: LeafType): boolean {
  if (form.type === 'text') return true
  if (form.type === 'hex') return type === 'hex' || dashedUuidPattern.test(text)
  return type !== 'hex' && /^(?:0|-?[1-9]\d*)$/.test(text)
}

const computePartition = ({ form, hash, modulus }: Partitioner, text: string): number =>
  keyHashes[hash](form.serialize(text)) % modulus

function createTarget(text: string, partitioners: readonly Partitioner[]): PartitionTarget {
  const partitions = partitioners.map(partitioner => computePartition(partitioner, text))
  return {
    odds: computeOdds(partitioners),
    fits: candidate => partitioners.every((partitioner, index) => computePartition(partitioner, candidate) === partitions[index]),
  }
}

/** A serialized key, into which any text of one length can be written at `textAt`. */
interface Template {
  readonly key: Buffer
  readonly textAt: number
}

const templateCharsMax = 100

/** Most keys contain their text verbatim. Overwriting the text in such a key is ten times as fast as serializing a new one. */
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
  const other = Buffer.from(serialize('2'.repeat(length)))
  const textAt = key.findIndex((byte, at) => byte !== other[at])
  if (textAt < 0 || textAt + length > key.length) return null
  key.fill('2', textAt, textAt + length)
  return key.equals(other) ? { key, textAt } : null
}
