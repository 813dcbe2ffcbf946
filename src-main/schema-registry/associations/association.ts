import { registryCodes, RegistryRefusal } from '../refusal.ts'

/** `STRONG`: the subject belongs to this topic alone, and can go with it. `WEAK`: topics may share it. */
export type Lifecycle = 'STRONG' | 'WEAK'

export interface AssociatedResource {
  /** The name of the topic. */
  readonly resourceName: string
  /** Usually the id of its cluster. */
  readonly resourceNamespace: string
  readonly resourceId: string
  readonly resourceType: string
}

/** Tells serializers under which subject the keys or values of a topic have their schemas. */
export interface Association extends AssociatedResource {
  readonly subject: string
  readonly guid: string
  readonly associationType: string
  readonly lifecycle: Lifecycle
  /** Neither its lifecycle nor its schema can be changed through the association. */
  readonly frozen: boolean
  readonly createTs?: number
  readonly updateTs?: number
}

const keyNames = ['resourceName', 'resourceNamespace', 'resourceType', 'associationType', 'subject'] as const

/** What identifies an association in `_schemas`. */
export type AssociationKey = Pick<Association, (typeof keyNames)[number]>

/** With the members in the order of the stored key. */
export const associationKey = (members: Readonly<Partial<Record<keyof AssociationKey, unknown>>>): AssociationKey =>
  Object.fromEntries(keyNames.map(name => [name, String(members[name])])) as AssociationKey

export interface AssociationFilter {
  readonly subject?: string | undefined
  readonly resourceId?: string | undefined
  /** A dash fits every name and namespace. */
  readonly resourceName?: string | undefined
  readonly resourceNamespace?: string | undefined
  readonly resourceType?: string | undefined
  /** Empty lists fit everything. */
  readonly types?: readonly unknown[]
  readonly lifecycles?: readonly unknown[]
}

const fits = (own: string, wanted: string | undefined): boolean => wanted === undefined || wanted === own
const isAmong = (own: string, wanted: readonly unknown[] = []): boolean => wanted.length === 0 || wanted.includes(own)

/** Sorted by their keys. */
export function matching(all: readonly Association[], filter: AssociationFilter): readonly Association[] {
  const isWanted = (it: Association): boolean =>
    (['subject', 'resourceId', 'resourceType'] as const).every(name => fits(it[name], filter[name])) &&
    (['resourceName', 'resourceNamespace'] as const).every(name => filter[name] === '-' || fits(it[name], filter[name])) &&
    isAmong(it.associationType, filter.types) &&
    isAmong(it.lifecycle, filter.lifecycles)
  const order = (it: Association): string => keyNames.map(name => it[name]).join('\0')
  return all.filter(isWanted).toSorted((a, b) => (order(a) < order(b) ? -1 : 1))
}

export const invalidAssociation = (property: string, detail: string): RegistryRefusal =>
  new RegistryRefusal(
    registryCodes.invalidAssociation,
    `The association specified an invalid value for property: '${property}', detail: ${detail}`,
  )

export const subjectIsAssociated = (subject: string): RegistryRefusal =>
  new RegistryRefusal(registryCodes.subjectAssociated, `An association already exists for subject '${subject}'`)

export const noActiveVersion = (subject: string): RegistryRefusal =>
  new RegistryRefusal(registryCodes.noActiveVersion, `No active (non-deleted) version exists for subject '${subject}'`)
