import { type Endpoint, isSameEndpoint } from '../../kafka/env/network.ts'
import type { OffsetAndEpoch, RaftLog } from './ports.ts'
import { type QuorumMembership, VoterHistory } from './voter-history.ts'
import {
  endpointOfVoter,
  isVoterOf,
  type VoterListener,
  type ReplicaKey,
  type Voter,
  voterSet,
  type VoterSet,
} from './voter-set.ts'
import { setNewest } from '../../kafka/base/newest-entries.ts'

interface MembersOptions {
  readonly self: ReplicaKey
  readonly log: RaftLog
  /** `controller.quorum.voters`: the voters while the log names none (with kraft.version 1 it does). */
  readonly staticVoters: ReadonlyMap<number, Endpoint>
  /** `controller.quorum.bootstrap.servers` */
  readonly bootstrapServers: readonly Endpoint[]
  readonly voterAddresses?: Readonly<Record<number, Endpoint>> | undefined
  /** Name of the controller listener. */
  readonly listenerName: string
  /** The address on which this node listens. */
  readonly own: Endpoint | undefined
}

/** How many addresses of other nodes are remembered. The oldest is dropped first. */
const addressesMax = 32

/** The members of the quorum according to this node's log, and their addresses. Call it whenever the log changes. */
export class Members {
  readonly #options: MembersOptions
  readonly #history: VoterHistory
  /** The offset up to which the log has been searched for membership records. */
  #seenTo = 0
  /** Addresses that nodes gave of themselves since this process started: more recent than any record. */
  readonly #ownAddresses = new Map<number, Endpoint>()
  /** Addresses that other nodes reported. */
  readonly #reportedAddresses = new Map<number, Endpoint>()

  constructor(options: MembersOptions) {
    this.#options = options
    this.#history = new VoterHistory({ kraftVersion: 0, voters: staticSet(options) })
  }

  /** Reads the latest snapshot and the log above it. */
  load(): void {
    const { log } = this.#options
    const snapshot = log.latestSnapshot()
    if (snapshot !== undefined) this.replaced(snapshot)
    this.#seenTo = log.startOffset
    this.grew()
  }

  /** The latest membership in the log, committed or not. */
  get inForce(): QuorumMembership {
    return this.#history.latest()
  }

  get voters(): VoterSet {
    return this.#history.latest().voters
  }

  get listenerName(): string {
    return this.#options.listenerName
  }

  get others(): readonly Voter[] {
    return [...this.voters.values()].filter(voter => voter.id !== this.#options.self.id)
  }

  isVoter(key: ReplicaKey = this.#options.self): boolean {
    return isVoterOf(this.voters, key)
  }

  /**
   * True for a voter, and for a former voter until it knows that its removal is committed. The record may be on no other node:
   * then its log is the most complete one, and no other node can be elected (Raft's dissertation, 4.2.2). It does not count its
   * own vote.
   */
  canBeCandidate(highWatermark: number): boolean {
    const { before, offset } = this.#history.latestChange()
    return this.isVoter() || (offset >= highWatermark && isVoterOf(before.voters, this.#options.self))
  }

  below(endOffset: number): QuorumMembership {
    return this.#history.below(endOffset)
  }

  /** Call it after records were appended. Returns true when they change the quorum. */
  grew(): boolean {
    const { log } = this.#options
    const records = log.readMembership(this.#seenTo)
    for (const { offset, change } of records) this.#history.append(offset, change)
    this.#seenTo = log.endOffset
    return records.length > 0
  }

  truncated(endOffset: number): void {
    this.#history.truncateTo(endOffset)
    this.#seenTo = Math.min(this.#seenTo, endOffset)
  }

  /** A snapshot of this node covers the log up to its start. */
  covered(): void {
    this.#history.forgetBelow(this.#options.log.startOffset)
  }

  /** A snapshot replaced the whole log. */
  replaced(id: OffsetAndEpoch): void {
    const { log } = this.#options
    this.#history.restartAt(id.endOffset, log.readSnapshotMembership(id))
    this.#seenTo = id.endOffset
  }

  /** Remembers an address of a node. `isOwnAddress` is true if that node reported the address itself. */
  learn(nodeId: number, endpoint: Endpoint, isOwnAddress: boolean): void {
    if (nodeId < 0 || endpoint.host === '' || endpoint.port <= 0) return
    const book = isOwnAddress ? this.#ownAddresses : this.#reportedAddresses
    setNewest(book, nodeId, endpoint, addressesMax)
  }

  /**
   * Possible addresses of a node, best first. A voter may have moved without a record of it, when all ports of a machine were
   * taken. Then it is found among the bootstrap servers, and a node that answers in its place says so (INVALID_VOTER_KEY). A
   * leader that gave its own address has only that one: when it does not answer there, it is gone.
   */
  endpointsOf(nodeId: number, leaderId: number | undefined): readonly Endpoint[] {
    const { bootstrapServers, voterAddresses } = this.#options
    if (nodeId < -1) {
      // As in Kafka, the bootstrap servers have the ids -2, -3 and so on.
      const index = -2 - nodeId
      return bootstrapServers.slice(index, index + 1)
    }
    if (voterAddresses !== undefined) return voterAddresses[nodeId] === undefined ? [] : [voterAddresses[nodeId]]
    const ownAddress = nodeId === this.#options.self.id ? this.#options.own : this.#ownAddresses.get(nodeId)
    if (ownAddress !== undefined && nodeId === leaderId) return [ownAddress]
    const known = [ownAddress, endpointOfVoter(this.voters.get(nodeId), this.listenerName), this.#reportedAddresses.get(nodeId)]
    const all = [...known.filter(endpoint => endpoint !== undefined), ...bootstrapServers]
    return all.filter((one, index) => all.findIndex(other => isSameEndpoint(one, other)) === index)
  }
}

/** The directories and versions of static voters are unknown. */
const staticSet = ({ staticVoters, listenerName }: MembersOptions): VoterSet =>
  voterSet(
    [...staticVoters].map(([id, { host, port }]) => ({
      id,
      directoryId: undefined,
      listeners: [{ name: listenerName, host, port } satisfies VoterListener],
      kraftVersions: { min: 0, max: 0 },
    })),
  )
