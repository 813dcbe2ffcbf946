// Creates pseudonyms and caches them for each domain. A domain is a group of fields in which equal values get equal pseudonyms.
// Times are a special case. An event time, such as `createdAt`, is shifted by the same number of days as all other event times.
// Any other time, such as a birthday, gets an unrelated pseudonym. `domain.eventTimes` says how event times are recognized: `by schema`,
// `by name` of the field, or `by value`, which means that they are within 30 days of their record's timestamp. In the last case, the same
// text can be either: `2026-03-09` is an event time in a record of March 2026, but not in a record of a year later.
// A value's `LeafType` is `text`, `number`, `hex` (bytes), or the unit of a time, such as `days` or `millis`.
import { createPseudonym } from './create-pseudonym.ts'
import { isDateNear, mayBeTime } from './date-text.ts'
import { deriveShiftDays, findUnitNearTimestamp } from './dates.ts'
import {
  anyPartition,
  findValueDomain,
  hexIdDomain,
  isTimeUnit,
  type Domain,
  type CreatePartitionFilter,
  type LeafType,
  type PartitionFilters,
} from './domain.ts'
import { Keyring, type DomainKey } from './keyed.ts'
import { isZero } from './pick-candidate.ts'
import { PseudonymCache } from './pseudonym-cache.ts'

/** Caches are cleared when their entries together exceed this size. The memory that they have allocated may be twice as much. */
const cachedBytesMax = 16_777_216

const noTimestamp = -1

type Caches = Partial<Record<LeafType, PseudonymCache>>

export interface DomainPseudonyms {
  /** The domain's cryptographic key, which is derived from the masking secret. */
  readonly secretKey: DomainKey
  /** Set only if record keys belong to the domain. The filter accepts the pseudonyms that hash to the same partitions as their original. */
  readonly createPartitionFilter: CreatePartitionFilter | undefined
  /** Has the values whose pseudonym is the same in every record. For speed, the caller may look values up here without calling `get`. */
  caches: Caches
  /** Has the values that may be event times. Only `get` looks them up, because it must first compare them with the record's timestamp. */
  timeCaches: Caches
}

/** Creates and caches pseudonyms. A pseudonym depends only on the secret, the partition filters, the value and its domain. */
export class Pseudonyms {
  readonly shiftDays: number
  readonly #keyring: Keyring
  readonly #partitionFilters: PartitionFilters
  readonly #domains = new Map<Domain, DomainPseudonyms>()
  /** The domains of record keys have their own budget. Their pseudonyms are expensive, and must not be evicted by cheaper ones. */
  readonly #cachedBytes = { keys: 0, others: 0 }

  constructor(secret: string, partitionFilters: PartitionFilters) {
    this.#keyring = new Keyring(secret)
    this.#partitionFilters = partitionFilters
    this.shiftDays = deriveShiftDays(this.#keyring.domain('time shift'))
  }

  /** Returns the pseudonym of a value. `timestampMs` is the timestamp of the value's record. */
  get(text: string, declaredType: LeafType, fieldDomain: Domain, timestampMs = noTimestamp): string {
    const dependsOnTimestamp = fieldDomain.eventTimes === 'by value' && declaredType !== 'hex' && mayBeTime(text, declaredType)
    if (!dependsOnTimestamp) return this.#getCached('caches', text, declaredType, fieldDomain)
    // A number near the timestamp is treated as if a schema had declared it to be a time.
    const type = findUnitNearTimestamp(text, timestampMs) ?? declaredType
    const isRecentDate = isDateNear(text, declaredType, timestampMs)
    // A recent date is not cached, because the same text gets another pseudonym in a record of another month.
    return isRecentDate
      ? this.#create(text, type, fieldDomain, isRecentDate)
      : this.#getCached('timeCaches', text, type, fieldDomain)
  }

  #getCached(cacheName: 'caches' | 'timeCaches', text: string, type: LeafType, fieldDomain: Domain): string {
    if (fieldDomain.rarelyRepeats === true) return this.#create(text, type, fieldDomain)
    const fieldPseudonyms = this.forDomain(fieldDomain)
    const cache = getCache(fieldPseudonyms[cacheName], type)
    const cachedPseudonym = cache.get(text)
    if (cachedPseudonym !== undefined) return cachedPseudonym

    const pseudonym = this.#create(text, type, fieldDomain)
    // A caller that finds a value in the cache counts it as masked. So a value that masking could not change must not be cached.
    // A zero is the exception, because it stays unchanged on purpose.
    const countsAsMasked = pseudonym !== text || isZero(text)
    if (countsAsMasked) {
      const addedBytes = cache.set(text, pseudonym)
      this.#limitCaches(fieldPseudonyms, addedBytes)
    }
    return pseudonym
  }

  #create(text: string, type: LeafType, fieldDomain: Domain, isRecentDate = false): string {
    // Email addresses and UUIDs have domains of their own, whatever their field is.
    const domain = findValueDomain(text, type, fieldDomain)
    const { secretKey, createPartitionFilter } = this.forDomain(domain)
    const shiftDays = isEventTime(type, domain, isRecentDate) ? this.shiftDays : 0
    const partitionFilter = createPartitionFilter?.(text, type) ?? anyPartition
    return createPseudonym({ text, type, domain, secretKey, partitionFilter, shiftDays, replaceHexId: this.#replaceHexId })
  }

  /** Pseudorandom bytes that depend on the value and its domain. */
  random(text: string, domain: Domain, bytes: number): Buffer {
    return this.forDomain(domain).secretKey.random(text, bytes)
  }

  forDomain(domain: Domain): DomainPseudonyms {
    const existingEntry = this.#domains.get(domain)
    if (existingEntry !== undefined) return existingEntry
    const newEntry = {
      secretKey: this.#keyring.domain(domain.name),
      createPartitionFilter: this.#partitionFilters.get(domain.name),
      caches: {},
      timeCaches: {},
    }
    this.#domains.set(domain, newEntry)
    return newEntry
  }

  readonly #replaceHexId = (id: string): string => this.get(id, 'text', hexIdDomain)

  /** Charges the bytes to the budget of the domain. If that exceeds the budget, all caches that share it are cleared. */
  #limitCaches(grownDomain: DomainPseudonyms, addedBytes: number): void {
    const budget = chooseBudget(grownDomain)
    this.#cachedBytes[budget] += addedBytes
    if (this.#cachedBytes[budget] <= cachedBytesMax) return
    this.#cachedBytes[budget] = 0
    for (const domainPseudonyms of this.#domains.values()) {
      if (chooseBudget(domainPseudonyms) !== budget) continue
      domainPseudonyms.caches = {}
      domainPseudonyms.timeCaches = {}
    }
  }
}

const chooseBudget = ({ createPartitionFilter }: DomainPseudonyms): 'keys' | 'others' =>
  createPartitionFilter === undefined ? 'others' : 'keys'

function getCache(caches: Caches, type: LeafType): PseudonymCache {
  caches[type] ??= new PseudonymCache()
  return caches[type]
}

/**
 * Whether a time is shifted, rather than replaced with an unrelated one. Shifting is the weaker protection: whoever guesses the number of
 * days can restore every shifted time. So it is not used for a date that may be a birthday.
 */
function isEventTime(type: LeafType, { eventTimes }: Domain, isRecentDate: boolean): boolean {
  if (eventTimes === undefined) return false
  // A schema's plain date may be a birthday, but its timestamps are taken to be event times.
  const hasTimeOfDay = type !== 'days' && isTimeUnit(type)
  return isRecentDate || eventTimes === 'by name' || hasTimeOfDay
}
