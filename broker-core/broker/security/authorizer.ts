// Checks requests against the ACLs, like Kafka's StandardAuthorizer. It also records which permissions each user has needed or was
// denied, so that the app can suggest ACLs. For a user in *learning mode*, everything is allowed and recorded.

import { aclResource, operationName, operationsOn, resourceTypeName } from '../../kafka/model/acls.ts'
import { standardAuthorizer } from '../../kafka/model/broker-configs/restricted.ts'
import type { Clock } from '../../kafka/env/clock.ts'
import type { MetadataImage } from '../controller/image.ts'
import type { Access } from '../server/access.ts'
import { AclIndex, type Requester } from './acl-index.ts'
import { hostOf } from '../server/address-bytes.ts'
import type { SecurityEvents } from './security-events.ts'
import { PermissionUsage, type UsedPermission } from './usage.ts'

interface Client {
  readonly principal: string
  readonly remoteAddress: string
  readonly clientId: string | null
  /** A client on an internal connection is a super user, whatever its principal. */
  readonly isInternal?: boolean
}

interface AuthorizerParts {
  /** The properties of this node. */
  readonly given: ReadonlyMap<string, string>
  image(): MetadataImage
  readonly events: SecurityEvents
  readonly clock: Clock
}

/** Decides what users may do, as Kafka's StandardAuthorizer does (SEC-10 to SEC-12). */
export interface Authorizer {
  accessOf(client: Client): Access
  readonly usage: PermissionUsage
}

/** Creates the authorizer if `authorizer.class.name` names the standard one. Otherwise returns undefined, and everything is allowed. */
export function authorizerOf(parts: AuthorizerParts): Authorizer | undefined {
  if (parts.given.get('authorizer.class.name')?.trim() !== standardAuthorizer) return undefined
  // The property is read each time, because the app changes it at run time when it enables authentication on the local cluster.
  const superUsers = () => (parts.given.get('super.users') ?? '').split(';').map(name => name.trim())
  const { changes, index } = trackAclIndex(parts)
  const allowsIfNoAclFound = parts.given.get('allow.everyone.if.no.acl.found')?.trim().toLowerCase() === 'true'
  const usage: PermissionUsage = new PermissionUsage(recheckDenial)

  /** Tells the usage report whether an operation that was denied earlier is now allowed, denied by an ACL, or missing an ACL. */
  function recheckDenial(denial: UsedPermission & { readonly host: string }): 'allowed' | 'denied' | 'missing' {
    const { host, operation, principal, resource, resourceType } = denial
    if (usage.isLearning(principal)) return 'allowed'
    const verdict = index().verdict({ principal, host }, operation, resourceType, resource)
    // With `no-entries`, the resource has no ACLs at all. With `no-match`, it has some, but none applies to this request.
    if (verdict === 'no-entries') return allowsIfNoAclFound ? 'allowed' : 'missing'
    return verdict === 'no-match' ? 'missing' : verdict
  }

  const policy: Policy = {
    usage,
    index,
    version: () => changes() + usage.version,
    allowsIfNoAclFound,
    events: parts.events,
    clock: parts.clock,
    isSuperUser: principal => superUsers().includes(principal),
  }
  return { usage, accessOf: client => new ClientAccess(policy, client) }
}

/** The state that the checks of all connections share. */
interface Policy {
  /** Records needed and denied permissions. It can also put a user in learning mode, where everything is allowed and recorded. */
  readonly usage: PermissionUsage
  readonly events: SecurityEvents
  readonly clock: Clock
  readonly allowsIfNoAclFound: boolean
  isSuperUser(principal: string): boolean
  /** The same object until an ACL changes. */
  index(): AclIndex
  /** Increases whenever a decision may have changed. */
  version(): number
}

/** Rebuilds the index of the ACLs whenever they have changed, and counts those changes. */
function trackAclIndex({ image }: AuthorizerParts): { index: () => AclIndex; changes: () => number } {
  let acls = image().accessControlEntries
  let newest = { index: new AclIndex(acls.values()), changes: 1 }
  const current = () => {
    if (image().accessControlEntries === acls) return newest
    acls = image().accessControlEntries
    newest = { index: new AclIndex(acls.values()), changes: newest.changes + 1 }
    return newest
  }
  return { index: () => current().index, changes: () => current().changes }
}

/** A connection clears its cache when it has this many decisions. */
const cachedDecisionsMax = 1_000

/** Remembers whether an operation on a resource is allowed. */
class DecisionCache {
  /** Indexed by operation and then by resource type. Each map has the decisions by resource name. */
  readonly #decisions: Map<string, boolean>[][] = []
  size = 0

  get(operation: number, resourceType: number, name: string): boolean | undefined {
    return this.#decisions[operation]?.[resourceType]?.get(name)
  }

