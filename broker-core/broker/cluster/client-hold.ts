import type { Timers } from '../../kafka/env/clock.ts'
import type { MetadataView } from '../controller/image.ts'
import type { Dispatch, Reply, RequestOrigin } from '../server/dispatch.ts'
import { clientIdOf } from '../server/quotas/connection-limits.ts'

/** The client ids that brokers and controllers use among themselves, ours and those of Apache Kafka. */
export const nodeClientId = /^(broker-\d+-(fetcher-\d+|coordinator|to-controller|txn-marker-sender)|raft-client-\d+)$/

/** The client id with which a host prepares its cluster while other clients are still held. It grants no permission. */
export const setupClientId = 'brokerbench-setup'

/** How long a ready broker holds its clients for other brokers. Well below the usual request timeout of 30 s. */
export const clusterWaitMs = 10_000

/** Delays the requests of clients while a broker starts. Other brokers are served, so that replicas can catch up meanwhile. */
export class ClientHold {
  /**
   * Whether each connection is exempt from the delay; undefined after `release`. The first frame decides, because only that one
   * is sure to have a client id: SASL tokens may come without a header.
   */
  #exemptionByConnection: WeakMap<RequestOrigin, boolean> | undefined = new WeakMap()
  #resolve: () => void = () => {}
  readonly #released = new Promise<void>(resolve => (this.#resolve = resolve))

  wrap(dispatch: Dispatch): Dispatch {
    return {
      served: dispatch.served,
      handle: (frame, caller) =>
        this.#mustDelay(frame, caller) ? this.#handleLater(dispatch, frame, caller) : dispatch.handle(frame, caller),
    }
  }

  release(): void {
    this.#exemptionByConnection = undefined
    this.#resolve()
  }

  #mustDelay(frame: Uint8Array, caller: RequestOrigin): boolean {
    if (this.#exemptionByConnection === undefined) return false
    if (!this.#exemptionByConnection.has(caller)) {
      const clientId = clientIdOf(frame) ?? ''
      this.#exemptionByConnection.set(caller, clientId === setupClientId || nodeClientId.test(clientId))
    }
    return this.#exemptionByConnection.get(caller) === false
  }

  async #handleLater(dispatch: Dispatch, frame: Uint8Array, caller: RequestOrigin): Promise<Reply> {
    await this.#released
    return caller.isClosed() ? undefined : await dispatch.handle(frame, caller)
  }
}

/** Resolves when this broker's metadata has reached the offset that `clusterReady` gives, or after `clusterWaitMs`. */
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
