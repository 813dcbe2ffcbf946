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
  readonly ownEndpoint: Endpoint | undefined
}

/** How many addresses of other nodes are remembered. The oldest is dropped first. */
const addressesMax = 32

/** As in Kafka, the bootstrap servers have the node ids -2, -3 and so on. */
const firstBootstrapServerId = -2

/**
 * The voters of the quorum according to this node's log, and the addresses of other nodes. The owner of the log must report each
 * change of it: `grew` after an append, `truncated` after a truncation, `covered` after a snapshot has removed the start of the
 * log, and `replaced` after a snapshot from the leader has replaced all of it.
 */
export class Members {
  readonly #options: MembersOptions
  readonly #history: VoterHistory
  /** The offset up to which the log has been searched for membership records. */
  #seenTo = 0
  /** Addresses that nodes reported for themselves since this process started. They are more recent than any record. */
  readonly #selfReportedAddresses = new Map<number, Endpoint>()
  /** Addresses that a node reported for another node. */
  readonly #secondHandAddresses = new Map<number, Endpoint>()

  constructor(options: MembersOptions) {
    this.#options = options
    this.#history = new VoterHistory({ kraftVersion: 0, voters: buildStaticVoterSet(options) })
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

  /** The voters other than this node. */
  get others(): readonly Voter[] {
    return [...this.voters.values()].filter(voter => voter.id !== this.#options.self.id)
  }

  isVoter(key: ReplicaKey = this.#options.self): boolean {
    return isVoterOf(this.voters, key)
  }

  /**
   * True for a voter, and for a former voter until it knows that its removal is committed. The removal record may be in no other
   * log. This node's log is then the most complete one, so no other node could be elected (Raft dissertation, 4.2.2). A former
   * voter does not count its own vote.
   */
  canBeCandidate(highWatermark: number): boolean {
    const { before, offset } = this.#history.latestChange()
    return this.isVoter() || (offset >= highWatermark && isVoterOf(before.voters, this.#options.self))
  }

  /** Returns the membership according to the records below `endOffset`. */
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

  /** Call it after the log was truncated to `endOffset`. */
  truncated(endOffset: number): void {
    this.#history.truncateTo(endOffset)
    this.#seenTo = Math.min(this.#seenTo, endOffset)
  }

  /** Call it after a snapshot of this node has advanced the log start offset. */
  covered(): void {
    this.#history.forgetBelow(this.#options.log.startOffset)
  }

  /** Call it after a snapshot has replaced the whole log. */
  replaced(id: OffsetAndEpoch): void {
    const { log } = this.#options
    this.#history.restartAt(id.endOffset, log.readSnapshotMembership(id))
    this.#seenTo = id.endOffset
  }

  /** Remembers an address of a node. `isOwnAddress` is true if that node reported the address itself. */
  learn(nodeId: number, endpoint: Endpoint, isOwnAddress: boolean): void {
    if (nodeId < 0 || endpoint.host === '' || endpoint.port <= 0) return
    const addresses = isOwnAddress ? this.#selfReportedAddresses : this.#secondHandAddresses
    setNewest(addresses, nodeId, endpoint, addressesMax)
  }

  /**
   * Returns the possible addresses of a node, best first: the one that it reported itself, the one in the voter set, the one that
   * another node reported, and then the bootstrap servers. These are included because a voter may have moved to another port
   * without a record of it. If a different node is listening there, it responds with INVALID_VOTER_KEY. For a leader that
   * reported its own address, only that address is returned: if the leader does not respond there, it is down.
   */
  endpointsOf(nodeId: number, leaderId: number | undefined): readonly Endpoint[] {
    const { bootstrapServers, voterAddresses } = this.#options
    if (nodeId <= firstBootstrapServerId) {
      const index = firstBootstrapServerId - nodeId
      return bootstrapServers.slice(index, index + 1)
    }
    if (voterAddresses !== undefined) return voterAddresses[nodeId] === undefined ? [] : [voterAddresses[nodeId]]
    const selfReportedAddress =
      nodeId === this.#options.self.id ? this.#options.ownEndpoint : this.#selfReportedAddresses.get(nodeId)
    if (selfReportedAddress !== undefined && nodeId === leaderId) return [selfReportedAddress]
    const knownAddresses = [
      selfReportedAddress,
      endpointOfVoter(this.voters.get(nodeId), this.listenerName),
      this.#secondHandAddresses.get(nodeId),
    ]
    const candidates = [...knownAddresses.filter(endpoint => endpoint !== undefined), ...bootstrapServers]
    return removeDuplicates(candidates)
  }
}

const removeDuplicates = (endpoints: readonly Endpoint[]): Endpoint[] =>
  endpoints.filter((endpoint, index) => endpoints.findIndex(other => isSameEndpoint(endpoint, other)) === index)

/** The directories and versions of static voters are unknown. */
const buildStaticVoterSet = ({ staticVoters, listenerName }: MembersOptions): VoterSet =>
  voterSet(
    [...staticVoters].map(([id, { host, port }]) => ({
      id,
      directoryId: undefined,
      listeners: [{ name: listenerName, host, port } satisfies VoterListener],
      kraftVersions: { min: 0, max: 0 },
    })),
  )
