// In the Schema Registry, an *association* links a subject to a resource, which is a topic. For example, it says that the subject
// `order` holds the value schemas of the topic `orders`, whatever the subject's name is.
import { registryCodes, RegistryError } from '../registry-error.ts'

/** `STRONG`: the subject belongs to this topic alone, and can be deleted with it. `WEAK`: topics may share the subject. */
export type Lifecycle = 'STRONG' | 'WEAK'

export interface AssociatedResource {
  /** The name of the topic. */
  readonly resourceName: string
  /** Usually the id of its cluster. */
  readonly resourceNamespace: string
  readonly resourceId: string
  readonly resourceType: string
}

/** Tells serializers which subject holds the schemas for a topic's keys or values. */
export interface Association extends AssociatedResource {
  readonly subject: string
  readonly guid: string
  /** `key` or `value`. */
  readonly associationType: string
  readonly lifecycle: Lifecycle
  /** Neither its lifecycle nor its schema can be changed through the association. */
  readonly frozen: boolean
  readonly createTs?: number
  readonly updateTs?: number
}

const keyFields = ['resourceName', 'resourceNamespace', 'resourceType', 'associationType', 'subject'] as const

/** What identifies an association in `_schemas`. */
export type AssociationKey = Pick<Association, (typeof keyFields)[number]>

/** Builds the key with its fields in the order in which `_schemas` stores them. */
export const associationKey = (members: Readonly<Partial<Record<keyof AssociationKey, unknown>>>): AssociationKey =>
  Object.fromEntries(keyFields.map(name => [name, String(members[name])])) as AssociationKey

export interface AssociationFilter {
  readonly subject?: string | undefined
  readonly resourceId?: string | undefined
  /** A dash matches any name or namespace. */
  readonly resourceName?: string | undefined
  readonly resourceNamespace?: string | undefined
  readonly resourceType?: string | undefined
  /** An empty list matches everything. */
  readonly types?: readonly unknown[]
  readonly lifecycles?: readonly unknown[]
}

const matches = (actual: string, expected: string | undefined): boolean => expected === undefined || expected === actual
const isAmong = (actual: string, expected: readonly unknown[] = []): boolean => expected.length === 0 || expected.includes(actual)

/** Returns the matches, sorted by key. */
export function filterAssociations(all: readonly Association[], filter: AssociationFilter): readonly Association[] {
  const isMatch = (it: Association): boolean =>
    (['subject', 'resourceId', 'resourceType'] as const).every(name => matches(it[name], filter[name])) &&
    (['resourceName', 'resourceNamespace'] as const).every(name => filter[name] === '-' || matches(it[name], filter[name])) &&
    isAmong(it.associationType, filter.types) &&
    isAmong(it.lifecycle, filter.lifecycles)
  const toSortKey = (it: Association): string => keyFields.map(name => it[name]).join('\0')
  return all.filter(isMatch).toSorted((a, b) => (toSortKey(a) < toSortKey(b) ? -1 : 1))
}

export const invalidAssociation = (property: string, detail: string): RegistryError =>
  new RegistryError(
    registryCodes.invalidAssociation,
    `The association specified an invalid value for property: '${property}', detail: ${detail}`,
  )

export const subjectIsAssociated = (subject: string): RegistryError =>
  new RegistryError(registryCodes.subjectAssociated, `An association already exists for subject '${subject}'`)

export const noActiveVersion = (subject: string): RegistryError =>
  new RegistryError(registryCodes.noActiveVersion, `No active (non-deleted) version exists for subject '${subject}'`)
