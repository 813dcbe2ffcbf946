// The state of the quota form. It is filled from a saved quota, and `diffQuota` turns it back into the limits to change.
import { parseSizeBytes } from '../../../src-main/shared/text/amounts.ts'
import type { QuotaView } from '../../../src-main/contract/views/access.ts'
import { parseDecimal, type ParsedNumber, parseWholeNumber } from '../../../src-main/shared/text/typed-number.ts'

export const limitNames = [
  'producer_byte_rate',
  'consumer_byte_rate',
  'request_percentage',
  'controller_mutation_rate',
  'connection_creation_rate',
] as const
export type LimitName = (typeof limitNames)[number]

/** The kind of entity that a quota applies to. `both` is a user together with a client id. */
export type QuotaScope = 'user' | 'client-id' | 'both' | 'ip'
type EntityType = QuotaView['entity'][number]['type']

/** The quota form's raw input. An empty name means the default entity, and an empty limit means unlimited. */
export interface QuotaDraft {
  readonly scope: QuotaScope
  readonly names: Readonly<Partial<Record<EntityType, string>>>
  readonly limits: Readonly<Partial<Record<LimitName, string>>>
}

export const listEntityTypes = (scope: QuotaScope): readonly EntityType[] => (scope === 'both' ? ['user', 'client-id'] : [scope])

/** An IP address can only have a connection rate, and no other entity can have one. */
export const listLimits = (scope: QuotaScope): readonly LimitName[] =>
  scope === 'ip' ? ['connection_creation_rate'] : limitNames.filter(name => name !== 'connection_creation_rate')

function findScope({ entity }: QuotaView): QuotaScope {
  const hasUserAndClientId = entity.length === 2
  return hasUserAndClientId ? 'both' : (entity[0]?.type ?? 'user')
}

export const createQuotaDraft = (quota: QuotaView | undefined): QuotaDraft => ({
  scope: quota === undefined ? 'user' : findScope(quota),
  names: Object.fromEntries(quota?.entity.map(({ name, type }) => [type, name ?? '']) ?? []),
  limits: Object.fromEntries(Object.entries(quota?.limits ?? {}).map(([name, value]) => [name, String(value)])),
})

export const isInBytes = (name: LimitName): boolean => name.endsWith('byte_rate')

const invalidLimit: ParsedNumber = {}

/** Parses a limit such as `10 MB/s`. The value is null for an empty field, which means no limit, and undefined for invalid input. */
export function parseLimit(name: LimitName, text = ''): ParsedNumber<number | null> {
  if (text.trim() === '') return { value: null }
  const limit = parseAmount(name, text.trim().replace(/\/s$/, ''))
  const isTooSmall = limit.value !== undefined && limit.value <= 0
  return isTooSmall ? invalidLimit : limit
}

function parseAmount(name: LimitName, text: string): ParsedNumber {
  if (name === 'connection_creation_rate') return parseWholeNumber(text)
  // The form is filled with Kafka's values, in which a point always starts a fraction and never groups thousands.
  if (!isInBytes(name)) return parseDecimal(text, 'decimal')
  const hasUnit = !/\d$/.test(text)
  return hasUnit ? parseSizeBytes(text) : parseWholeNumber(text)
}

interface QuotaDiff {
  readonly entity: { readonly type: EntityType; readonly name: string | null }[]
  /** Null removes a limit. */
  readonly limits: Record<string, number | null>
  /** Whether all limits are valid, and at least one has changed. */
  readonly isReady: boolean
}

/** Returns the quota's entity and the limits that differ from the saved quota. */
export function diffQuota({ limits, names, scope }: QuotaDraft, savedQuota: QuotaView | undefined): QuotaDiff {
  const parsedLimits = listLimits(scope).map(name => ({ name, value: parseLimit(name, limits[name]).value }))
  const changedLimits = parsedLimits.flatMap(({ name, value }) => {
    const oldValue = savedQuota?.limits[name] ?? null
    return value === undefined || value === oldValue ? [] : [[name, value] as const]
  })
  return {
    entity: listEntityTypes(scope).map(type => ({ type, name: names[type]?.trim() || null })),
    limits: Object.fromEntries(changedLimits),
    isReady: changedLimits.length > 0 && parsedLimits.every(({ value }) => value !== undefined),
  }
}
