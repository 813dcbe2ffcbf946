import type { Failure } from '../../src-main/contract/failure.ts'
import { unknownLag } from '../../src-main/contract/lag.ts'
import type { GroupListPart, WatchedGroup } from '../../src-main/contract/views/groups.ts'

export type GroupName = Pick<WatchedGroup, 'group' | 'type'>

/** The groups of a connection, sorted by name. Unchanged groups keep their object identity. */
export interface WatchedGroups extends Pick<GroupListPart, 'asOfMs' | 'lag' | 'missing' | 'isWhole'> {
  readonly groups: readonly WatchedGroup[]
  /** Keeps its identity while only the figures change. */
  readonly names: readonly GroupName[]
  readonly find: (group: string) => WatchedGroup | undefined
  /** Set if the stream has failed. */
  readonly failure: Failure | undefined
}

/** Assembles the group list from the incremental messages of `groups.watch`. */
export class GroupListBuilder {
  #groups: readonly WatchedGroup[] = []
  #names: readonly GroupName[] = []
  #indexByName: ReadonlyMap<string, number> = new Map()
  /** The changes since `current` was last called. Null for a removed group. */
  readonly #pendingChanges = new Map<string, WatchedGroup | null>()
  #latestStatus: Pick<GroupListPart, 'asOfMs' | 'lag' | 'missing' | 'isWhole'> = {
    asOfMs: 0,
    lag: unknownLag,
    missing: [],
    isWhole: false,
  }

  add({ changed, removed, isWhole, ...status }: GroupListPart): void {
    for (const change of changed) {
      // A change omits the topics if they are the same as before.
      const previous = this.#pendingChanges.get(change.group) ?? this.#find(change.group)
      const topics = change.topics ?? previous?.topics ?? []
      this.#pendingChanges.set(change.group, { ...change, topics })
    }
    for (const name of removed) this.#pendingChanges.set(name, null)
    // Once a complete list has arrived, it remains complete.
    this.#latestStatus = { ...status, isWhole: isWhole || this.#latestStatus.isWhole }
  }

  current(): WatchedGroups {
    if (this.#pendingChanges.size > 0) this.#applyPending()
    const groups = this.#groups
    const indexes = this.#indexByName
    return {
      ...this.#latestStatus,
      groups,
      names: this.#names,
      find: name => groups[indexes.get(name) ?? -1],
      failure: undefined,
    }
  }

  #find(name: string): WatchedGroup | undefined {
    return this.#groups[this.#indexByName.get(name) ?? -1]
  }

  #applyPending(): void {
    const groups: (WatchedGroup | null)[] = [...this.#groups]
    let areNamesChanged = false
    for (const [name, group] of this.#pendingChanges) {
      // An added or removed group also counts, because its type is undefined on one side.
      if (group?.type !== this.#find(name)?.type) areNamesChanged = true
      const index = this.#indexByName.get(name)
      if (index !== undefined) groups[index] = group
      else if (group !== null) groups.push(group)
    }
    this.#pendingChanges.clear()
    const remainingGroups = groups.filter(group => group !== null)
    this.#groups = remainingGroups
    if (!areNamesChanged) return
    remainingGroups.sort((a, b) => (a.group < b.group ? -1 : 1))
    this.#names = remainingGroups.map(({ group, type }) => ({ group, type }))
    this.#indexByName = new Map(remainingGroups.map(({ group }, at) => [group, at]))
  }
}
