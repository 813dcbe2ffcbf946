import type { QuorumReplicaProgress } from './raft-node.ts'
import { isSameReplica, isVoterOf, majorityOf, type ReplicaKey, type Voter, type VoterSet } from './voter-set.ts'

/**
 * What the leader of one epoch knows about the replicas of the KRaft metadata log: how far each has fetched and when, and the high
 * watermark that follows from that. An unknown offset or wall-clock time is -1, as in DescribeQuorum.
 */
export interface LeaderProgress {
  /** A fetch at `fetchOffset` means that the replica has stored everything below it durably. */
  recordFetch(replica: ReplicaKey, fetchOffset: number, at: FetchTime): void
  /**
   * Counts a snapshot fetch as contact with a voter. Otherwise the leader could resign for lack of a majority while a voter is
   * loading a large snapshot.
   */
  recordSnapshotFetch(replica: ReplicaKey, monotonicMs: number): void
  /** Sets the leader's own position: the end of what it has flushed to disk. */
  recordOwn(flushedOffset: number): void
  /**
   * The largest offset that a majority of the voters has. Undefined until it is beyond the first record of this epoch: earlier
   * records count as committed only together with one of this epoch (Raft 5.4.2). A leader that is no longer a voter does not
   * count itself.
   */
  committedOffset(): number | undefined
  /**
   * Whether a majority of the voters, including the leader if it is one, has been in contact at or after `sinceMs` (monotonic).
   */
  hasMajoritySince(sinceMs: number): boolean
  /** When the voter last fetched records (monotonic). Undefined if it has not done so in this epoch. */
  lastFetchMs(voter: ReplicaKey): number | undefined
  endOffsetOf(voter: ReplicaKey): number
  /** Whether the replica fetched everything there was at or after `sinceMs` (monotonic). */
  isCaughtUpSince(replica: ReplicaKey, sinceMs: number): boolean
  /** Lists the progress of all replicas, for DescribeQuorum. */
  describe(leaderState: LeaderState): { voters: QuorumReplicaProgress[]; observers: QuorumReplicaProgress[] }
}

/** The leader's clocks and its log end offset when a fetch arrived. */
interface FetchTime {
  readonly monotonicMs: number
  readonly wallMs: number
  readonly leaderEndOffset: number
}

/** The leader's log end offset and its clocks at present. */
interface LeaderState {
  readonly endOffset: number
  readonly wallMs: number
  readonly monotonicMs: number
}

/** The state of one replica. Times are monotonic, except for the `…WallMs` fields, which DescribeQuorum reports. */
interface Entry {
  readonly key: ReplicaKey
  endOffset: number
  lastFetchMs: number | undefined
  /** The last fetch, of records or of a snapshot. */
  lastContactMs: number | undefined
  lastCaughtUpMs: number | undefined
  lastFetchWallMs: number
  lastCaughtUpWallMs: number
  leaderEndAtLastFetch: number
}

/** Observers beyond this number can still fetch, but their progress is not tracked. */
const observersMax = 64
/** An observer is forgotten after so long without a fetch. */
const observerSilenceMs = 300_000

interface LeaderProgressOptions {
  /** The leader. A `ReplicaKey` is a node id together with the id of its log directory (KIP-853). */
  readonly self: ReplicaKey
  /** The present voters, which may change. */
  voters(): VoterSet
  readonly epochStartOffset: number
}

