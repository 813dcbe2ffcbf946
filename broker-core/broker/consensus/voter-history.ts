import { assert } from '../../kafka/base/assert.ts'
import { keyText, voterKeys, type VoterSet } from './voter-set.ts'

/** The quorum's version and voters according to the control records up to some offset. */
export interface QuorumMembership {
  readonly kraftVersion: number
  readonly voters: VoterSet
  /**
   * Offset of the record that named these voters; -1 for voters from the configuration, or from the snapshot of a formatted
   * directory.
   */
  readonly votersOffset: number
}

export type MembershipChange =
  | { readonly kind: 'kraft-version'; readonly level: number }
  | { readonly kind: 'voters'; readonly voters: VoterSet }

const joinKeys = (voters: VoterSet): string =>
  voterKeys(voters)
    .map(key => keyText(key))
    .join()

interface Entry {
  /** Offset of the record. The membership applies from here on. */
  readonly offset: number
  readonly membership: QuorumMembership
}

/**
 * The memberships along the metadata log. The latest one in the log applies, committed or not (Raft's dissertation, 4.1): a
 * leader counts by the new set from its append on, and a follower stands for election by it as soon as it has the record.
 * Truncation removes memberships too. Snapshots bound the history, because what they cover is dropped.
 */
export class VoterHistory {
  /** The membership that applies before the first entry. */
  #base: QuorumMembership
  #entries: Entry[] = []

  constructor(initial: Pick<QuorumMembership, 'kraftVersion' | 'voters'>) {
    this.#base = { ...initial, votersOffset: -1 }
  }

  latest(): QuorumMembership {
    return this.#entries.at(-1)?.membership ?? this.#base
  }

  /** The membership according to the records below `endOffset`. */
  below(endOffset: number): QuorumMembership {
    return this.#entries.findLast(entry => entry.offset < endOffset)?.membership ?? this.#base
  }

  /**
   * The latest change of the voters: the membership before it, and its offset. A record that only gives new addresses is not a
   * change. Without any change since the base, returns the base at offset -1.
   */
  latestChange(): { readonly before: QuorumMembership; readonly offset: number } {
    const keys = joinKeys(this.latest().voters)
    const lastDifferent = this.#entries.findLastIndex(entry => joinKeys(entry.membership.voters) !== keys)
    const offset = this.#entries[lastDifferent + 1]?.offset ?? -1
    const before = this.#entries[lastDifferent]?.membership ?? this.#base
    return joinKeys(before.voters) === keys ? { before, offset: -1 } : { before, offset }
  }

  /** Adds the next control record of the log. */
  append(offset: number, change: MembershipChange): void {
    const last = this.#entries.at(-1)
    assert(last === undefined || offset > last.offset, `voters: record at ${offset} after one at ${last?.offset}`)
    const before = this.latest()
    const membership =
      change.kind === 'voters'
        ? { ...before, voters: change.voters, votersOffset: offset }
        : { ...before, kraftVersion: change.level }
    this.#entries.push({ offset, membership })
  }

  /** The log was truncated to `endOffset`. */
  truncateTo(endOffset: number): void {
    this.#entries = this.#entries.filter(entry => entry.offset < endOffset)
  }

  /** The log now starts at `startOffset`. The membership there becomes the new base. */
  forgetBelow(startOffset: number): void {
    this.#base = this.below(startOffset)
    this.#entries = this.#entries.filter(entry => entry.offset >= startOffset)
  }

  /** A snapshot replaced the whole log. One without a membership (kraft.version 0) keeps the voters from the configuration. */
  restartAt(endOffset: number, changes: readonly MembershipChange[]): void {
    this.#entries = []
    for (const change of changes) {
      // The voters come from an unknown record below the snapshot's end, which is committed in any case.
      const votersOffset = endOffset - 1
      this.#base =
        change.kind === 'voters'
          ? { ...this.#base, voters: change.voters, votersOffset }
          : { ...this.#base, kraftVersion: change.level }
    }
  }
}
