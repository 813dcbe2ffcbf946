import { type Acl, aclOperation, aclPattern, aclPermission, implies } from '../../kafka/model/acls.ts'
import { isRangeText, rangeContains } from '../../kafka/model/address-range.ts'
import { kafkaHost } from '../server/address-bytes.ts'

const wildcard = '*'

/** The user who sent a request, and the address that it came from. */
export interface Requester {
  /** `User:alice` */
  readonly principal: string
  /** The address as Kafka writes it, without a port. */
  readonly host: string
}

/** `no-entries`: there is no ACL for the resource. `no-match`: there are some, but none for this user and operation. */
export type AclVerdict = 'allowed' | 'denied' | 'no-entries' | 'no-match'

/** The ACLs of one resource type, by resource name or by prefix. */
interface AclsOfType<A> {
  readonly literal: Map<string, A[]>
  readonly prefixed: Map<string, A[]>
  /** The distinct lengths of the prefixes. To find the prefixes that match a name, it is cut to each length and looked up. */
  readonly lengths: Set<number>
}

/** Indexes ACLs by resource, so that authorizing a request does not have to scan all of them (SEC-10 to SEC-12). */
export class AclIndex<A extends Acl = Acl> {
  readonly #types = new Map<number, AclsOfType<A>>()

  constructor(acls: Iterable<A>) {
    for (const acl of acls) this.#add(withComparableHost(acl))
  }

  /** Decides whether the requester may perform the operation on a resource. A denying ACL wins over any allowing one. */
  verdict(requester: Requester, operation: number, resourceType: number, name: string): AclVerdict {
    let result: AclVerdict = 'no-entries'
    for (const entries of this.#findMatching(resourceType, name)) {
      if (result === 'no-entries') result = 'no-match'
      for (const entry of entries) {
        if (!matchesRequester(entry, requester) || !covers(entry, operation)) continue
        if (entry.permissionType === aclPermission.deny) return 'denied'
        result = 'allowed'
      }
    }
    return result
  }

  /** The ACLs of all users that apply to this resource, by its name, a prefix or the wildcard. */
  aclsFor(resourceType: number, name: string): readonly A[] {
    return [...this.#findMatching(resourceType, name)].flat()
  }

  /** Whether the requester may perform the operation on at least one resource of this type (KIP-679). Implied operations do not count. */
  allowsAny(requester: Requester, operation: number, resourceType: number): boolean {
    const aclsOfType = this.#types.get(resourceType)
    if (aclsOfType === undefined) return false
    const applies = (entry: A) =>
      matchesRequester(entry, requester) && (entry.operation === operation || entry.operation === aclOperation.all)
    const denies = (entry: A) => entry.permissionType === aclPermission.deny && applies(entry)
    const allows = (entry: A) => entry.permissionType !== aclPermission.deny && applies(entry)
    const deniedNames = new Set(listNamesWhere(aclsOfType.literal, denies))
    const deniedPrefixes = listNamesWhere(aclsOfType.prefixed, denies)
    if (deniedNames.has(wildcard)) return false
    const hasNoDeniedPrefix = (name: string) => !deniedPrefixes.some(prefix => name.startsWith(prefix))
    const allowedNames = listNamesWhere(aclsOfType.literal, allows)
    if (allowedNames.includes(wildcard)) return true
    if (allowedNames.some(name => hasNoDeniedPrefix(name) && !deniedNames.has(name))) return true
    return listNamesWhere(aclsOfType.prefixed, allows).some(hasNoDeniedPrefix)
  }

  #add(entry: A): void {
    let aclsOfType = this.#types.get(entry.resourceType)
    if (aclsOfType === undefined) {
      aclsOfType = { literal: new Map(), prefixed: new Map(), lengths: new Set() }
      this.#types.set(entry.resourceType, aclsOfType)
    }
    const { patternType, resourceName } = entry
    if (patternType !== aclPattern.literal && patternType !== aclPattern.prefixed) return
    const byName = patternType === aclPattern.literal ? aclsOfType.literal : aclsOfType.prefixed
    if (patternType === aclPattern.prefixed) aclsOfType.lengths.add(resourceName.length)
    const entries = byName.get(resourceName)
    if (entries === undefined) byName.set(resourceName, [entry])
    else entries.push(entry)
  }

  *#findMatching(resourceType: number, name: string): Generator<readonly A[]> {
    const aclsOfType = this.#types.get(resourceType)
    if (aclsOfType === undefined) return
    for (const literalName of name === wildcard ? [name] : [name, wildcard]) {
      const entries = aclsOfType.literal.get(literalName)
      if (entries !== undefined) yield entries
    }
    for (const length of aclsOfType.lengths) {
      const entries = length <= name.length ? aclsOfType.prefixed.get(name.slice(0, length)) : undefined
      if (entries !== undefined) yield entries
    }
  }
}

const listNamesWhere = <A>(aclsByName: ReadonlyMap<string, readonly A[]>, test: (entry: A) => boolean): string[] =>
  [...aclsByName].flatMap(([name, entries]) => (entries.some(test) ? [name] : []))

/**
 * Rewrites the IPv6 host of a denying ACL in Kafka's long form: `::1` becomes `0:0:0:0:0:0:0:1`. Kafka compares hosts as text, so the
 * short form never matches there. But it did in our earlier releases, and an upgrade must not lift a denial.
 */
const withComparableHost = <A extends Acl>(acl: A): A =>
  acl.permissionType === aclPermission.deny && acl.host.includes(':') ? { ...acl, host: kafkaHost(acl.host) } : acl

export const isForUser = ({ principal }: Acl, user: string): boolean => principal === user || principal === 'User:*'

const matchesRequester = (entry: Acl, { host, principal }: Requester): boolean =>
  isForUser(entry, principal) && matchesHost(entry, host)

const matchesHost = (entry: Acl, host: string): boolean =>
  isRangeText(entry.host) ? rangeContains(entry.host, host) : entry.host === wildcard || entry.host === host

/** An allowing ACL also covers the operations that its own implies, as Read implies Describe. */
const covers = (entry: Acl, operation: number): boolean =>
  entry.operation === operation ||
  entry.operation === aclOperation.all ||
  (entry.permissionType !== aclPermission.deny && implies(entry.operation, operation))
