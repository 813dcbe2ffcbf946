import { type Endpoint, isSameEndpoint } from '../../kafka/env/network.ts'
import type { RequestOf, ResponseOf } from '../../kafka/protocol/api.ts'
import { findCoordinator } from '../../kafka/protocol/messages/10-find-coordinator.ts'
import { type ErrorContext, throwOnError } from '../client-error.ts'
import type { CoordinatorType } from '../kafka-client.ts'
import type { BrokerNode } from '../metadata/cluster-metadata.ts'
import { setNewest } from '../../kafka/base/newest-entries.ts'

const keyTypes: Readonly<Record<CoordinatorType, number>> = { group: 0, transaction: 1, share: 2 }

/** The number of remembered coordinators. The oldest is dropped first. */
const entriesMax = 10_000

export function coordinatorContext(type: CoordinatorType, key: string): ErrorContext {
  return type === 'transaction' ? { transactionalId: key } : { group: key }
}

type SendRequest = (body: (version: number) => RequestOf<typeof findCoordinator>) => Promise<ResponseOf<typeof findCoordinator>>

/** Remembers which broker is the coordinator of a group or transactional id. */
export class CoordinatorCache {
  readonly #send: SendRequest
  readonly #nodes = new Map<string, BrokerNode>()
  readonly #pendingLookups = new Map<string, Promise<BrokerNode>>()

  constructor(send: SendRequest) {
    this.#send = send
  }

  /**
   * Sends a request if the coordinator is not known. Calls for the same key share it. Throws COORDINATOR_NOT_AVAILABLE and
   * similar errors.
   */
  find(type: CoordinatorType, key: string): Promise<BrokerNode> {
    const id = `${type}/${key}`
    const known = this.#nodes.get(id)
    if (known !== undefined) return Promise.resolve(known)
    const pendingLookup = this.#pendingLookups.get(id)
    if (pendingLookup !== undefined) return pendingLookup
    const lookup = this.#lookUp(type, key)
      .then(node => this.#remember(id, node))
      .finally(() => this.#pendingLookups.delete(id))
    this.#pendingLookups.set(id, lookup)
    return lookup
  }

  forget(type: CoordinatorType, key: string): void {
    this.#nodes.delete(`${type}/${key}`)
  }

  forgetAll(): void {
    this.#nodes.clear()
  }

  /** Call this if a broker cannot be reached, because everything that it coordinated may have moved. */
  forgetNode(endpoint: Endpoint): void {
    for (const [id, node] of this.#nodes) {
      if (isSameEndpoint(node, endpoint)) this.#nodes.delete(id)
    }
  }

  async #lookUp(type: CoordinatorType, key: string): Promise<BrokerNode> {
    const defaults = findCoordinator.request.zero
    const keyType = keyTypes[type]
    // From version 4 on, requests and responses have a list of coordinators. Before that, the only one is at the top level.
    const reply = await this.#send(version =>
      version >= 4 ? { ...defaults, keyType, coordinatorKeys: [key] } : { ...defaults, keyType, key },
    )
    const coordinator = reply.coordinators[0] ?? reply
    throwOnError(coordinator.errorCode, { api: findCoordinator.name, ...coordinatorContext(type, key) }, coordinator.errorMessage)
    return { nodeId: coordinator.nodeId, host: coordinator.host, port: coordinator.port, rack: null }
  }

  #remember(id: string, node: BrokerNode): BrokerNode {
    setNewest(this.#nodes, id, node, entriesMax)
    return node
  }
}
