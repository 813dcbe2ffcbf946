import { operation, resource } from '../server/access.ts'
import type { MetadataImage } from '../controller/image.ts'

type Entries = MetadataImage['accessControlEntries']
export type AclEntry = Entries extends ReadonlyMap<string, infer Entry> ? Entry : never

const literal = 3
const prefixed = 4
const deny = 2
const everything = '*'

/** Who asks from where. */
export interface Requester {
  /** `User:alice` */
  readonly principal: string
  /** The address without a port. */
  readonly host: string
}

/** What the entries say: nothing applies to the resource, or none of those that do is for this user and operation. */
export type AclVerdict = 'allowed' | 'denied' | 'no-entries' | 'no-match'

interface OfType {
  readonly literal: Map<string, AclEntry[]>
  readonly prefixed: Map<string, AclEntry[]>
  /** The lengths of the prefixes, so that a name is looked up once for each. */
  readonly lengths: Set<number>
}

/** SEC-12: an entry that allows one of these allows the operation too. Entries that deny imply nothing. */
const impliedBy: ReadonlyMap<number, ReadonlySet<number>> = new Map([
  [operation.describe, new Set<number>([operation.read, operation.write, operation.delete, operation.alter])],
  [operation.describeConfigs, new Set<number>([operation.alterConfigs])],
])

/** Whether an entry that allows `one` operation allows the `other` too, and not the other way round. */
export const implies = (one: number, other: number): boolean => impliedBy.get(other)?.has(one) === true

/** The access control entries, arranged for decisions: their cost does not grow with the number of entries (SEC-10 to SEC-12). */
export class AclIndex {
  readonly #types = new Map<number, OfType>()

  constructor(entries: Entries) {
    for (const entry of entries.values()) this.#add(entry)
  }

  verdict(requester: Requester, wanted: number, resourceType: number, name: string): AclVerdict {
    let result: AclVerdict = 'no-entries'
    for (const entries of this.#matching(resourceType, name)) {
      if (result === 'no-entries') result = 'no-match'
      for (const entry of entries) {
        if (!isFor(entry, requester) || !covers(entry, wanted)) continue
        if (entry.permissionType === deny) return 'denied'
        result = 'allowed'
      }
    }
    return result
  }

  /** KIP-679: whether there is a name of this type with which the user may do this. Implied operations do not count here. */
  allowsAny(requester: Requester, wanted: number, resourceType: number): boolean {
    const known = this.#types.get(resourceType)
    if (known === undefined) return false
    const names = (of: Map<string, AclEntry[]>, isDeny: boolean) =>
      [...of].flatMap(([name, entries]) =>
        entries.some(
          entry =>
            (entry.permissionType === deny) === isDeny &&
            isFor(entry, requester) &&
            (entry.operation === wanted || entry.operation === operation.all),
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

  #add(entry: AclEntry): void {
    let known = this.#types.get(entry.resourceType)
    if (known === undefined) {
      known = { literal: new Map(), prefixed: new Map(), lengths: new Set() }
      this.#types.set(entry.resourceType, known)
    }
    const { patternType, resourceName } = entry
    if (patternType !== literal && patternType !== prefixed) return
    const place = patternType === literal ? known.literal : known.prefixed
    if (patternType === prefixed) known.lengths.add(resourceName.length)
    const present = place.get(resourceName)
    if (present === undefined) place.set(resourceName, [entry])
    else present.push(entry)
  }

  *#matching(resourceType: number, name: string): Generator<readonly AclEntry[]> {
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

const isFor = (entry: AclEntry, { host, principal }: Requester): boolean =>
  (entry.principal === principal || entry.principal === 'User:*') && (entry.host === everything || entry.host === host)

const covers = (entry: AclEntry, wanted: number): boolean =>
  entry.operation === wanted ||
  entry.operation === operation.all ||
  (entry.permissionType !== deny && implies(entry.operation, wanted))

const operationNames = new Map<number, string>(Object.entries(operation).map(([name, number]) => [number, upper(name)]))
const resourceNames = new Map<number, string>(Object.entries(resource).map(([name, number]) => [number, upper(name)]))

/** As in Kafka's tools, `describeConfigs` is `DESCRIBE_CONFIGS`. */
function upper(name: string): string {
  return name.replace(/[A-Z]/g, letter => `_${letter}`).toUpperCase()
}

export const operationName = (number: number): string => operationNames.get(number) ?? String(number)
export const resourceTypeName = (number: number): string => resourceNames.get(number) ?? String(number)
