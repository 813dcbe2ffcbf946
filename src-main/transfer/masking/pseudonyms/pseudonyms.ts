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

/** Beyond this size, the caches start again. Their buffers may be twice as large. */
const cachedBytesMax = 16_777_216

type Caches = Partial<Record<LeafType, PseudonymCache>>

export interface DomainPseudonyms {
  readonly key: DomainKey
  /** Set if keys belong to the domain. */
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
  /** Keys are counted separately, so that cheaper pseudonyms don't evict them. */
  readonly #cachedBytes = { keys: 0, others: 0 }

  constructor(secret: string, targets: PartitionTargets) {
    this.#keyring = new Keyring(secret)
    this.#targets = targets
    this.shiftDays = deriveShiftDays(this.#keyring.domain('time shift'))
  }

  /** `timestampMs` is that of the value's record. A time near it is taken to be an event time. */
  get(text: string, givenType: LeafType, fieldDomain: Domain, timestampMs = -1): string {
    const dependsOnTimestamp = fieldDomain.eventTimes === 'by value' && givenType !== 'hex' && mayBeTime(text, givenType)
    const detectedUnit = dependsOnTimestamp ? findUnitNear(text, timestampMs) : undefined
    const type = detectedUnit ?? givenType
    const isRecentDate = dependsOnTimestamp && isDateNear(text, givenType, timestampMs)

    const ofField = this.forDomain(fieldDomain)
    const isCacheable = !isRecentDate && fieldDomain.rarelyRepeats !== true
    const caches = dependsOnTimestamp ? ofField.timeCaches : ofField.caches
    const cache = isCacheable ? getCache(caches, type) : undefined
    const cached = cache?.get(text)
    if (cached !== undefined) return cached

    const domain = findValueDomain(text, type, fieldDomain)
    const { key, findTarget } = domain === fieldDomain ? ofField : this.forDomain(domain)
    const shiftDays = isEventTime(type, domain, isRecentDate) ? this.shiftDays : 0
    const target = findTarget?.(text, type) ?? anyPartition
    const pseudonym = createPseudonym({ text, type, domain, key, target, shiftDays, replaceHexId: this.#replaceHexId })

    // A text that stays must not be found in the cache, where it would count as masked.
    const countsAsMasked = pseudonym !== text || isZero(text)
    if (cache !== undefined && countsAsMasked) {
      const addedBytes = cache.set(text, pseudonym)
      this.#limitCaches(ofField, addedBytes)
    }
    return pseudonym
  }

  /** Pseudorandom bytes that depend on the value and its domain. */
  random(text: string, domain: Domain, bytes: number): Buffer {
    return this.forDomain(domain).key.random(text, bytes)
  }

  forDomain(domain: Domain): DomainPseudonyms {
    const known = this.#domains.get(domain)
    if (known !== undefined) return known
    const created = {
      key: this.#keyring.domain(domain.name),
      findTarget: this.#targets.get(domain.name),
      caches: {},
      timeCaches: {},
    }
    this.#domains.set(domain, created)
    return created
  }

  readonly #replaceHexId = (id: string): string => this.get(id, 'text', hexIdDomain)

  #limitCaches(grown: DomainPseudonyms, addedBytes: number): void {
    const budget = chooseBudget(grown)
    this.#cachedBytes[budget] += addedBytes
    if (this.#cachedBytes[budget] <= cachedBytesMax) return
    this.#cachedBytes[budget] = 0
    for (const other of this.#domains.values()) {
      if (chooseBudget(other) !== budget) continue
      other.caches = {}
      other.timeCaches = {}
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
  return isRecentDate || eventTimes === 'by name' || (type !== 'days' && isTimeUnit(type))
}
