// Creates the pseudonyms that replace private values, and caches them for each domain. A domain is a group of fields in which equal values
// get equal pseudonyms. A value is passed as text, together with its `LeafType`: `text`, `number`, `hex` (bytes), or a unit of time.
//
// A time is replaced in one of two ways. An event time, such as `createdAt`, is shifted by the same number of days as all other event
// times, which keeps the order of events. Any other time, such as a birthday, gets an unrelated pseudonym.
import { newestRulesVersion } from '../../shared/wording/rules-file.ts'
import { createPseudonym, varyEmailCase } from './create-pseudonym.ts'
import { isDateNear, mayBeTime } from './date-text.ts'
import { deriveShiftDays, findUnitNearTimestamp } from './dates.ts'
import {
  anyPartition,
  emailDomain,
  findValueDomain,
  hexIdDomain,
  isTimeUnit,
  type Domain,
  type CreatePartitionFilter,
  type LeafType,
  type PartitionFilters,
} from './domain.ts'
import { Keyring, type DomainKey } from './keyed.ts'
import { type Ff1Search, isZero } from './pick-candidate.ts'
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

/** With the same secret and partition filters, a value always gets the same pseudonym in its domain, unless it may be an event time. */
export class Pseudonyms {
  readonly shiftDays: number
  readonly keyring: Keyring
  readonly #partitionFilters: PartitionFilters
  readonly #joinsEmailSpellings: boolean
  readonly #domains = new Map<Domain, DomainPseudonyms>()
  /** The domains of record keys have their own budget. Their pseudonyms are expensive, and must not be evicted by cheaper ones. */
  readonly #cachedBytes = { keys: 0, others: 0 }

  /** `version` is that of the rules file format. */
  constructor(secret: string, partitionFilters: PartitionFilters, version: number = newestRulesVersion) {
    this.#joinsEmailSpellings = version >= 4
    this.keyring = new Keyring(secret)
    this.#partitionFilters = partitionFilters
    this.shiftDays = deriveShiftDays(this.keyring.domain('time shift'))
  }

  /** Returns the pseudonym of a value. `timestampMs` is the timestamp of the value's record. */
  get(text: string, declaredType: LeafType, fieldDomain: Domain, timestampMs = noTimestamp): string {
    const dependsOnTimestamp = fieldDomain.eventTimes === 'by value' && declaredType !== 'hex' && mayBeTime(text, declaredType)
    return dependsOnTimestamp
      ? this.#getForPossibleEventTime(text, declaredType, fieldDomain, timestampMs)
      : this.#getCached('caches', text, declaredType, fieldDomain)
  }

  /**
   * In a domain that recognizes event times `by value`, a time counts as one if it is within 30 days of its record's timestamp. So the same
   * text can have two pseudonyms: `2026-03-09` is shifted in a record of March 2026, but not in a record of a year later.
   */
  #getForPossibleEventTime(text: string, declaredType: LeafType, fieldDomain: Domain, timestampMs: number): string {
    // A number near the timestamp gets a unit of time as its type. Each type has its own cache, which keeps its two pseudonyms apart.
    const type = findUnitNearTimestamp(text, timestampMs) ?? declaredType
    const isRecentDate = isDateNear(text, declaredType, timestampMs)
    // A date near the timestamp keeps its type. It is not cached, because its two pseudonyms would share one entry.
    return isRecentDate
      ? this.#create(text, type, fieldDomain, isRecentDate)
      : this.#getCached('timeCaches', text, type, fieldDomain)
  }

  #getCached(cacheName: 'caches' | 'timeCaches', text: string, type: LeafType, fieldDomain: Domain): string {
    if (fieldDomain.rarelyRepeats === true) return this.#create(text, type, fieldDomain)
    const domainPseudonyms = this.forDomain(fieldDomain)
    const cache = getCache(domainPseudonyms[cacheName], type)
    const cachedPseudonym = cache.get(text)
    if (cachedPseudonym !== undefined) return cachedPseudonym

    const pseudonym = this.#create(text, type, fieldDomain)
    // A caller that finds a value in the cache counts it as masked. So a value that masking could not change must not be cached.
    // A zero is the exception, because it stays unchanged on purpose.
    const countsAsMasked = pseudonym !== text || isZero(text)
    if (countsAsMasked) {
      const addedBytes = cache.set(text, pseudonym)
      this.#limitCaches(domainPseudonyms, addedBytes)
    }
    return pseudonym
  }

  /** Lists the searches that `get` would run for this value. */
  listFf1Searches(text: string, type: LeafType, fieldDomain: Domain): Ff1Search[] {
    const searches: Ff1Search[] = []
    const isCached = this.forDomain(fieldDomain).caches[type]?.get(text) !== undefined
    if (!isCached) this.#create(text, type, fieldDomain, false, search => searches.push(search))
    return searches
  }

  #create(
    text: string,
    type: LeafType,
    fieldDomain: Domain,
    isRecentDate = false,
    onFf1Search?: (search: Ff1Search) => void,
  ): string {
    // Email addresses and UUIDs have domains of their own, whatever their field is.
    const domain = findValueDomain(text, type, fieldDomain)
    const { secretKey, createPartitionFilter } = this.forDomain(domain)
    const shiftDays = isEventTime(type, domain, isRecentDate) ? this.shiftDays : 0
    const partitionFilter = createPartitionFilter?.(text, type) ?? anyPartition
    const replaceHexId = this.#replaceHexId
    const original = { text, type, domain, secretKey, partitionFilter, shiftDays, replaceHexId, onFf1Search }
    const baseText = domain === emailDomain && this.#joinsEmailSpellings ? text.toLowerCase() : text
    if (baseText === text) return createPseudonym(original)
    const baseFilter = createPartitionFilter?.(baseText, type) ?? anyPartition
    return varyEmailCase(original, createPseudonym({ ...original, text: baseText, partitionFilter: baseFilter }))
  }

  /** Pseudorandom bytes that depend on the value and its domain. */
  random(text: string, domain: Domain, bytes: number): Buffer {
    return this.forDomain(domain).secretKey.random(text, bytes)
  }

  forDomain(domain: Domain): DomainPseudonyms {
    const existingEntry = this.#domains.get(domain)
    if (existingEntry !== undefined) return existingEntry
    const newEntry = {
      secretKey: this.keyring.domain(domain.name),
      createPartitionFilter: this.#partitionFilters.get(domain.name),
      caches: {},
      timeCaches: {},
    }
    this.#domains.set(domain, newEntry)
    return newEntry
  }

  /** `createPseudonym` calls this for a hexadecimal id, such as a UUID, within a longer text. */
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
  const hasNameOfEventTime = eventTimes === 'by name'
  // A schema's plain date may be a birthday, but its timestamps are taken to be event times.
  const hasTimeOfDay = type !== 'days' && isTimeUnit(type)
  return isRecentDate || hasNameOfEventTime || hasTimeOfDay
}
