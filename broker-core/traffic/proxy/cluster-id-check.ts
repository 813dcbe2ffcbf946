// Keeps the proxy on one cluster. The *pin* holds the expected cluster id, which by default is the first id that is seen. An address at
// which another cluster responds is a *mismatch*. Example: a remote broker advertises `localhost:9092`, where a local Kafka is running.
import { endpointText } from '../../kafka/env/address-mapping.ts'
import { type Endpoint, isSameEndpoint } from '../../kafka/env/network.ts'
import { errorName } from '../../kafka/model/kafka-errors.ts'
import type { ResponseOf } from '../../kafka/protocol/api.ts'
import type { metadata } from '../../kafka/protocol/messages/03-metadata.ts'
import { type ClusterPin, findMismatch, type Mismatch } from '../../kafka/wire/cluster-pin.ts'

interface ClusterAddresses {
  readonly bootstrap: readonly Endpoint[]
}

export class ClusterIdCheck {
  readonly #pin: ClusterPin
  readonly #cluster: ClusterAddresses
  readonly #toError: (mismatch: Mismatch) => Error

  /** `toError` creates the error that is thrown for a mismatch. */
  constructor(pin: ClusterPin, cluster: ClusterAddresses, toError: (mismatch: Mismatch) => Error) {
    this.#pin = pin
    this.#cluster = cluster
    this.#toError = toError
  }

  /** Call this before connecting. Throws if the address is already known to lead to another cluster. */
  rejectKnownMismatch(endpoint: Endpoint): void {
    const mismatch = findMismatch(this.#pin, endpointText(endpoint), this.#pin.expectedId())
    if (mismatch !== undefined) throw this.#toError(mismatch)
  }

  /** Throws unless the response comes from the pinned cluster. */
  verify(endpoint: Endpoint, response: ResponseOf<typeof metadata>, hasAuthenticated: boolean): void {
    if (response.errorCode !== 0) throw new Error(`Metadata: ${errorName(response.errorCode)}`)
    const foundId = response.clusterId || null
    // If no id is pinned yet, the id that was found becomes the pinned one.
    const expectedId = this.#pin.learn(foundId)
    if (foundId === expectedId) return
    // Another cluster at a bootstrap address means that the cluster has been replaced.
    const isReplacement = this.#cluster.bootstrap.some(it => isSameEndpoint(it, endpoint))
    const mismatch = { address: endpointText(endpoint), expectedId, foundId, isReplacement }
    // If credentials have gone to the wrong cluster, the mismatch is remembered, so that they are not sent there again.
    if (hasAuthenticated) this.#pin.mismatches?.add(mismatch)
    throw this.#toError(mismatch)
  }
}
