// Checks requests against the ACLs, like Kafka's StandardAuthorizer. It also records which permissions each user has needed or was
// denied, so that the app can suggest ACLs. For a user in *learning mode*, everything is allowed and recorded.

import { standardAuthorizer } from '../../kafka/model/broker-configs/restricted.ts'
import type { Clock } from '../../kafka/env/clock.ts'
import type { MetadataImage } from '../controller/image.ts'
import type { Access } from '../server/access.ts'
import { AclIndex } from './acl-index.ts'
import { type AclClient, type AclPolicy, ConnectionAccess } from './connection-access.ts'
import type { SecurityEvents } from './security-events.ts'
import { PermissionUsage, type UsedPermission } from './usage.ts'

interface AuthorizerParts {
  /** The properties of this node. */
  readonly given: ReadonlyMap<string, string>
  image(): MetadataImage
  readonly events: SecurityEvents
  readonly clock: Clock
}

/** Decides what users may do, as Kafka's StandardAuthorizer does (SEC-10 to SEC-12). */
export interface Authorizer {
  /** Returns the permission checks for one connection. */
  accessOf(client: AclClient): Access
  /** The record of needed and denied permissions. */
  readonly usage: PermissionUsage
}

/** Creates the authorizer if `authorizer.class.name` names the standard one. Otherwise returns undefined, and everything is allowed. */
export function authorizerOf(parts: AuthorizerParts): Authorizer | undefined {
  if (parts.given.get('authorizer.class.name')?.trim() !== standardAuthorizer) return undefined
  // The property is read each time, because the app changes it at run time when it enables authentication on the local cluster.
  const superUsers = () => (parts.given.get('super.users') ?? '').split(';').map(name => name.trim())
  const acls = new CurrentAcls(parts.image)
  const allowsIfNoAclFound = parts.given.get('allow.everyone.if.no.acl.found')?.trim().toLowerCase() === 'true'
  const usage: PermissionUsage = new PermissionUsage(recheckDenial)

  /** Tells the usage report whether an operation that was denied earlier is now allowed, denied by an ACL, or missing an ACL. */
  function recheckDenial(denial: UsedPermission & { readonly host: string }): 'allowed' | 'denied' | 'missing' {
    const { host, operation, principal, resource, resourceType } = denial
    if (usage.isLearning(principal)) return 'allowed'
    const verdict = acls.index().verdict({ principal, host }, operation, resourceType, resource)
    // With `no-entries`, the resource has no ACLs at all. With `no-match`, it has some, but none applies to this request.
    if (verdict === 'no-entries') return allowsIfNoAclFound ? 'allowed' : 'missing'
    return verdict === 'no-match' ? 'missing' : verdict
  }

  const policy: AclPolicy = {
    usage,
    index: () => acls.index(),
    version: () => acls.version() + usage.version,
    allowsIfNoAclFound,
    events: parts.events,
    clock: parts.clock,
    isSuperUser: principal => superUsers().includes(principal),
  }
  return { usage, accessOf: client => new ConnectionAccess(policy, client) }
}

/** Keeps an index of the ACLs, and rebuilds it when the metadata has different ones. */
class CurrentAcls {
  readonly #image: () => MetadataImage
  #indexedAcls: MetadataImage['accessControlEntries']
  #index: AclIndex
  #version = 1

  constructor(image: () => MetadataImage) {
    this.#image = image
    this.#indexedAcls = image().accessControlEntries
    this.#index = new AclIndex(this.#indexedAcls.values())
  }

  index(): AclIndex {
    this.#rebuildIfChanged()
    return this.#index
  }

  /** Increases with each rebuild. */
  version(): number {
    this.#rebuildIfChanged()
    return this.#version
  }

  #rebuildIfChanged(): void {
    const acls = this.#image().accessControlEntries
    if (acls === this.#indexedAcls) return
    this.#indexedAcls = acls
    this.#index = new AclIndex(acls.values())
    this.#version += 1
  }
}
