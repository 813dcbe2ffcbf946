import { type Acl, aclOperation, aclPattern, aclPermission, implies } from '../../kafka/model/acls.ts'
import { isRangeText, rangeContains } from '../../kafka/model/address-range.ts'
import { kafkaHost } from '../server/address-bytes.ts'

const everything = '*'

/** The user who asks, and the address from which it asks. */
export interface Requester {
  /** `User:alice` */
  readonly principal: string
  /** The address as Kafka writes it, without a port. */
  readonly host: string
}

/** `no-entries`: there is no ACL for the resource. `no-match`: there are some, but none for this user and operation. */
export type AclVerdict = 'allowed' | 'denied' | 'no-entries' | 'no-match'

interface OfType<A> {
  readonly literal: Map<string, A[]>
  readonly prefixed: Map<string, A[]>
  /** The lengths of the prefixes, so that a name is looked up once for each. */
  readonly lengths: Set<number>
}

/** The ACLs, arranged for decisions: their cost does not grow with the number of ACLs (SEC-10 to SEC-12). */
export class AclIndex<A extends Acl = Acl> {
  readonly #types = new Map<number, OfType<A>>()

  constructor(acls: Iterable<A>) {
    for (const acl of acls) this.#add(withComparableHost(acl))
  }

  verdict(requester: Requester, wanted: number, resourceType: number, name: string): AclVerdict {
    let result: AclVerdict = 'no-entries'
    for (const entries of this.#matching(resourceType, name)) {
      if (result === 'no-entries') result = 'no-match'
      for (const entry of entries) {
        if (!isFor(entry, requester) || !covers(entry, wanted)) continue
        if (entry.permissionType === aclPermission.deny) return 'denied'
        result = 'allowed'
      }
    }
    return result
  }

  /** The ACLs of all users that apply to this resource, by its name, a prefix or the wildcard. */
  aclsFor(resourceType: number, name: string): readonly A[] {
    return [...this.#matching(resourceType, name)].flat()
  }

  /** KIP-679: whether there is a name of this type with which the user may do this. Implied operations do not count here. */
  allowsAny(requester: Requester, wanted: number, resourceType: number): boolean {
    const known = this.#types.get(resourceType)
    if (known === undefined) return false
    const names = (of: Map<string, A[]>, isDeny: boolean) =>
      [...of].flatMap(([name, entries]) =>
        entries.some(
          entry =>
            (entry.permissionType === aclPermission.deny) === isDeny &&
            isFor(entry, requester) &&
            (entry.operation === wanted || entry.operation === aclOperation.all),
        )
          ? [name]
          : [],
      )
    const denied = new Set(names(known.literal, true))
    const deniedPrefixes = names(known.prefixed, true)
    if (denied.has(everything)) return false
    const isOpen = (name: string) => !deniedPrefixes.some(prefix => name.startsWith(prefix))
    const allowed = names(known.literal, false)
    if (allowed.includes(everything)) return true
    return allowed.some(name => isOpen(name) && !denied.has(name)) || names(known.prefixed, false).some(isOpen)
  }

  #add(entry: A): void {
    let known = this.#types.get(entry.resourceType)
    if (known === undefined) {
      known = { literal: new Map(), prefixed: new Map(), lengths: new Set() }
      this.#types.set(entry.resourceType, known)
    }
    const { patternType, resourceName } = entry
    if (patternType !== aclPattern.literal && patternType !== aclPattern.prefixed) return
    const byName = patternType === aclPattern.literal ? known.literal : known.prefixed
    if (patternType === aclPattern.prefixed) known.lengths.add(resourceName.length)
    const present = byName.get(resourceName)
    if (present === undefined) byName.set(resourceName, [entry])
    else present.push(entry)
  }

  *#matching(resourceType: number, name: string): Generator<readonly A[]> {
    const known = this.#types.get(resourceType)
    if (known === undefined) return
    for (const literalName of name === everything ? [name] : [name, everything]) {
      const entries = known.literal.get(literalName)
      if (entries !== undefined) yield entries
    }
    for (const length of known.lengths) {
      const entries = length <= name.length ? known.prefixed.get(name.slice(0, length)) : undefined
      if (entries !== undefined) yield entries
    }
  }
}

/**
 * Kafka compares hosts as text, so an ACL for `::1` never applies there. Here one that denies does apply, because earlier releases
 * knew only that spelling, and an update must not lift a denial.
 */
const withComparableHost = <A extends Acl>(acl: A): A =>
  acl.permissionType === aclPermission.deny && acl.host.includes(':') ? { ...acl, host: kafkaHost(acl.host) } : acl

export const isForUser = ({ principal }: Acl, user: string): boolean => principal === user || principal === 'User:*'

const isFor = (entry: Acl, { host, principal }: Requester): boolean => isForUser(entry, principal) && isFrom(entry, host)

const isFrom = (entry: Acl, host: string): boolean =>
  isRangeText(entry.host) ? rangeContains(entry.host, host) : entry.host === everything || entry.host === host

const covers = (entry: Acl, wanted: number): boolean =>
  entry.operation === wanted ||
  entry.operation === aclOperation.all ||
  (entry.permissionType !== aclPermission.deny && implies(entry.operation, wanted))
