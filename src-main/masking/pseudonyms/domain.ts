// Masking replaces a value with a pseudonym, which is derived from the value and a secret. This file defines what else the pseudonym
// depends on: the value's type, its domain, and, for a record key, the partition that it must hash to.
import type { PseudonymKind } from '../../contract/views/masking.ts'
import type { TimeUnit } from './dates.ts'
import { isHexId } from './hex-ids.ts'

/** The type of a single value in a record. `hex` means bytes, written in hexadecimal. A time has its unit as its type. */
export type LeafType = 'text' | 'number' | 'hex' | TimeUnit

export const isTimeUnit = (type: LeafType): type is TimeUnit => type !== 'text' && type !== 'number' && type !== 'hex'

/**
 * A group of fields in which equal values get equal pseudonyms. For example, if the key of `customers` and `value.customerId` of
 * `orders` are in one domain, the two topics can still be joined after masking.
 */
export interface Domain {
  readonly name: string
  readonly kind: PseudonymKind
  /** Whether different values must get different pseudonyms, as ids do. */
  readonly mustBeUnique: boolean
  /** Set if its values hardly ever repeat, so that a cache would only cost time. */
  readonly rarelyRepeats?: boolean
  /** Whether a schema limits one of its fields, so that pseudonyms must not grow. */
  readonly hasSchemaLimits?: boolean
  /** Whether its values are hexadecimal, however short they are. */
  readonly isHex?: boolean
  /** For integers with a known range, such as months. */
  readonly range?: readonly [low: number, high: number] | undefined
  /**
   * Set if the domain's event times are all shifted by the same number of weeks. It says how event times are recognized:
   * - `by schema`: only by a logical type, such as Avro's `timestamp-millis`. A logical type also counts in the other two cases.
   * - `by name`: the field has a name such as `createdAt`, so every time in it is an event time.
   * - `by value`: a time is an event time if it is near the timestamp of its record.
   */
  readonly eventTimes?: 'by name' | 'by value' | 'by schema' | undefined
}

export const emailDomain: Domain = { name: 'email addresses', kind: 'email', mustBeUnique: true }
export const hexIdDomain: Domain = { name: 'hexadecimal ids', kind: 'id', mustBeUnique: true }

const emailCharsMax = 320
/** Bytes and numbers count as hexadecimal ids only from this length on. Shorter ones, such as the number 12e30, match by chance. */
const nonTextIdCharsMin = 24

const isEmailAddress = (text: string): boolean =>
  text.length <= emailCharsMax && text.includes('@') && /^[^\s@]+@[^\s@]+$/.test(text)

/**
 * Returns the domain of a value, which is usually that of its field. Email addresses, UUIDs and hashes are never equal by chance,
 * so they have domains of their own, which span all fields and all runs.
 */
export function findValueDomain(text: string, type: LeafType, fieldDomain: Domain): Domain {
  if (type === 'text' && isEmailAddress(text)) return emailDomain
  const mayBeId = type === 'text' || text.length >= nonTextIdCharsMin
  return mayBeId && isHexId(text) ? hexIdDomain : fieldDomain
}

/** Possible pseudonyms, called candidates, are generated one after another until this filter accepts one. */
export interface CandidateFilter {
  /** On average, one of this many candidates is accepted: 6 for a key of a topic with 6 partitions, and 1 if any is. */
  readonly expectedTries: number
  accepts(candidate: string): boolean
}

/** Accepts the candidates that hash to the same partitions as their original, which may be a record key. */
export type PartitionFilter = CandidateFilter

export const anyPartition: PartitionFilter = { expectedTries: 1, accepts: () => true }

export type CreatePartitionFilter = (text: string, type: LeafType) => PartitionFilter

/** Has an entry for each domain that record keys belong to, by the name of the domain. */
export type PartitionFilters = ReadonlyMap<string, CreatePartitionFilter>
