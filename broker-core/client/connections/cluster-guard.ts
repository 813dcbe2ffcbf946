// Keeps a client from talking to the wrong cluster. Every new connection is checked against the expected cluster id. If the id differs,
// the connection is closed with INCONSISTENT_CLUSTER_ID.
// The expected id is kept in a *pin*, which all clients of a saved connection share. The first client to connect sets it. The user can
// change it later, to accept another cluster.
// The error distinguishes two causes:
// - The whole cluster was replaced, for example recreated, so that a bootstrap address now reports another id.
// - Only one address leads elsewhere, as when a remote broker advertises localhost:9092 and a local cluster is listening there.
import { setNewest } from '../../kafka/base/newest-entries.ts'
import type { Clock } from '../../kafka/env/clock.ts'
import { type Endpoint, isSameEndpoint } from '../../kafka/env/network.ts'
import {
  type ClusterId,
  describeClusterId,
  ClusterReplacedError,
  findMismatch,
  type Mismatch,
} from '../../kafka/wire/cluster-pin.ts'
import type { OutboundConnection } from '../../kafka/wire/outbound-connection.ts'
import { KafkaClientError } from '../client-error.ts'
import type { ClientSettings, ClusterIdentity } from '../client-options.ts'
import { clusterIdOf } from './cluster-id.ts'

export interface ClusterGuardPorts {
  readonly clock: Pick<Clock, 'monotonicMs'>
  readonly open: (endpoint: Endpoint) => Promise<OutboundConnection>
  /** Called when the client switches to a newly pinned cluster id, so that it can drop its state of the old cluster. */
  readonly onReplaced: () => void
}

type GuardSettings = Pick<ClientSettings, 'bootstrap' | 'pin' | 'sasl'>

/** For this long, an address that led to another cluster fails with the same error, without a new connection. */
const recheckAfterMs = 1_000
/** The number of addresses whose error is remembered. The oldest is dropped first. */
const mismatchErrorsMax = 1_000

export const addressOf = ({ host, port }: Endpoint): string => `${host}:${port}`

export const isOtherCluster = (error: unknown): error is KafkaClientError =>
  error instanceof KafkaClientError && error.code === 'INCONSISTENT_CLUSTER_ID'

/** Returns the details if the error means that the whole cluster was replaced. Undefined for any other error. */
export const findClusterReplacedError = (error: unknown): ClusterReplacedError | undefined =>
  isOtherCluster(error) && error.cause instanceof ClusterReplacedError ? error.cause : undefined

/**
 * Opens connections, and checks their cluster id before they are used. An address that led to another cluster is remembered in two ways:
 * - The guard repeats its error for a second, to avoid a flood of connections.
 * - With SASL, the pin remembers it too, and the address is not contacted again. The id can only be read after authenticating, so each
 *   attempt would send the credentials to the wrong cluster.
 */
export class ClusterGuard {
  readonly #settings: GuardSettings
  readonly #ports: ClusterGuardPorts
  /** The latest mismatch error for each address. */
  readonly #mismatchErrors = new Map<string, { readonly error: KafkaClientError; readonly atMs: number }>()
  /** The expected cluster: its `id`, and in `givenBy` the bootstrap addresses that have reported that id so far. */
  #cluster: ClusterIdentity | undefined

  constructor(settings: GuardSettings, ports: ClusterGuardPorts) {
    this.#settings = settings
    this.#ports = ports
  }

  /** Undefined before the first connection. */
  identity(): ClusterIdentity | undefined {
    return this.#cluster
  }

  /** Whether another cluster answered at the last attempt to connect to this address. */
  ledToOtherCluster(endpoint: Endpoint): boolean {
    return this.#mismatchErrors.has(addressOf(endpoint))
  }

