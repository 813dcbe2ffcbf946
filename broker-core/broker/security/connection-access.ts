// Authorizes the operations of one connection, and caches the decisions until an ACL changes. There are two kinds of checks:
// - A normal check is *recorded*, as a permission that the user has needed or as a denial, so that the app can suggest ACLs.
// - A *quiet* check is not recorded. It is for things that the client has not explicitly requested, such as the entries of a topic list.
// A user in *learning mode* is allowed everything, so that the record shows all the permissions that an application needs.

import type { Clock } from '../../kafka/env/clock.ts'
import { aclResource, operationName, operationsOn, resourceTypeName } from '../../kafka/model/acls.ts'
import type { Access } from '../server/access.ts'
import { hostOf } from '../server/address-bytes.ts'
import type { AclIndex, Requester } from './acl-index.ts'
import type { SecurityEvents } from './security-events.ts'
import type { PermissionUsage } from './usage.ts'

export interface AclClient {
  readonly principal: string
  readonly remoteAddress: string
  readonly clientId: string | null
  /** A client on an internal connection is a super user, whatever its principal. */
  readonly isInternal?: boolean
}

/** The state that the checks of all connections share. */
export interface AclPolicy {
  /** The record of needed and denied permissions. It also knows which users are in learning mode. */
  readonly usage: PermissionUsage
  readonly events: SecurityEvents
  readonly clock: Clock
  /** `allow.everyone.if.no.acl.found` */
  readonly allowsIfNoAclFound: boolean
  isSuperUser(principal: string): boolean
  /** Returns the current ACLs, indexed by resource. */
  index(): AclIndex
  /** Increases whenever a decision may have changed. */
  version(): number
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

/** What the user of one connection may do. */
export class ConnectionAccess implements Access {
  readonly #policy: AclPolicy
  readonly #client: AclClient
  readonly #requester: Requester
  /** Decided once, so that a waiting request is not denied because the super users have changed in the meantime. */
  readonly #isSuperUser: boolean
  #cachedPolicyVersion: number | undefined
  #recordedCache = new DecisionCache()
  /** A needed permission is recorded only on a cache miss. With a single cache, a quiet check would hide the first real use. */
  #quietCache = new DecisionCache()

  constructor(policy: AclPolicy, client: AclClient) {
    this.#policy = policy
    this.#client = client
    this.#isSuperUser = client.isInternal === true || policy.isSuperUser(client.principal)
    this.#requester = { principal: client.principal, host: hostOf(client.remoteAddress) }
  }

  /** Whether the user may perform the operation on the resource. */
  may(operation: number, resourceType: number, name: string, isQuiet = false): boolean {
    this.#clearOutdatedCache()
    return isQuiet ? this.#checkQuietly(operation, resourceType, name) : this.#checkAndRecord(operation, resourceType, name)
  }

  #checkAndRecord(operation: number, resourceType: number, name: string): boolean {
    let isAllowed = this.#recordedCache.get(operation, resourceType, name)
    if (isAllowed === undefined) {
      isAllowed = this.#decide(operation, resourceType, name)
      this.#recordedCache.add(operation, resourceType, name, isAllowed)
      if (isAllowed) this.#recordUse(operation, resourceType, name)
    }
    // A denial is reported every time, even if it was cached.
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

  #decide(operation: number, resourceType: number, name: string): boolean {
    const { principal } = this.#requester
    // Fault injection can withhold a permission, whatever the ACLs say.
    if (this.#policy.usage.isWithheld({ principal, operation, resourceType, resource: name })) return false
    if (this.#isSuperUser || this.#policy.usage.isLearning(principal)) return true
    const verdict = this.#policy.index().verdict(this.#requester, operation, resourceType, name)
    const resourceHasNoAcls = verdict === 'no-entries'
    return resourceHasNoAcls ? this.#policy.allowsIfNoAclFound : verdict === 'allowed'
  }

  /** Whether the operation is allowed on at least one resource of this type (KIP-679). */
  mayWithAny(operation: number, resourceType: number): boolean {
    this.#clearOutdatedCache()
    // This check is never recorded. If it passed in learning mode, the suggested ACLs would lack a permission that the user needs.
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

  #isLearning(): boolean {
    return this.#policy.usage.isLearning(this.#requester.principal)
  }

  #clearOutdatedCache(): void {
    const version = this.#policy.version()
    const isFull = this.#recordedCache.size + this.#quietCache.size >= cachedDecisionsMax
    if (version === this.#cachedPolicyVersion && !isFull) return
    this.#cachedPolicyVersion = version
    this.#recordedCache = new DecisionCache()
    this.#quietCache = new DecisionCache()
  }

  #recordUse(operation: number, resourceType: number, name: string): void {
    const { principal } = this.#requester
    // A super user needs no ACLs, so nothing is recorded outside of learning mode.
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
