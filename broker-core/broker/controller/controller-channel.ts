import type { Api, RequestOf, ResponseOf } from '../../kafka/protocol/api.ts'

/**
 * Sends a broker's requests to the active controller: ISR changes, registration, forwarded requests and producer id allocation.
 * This interface keeps the senders free of networking code. The implementation, `peers/controller-channel.ts`, finds the leader of
 * the quorum, connects to its controller listener, and retries after a pause when the leader has changed.
 */
export interface ControllerChannel {
  /**
   * Resolves with the response of the active controller. Rejects with ControllerUnavailable after `timeoutMs`, or when the
   * channel is closed. A request is resent after a broken connection, so it must be safe to process twice. Kafka's requests to
   * the controller are safe, because they carry epochs.
   */
  send<A extends Api>(api: A, request: RequestOf<A>, options?: ControllerCall<A>): Promise<ResponseOf<A>>
  close(): void
}

/** The options of one request. */
export interface ControllerCall<A extends Api> {
  /** Default 30,000. */
  readonly timeoutMs?: number
  /** The API version. By default, the newest one is used. */
  readonly version?: number
  /**
   * Returns true if the response says NOT_CONTROLLER. The channel then finds the new controller and resends the request. By
   * default, only the response's top-level error code is checked.
   */
  readonly isMisdirected?: (response: ResponseOf<A>) => boolean
}

export class ControllerUnavailable extends Error {
  override readonly name = 'ControllerUnavailable'
}