  /** Rejects with INCONSISTENT_CLUSTER_ID if another cluster answers, and with the errors of `open`. */
  async connect(endpoint: Endpoint): Promise<OutboundConnection> {
    this.#adoptPinnedId()
    const address = addressOf(endpoint)
    const lastMismatch = this.#mismatchErrors.get(address)
    if (lastMismatch !== undefined && this.#isRecent(lastMismatch.atMs)) throw lastMismatch.error
    let connection: OutboundConnection | undefined
    try {
      this.#protectCredentials(endpoint)
      connection = await this.#ports.open(endpoint)
      this.#checkClusterId(endpoint, await clusterIdOf(connection))
      this.#mismatchErrors.delete(address)
      return connection
    } catch (error) {
      connection?.close()
      if (isOtherCluster(error))
        setNewest(this.#mismatchErrors, address, { error, atMs: this.#ports.clock.monotonicMs() }, mismatchErrorsMax)
      else this.#mismatchErrors.delete(address)
      throw error
    }
  }

  #isRecent(atMs: number): boolean {
    return this.#ports.clock.monotonicMs() - atMs < recheckAfterMs
  }

  /** Takes the expected cluster id from the pin. Once the client has a cluster, it switches to a new id only if the pin allows that. */
  #adoptPinnedId(): void {
    const { pin } = this.#settings
    const previousCluster = this.#cluster
    const maySwitchCluster = pin.movesClients === true
    if (previousCluster !== undefined && !maySwitchCluster) return
    const id = pin.expectedId()
    if (id === undefined || id === previousCluster?.id) return
    this.#cluster = { id, givenBy: [] }
    this.#mismatchErrors.clear()
    if (previousCluster !== undefined) this.#ports.onReplaced()
  }

  /** Throws if this address is known to belong to another cluster, so that the credentials are not sent there again. */
  #protectCredentials(endpoint: Endpoint): void {
    const { pin, sasl } = this.#settings
    if (sasl === undefined || this.#cluster === undefined) return
    const mismatch = findMismatch(pin, addressOf(endpoint), this.#cluster.id)
    if (mismatch !== undefined) throw this.#toError(mismatch, this.#cluster)
  }

  /** Throws unless `id` is the expected cluster id. Remembers the bootstrap addresses that have reported it. */
  #checkClusterId(endpoint: Endpoint, id: ClusterId): void {
    const { pin, bootstrap, sasl } = this.#settings
    // The first connection pins its cluster id, unless another client has pinned one already.
    this.#cluster ??= { id: pin.learn(id), givenBy: [] }
    const cluster = this.#cluster
    const confirmedAddresses = cluster.givenBy
    const isBootstrap = bootstrap.some(it => isSameEndpoint(it, endpoint))
    const hasReportedExpectedId = confirmedAddresses.some(it => isSameEndpoint(it, endpoint))
    if (cluster.id === id) {
      if (isBootstrap && !hasReportedExpectedId)
        this.#cluster = { id, givenBy: [...confirmedAddresses, { host: endpoint.host, port: endpoint.port }] }
      return
    }
    // If this address has reported the expected id before, the cluster behind it was replaced. The same is assumed for a bootstrap
    // address as long as no other bootstrap address has reported the expected id.
    const isReplacement = hasReportedExpectedId || (isBootstrap && confirmedAddresses.length === 0)
    const mismatch = { address: addressOf(endpoint), expectedId: cluster.id, foundId: id, isReplacement }
    if (sasl !== undefined) pin.mismatches?.add(mismatch)
    throw this.#toError(mismatch, cluster)
  }

  #toError({ address, foundId, isReplacement }: Mismatch, cluster: ClusterIdentity): KafkaClientError {
    const { pin, bootstrap } = this.#settings
    if (!isReplacement) return createOtherClusterError(address, foundId, cluster, bootstrap.map(addressOf).includes(address))
    const replacedError = new ClusterReplacedError(address, cluster.id, foundId, pin.advice)
    return new KafkaClientError('INCONSISTENT_CLUSTER_ID', {}, replacedError.message, replacedError)
  }
}

function createOtherClusterError(
  address: string,
  id: ClusterId,
  expectedCluster: ClusterIdentity,
  isBootstrap: boolean,
): KafkaClientError {
  const [confirmedBootstrap] = expectedCluster.givenBy
  const expectation =
    confirmedBootstrap === undefined
      ? `this connection is to ${describeClusterId(expectedCluster.id)}`
      : `the bootstrap address ${addressOf(confirmedBootstrap)} belongs to ${describeClusterId(expectedCluster.id)}`
  const advice = isBootstrap
    ? 'Check that the bootstrap addresses and advertised.listeners name only brokers of one cluster.'
    : 'Set advertised.listeners to addresses at which this computer reaches the brokers of that cluster.'
  const detail = `The broker at ${address} belongs to ${describeClusterId(id)}, but ${expectation}. ${advice}`
  return new KafkaClientError('INCONSISTENT_CLUSTER_ID', {}, detail)
}
