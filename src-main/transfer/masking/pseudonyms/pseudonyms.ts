// Creates pseudonyms and caches them for each domain. A domain is a group of fields in which equal values get equal pseudonyms.
// Times are a special case. An event time, such as `createdAt`, is shifted by the same number of days as all other event times.
// Any other time, such as a birthday, gets an unrelated pseudonym. If a domain recognizes its event times `by value`, the same
// text can be either: `2026-03-09` is an event time in a record of March 2026, but not in a record of a year later.
import { createPseudonym, isZero } from './create-pseudonym.ts'
import { isDateNear, mayBeTime } from './date-text.ts'
import { deriveShiftDays, findUnitNear } from './dates.ts'
import {
  anyPartition,
  findValueDomain,
  hexIdDomain,
  isTimeUnit,
  type Domain,
  type FindPartitionTarget,
  type LeafType,
  type PartitionTargets,
} from './domain.ts'
import { Keyring, type DomainKey } from './keyed.ts'
import { PseudonymCache } from './pseudonym-cache.ts'

/** Caches are cleared when together they exceed this size. Their buffers may be twice as large. */
const cachedBytesMax = 16_777_216

const noTimestamp = -1

type Caches = Partial<Record<LeafType, PseudonymCache>>

export interface DomainPseudonyms {
  /** The domain's cryptographic key, which is derived from the masking secret. */
  readonly secretKey: DomainKey
  /** Finds the partitions that a pseudonym must hash to. It is set only if record keys belong to the domain. */
  readonly findTarget: FindPartitionTarget | undefined
  /** For the values whose pseudonym is the same in every record. */
  caches: Caches
  /** For the values that would be event times in a record with another timestamp. */
  timeCaches: Caches
}

/** Creates and caches pseudonyms. A pseudonym depends only on the secret, the partition targets, the value and its domain. */
export class Pseudonyms {
  readonly shiftDays: number
  readonly #keyring: Keyring
  readonly #targets: PartitionTargets
  readonly #domains = new Map<Domain, DomainPseudonyms>()
  /** The domains of record keys have their own budget. Their pseudonyms are expensive, and must not be evicted by cheaper ones. */
  readonly #cachedBytes = { keys: 0, others: 0 }

  constructor(secret: string, targets: PartitionTargets) {
    this.#keyring = new Keyring(secret)
    this.#targets = targets
    this.shiftDays = deriveShiftDays(this.#keyring.domain('time shift'))
  }

  /** `timestampMs` is that of the value's record. A time near it is taken to be an event time. */
  get(text: string, declaredType: LeafType, fieldDomain: Domain, timestampMs = noTimestamp): string {
    const dependsOnTimestamp = fieldDomain.eventTimes === 'by value' && declaredType !== 'hex' && mayBeTime(text, declaredType)
    if (!dependsOnTimestamp) return this.#getCached('caches', text, declaredType, fieldDomain)
    const type = findUnitNear(text, timestampMs) ?? declaredType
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
    // Callers count every cache hit as a masked value. So a text that is its own pseudonym is not cached, unless it is a zero.
    if (pseudonym !== text || isZero(text)) {
      const addedBytes = cache.set(text, pseudonym)
      this.#limitCaches(fieldPseudonyms, addedBytes)
    }
    return pseudonym
  }

  #create(text: string, type: LeafType, fieldDomain: Domain, isRecentDate = false): string {
    // Email addresses and UUIDs have domains of their own, whatever their field is.
    const domain = findValueDomain(text, type, fieldDomain)
    const { secretKey, findTarget } = this.forDomain(domain)
    const shiftDays = isEventTime(type, domain, isRecentDate) ? this.shiftDays : 0
    const target = findTarget?.(text, type) ?? anyPartition
    return createPseudonym({ text, type, domain, secretKey, target, shiftDays, replaceHexId: this.#replaceHexId })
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
      findTarget: this.#targets.get(domain.name),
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

const chooseBudget = ({ findTarget }: DomainPseudonyms): 'keys' | 'others' => (findTarget === undefined ? 'others' : 'keys')

function getCache(caches: Caches, type: LeafType): PseudonymCache {
  caches[type] ??= new PseudonymCache()
  return caches[type]
}

/** Whoever guesses the shift learns all shifted dates. So only event times are shifted, since any other date may be a birthday. */
function isEventTime(type: LeafType, { eventTimes }: Domain, isRecentDate: boolean): boolean {
  if (eventTimes === undefined) return false
  const hasTimeOfDay = type !== 'days' && isTimeUnit(type)
  return isRecentDate || eventTimes === 'by name' || hasTimeOfDay
}
