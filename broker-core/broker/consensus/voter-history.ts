// Tracks how the KRaft voter set and kraft.version (together, the membership) change along the metadata log (KIP-853).

import { assert } from '../../kafka/base/assert.ts'
import { keyText, voterKeys, type VoterSet } from './voter-set.ts'

/** The quorum's version and voters according to the control records up to some offset. */
export interface QuorumMembership {
  readonly kraftVersion: number
  readonly voters: VoterSet
  /** Offset of the record that named these voters; -1 for voters from the configuration, or from the snapshot of a formatted directory. */
  readonly votersOffset: number
}

export type MembershipChange =
  | { readonly kind: 'kraft-version'; readonly level: number }
  | { readonly kind: 'voters'; readonly voters: VoterSet }

/** Stands for the offset of a record that does not exist. It is lower than every real offset. */
const noOffset = -1

interface Entry {
  /** Offset of the record. The membership applies from here on. */
  readonly offset: number
  readonly membership: QuorumMembership
}

/**
 * The memberships along the metadata log. The latest one in the log applies, committed or not (Raft dissertation, 4.1): a leader
 * counts majorities in the new voter set as soon as it has appended the record, and a follower uses that set in elections as soon
 * as it has fetched the record. Truncating the log removes memberships too. The history stays short, because entries that a
 * snapshot covers are dropped.
 */
export class VoterHistory {
  /** The membership that applies before the first entry. */
  #base: QuorumMembership
  #entries: Entry[] = []

  constructor(initial: Pick<QuorumMembership, 'kraftVersion' | 'voters'>) {
    this.#base = { ...initial, votersOffset: noOffset }
  }

  latest(): QuorumMembership {
    return this.#entries.at(-1)?.membership ?? this.#base
  }

  /** The membership according to the records below `endOffset`. */
  below(endOffset: number): QuorumMembership {
    return this.#entries.findLast(entry => entry.offset < endOffset)?.membership ?? this.#base
  }

  /**
   * Returns the offset of the latest change of the voters, and the membership before it. A record that only updates addresses is
   * not a change. Example: after {1, 2} at offset 5, {1, 2, 3} at offset 9 and a new address for voter 2 at offset 12, it returns
   * offset 9 and {1, 2}. The offset is `noOffset` if no entry has changed the voters.
   */
  latestChange(): { readonly before: QuorumMembership; readonly offset: number } {
    let before = this.#base
    let offset = noOffset
    let previous = this.#base
    for (const entry of this.#entries) {
      if (!haveSameKeys(previous.voters, entry.membership.voters)) {
        before = previous
        offset = entry.offset
      }
      previous = entry.membership
    }
    return { before, offset }
  }

  /** Adds the next control record of the log. */
  append(offset: number, change: MembershipChange): void {
    const last = this.#entries.at(-1)
    assert(last === undefined || offset > last.offset, `voters: record at ${offset} after one at ${last?.offset}`)
    this.#entries.push({ offset, membership: applyChange(this.latest(), change, offset) })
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

  /**
   * Starts again from a snapshot that has replaced the whole log. `changes` are the snapshot's control records. With
   * kraft.version 0 there are none, and the voters from the configuration remain.
   */
  restartAt(endOffset: number, changes: readonly MembershipChange[]): void {
    this.#entries = []
    // The offset of the original record is unknown. Any offset inside the snapshot will do, because they are all committed.
    const offsetInSnapshot = endOffset - 1
    for (const change of changes) this.#base = applyChange(this.#base, change, offsetInSnapshot)
  }
}

const applyChange = (membership: QuorumMembership, change: MembershipChange, offset: number): QuorumMembership =>
  change.kind === 'voters'
    ? { ...membership, voters: change.voters, votersOffset: offset }
    : { ...membership, kraftVersion: change.level }

/** Compares node ids and directory ids, and ignores addresses. */
const haveSameKeys = (left: VoterSet, right: VoterSet): boolean => joinKeys(left) === joinKeys(right)

const joinKeys = (voters: VoterSet): string => voterKeys(voters).map(keyText).join()
