// Finds the members that joined or left a group. A classic group stores all of its members after each rebalance, whereas consumer and
// streams groups store each member separately.
import type { GroupRecord } from '../../../../broker-core/kafka/protocol/persisted/group/group-record.ts'
import type { PastGroupEvent } from '../../../contract/views/past-lag.ts'
import { formatCount, plural } from '../../../shared/text/numbers.ts'

/** The names of members by their ids. */
export type MemberNames = ReadonlyMap<string, string>

export type MemberEntry = { readonly atMs: number } & (
  | { readonly kind: 'generation'; readonly members: MemberNames }
  | { readonly kind: 'named'; readonly memberId: string; readonly name: string; readonly isStatic: boolean }
  | { readonly kind: 'joined' | 'left' | 'left-temporarily'; readonly memberId: string }
)

/** KIP-848: a static member leaves with this epoch. Its records remain until its instance returns or its session expires. */
const staticLeaveEpoch = -2

export function toMemberEntry(record: GroupRecord, atMs: number): MemberEntry | undefined {
  if (record.type === 'GroupMetadata') {
    // A tombstone removes no members: the group was empty, or has switched to another protocol.
    if (record.value === null) return undefined
    const members = new Map(record.value.members.map(it => [it.memberId, it.groupInstanceId ?? it.clientId]))
    return { kind: 'generation', atMs, members }
  }
  if (record.type === 'ConsumerGroupMemberMetadata' || record.type === 'StreamsGroupMemberMetadata') {
    const { memberId } = record.key
    if (record.value === null) return { kind: 'left', atMs, memberId }
    // A change of subscription writes this record too, so it does not show that the member is new.
    const { instanceId, clientId } = record.value
    return { kind: 'named', atMs, memberId, name: instanceId ?? clientId, isStatic: instanceId !== null }
  }
  if (record.type === 'ConsumerGroupCurrentMemberAssignment' || record.type === 'StreamsGroupCurrentMemberAssignment') {
    if (record.value?.memberEpoch === staticLeaveEpoch) return { kind: 'left-temporarily', atMs, memberId: record.key.memberId }
    const isFirstEpoch = record.value?.previousMemberEpoch === 0 && record.value.memberEpoch >= 0
    if (isFirstEpoch) return { kind: 'joined', atMs, memberId: record.key.memberId }
  }
  return undefined
}

export interface MemberChange {
  readonly atMs: number
  /** Member ids. Both are empty for a generation whose predecessor is unknown. */
  readonly joined: Set<string>
  readonly left: Set<string>
  /** The number of members afterwards, if it is known. */
  count: number | undefined
}

const listedNamesMax = 3

export class MemberChanges {
  /** Oldest first. */
  readonly changes: MemberChange[] = []
  readonly #names: Map<string, string>
  #members = new Set<string>()
  /** The static members that have left, but whose records have not been removed yet. */
  readonly #absent = new Set<string>()
  /** The last member that was removed without having been seen before. */
  #unseenRemoval: { readonly atMs: number; readonly id: string } | undefined
  #knowsAllMembers: boolean
  #changesBeforeHole = 0

  constructor(names: MemberNames, { startsEmpty }: { readonly startsEmpty: boolean }) {
    this.#names = new Map(names)
    this.#knowsAllMembers = startsEmpty
  }

  add(entry: MemberEntry): void {
    if (entry.kind === 'named') {
      this.#names.set(entry.memberId, entry.name)
      if (entry.isStatic) this.#dropReplacedMember(entry.atMs, entry.name)
    } else if (entry.kind === 'generation') this.#addGeneration(entry.atMs, entry.members)
    else if (entry.kind === 'left') this.#remove(entry.atMs, entry.memberId)
    else if (entry.kind === 'left-temporarily') this.#leaveTemporarily(entry.atMs, entry.memberId)
    else this.#join(entry.atMs, entry.memberId)
  }

  addHole(): void {
    this.#knowsAllMembers = false
    this.#changesBeforeHole = this.changes.length
  }

  /** Fills in the unknown counts, given the members shortly before the end of the log. */
  countBackFrom(current: MemberNames): void {
    const changes = this.changes.slice(this.#changesBeforeHole)
    const members = new Set(current.keys())
    for (const { joined, left } of changes) {
      for (const id of joined) members.add(id)
      for (const id of left) members.delete(id)
    }
    let count = members.size
    for (const change of changes.toReversed()) {
      if (change.count !== undefined) return
      change.count = count
      count += change.left.size - change.joined.size
    }
  }

  describe({ atMs, joined, left, count }: MemberChange): PastGroupEvent[] {
    if (joined.size + left.size === 0) {
      if (count === 0) return [{ atMs, kind: 'left', summary: 'The group became empty' }]
      return count === undefined ? [] : [{ atMs, kind: 'rebalanced', summary: `Rebalanced to ${plural(count, 'member')}` }]
    }
    const counts = count === undefined ? '' : ` (${formatCount(count - joined.size + left.size)} → ${plural(count, 'member')})`
    const toEvents = (kind: 'joined' | 'left', ids: ReadonlySet<string>) =>
      ids.size === 0 ? [] : [{ atMs, kind, summary: `${this.#listNames(ids)} ${kind}${counts}` }]
    return [...toEvents('left', left), ...toEvents('joined', joined)]
  }

  #listNames(ids: ReadonlySet<string>): string {
    const names = new Set([...ids].map(id => this.#names.get(id) ?? ''))
    const areDistinct = names.size === ids.size && !names.has('')
    return areDistinct && ids.size <= listedNamesMax ? [...names].join(', ') : plural(ids.size, 'member')
  }

  #addGeneration(atMs: number, members: MemberNames): void {
    for (const [id, name] of members) this.#names.set(id, name)
    if (this.#knowsAllMembers) {
      for (const id of this.#members) if (!members.has(id)) this.#leave(atMs, id)
      for (const id of members.keys()) this.#join(atMs, id)
      return
    }
    this.#members = new Set(members.keys())
    this.#knowsAllMembers = true
    const { left } = this.#updateChange(atMs)
    for (const id of members.keys()) left.delete(id)
  }

  #join(atMs: number, id: string): void {
    if (this.#members.has(id)) return
    this.#absent.delete(id)
    this.#members.add(id)
    const { joined, left } = this.#updateChange(atMs)
    // A switch to the classic protocol removes all members and adds them again.
    if (!left.delete(id)) joined.add(id)
  }

  #leaveTemporarily(atMs: number, id: string): void {
    if (!this.#absent.has(id)) this.#leave(atMs, id)
    this.#absent.add(id)
  }

  #remove(atMs: number, id: string): void {
    if (this.#absent.delete(id)) return
    if (!this.#members.has(id)) this.#unseenRemoval = { atMs, id }
    this.#leave(atMs, id)
  }

  /** A returning instance removes its predecessor in the same batch. That member had left earlier, before the part that was read. */
  #dropReplacedMember(atMs: number, instanceId: string): void {
    if (this.#unseenRemoval?.atMs !== atMs) return
    const { id } = this.#unseenRemoval
    if ((this.#names.get(id) ?? instanceId) === instanceId) this.#updateChange(atMs).left.delete(id)
  }

  #leave(atMs: number, id: string): void {
    this.#members.delete(id)
    this.#updateChange(atMs).left.add(id)
  }

  #updateChange(atMs: number): MemberChange {
    if (this.changes.at(-1)?.atMs !== atMs) this.changes.push({ atMs, joined: new Set(), left: new Set(), count: undefined })
    const change = this.changes.at(-1) as MemberChange
    change.count = this.#knowsAllMembers ? this.#members.size : undefined
    return change
  }
}
