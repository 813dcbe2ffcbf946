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
  /** This node's id and directory id. */
  readonly self: ReplicaKey
  readonly log: RaftLog
  /** `controller.quorum.voters`: these voters apply with kraft.version 0, where the log has no voter records. */
  readonly staticVoters: ReadonlyMap<number, Endpoint>
  /** `controller.quorum.bootstrap.servers` */
  readonly bootstrapServers: readonly Endpoint[]
  /** The addresses of all voters by id, if the program that starts this node knows them. They replace all other addresses of voters. */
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
 * Tracks the membership of the KRaft quorum (its voters and `kraft.version`) according to this node's log, and the addresses of other
 * nodes. The code that changes the log must report each change through one of the `on…` methods.
 */
export class Members {
  readonly #options: MembersOptions
  readonly #history: VoterHistory
  /** The offset up to which the log has been searched for membership records. */
  #scannedUpTo = 0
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
    if (snapshot !== undefined) this.onLogReplaced(snapshot)
    this.#scannedUpTo = log.startOffset
    this.onAppend()
  }

  /** The latest membership in the log, committed or not. */
  get latest(): QuorumMembership {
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
   * True for a voter, and for a former voter until it knows that its removal is committed. If only this node has the removal
   * record, its log is the most complete one, and no other node could win an election (Raft dissertation, 4.2.2).
   */
  canBeCandidate(highWatermark: number): boolean {
    // The latest change of the voters is uncommitted while its offset is at or above the high watermark.
    const { before: previousMembership, offset } = this.#history.latestChange()
    return this.isVoter() || (offset >= highWatermark && isVoterOf(previousMembership.voters, this.#options.self))
  }

  /** Returns the membership according to the records below `endOffset`. */
  below(endOffset: number): QuorumMembership {
    return this.#history.below(endOffset)
  }

  /** Call it after records were appended. Returns true when they change the quorum. */
  onAppend(): boolean {
    const { log } = this.#options
    const records = log.readMembership(this.#scannedUpTo)
    for (const { offset, change } of records) this.#history.append(offset, change)
    this.#scannedUpTo = log.endOffset
    return records.length > 0
  }

  /** Call it after the log was truncated to `endOffset`. */
  onTruncate(endOffset: number): void {
    this.#history.truncateTo(endOffset)
    this.#scannedUpTo = Math.min(this.#scannedUpTo, endOffset)
  }

  /** Call it after a snapshot of this node has advanced the log start offset. */
  onLogStartAdvanced(): void {
    this.#history.forgetBelow(this.#options.log.startOffset)
  }

  /** Call it after a snapshot has replaced the whole log. */
  onLogReplaced(id: OffsetAndEpoch): void {
    const { log } = this.#options
    this.#history.restartAt(id.endOffset, log.readSnapshotMembership(id))
    this.#scannedUpTo = id.endOffset
  }

  /** Remembers an address of a node. `isOwnAddress` is true if that node reported the address itself. */
  learn(nodeId: number, endpoint: Endpoint, isOwnAddress: boolean): void {
    if (nodeId < 0 || endpoint.host === '' || endpoint.port <= 0) return
    const addresses = isOwnAddress ? this.#selfReportedAddresses : this.#secondHandAddresses
    setNewest(addresses, nodeId, endpoint, addressesMax)
  }

  /** Returns the addresses at which a node may be listening, best first. */
  endpointsOf(nodeId: number, leaderId: number | undefined): readonly Endpoint[] {
    const { bootstrapServers, voterAddresses } = this.#options
    const isBootstrapServer = nodeId <= firstBootstrapServerId
    if (isBootstrapServer) return toList(bootstrapServers[firstBootstrapServerId - nodeId])
    if (voterAddresses !== undefined) return toList(voterAddresses[nodeId])
    const selfReportedAddress =
      nodeId === this.#options.self.id ? this.#options.ownEndpoint : this.#selfReportedAddresses.get(nodeId)
    // If the leader does not respond at the address that it reported itself, it is down. No other address is worth trying.
    if (selfReportedAddress !== undefined && nodeId === leaderId) return [selfReportedAddress]
    const knownAddresses = [
      selfReportedAddress,
      endpointOfVoter(this.voters.get(nodeId), this.listenerName),
      this.#secondHandAddresses.get(nodeId),
    ]
    // The bootstrap servers come last, in case a voter has moved to another port without a record of it. Trying them is safe,
    // because a different node would respond with INVALID_VOTER_KEY.
    const candidates = [...knownAddresses.filter(endpoint => endpoint !== undefined), ...bootstrapServers]
    return removeDuplicates(candidates)
  }
}

const toList = (endpoint: Endpoint | undefined): Endpoint[] => (endpoint === undefined ? [] : [endpoint])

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
