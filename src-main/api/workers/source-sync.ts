// Keeps the connection settings of one worker process up to date. A worker connects to Kafka itself, so it needs the addresses and
// credentials of each connection that it uses. The settings of one connection are called its "source".
// A source includes the connection's "pin": the cluster id that it expects, and its "mismatches", the addresses at which another cluster
// has responded. The pin is updated in the other direction too, when the worker reports which cluster it has reached.
import type { ClusterPin } from '../../../broker-core/kafka/wire/cluster-pin.ts'
import type { FromWorker, RecordSource, ToWorker } from './messages.ts'
import { localConnection } from '../../connections/connections.ts'

interface SourceSyncOptions {
  /** Returns the current source of a connection. Throws if the connection does not exist. */
  readonly sourceOf: (connection: string) => RecordSource
  readonly pinOf?: ((connection: string) => ClusterPin) | undefined
  /** The connections that calls have used so far. A worker that replaces another one is given the same set. */
  readonly usedConnections?: Set<string>
}

export class SourceSync {
  readonly #options: SourceSyncOptions
  readonly #post: (message: ToWorker) => void
  readonly #usedConnections: Set<string>
  readonly #sentJsonByConnection = new Map<string, string>()

  constructor(options: SourceSyncOptions, post: (message: ToWorker) => void) {
    this.#options = options
    this.#post = post
    this.#usedConnections = options.usedConnections ?? new Set()
  }

  /** Sends the sources that a call needs, and updates those of earlier calls. Throws if a connection of the call does not exist. */
  sendForCall(connectionsOfCall: readonly string[]): void {
    for (const connection of connectionsOfCall) {
      this.#sendIfChanged(connection, this.#options.sourceOf(connection))
      this.#usedConnections.add(connection)
    }
    this.#updateAll([...this.#usedConnections].filter(it => !connectionsOfCall.includes(it)))
  }

  /** Sends the sources that have changed while a call is running. */
  sendChanges(): void {
    const connections = [...this.#usedConnections]
    if (connections.some(it => this.#mayChangeDuringCall(it))) this.#updateAll(connections)
  }

  /** Records that the worker has learned a connection's cluster id, or has reached a cluster with another id than the expected one. */
  updatePin(message: Extract<FromWorker, { kind: 'cluster-id' | 'mismatch' }>): void {
    const { connection, edition } = message
    // A source's edition goes up when the connection is edited. What the worker has found with older settings is ignored.
    const source = this.#findSource(connection)
    if (source === null || source.edition !== edition) return
    const pin = this.#options.pinOf?.(connection)
    if (message.kind === 'mismatch') pin?.mismatches?.add(message.mismatch)
    else pin?.learn(message.clusterId)
  }

  /** The local cluster's credentials can change at any time. So can the mismatches of a pin that already has some. */
  #mayChangeDuringCall(connection: string): boolean {
    if (connection === localConnection) return true
    const mismatches = this.#findSource(connection)?.pin.mismatches ?? []
    return mismatches.length > 0
  }

  #updateAll(connections: readonly string[]): void {
    for (const connection of connections) this.#sendIfChanged(connection, this.#findSource(connection))
  }

  /** A null source tells the worker that the connection has been removed. */
  #sendIfChanged(connection: string, source: RecordSource | null): void {
    const json = JSON.stringify(source)
    if (this.#sentJsonByConnection.get(connection) !== json) this.#post({ kind: 'source', connection, source })
    this.#sentJsonByConnection.set(connection, json)
  }

  /** Returns null if the connection has been removed. */
  #findSource(connection: string): RecordSource | null {
    try {
      return this.#options.sourceOf(connection)
    } catch {
      return null
    }
  }
}
