import type { Wish } from '../associations/associate.ts'
import { type AssociationFilter, invalidAssociation as invalid, type Resource } from '../associations/association.ts'
import { checkRules } from '../check-rules.ts'
import type { RegistryView } from '../storage/registry-view.ts'
import { inContext } from '../subject-name.ts'
import { checkNotGlobal, schemaOf, servedSubject } from './given.ts'
import { contextName, type RegistryRequest } from './router.ts'

export type Members = Readonly<Record<string, unknown>>

const nameCharactersMax = 256
const itemsMax = 1_000

const textOf = (given: unknown): string | undefined => (typeof given === 'string' && given !== '' ? given : undefined)

/** A list of objects in a request. Refuses an empty one. */
export function itemsOf(members: Members, name: string): readonly Members[] {
  const given = members[name]
  if (!Array.isArray(given) || given.length === 0) throw invalid(name, 'cannot be null or empty')
  if (given.length > itemsMax) throw invalid(name, `cannot have more than ${itemsMax} entries`)
  if (given.some(it => typeof it !== 'object' || it === null)) throw invalid(name, 'must be a list of objects')
  return given as Members[]
}

function nameOf(members: Members, property: string): string {
  const name = textOf(members[property])
  if (name === undefined) throw invalid(property, 'cannot be null or empty')
  if (name.length > nameCharactersMax) throw invalid(property, `exceeds max length of ${nameCharactersMax}`)
  const [illegal] = /[^\p{L}\p{Nd}_-]/u.exec(name) ?? []
  if (illegal !== undefined) throw invalid(property, `illegal character '${illegal}'`)
  return name
}

export function resourceOf(members: Members, isDryRun: boolean): Resource {
  const [resourceName, resourceNamespace] = [nameOf(members, 'resourceName'), nameOf(members, 'resourceNamespace')]
  const resourceId = textOf(members['resourceId']) ?? ''
  if (resourceId === '' && !isDryRun) throw invalid('resourceId', 'cannot be null or empty')
  if (resourceId.length > nameCharactersMax) throw invalid('resourceId', `exceeds max length of ${nameCharactersMax}`)
  if ((textOf(members['resourceType']) ?? 'topic') !== 'topic') throw invalid('resourceType', "must be 'topic'")
  return { resourceName, resourceNamespace, resourceId, resourceType: 'topic' }
}

export function associationTypeOf(members: Members): string {
  const type = textOf(members['associationType']) ?? 'value'
  if (type !== 'key' && type !== 'value') throw invalid('associationType', "must be either 'key' or 'value'")
  return type
}

export function wishesOf(state: RegistryView, request: RegistryRequest, all: readonly Members[]): readonly Wish[] {
  const wishes = all.map(members => wishOf(state, request, members))
  const twice = wishes.find((wish, index) => wishes.findIndex(it => it.associationType === wish.associationType) < index)
  if (twice !== undefined) throw invalid('associationType', `Duplicate association type: ${twice.associationType}`)
  return wishes
}

function wishOf(state: RegistryView, request: RegistryRequest, members: Members): Wish {
  const { lifecycle = null, frozen, schema: given } = members
  if (lifecycle !== null && lifecycle !== 'STRONG' && lifecycle !== 'WEAK')
    throw invalid('lifecycle', "must be 'STRONG' or 'WEAK'")
  const schema = typeof given === 'object' && given !== null ? schemaOf({ ...request, body: given as Members }) : undefined
  checkRules(schema?.ruleSet)
  return {
    ...{ associationType: associationTypeOf(members), subject: subjectIn(state, request, members['subject']), schema },
    lifecycle: lifecycle ?? undefined,
    frozen: typeof frozen === 'boolean' ? frozen : undefined,
    isNormalized: members['normalize'] === true,
  }
}

function subjectIn(state: RegistryView, request: RegistryRequest, given: unknown): string | undefined {
  if (given === undefined || given === null) return undefined
  const name = textOf(given)
  if (name === undefined || /\p{Cc}/u.test(name)) throw invalid('subject', 'must not be empty')
  const context = request.query.get('context')
  const subject = servedSubject(state, {
    ...request,
    path: { subject: context === null ? name : inContext(name, contextName(context)) },
  })
  checkNotGlobal(subject)
  return subject
}

export const filterOf = ({ query }: RegistryRequest): AssociationFilter => ({
  resourceType: query.get('resourceType') || 'topic',
  types: query.getAll('associationType'),
  lifecycles: query.getAll('lifecycle'),
})

/** One question of a batch, for a resource by its id or by its name. */
export function askedIn(members: Members): AssociationFilter {
  const [resourceId, resourceName, resourceNamespace] = ['resourceId', 'resourceName', 'resourceNamespace'].map(it =>
    textOf(members[it]),
  )
  if (resourceId === undefined && resourceName === undefined)
    throw invalid('resourceId', 'either resourceId or resourceName must be specified')
  if (resourceName !== undefined && resourceNamespace === undefined)
    throw invalid('resourceNamespace', 'resourceNamespace is required when resourceName is specified')
  const { associationTypes: types, lifecycle } = members
  return {
    ...(resourceId === undefined ? { resourceName, resourceNamespace } : { resourceId }),
    resourceType: textOf(members['resourceType']) ?? 'topic',
    types: Array.isArray(types) ? types : [],
    lifecycles: typeof lifecycle === 'string' ? [lifecycle] : [],
  }
}
