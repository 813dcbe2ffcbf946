// What decides a pseudonym besides the secret and the value: its type, its domain, and the partition that it must hash to.
import type { PseudonymKind } from '../../../contract/views/masking.ts'
import type { TimeUnit } from './dates.ts'
import { isHexId } from './hex-ids.ts'

/** What a field can hold. `hex` stands for bytes, and a unit for a time. */
export type LeafType = 'text' | 'number' | 'hex' | TimeUnit

export const isTimeUnit = (type: LeafType): type is TimeUnit => type !== 'text' && type !== 'number' && type !== 'hex'

/** The fields in which equal values get equal pseudonyms. */
export interface Domain {
  readonly name: string
  readonly kind: PseudonymKind
  /** Whether different values must get different pseudonyms, as ids do. */
  readonly isDistinct: boolean
  /** Set if its values hardly ever repeat, so that a cache would only cost time. */
  readonly rarelyRepeats?: boolean
  /** Whether a schema limits one of its fields, so that pseudonyms must not grow. */
  readonly isBounded?: boolean
  /** Whether its values are hexadecimal, however short they are. */
  readonly isHex?: boolean
  /** For integers with a known range, such as months. */
  readonly range?: readonly [low: number, high: number] | undefined
  /**
   * Set if its event times are shifted, and says how they are recognized. `by name`: every time in the field is one. `by value`: a time
   * near the record's timestamp is one. `by schema`: only a logical type shows one, which also counts in the other two cases.
   */
  readonly eventTimes?: 'by name' | 'by value' | 'by schema' | undefined
}

export const emailDomain: Domain = { name: 'email addresses', kind: 'email', isDistinct: true }
export const hexIdDomain: Domain = { name: 'hexadecimal ids', kind: 'id', isDistinct: true }

const isEmailAddress = (text: string): boolean => text.length <= 320 && text.includes('@') && /^[^\s@]+@[^\s@]+$/.test(text)

/** Email addresses, UUIDs and hashes are never equal by chance, so they are joined in all fields and all runs. */
export function findValueDomain(text: string, type: LeafType, fieldDomain: Domain): Domain {
  if (type === 'text' && isEmailAddress(text)) return emailDomain
  // Shorter bytes and numbers such as 1.2e30 only look like ids.
  const mayBeId = type === 'text' || text.length >= 24
  return mayBeId && isHexId(text) ? hexIdDomain : fieldDomain
}

/** A value may be a key, so its pseudonym must hash to the same partitions. */
export interface PartitionTarget {
  /** One of this many candidates fits. */
  readonly odds: number
  fits(candidate: string): boolean
}

export const anyPartition: PartitionTarget = { odds: 1, fits: () => true }

export type FindPartitionTarget = (text: string, type: LeafType) => PartitionTarget

/** By name, for the domains that keys belong to. */
export type PartitionTargets = ReadonlyMap<string, FindPartitionTarget>
