// Builds the permissions matrix on the Access page. It has a row per user, and columns for topics, groups and all other resources.
// A cell lists the operations that the user is allowed or denied there. A verdict is the result of evaluating the ACLs for one resource.
import type { AccessRuleView, UserVerdicts, VerdictView } from '../../../../src-main/contract/views/access.ts'
import type { LocalPermissions } from '../../../../src-main/contract/views/local-cluster.ts'
import { groupedBy } from '../../../common/grouped-by.ts'
import { formatResourceName } from './acl-format.ts'

export interface MatrixResource {
  readonly type: string
  readonly name: string
}

/** Looks up one user's permissions on a resource. Returns undefined for a resource that was not evaluated. */
export type Verdicts = (
  resource: MatrixResource,
) => (Omit<VerdictView, 'acls'> & { acls(): readonly AccessRuleView[] }) | undefined

/** Returns the ACLs that apply to any of these principals, including those for `User:*`. */
export function filterAclsByPrincipal(acls: readonly AccessRuleView[], principals: readonly string[]): AccessRuleView[] {
  const applicable = new Set([...principals, 'User:*'])
  return acls.filter(({ principal }) => applicable.has(principal))
}

/** Indexes the response of `access.evaluate` by principal and resource. */
export function indexVerdictsByUser(
  request: { readonly acls: readonly AccessRuleView[]; readonly resources: readonly MatrixResource[] },
  response: readonly UserVerdicts[],
): ReadonlyMap<string, Verdicts> {
  // To save space, the response refers to the request's ACLs and resources, and to its own verdicts, by index.
  const resourceIndexes = new Map(request.resources.map(({ name, type }, index) => [`${type} ${name}`, index]))
  return new Map(
    response.map(({ principal, verdictOfResource, verdicts }): [string, Verdicts] => {
      const withAcls = verdicts.map(it => ({ ...it, acls: () => it.acls.flatMap(index => request.acls[index] ?? []) }))
      const findVerdict: Verdicts = ({ name, type }) => {
        const resourceIndex = resourceIndexes.get(`${type} ${name}`)
        const verdictIndex = resourceIndex === undefined ? undefined : verdictOfResource[resourceIndex]
        return verdictIndex === undefined ? undefined : withAcls[verdictIndex]
      }
      return [principal, findVerdict]
    }),
  )
}

/** A matrix column: one topic, or several that share a prefix. */
export interface TopicColumn {
  readonly title: string
  readonly topics: readonly string[]
}

/** An operation that a user is allowed or denied in one column. */
export interface Grant {
  readonly operation: string
  readonly isDenied: boolean
  /** The column's topics that the grant covers. For other resource types, the ACL names: `billing`, `billing-*` or `*`. */
  readonly resources: readonly string[]
  /** How many of these resources the user has accessed, or undefined if the cluster does not report usage. */
  readonly usedCount: number | undefined
}

export interface MatrixCell {
  readonly grants: readonly Grant[]
  /** The number of requests that the brokers have denied. */
  readonly refusals: number
}

export interface MatrixRow {
  readonly principal: string
  /** One cell per topic column. */
  readonly topics: readonly MatrixCell[]
  readonly groups: MatrixCell
  readonly others: MatrixCell
}

const columnsMax = 6
const remainderTitle = 'others'

/** `orders.eu.created` belongs to `orders.*`. */
const toPrefixPattern = (name: string): string => {
  const end = name.search(/[._-]/)
  return end < 1 ? name : `${name.slice(0, end + 1)}*`
}

/** Builds one column per topic. If there are too many, groups them by prefix and puts the remainder in the last column. */
export function buildTopicColumns(topics: readonly string[]): readonly TopicColumn[] {
  if (topics.length <= columnsMax) return topics.map(title => ({ title, topics: [title] }))
  const largestFirst = [...groupedBy(topics, toPrefixPattern)]
    .map(([prefixPattern, names]) => ({ title: names.length === 1 ? (names[0] ?? prefixPattern) : prefixPattern, topics: names }))
    .toSorted((a, b) => b.topics.length - a.topics.length || a.title.localeCompare(b.title))
  if (largestFirst.length <= columnsMax) return largestFirst
  return [
    ...largestFirst.slice(0, columnsMax - 1),
    { title: remainderTitle, topics: largestFirst.slice(columnsMax - 1).flatMap(it => it.topics) },
  ]
}

