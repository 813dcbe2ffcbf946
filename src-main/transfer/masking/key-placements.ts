import { crc32, murmur2 } from '../../../broker-core/kafka/base/bytes/hashes.ts'
import { uuidPattern } from './pseudonyms/same-shape.ts'
import type { LeafType, Placement, Placements } from './pseudonyms/pseudonyms.ts'

/**
 * A pseudonym must not depend on where its value is found, or joins would break. So every value in the domain of a key is treated as
 * if it were a key of each such topic: it gets a pseudonym that hashes to the same partitions.
 */

/** Of Java's clients, and of librdkafka. */
export const keyHashes = {
  murmur2: (key: Uint8Array) => murmur2(key) & 0x7fffffff,
  crc32: (key: Uint8Array) => crc32(key),
} as const
export type KeyHash = keyof typeof keyHashes

/** How the keys of a topic are made of their one masked field. */
export interface KeyForm {
  readonly type: LeafType
  /** The key that has this text in that field. */
  readonly keyOf: (text: string) => Uint8Array
}

export interface KeyedTopic {
  /** The names of the domains of its keys. */
  readonly domains: readonly string[]
  /** Undefined if its keys differ in more than one masked field. */
  readonly form: KeyForm | undefined
  readonly hashes: readonly KeyHash[]
  readonly partitionCount: number
}

/** The hashes that sent these keys to their partitions. If none did, later records are taken to come from Java. */
export function hashesOf(keys: readonly { key: Uint8Array; partition: number }[], partitionCount: number): readonly KeyHash[] {
  const explained = (hashes: readonly KeyHash[]) =>
    keys.filter(({ key, partition }) => hashes.some(hash => keyHashes[hash](key) % partitionCount === partition)).length
  const choices: readonly (readonly KeyHash[])[] = [['murmur2'], ['crc32'], ['murmur2', 'crc32']]
  return (
    choices.find(it => explained(it) === keys.length) ?? (explained(['crc32']) > keys.length * 0.75 ? ['crc32'] : ['murmur2'])
  )
}

/** Topics whose keys are written and hashed alike share one, with the least common multiple of their numbers of partitions. */
interface Constraint {
  readonly form: KeyForm
  readonly hash: KeyHash
  readonly modulus: number
}

/** Each value needs about this many candidates. Topics that would raise it further are not considered, and their keys stray. */
const oddsMax = 10_000

export function placementsOf(topics: readonly KeyedTopic[]): Placements {
  const domains = new Set(topics.flatMap(topic => topic.domains))
  return new Map(
    [...domains].map(domain => {
      const constraints = constraintsOf(topics.filter(topic => topic.domains.includes(domain)))
      return [
        domain,
        (text, type) =>
          placementOf(
            text,
            constraints.filter(({ form }) => canHold(form, text, type)),
          ),
      ]
    }),
  )
}

function constraintsOf(topics: readonly KeyedTopic[]): readonly Constraint[] {
  let known = new Map<string, Constraint>()
  for (const { form, hashes, partitionCount } of topics) {
    if (form === undefined || partitionCount === 1) continue
    for (const hash of hashes) {
      const name = `${hash} ${form.type} ${formName(form)}`
      const modulus = commonMultiple(known.get(name)?.modulus ?? 1, partitionCount)
      const more = new Map(known).set(name, { form: withTemplates(form), hash, modulus })
      if (oddsOf([...more.values()]) <= oddsMax) known = more
    }
  }
  return [...known.values()]
}

/** Equal for forms that make the same keys. */
export const formName = ({ keyOf }: KeyForm): string => Buffer.from(keyOf('10')).toString('latin1')

const oddsOf = (constraints: readonly Constraint[]): number => constraints.reduce((odds, { modulus }) => odds * modulus, 1)
const commonDivisor = (left: number, right: number): number => (right === 0 ? left : commonDivisor(right, left % right))
const commonMultiple = (left: number, right: number): number => (left / commonDivisor(left, right)) * right

function canHold(form: KeyForm, text: string, type: LeafType): boolean {
  if (form.type === 'hex') return type === 'hex' || uuidPattern.test(text)
  return form.type === 'text' || (type !== 'hex' && /^(?:0|-?[1-9]\d*)$/.test(text))
}

const partitionOf = ({ form, hash, modulus }: Constraint, text: string): number => keyHashes[hash](form.keyOf(text)) % modulus

function placementOf(text: string, constraints: readonly Constraint[]): Placement {
  const partitions = constraints.map(it => partitionOf(it, text))
  return {
    odds: oddsOf(constraints),
    fits: candidate => constraints.every((it, at) => partitionOf(it, candidate) === partitions[at]),
  }
}

const templateCharsMax = 100

/** Most keys hold their text as it is. The key of one text then serves for all of the same length, which is ten times as fast. */
function withTemplates({ type, keyOf }: KeyForm): KeyForm {
  const templates: (Template | null)[] = []
  return {
    type,
    keyOf(text) {
      const { length } = text
      if (type === 'hex' || length > templateCharsMax) return keyOf(text)
      const template = templates[length] === undefined ? (templates[length] = templateOf(keyOf, length)) : templates[length]
      if (template === null) return keyOf(text)
      for (let at = 0; at < length; at += 1) {
        const code = text.charCodeAt(at)
        // These are escaped, or take several bytes.
        if (code < 0x20 || code > 0x7e || code === 0x22 || code === 0x5c) return keyOf(text)
        template.key[template.from + at] = code
      }
      return template.key
    },
  }
}

interface Template {
  readonly key: Buffer
  readonly from: number
}

function templateOf(keyOf: KeyForm['keyOf'], length: number): Template | null {
  const key = Buffer.from(keyOf('1'.repeat(length)))
  const other = Buffer.from(keyOf('2'.repeat(length)))
  const from = key.findIndex((byte, at) => byte !== other[at])
  if (from < 0 || from + length > key.length) return null
  return key.fill('2', from, from + length).equals(other) ? { key, from } : null
}