export function leaderProgress(options: LeaderProgressOptions): LeaderProgress {
  const { self, epochStartOffset } = options
  /** The leader's own entry. Any other replica gets one with its first fetch. */
  const own = emptyEntry(self)
  let entries: Entry[] = [own]
  const findEntry = (key: ReplicaKey) => entries.find(entry => isSameReplica(entry.key, key))
  /** With kraft.version 0, a voter has no directory id. Of the replicas with its node id, the one that fetched last is then used. */
  const entryOfVoter = (voter: ReplicaKey): Entry | undefined => {
    if (voter.directoryId !== undefined) return findEntry(voter)
    if (voter.id === self.id) return own
    const entriesWithId = entries.filter(entry => entry.key.id === voter.id)
    return entriesWithId.reduce<Entry | undefined>((last, entry) => (hasFetchedLater(entry, last) ? entry : last), undefined)
  }
  /** Lists all current voters. */
  const all = (): Voter[] => [...options.voters().values()]
  const isObserver = (entry: Entry) => entry !== own && !isVoterOf(options.voters(), entry.key)
  function forgetSilentObservers(nowMs: number): void {
    const silenceStartMs = nowMs - observerSilenceMs
    entries = entries.filter(entry => !isObserver(entry) || (entry.lastFetchMs ?? 0) > silenceStartMs)
  }
  function addEntry(key: ReplicaKey, nowMs: number): Entry | undefined {
    forgetSilentObservers(nowMs)
    const entry = emptyEntry(key)
    if (isObserver(entry) && entries.filter(isObserver).length >= observersMax) return undefined
    entries.push(entry)
    return entry
  }
  return {
    recordFetch(replica, fetchOffset, at) {
      const entry = findEntry(replica) ?? addEntry(replica, at.monotonicMs)
      if (entry !== undefined) applyFetch(entry, fetchOffset, at)
    },
    recordSnapshotFetch(replica, monotonicMs) {
      if (!isVoterOf(options.voters(), replica)) return
      const entry = findEntry(replica) ?? addEntry(replica, monotonicMs)
      if (entry !== undefined) entry.lastContactMs = monotonicMs
    },
    recordOwn(flushedOffset) {
      own.endOffset = flushedOffset
    },
    committedOffset() {
      // Sorted in descending order, the end offset at the majority's position is the highest one that a majority has reached.
      const ends = all().map(voter => entryOfVoter(voter)?.endOffset ?? -1)
      const candidate = ends.sort((a, b) => b - a)[majorityOf(options.voters()) - 1] ?? -1
      return candidate > epochStartOffset ? candidate : undefined
    },
    hasMajoritySince(sinceMs) {
      const votersInContact = all().filter(voter => {
        const entry = entryOfVoter(voter)
        return entry === own || (entry?.lastContactMs ?? -Infinity) >= sinceMs
      })
      return votersInContact.length >= majorityOf(options.voters())
    },
    lastFetchMs: voter => entryOfVoter(voter)?.lastFetchMs,
    endOffsetOf: voter => entryOfVoter(voter)?.endOffset ?? -1,
    isCaughtUpSince: (replica, sinceMs) => (findEntry(replica)?.lastCaughtUpMs ?? -Infinity) >= sinceMs,
    describe(leaderState) {
      forgetSilentObservers(leaderState.monotonicMs)
      const describeEntry = (entry: Entry) => (entry === own ? describeLeader(self, leaderState) : describeFollower(entry))
      const voterEntries = all().map(voter => entryOfVoter(voter) ?? emptyEntry(voter))
      // Unlike `isObserver`, this includes a leader that is no longer a voter, and any further entries with a voter's node id.
      const otherEntries = entries.filter(entry => !voterEntries.includes(entry))
      return { voters: voterEntries.map(describeEntry), observers: otherEntries.map(describeEntry) }
    },
  }
}

const hasFetchedLater = (entry: Entry, other: Entry | undefined): boolean =>
  other === undefined || (entry.lastFetchMs ?? -1) > (other.lastFetchMs ?? -1)

function emptyEntry({ id, directoryId }: ReplicaKey): Entry {
  return {
    key: { id, directoryId },
    endOffset: -1,
    lastFetchMs: undefined,
    lastContactMs: undefined,
    lastCaughtUpMs: undefined,
    lastFetchWallMs: -1,
    lastCaughtUpWallMs: -1,
    leaderEndAtLastFetch: -1,
  }
}

/**
 * Updates the entry after a fetch. A replica is caught up now if it fetches from the leader's current end. If it has only reached what
 * was the end at its previous fetch, it counts as caught up at the time of that fetch (REPL-02).
 */
function applyFetch(entry: Entry, fetchOffset: number, at: FetchTime): void {
  if (fetchOffset >= at.leaderEndOffset) {
    entry.lastCaughtUpWallMs = at.wallMs
    entry.lastCaughtUpMs = at.monotonicMs
  } else if (entry.lastFetchMs !== undefined && fetchOffset >= entry.leaderEndAtLastFetch) {
    entry.lastCaughtUpWallMs = entry.lastFetchWallMs
    entry.lastCaughtUpMs = entry.lastFetchMs
  }
  entry.endOffset = fetchOffset
  entry.lastFetchMs = at.monotonicMs
  entry.lastContactMs = at.monotonicMs
  entry.lastFetchWallMs = at.wallMs
  entry.leaderEndAtLastFetch = at.leaderEndOffset
}

function describeLeader(self: ReplicaKey, { endOffset, wallMs }: LeaderState): QuorumReplicaProgress {
  return {
    replicaId: self.id,
    directoryId: self.directoryId,
    logEndOffset: endOffset,
    lastFetchTimestampMs: wallMs,
    lastCaughtUpTimestampMs: wallMs,
  }
}

function describeFollower(entry: Entry): QuorumReplicaProgress {
  return {
    replicaId: entry.key.id,
    directoryId: entry.key.directoryId,
    logEndOffset: entry.endOffset,
    lastFetchTimestampMs: entry.lastFetchWallMs,
    lastCaughtUpTimestampMs: entry.lastCaughtUpWallMs,
  }
}