  add(operation: number, resourceType: number, name: string, isAllowed: boolean): void {
    const byResourceType = (this.#decisions[operation] ??= [])
    const byName = (byResourceType[resourceType] ??= new Map())
    byName.set(name, isAllowed)
    this.size += 1
  }
}

/** What the user of one connection may do. Remembers decisions until an ACL changes. */
class ClientAccess implements Access {
  readonly #policy: Policy
  readonly #client: Client
  readonly #requester: Requester
  /** Decided once, so that a waiting request is not denied because the super users have changed in the meantime. */
  readonly #isSuperUser: boolean
  #cachedPolicyVersion: number | undefined
  #cache = new DecisionCache()
  /**
   * A *quiet* check is one that is not recorded, as for the topics in a list. An allowed operation is only recorded when it is added to
   * `#cache`. So quiet checks need a separate cache, or listing a topic would hide its first real use.
   */
  #quietCache = new DecisionCache()

  constructor(policy: Policy, client: Client) {
    this.#policy = policy
    this.#client = client
    this.#isSuperUser = client.isInternal === true || policy.isSuperUser(client.principal)
    this.#requester = { principal: client.principal, host: hostOf(client.remoteAddress) }
  }

  /**
   * Whether the user may perform the operation. The outcome is recorded as a needed permission or as a denial, unless `isQuiet` is set.
   * Quiet checks are for things that the client has not explicitly requested, such as the entries of a topic list.
   */
  may(operation: number, resourceType: number, name: string, isQuiet = false): boolean {
    this.#clearOutdatedCache()
    return isQuiet ? this.#checkQuietly(operation, resourceType, name) : this.#checkAndRecord(operation, resourceType, name)
  }

  #checkAndRecord(operation: number, resourceType: number, name: string): boolean {
    let isAllowed = this.#cache.get(operation, resourceType, name)
    if (isAllowed === undefined) {
      isAllowed = this.#decide(operation, resourceType, name)
      this.#cache.add(operation, resourceType, name, isAllowed)
      if (isAllowed) this.#recordUse(operation, resourceType, name)
    }
    if (!isAllowed) this.#reportDenial(operation, resourceType, name)
    return isAllowed
  }

  #checkQuietly(operation: number, resourceType: number, name: string): boolean {
    const cachedDecision = this.#quietCache.get(operation, resourceType, name)
    if (cachedDecision !== undefined) return cachedDecision
    // Callers use a quiet check on the cluster resource as a shortcut. For example, CREATE on the cluster allows every topic, so the topics
    // need not be checked. In learning mode, the shortcut must fail, so that each topic is checked and recorded.
    const mustFailShortcut = resourceType === aclResource.cluster && this.#isLearning()
    const isAllowed = !mustFailShortcut && this.#decide(operation, resourceType, name)
    this.#quietCache.add(operation, resourceType, name, isAllowed)
    return isAllowed
  }

  /** Whether the operation is allowed on at least one resource of this type (KIP-679). */
  mayWithAny(operation: number, resourceType: number): boolean {
    this.#clearOutdatedCache()
    // This check is never recorded. In learning mode it therefore fails, or the suggested ACLs would lack a permission that was needed.
    if (this.#isLearning()) return false
    // Like Kafka, first try the dummy name `hardcode`. This covers super users, wildcards and `allow.everyone.if.no.acl.found`.
    if (this.#decide(operation, resourceType, 'hardcode')) return true
    return this.#policy.index().allowsAny(this.#requester, operation, resourceType)
  }

  /** Returns a bit mask of the allowed operations. */
  operations(resourceType: number, name: string): number {
    const isQuiet = true
    let allowed = 0
    for (const operation of operationsOn(resourceType))
      if (this.may(operation, resourceType, name, isQuiet)) allowed |= 1 << operation
    return allowed
  }

  version(): number {
    return this.#policy.version()
  }

  #decide(operation: number, resourceType: number, name: string): boolean {
    const { principal } = this.#requester
    // Fault injection can withhold a permission, whatever the ACLs say.
    if (this.#policy.usage.isWithheld({ principal, operation, resourceType, resource: name })) return false
    if (this.#isSuperUser || this.#policy.usage.isLearning(principal)) return true
    const verdict = this.#policy.index().verdict(this.#requester, operation, resourceType, name)
    return verdict === 'allowed' || (verdict === 'no-entries' && this.#policy.allowsIfNoAclFound)
  }

  #isLearning(): boolean {
    return this.#policy.usage.isLearning(this.#requester.principal)
  }

  #clearOutdatedCache(): void {
    const version = this.#policy.version()
    const isFull = this.#cache.size + this.#quietCache.size >= cachedDecisionsMax
    if (version === this.#cachedPolicyVersion && !isFull) return
    this.#cachedPolicyVersion = version
    this.#cache = new DecisionCache()
    this.#quietCache = new DecisionCache()
  }

  #recordUse(operation: number, resourceType: number, name: string): void {
    const { principal } = this.#requester
    if (this.#isSuperUser && !this.#isLearning()) return
    this.#policy.usage.note({ principal, operation, resourceType, resource: name })
  }

  #reportDenial(operation: number, resourceType: number, name: string): void {
    const { clientId, principal, remoteAddress } = this.#client
    this.#policy.usage.refuse(
      { principal, operation, resourceType, resource: name, host: this.#requester.host, clientId: clientId ?? '' },
      this.#policy.clock.nowMs(),
    )
    this.#policy.events.operationRefused({
      client: remoteAddress,
      clientId: clientId ?? '',
      user: principal,
      operation: operationName(operation),
      resourceType: resourceTypeName(resourceType),
      resource: name,
    })
  }
}
