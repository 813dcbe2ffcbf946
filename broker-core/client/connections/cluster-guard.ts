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
 * Keeps a client on the cluster of its pin. The cluster behind an address can be replaced at any time, and a cluster may advertise
 * addresses at which another one listens, so the cluster id of every new connection is checked before the connection is used.
 * That takes a login, so a client with credentials never checks again after a mismatch.
 */
export class ClusterGuard {
  readonly #settings: GuardSettings
  readonly #ports: ClusterGuardPorts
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
      this.#checkMismatches(endpoint)
      connection = await this.#ports.open(endpoint)
      this.#admit(endpoint, await clusterIdOf(connection))
      this.#refusals.delete(addressOf(endpoint))
      return connection
    } catch (error) {
      connection?.close()
      if (!isOtherCluster(error)) this.#refusals.delete(addressOf(endpoint))
      else setNewest(this.#refusals, addressOf(endpoint), { error, atMs: this.#ports.clock.monotonicMs() }, refusalsMax)
      throw error
    }
  }

  /** Adopts the cluster id that the pin expects: before the first connection, and later only if the pin may move its clients. */
  #followPin(): void {
    const { pin } = this.#settings
    const before = this.#cluster
    if (before !== undefined && pin.movesClients !== true) return
    const id = pin.expectedId()
    if (id === undefined || id === before?.id) return
    this.#cluster = { id, givenBy: [] }
    this.#refusals.clear()
    if (before !== undefined) this.#ports.onReplaced()
  }

  /** Throws if this address is known to belong to another cluster, so that the credentials are not sent there again. */
  #checkMismatches(endpoint: Endpoint): void {
    const { pin, sasl } = this.#settings
    if (sasl === undefined || this.#cluster === undefined) return
    const mismatch = findMismatch(pin, addressOf(endpoint), this.#cluster.id)
    if (mismatch !== undefined) throw this.#toError(mismatch, this.#cluster)
  }

  /** Throws unless `id` is that of the client's cluster. Remembers the bootstrap addresses that have reported it. */
  #admit(endpoint: Endpoint, id: ClusterId): void {
    const { pin, bootstrap, sasl } = this.#settings
    this.#cluster ??= { id: pin.learn(id), givenBy: [] }
    const cluster = this.#cluster
    const isBootstrap = bootstrap.some(it => isSameEndpoint(it, endpoint))
    const hasReportedOwnId = cluster.givenBy.some(it => isSameEndpoint(it, endpoint))
    if (cluster.id === id) {
      if (isBootstrap && !hasReportedOwnId)
        this.#cluster = { id, givenBy: [...cluster.givenBy, { host: endpoint.host, port: endpoint.port }] }
      return
    }
    // The cluster was replaced if this address used to lead to it, or if no bootstrap address has led to the expected one yet.
    const isReplacement = hasReportedOwnId || (isBootstrap && cluster.givenBy.length === 0)
    const mismatch = { address: addressOf(endpoint), expectedId: cluster.id, foundId: id, isReplacement }
    if (sasl !== undefined) pin.mismatches?.add(mismatch)
    throw this.#toError(mismatch, cluster)
  }

  #toError({ address, foundId, isReplacement }: Mismatch, cluster: ClusterIdentity): KafkaClientError {
    const { pin, bootstrap } = this.#settings
    if (!isReplacement) return createOtherClusterError(address, foundId, cluster, bootstrap.map(addressOf).includes(address))
    const replaced = new ClusterReplacedError(address, cluster.id, foundId, pin.advice)
    return new KafkaClientError('INCONSISTENT_CLUSTER_ID', {}, replaced.message, replaced)
  }
}

function createOtherClusterError(address: string, id: ClusterId, own: ClusterIdentity, isBootstrap: boolean): KafkaClientError {
  const [origin] = own.givenBy
  const expected =
    origin === undefined
      ? `this connection is to ${describeClusterId(own.id)}`
      : `the bootstrap address ${addressOf(origin)} belongs to ${describeClusterId(own.id)}`
  const advice = isBootstrap
    ? 'Check that the bootstrap addresses and advertised.listeners name only brokers of one cluster.'
    : 'Set advertised.listeners to addresses at which this computer reaches the brokers of that cluster.'
  const detail = `The broker at ${address} belongs to ${describeClusterId(id)}, but ${expected}. ${advice}`
  return new KafkaClientError('INCONSISTENT_CLUSTER_ID', {}, detail)
}
