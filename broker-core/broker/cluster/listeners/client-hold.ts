// Delays the requests of clients while a broker starts, so that they don't see a cluster that is only partly up. Requests from other
// brokers are served at once, so that replicas can catch up meanwhile.

import type { Timers } from '../../../kafka/env/clock.ts'
import type { MetadataView } from '../../controller/image.ts'
import type { Dispatch, Reply, RequestOrigin } from '../../server/dispatch.ts'
import { clientIdOf } from '../../server/quotas/connection-limits.ts'

/** The client ids that brokers and controllers use among themselves, ours and those of Apache Kafka. */
export const nodeClientId = /^(broker-\d+-(fetcher-\d+|coordinator|to-controller|txn-marker-sender)|raft-client-\d+)$/

/** The client id that the app uses to set up a local cluster. Its requests are not delayed, but it gets no extra permissions. */
export const setupClientId = 'brokerbench-setup'

/** How long a ready broker delays clients while it waits for the other brokers. Well below the usual request timeout of 30 s. */
export const clusterWaitMs = 10_000

export class ClientHold {
  #isReleased = false
  readonly #isExemptByConnection = new WeakMap<RequestOrigin, boolean>()
  #resolveReleased: () => void = () => {}
  readonly #released = new Promise<void>(resolve => (this.#resolveReleased = resolve))

  /** Returns a request dispatcher that delays the requests of clients until `release` is called. */
  wrap(dispatch: Dispatch): Dispatch {
    return {
      served: dispatch.served,
      handle: (frame, caller) =>
        this.#mustDelay(frame, caller) ? this.#handleLater(dispatch, frame, caller) : dispatch.handle(frame, caller),
    }
  }

  release(): void {
    this.#isReleased = true
    this.#resolveReleased()
  }

  #mustDelay(frame: Uint8Array, caller: RequestOrigin): boolean {
    return !this.#isReleased && !this.#isExempt(frame, caller)
  }

  /** The first frame of a connection decides. Later ones may have no client id, because SASL tokens can be sent without a header. */
  #isExempt(frame: Uint8Array, caller: RequestOrigin): boolean {
    const earlierDecision = this.#isExemptByConnection.get(caller)
    if (earlierDecision !== undefined) return earlierDecision
    const clientId = clientIdOf(frame) ?? ''
    const isExempt = clientId === setupClientId || nodeClientId.test(clientId)
    this.#isExemptByConnection.set(caller, isExempt)
    return isExempt
  }

  async #handleLater(dispatch: Dispatch, frame: Uint8Array, caller: RequestOrigin): Promise<Reply> {
    await this.#released
    return caller.isClosed() ? undefined : await dispatch.handle(frame, caller)
  }
}

/**
 * `clusterReady` resolves to a metadata offset once all brokers that start together are ready. This function resolves when this broker's
 * metadata has reached that offset, or after `clusterWaitMs` at the latest.
 */
export function waitForCluster(
  clusterReady: Promise<number>,
  metadata: Pick<MetadataView, 'whenAtLeast'>,
  timers: Timers,
): Promise<void> {
  return new Promise(resolve => {
    const cancel = timers.after(clusterWaitMs, resolve)
    void clusterReady
      .then(offset => metadata.whenAtLeast(offset, clusterWaitMs))
      .then(() => {
        cancel()
        resolve()
      })
  })
}