const compareNames = new Intl.Collator('en', { numeric: true }).compare

/** Lists the cluster's users and every other principal that appears in an ACL. */
export const listPrincipals = (acls: readonly AccessRuleView[], users: readonly string[]): readonly string[] =>
  [...new Set([...users.map(name => `User:${name}`), ...acls.map(({ principal }) => principal)])].toSorted((a, b) =>
    compareNames(a, b),
  )

/** Authorization results recorded by the local brokers. */
type RecordedAccess = Pick<LocalPermissions, 'used' | 'refused'>

/** Builds a user's row: effective permissions, which of them were used, and the requests that were denied. */
export function buildMatrixRow(
  principal: string,
  verdicts: Verdicts,
  columns: readonly TopicColumn[],
  acls: readonly AccessRuleView[],
  activity: RecordedAccess | undefined,
): MatrixRow {
  const userAcls = filterAclsByPrincipal(acls, [principal])
  const used = activity?.used.filter(it => it.principal === principal)
  const refused = activity?.refused.filter(it => it.principal === principal) ?? []
  const countRefusals = (inColumn: (resourceType: string, name: string) => boolean) =>
    refused.filter(it => inColumn(it.resourceType, it.resource)).reduce((sum, { count }) => sum + count, 0)
  const buildCellFromAcls = (inColumn: (resourceType: string) => boolean): MatrixCell => ({
    grants: listGrantsFromAcls(
      userAcls.filter(acl => inColumn(acl.resourceType)),
      used,
    ),
    refusals: countRefusals(inColumn),
  })
  return {
    principal,
    topics: columns.map(({ topics }) => ({
      grants: listTopicGrants(verdicts, topics, used),
      refusals: countRefusals((type, name) => type === 'TOPIC' && topics.includes(name)),
    })),
    groups: buildCellFromAcls(type => type === 'GROUP'),
    others: buildCellFromAcls(type => type !== 'GROUP' && type !== 'TOPIC'),
  }
}

/** The operations that a user has performed. Undefined if the cluster does not report them. */
type UsedOperations = RecordedAccess['used'] | undefined

/** Groups the verdicts for a column's topics by operation. */
function listTopicGrants(verdicts: Verdicts, topics: readonly string[], used: UsedOperations): readonly Grant[] {
  const grants = new Map<string, { operation: string; isDenied: boolean; resources: string[] }>()
  const add = (topic: string, operation: string, { isDenied }: { readonly isDenied: boolean }) => {
    const grant = grants.get(`${isDenied} ${operation}`) ?? { operation, isDenied, resources: [] }
    grants.set(`${isDenied} ${operation}`, grant)
    grant.resources.push(topic)
  }
  for (const topic of topics) {
    const { allowed = [], denied = [] } = verdicts({ type: 'TOPIC', name: topic })?.inShort ?? {}
    for (const operation of allowed) add(topic, operation, { isDenied: false })
    for (const operation of denied) add(topic, operation, { isDenied: true })
  }
  return [...grants.values()].map(grant => {
    const uses = used?.filter(it => it.resourceType === 'TOPIC' && covers(grant, it.operation))
    const usedTopics = new Set(uses?.map(it => it.resource))
    return { ...grant, usedCount: used && grant.resources.filter(name => usedTopics.has(name)).length }
  })
}

const covers = ({ operation }: { readonly operation: string }, usedOperation: string): boolean =>
  operation === 'ALL' || operation === usedOperation

/** Groups and other resources have no verdicts, so their grants are taken directly from the ACLs, grouped by operation. */
function listGrantsFromAcls(acls: readonly AccessRuleView[], used: UsedOperations): readonly Grant[] {
  const grants = new Map<string, Grant>()
  for (const acl of acls) {
    const { operation, pattern, permission, resource, resourceType } = acl
    const existingGrant = grants.get(`${permission} ${operation}`)
    const matches = (name: string) => (pattern === 'PREFIXED' ? name.startsWith(resource) : resource === '*' || name === resource)
    const isUsed = used?.some(it => it.resourceType === resourceType && covers(acl, it.operation) && matches(it.resource))
    grants.set(`${permission} ${operation}`, {
      operation,
      isDenied: permission === 'DENY',
      resources: [...new Set([...(existingGrant?.resources ?? []), formatResourceName(acl)])],
      usedCount: used && (existingGrant?.usedCount ?? 0) + Number(isUsed),
    })
  }
  return [...grants.values()]
}
