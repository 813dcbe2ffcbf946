// Keeps a client from talking to the wrong cluster, by checking the cluster id of every new connection. The *pin* holds the
// expected id, and is shared by all clients of a saved connection. A wrong id is a *mismatch*, of which there are two kinds:
// - A *replacement*: a bootstrap address now leads to another cluster, for example because the cluster was recreated.
// - Any other: one address leads elsewhere, as when a remote broker advertises localhost:9092 and a local cluster listens there.
// In both cases the connection is closed with INCONSISTENT_CLUSTER_ID. `givenBy` lists the bootstrap addresses that have reported
// the expected id.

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
  /** The pin has moved the client to another cluster, so what it knows about the old one is out of date. */
  readonly onReplaced: () => void
}

type GuardSettings = Pick<ClientSettings, 'bootstrap' | 'pin' | 'sasl'>

/** For this long, an address of another cluster is refused without a new connection to it. */
const refusalValidMs = 1_000
/** The number of remembered refusals. The oldest is dropped first. */
const refusalsMax = 1_000

export const addressOf = ({ host, port }: Endpoint): string => `${host}:${port}`

export const isOtherCluster = (error: unknown): error is KafkaClientError =>
  error instanceof KafkaClientError && error.code === 'INCONSISTENT_CLUSTER_ID'

/** Returns the details if a bootstrap address leads to a different cluster, as opposed to an address that a broker advertises. */
export const replacementOf = (error: unknown): ClusterReplacedError | undefined =>
  isOtherCluster(error) && error.cause instanceof ClusterReplacedError ? error.cause : undefined

/**
 * Opens connections, and checks their cluster id before they are used. Reading the id requires authentication. So a client with
 * SASL credentials never reconnects to an address after a mismatch, which would send them to the wrong cluster again.
 */
export class ClusterGuard {
  readonly #settings: GuardSettings
  readonly #ports: ClusterGuardPorts
  /** The latest mismatch error for each address. */
  readonly #refusals = new Map<string, { readonly error: KafkaClientError; readonly atMs: number }>()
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
  hasRefused(endpoint: Endpoint): boolean {
    return this.#refusals.has(addressOf(endpoint))
  }

  /** Rejects with INCONSISTENT_CLUSTER_ID if another cluster answers, and with the errors of `open`. */
  async connect(endpoint: Endpoint): Promise<OutboundConnection> {
    this.#followPin()
    const refusal = this.#refusals.get(addressOf(endpoint))
    if (refusal !== undefined && this.#ports.clock.monotonicMs() - refusal.atMs < refusalValidMs) throw refusal.error
    let connection: OutboundConnection | undefined
    try {
      this.#checkEarlierMismatches(endpoint)
      connection = await this.#ports.open(endpoint)
      this.#checkClusterId(endpoint, await clusterIdOf(connection))
      this.#refusals.delete(addressOf(endpoint))
      return connection
    } catch (error) {
      connection?.close()
      if (!isOtherCluster(error)) this.#refusals.delete(addressOf(endpoint))
      else setNewest(this.#refusals, addressOf(endpoint), { error, atMs: this.#ports.clock.monotonicMs() }, refusalsMax)
      throw error
    }
  }

  /** Takes the expected cluster id from the pin before the first connection. Later changes are adopted only with `pin.movesClients`. */
  #followPin(): void {
    const { pin } = this.#settings
    const previousCluster = this.#cluster
    if (previousCluster !== undefined && pin.movesClients !== true) return
    const id = pin.expectedId()
    if (id === undefined || id === previousCluster?.id) return
    this.#cluster = { id, givenBy: [] }
    this.#refusals.clear()
    if (previousCluster !== undefined) this.#ports.onReplaced()
  }

  /** Throws if this address is known to belong to another cluster, so that the credentials are not sent there again. */
  #checkEarlierMismatches(endpoint: Endpoint): void {
    const { pin, sasl } = this.#settings
    if (sasl === undefined || this.#cluster === undefined) return
    const mismatch = findMismatch(pin, addressOf(endpoint), this.#cluster.id)
    if (mismatch !== undefined) throw this.#toError(mismatch, this.#cluster)
  }

  /** Throws unless `id` is that of the client's cluster. Remembers the bootstrap addresses that have reported it. */
  #checkClusterId(endpoint: Endpoint, id: ClusterId): void {
    const { pin, bootstrap, sasl } = this.#settings
    this.#cluster ??= { id: pin.learn(id), givenBy: [] }
    const cluster = this.#cluster
    const isBootstrap = bootstrap.some(it => isSameEndpoint(it, endpoint))
    const hasReportedExpectedId = cluster.givenBy.some(it => isSameEndpoint(it, endpoint))
    if (cluster.id === id) {
      if (isBootstrap && !hasReportedExpectedId)
        this.#cluster = { id, givenBy: [...cluster.givenBy, { host: endpoint.host, port: endpoint.port }] }
      return
    }
    // The cluster was replaced if this address used to lead to it, or if no bootstrap address has led to the expected one yet.
    const isReplacement = hasReportedExpectedId || (isBootstrap && cluster.givenBy.length === 0)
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
  const [bootstrapEndpoint] = expectedCluster.givenBy
  const expectation =
    bootstrapEndpoint === undefined
      ? `this connection is to ${describeClusterId(expectedCluster.id)}`
      : `the bootstrap address ${addressOf(bootstrapEndpoint)} belongs to ${describeClusterId(expectedCluster.id)}`
  const advice = isBootstrap
    ? 'Check that the bootstrap addresses and advertised.listeners name only brokers of one cluster.'
    : 'Set advertised.listeners to addresses at which this computer reaches the brokers of that cluster.'
  const detail = `The broker at ${address} belongs to ${describeClusterId(id)}, but ${expectation}. ${advice}`
  return new KafkaClientError('INCONSISTENT_CLUSTER_ID', {}, detail)
}
