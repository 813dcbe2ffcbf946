// Proposes ACLs for operations that the brokers have denied. Each denial is a `RefusalView`. For example, a denied Read on the topic
// `orders` results in a proposal to allow Read on `orders`.
import type { AccessRuleView } from '../../../../src-main/contract/views/access.ts'
import type { RefusalView } from '../../../../src-main/contract/views/local-cluster.ts'
import { filterAclsByPrincipal } from './access-matrix.ts'
import { createAllowAcl } from './acl-format.ts'

/**
 * ACLs that can be added with one click. `read` and `write` anticipate what the client will do next; `exact` allows only the denied
 * operation.
 */
export interface AclProposal {
  readonly kind: 'read' | 'write' | 'exact'
  readonly acls: readonly AccessRuleView[]
}

/** The second resource that a consumer needs. It needs both a topic and a group, but is denied only one at a time. */
export interface Companion {
  readonly resourceType: 'TOPIC' | 'GROUP'
  /** `*` if the client has not requested it yet. */
  readonly resource: string
}

const isSameClient = (a: RefusalView, b: RefusalView): boolean =>
  a.principal === b.principal && a.clientId === b.clientId && a.host === b.host

/** Every client starts with Describe, so a denied Describe does not reveal whether it produces or consumes. */
const mayBeConsumer = ({ operation, resourceType }: RefusalView): boolean =>
  ['TOPIC', 'GROUP'].includes(resourceType) && ['DESCRIBE', 'READ'].includes(operation)

/** An additional ALLOW ACL cannot resolve such a denial, because DENY takes precedence. */
const matchesDenyAcl = (denial: RefusalView): boolean => denial.isDenied

const hasAllowAcl = (acls: readonly AccessRuleView[], principal: string, operation: string, resourceType: string): boolean =>
  filterAclsByPrincipal(acls, [principal]).some(
    it => it.permission === 'ALLOW' && it.resourceType === resourceType && [operation, 'ALL'].includes(it.operation),
  )

/**
 * Returns the denials that are still relevant, oldest first, so that the order is stable while clients retry. Topics come first, because
 * the ACLs proposed for them may also resolve the other denials.
 */
export const listOpenDenials = (denials: readonly RefusalView[], acls: readonly AccessRuleView[]): readonly RefusalView[] =>
  denials
    // Write permission on any topic implies IdempotentWrite (KIP-679).
    .filter(it => it.operation !== 'IDEMPOTENT_WRITE' || !hasAllowAcl(acls, it.principal, 'WRITE', 'TOPIC'))
    .toSorted((a, b) => Number(b.resourceType === 'TOPIC') - Number(a.resourceType === 'TOPIC') || a.firstMs - b.firstMs)

/** Returns the group or topic that a denied consumer also needs, or undefined if nothing suggests that it needs one. */
export function findCompanion(
  denial: RefusalView,
  allDenials: readonly RefusalView[],
  acls: readonly AccessRuleView[],
): Companion | undefined {
  if (!mayBeConsumer(denial)) return undefined
  const resourceType = denial.resourceType === 'TOPIC' ? 'GROUP' : 'TOPIC'
  const companionDenial = allDenials.find(
    it => it.resourceType === resourceType && isSameClient(it, denial) && mayBeConsumer(it) && !matchesDenyAcl(it),
  )
  if (companionDenial !== undefined) return { resourceType, resource: companionDenial.resource }
  // A consumer that is already fetching has either joined its group or does not use one.
  const hasFetched = denial.resourceType === 'TOPIC' && denial.operation === 'READ'
  return hasFetched || hasAllowAcl(acls, denial.principal, 'READ', resourceType) ? undefined : { resourceType, resource: '*' }
}

/** Proposes ACLs that would resolve a denial. A companion resource with an empty name is skipped. */
export function proposeAcls(
  denial: RefusalView,
  allDenials: readonly RefusalView[],
  companion: Companion | undefined,
): readonly AclProposal[] {
  const allow = (operation: string, other: Partial<Companion> = {}) => createAllowAcl({ ...denial, ...other, operation })
  const exact: AclProposal = { kind: 'exact', acls: [createAllowAcl(denial)] }
  const read: AclProposal = { kind: 'read', acls: [allow('READ'), ...(companion?.resource ? [allow('READ', companion)] : [])] }
  // A transactional producer also needs Write on its transactional id.
  const transactionalIdDenials = allDenials.filter(
    it => it.resourceType === 'TRANSACTIONAL_ID' && isSameClient(it, denial) && !matchesDenyAcl(it),
  )
  const resourcesToWrite = [denial, ...transactionalIdDenials.filter(it => it !== denial)]
  const write: AclProposal = { kind: 'write', acls: resourcesToWrite.map(it => createAllowAcl({ ...it, operation: 'WRITE' })) }
  const proposalsByOperation: Readonly<Record<string, readonly AclProposal[]>> = {
    'DESCRIBE TOPIC': [read, write, exact],
    'DESCRIBE GROUP': [read, exact],
    'DESCRIBE TRANSACTIONAL_ID': [write, exact],
    'READ TOPIC': [read],
    'READ GROUP': [read],
    'WRITE TOPIC': [write],
  }
  return proposalsByOperation[`${denial.operation} ${denial.resourceType}`] ?? [exact]
}
