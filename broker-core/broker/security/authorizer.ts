// Checks requests against the ACLs. Ids such as SEC-10 refer to docs/rules.
// - `usage` records which permissions each user has needed. A user in *learning* mode may do everything, so that all needs show up.
// - A *withheld* permission is denied by an injected fault, whatever the ACLs say.
// - A *quiet* check, such as the one that filters a list of topics, is neither recorded as a need nor reported if it is denied.
import { aclResource, operationName, operationsOn, resourceTypeName } from '../../kafka/model/acls.ts'
import { standardAuthorizer } from '../../kafka/model/broker-configs/restricted.ts'
import type { Clock } from '../../kafka/env/clock.ts'
import type { MetadataImage } from '../controller/image.ts'
import type { Access } from '../server/access.ts'
import { AclIndex, type Requester } from './acl-index.ts'
import { hostOf } from '../server/address-bytes.ts'
import type { SecurityEvents } from './security-events.ts'
import { PermissionUsage } from './usage.ts'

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

/** Returns undefined unless `authorizer.class.name` names the standard authorizer. Everything is allowed then. */
export function authorizerOf(parts: AuthorizerParts): Authorizer | undefined {
  if (parts.given.get('authorizer.class.name')?.trim() !== standardAuthorizer) return undefined
  // Requiring authentication on the local cluster changes the super users while the broker is running.
  const superUsers = () => (parts.given.get('super.users') ?? '').split(';').map(name => name.trim())
  const { changes, index } = trackAclIndex(parts)
  const isOpenByDefault = parts.given.get('allow.everyone.if.no.acl.found')?.trim().toLowerCase() === 'true'
  const usage: PermissionUsage = new PermissionUsage(({ host, operation, principal, resource, resourceType }) => {
    if (usage.isLearning(principal)) return 'allowed'
    const verdict = index().verdict({ principal, host }, operation, resourceType, resource)
    if (verdict === 'no-entries') return isOpenByDefault ? 'allowed' : 'missing'
    return verdict === 'no-match' ? 'missing' : verdict
  })
  const policy: Policy = {
    usage,
    index,
    version: () => changes() + usage.version,
    isOpenByDefault,
    events: parts.events,
    clock: parts.clock,
    isSuperUser: principal => superUsers().includes(principal),
  }
  return { usage, accessOf: client => new ClientAccess(policy, client) }
}

interface Policy {
  readonly usage: PermissionUsage
  readonly events: SecurityEvents
  readonly clock: Clock
  readonly isOpenByDefault: boolean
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

/** How many decisions a connection remembers. When there are more, it forgets them all. */
const rememberedMax = 1_000

/** What the user of one connection may do. Remembers decisions until an ACL changes. */
class ClientAccess implements Access {
  readonly #policy: Policy
  readonly #client: Client
  readonly #requester: Requester
  /** Decided once, so that a waiting request is not denied because the super users have changed in the meantime. */
  readonly #isSuperUser: boolean
  #version = -1
  /** The cached decisions: by operation and resource type, then by resource name. */
  #decisions = new Map<number, Map<string, boolean>>()
  #decisionCount = 0

  constructor(policy: Policy, client: Client) {
    this.#policy = policy
    this.#client = client
    this.#isSuperUser = client.isInternal === true || policy.isSuperUser(client.principal)
    this.#requester = { principal: client.principal, host: hostOf(client.remoteAddress) }
  }

  may(operation: number, resourceType: number, name: string, isQuiet = false): boolean {
    this.#forgetOutdated()
    // Packs the operation, the resource type (below 16) and `isQuiet` into one number. Quiet checks are cached separately, so that a
    // resource that was only listed is still recorded when it is used.
    const cacheKey = (operation * 16 + resourceType) * 2 + (isQuiet ? 1 : 0)
    let decisionsByName = this.#decisions.get(cacheKey)
    let isAllowed = decisionsByName?.get(name)
    if (isAllowed === undefined) {
      // A quiet check on the cluster is a shortcut that saves the checks on single resources. In learning mode it fails, so that
      // those checks are made and recorded.
      const isShortcut = isQuiet && resourceType === aclResource.cluster
      isAllowed = !(isShortcut && this.#isLearning()) && this.#decide(operation, resourceType, name)
      if (decisionsByName === undefined) this.#decisions.set(cacheKey, (decisionsByName = new Map()))
      decisionsByName.set(name, isAllowed)
      this.#decisionCount += 1
      if (isAllowed && !isQuiet) this.#recordUse(operation, resourceType, name)
    }
    if (!isAllowed && !isQuiet) this.#reportDenial(operation, resourceType, name)
    return isAllowed
  }

  mayWithAny(operation: number, resourceType: number): boolean {
    this.#forgetOutdated()
    if (this.#isLearning()) return false
    // As in Kafka, an arbitrary name is tried first. This covers super users, wildcards and `allow.everyone.if.no.acl.found`.
    if (this.#decide(operation, resourceType, 'hardcode')) return true
    return this.#policy.index().allowsAny(this.#requester, operation, resourceType)
  }

  /** Returns a bit mask of the allowed operations. The checks are quiet. */
  operations(resourceType: number, name: string): number {
    let allowed = 0
    for (const operation of operationsOn(resourceType))
      if (this.may(operation, resourceType, name, true)) allowed |= 1 << operation
    return allowed
  }

  version(): number {
    return this.#policy.version()
  }

  #decide(operation: number, resourceType: number, name: string): boolean {
    const { principal } = this.#requester
    if (this.#policy.usage.isWithheld({ principal, operation, resourceType, resource: name })) return false
    if (this.#isSuperUser || this.#policy.usage.isLearning(principal)) return true
    const verdict = this.#policy.index().verdict(this.#requester, operation, resourceType, name)
    return verdict === 'allowed' || (verdict === 'no-entries' && this.#policy.isOpenByDefault)
  }

  #isLearning(): boolean {
    return this.#policy.usage.isLearning(this.#requester.principal)
  }

  #forgetOutdated(): void {
    const version = this.#policy.version()
    if (version === this.#version && this.#decisionCount < rememberedMax) return
    this.#version = version
    this.#decisions = new Map()
    this.#decisionCount = 0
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
