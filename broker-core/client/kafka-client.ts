import type { Endpoint } from '../kafka/env/network.ts'
import type { Api } from '../kafka/protocol/api.ts'
import type { OnBytes } from '../kafka/wire/request-queue.ts'
import type { CancelSignal } from './cancel.ts'
import type { KafkaClientError } from './client-error.ts'
import type { ClientEnv, ClientSettings, ClusterIdentity } from './client-options.ts'
import type { Warn } from './warnings.ts'
import type { BrokerNode, ClusterMetadata, TopicMetadata } from './metadata/cluster-metadata.ts'

/** The broker that a request is sent to. Leaders and coordinators are looked up if they are not known. */
export type Destination =
  | { readonly to: 'any' }
  | { readonly to: 'address'; readonly endpoint: Endpoint }
  | { readonly to: 'broker'; readonly nodeId: number }
  /** The broker that the metadata names. In KRaft this is any broker, because all of them forward to the controller. */
  | { readonly to: 'controller' }
  | { readonly to: 'leader'; readonly topic: string; readonly partition: number }
  | { readonly to: 'coordinator'; readonly of: CoordinatorType; readonly key: string }

export type CoordinatorType = 'group' | 'transaction' | 'share'

export interface SendOptions {
  /**
   * The name of a separate connection, because a long poll delays all later requests on its connection. Default: the
   * shared connection.
   */
  readonly connectionName?: string
  readonly timeoutMs?: number
  readonly signal?: CancelSignal
  /** Limits for the version, within the range that client and broker share. */
  readonly versionMin?: number
  readonly versionMax?: number
  readonly onBytes?: OnBytes
  /**
   * Extends the timeout while data keeps arriving, so that a large response can cross a slow link. Default: true for a
   * read-only request without `timeoutMs`.
   */
  readonly waitsWhileReceiving?: boolean
}

export interface TopicOptions extends RetryOptions {
  /** Overrides the client's setting. Metadata that an error has shown to be stale is refreshed regardless of its age. */
  readonly metadataMaxAgeMs?: number
}

export interface RetryOptions {
  /** Limit for all attempts together. Default: `apiTimeoutMs`. */
  readonly timeoutMs?: number
  readonly signal?: CancelSignal
}

/** The request, or a function that creates it for the negotiated version. */
export type RequestBody<Req> = Req | ((version: number) => Req)

/**
 * A connected client. Its features are separate functions, in the folders `admin`, `reading`, `producer` and `consumer`. All
 * errors are KafkaClientError.
 */
export interface KafkaClient {
  readonly settings: ClientSettings
  readonly env: ClientEnv
  /** The latest known metadata, without a request. May be old while the cluster cannot be reached. */
  cluster(): ClusterMetadata
  /**
   * The cluster that this client belongs to; undefined before its first connection. A broker of another cluster gets no request:
   * calls fail with INCONSISTENT_CLUSTER_ID.
   */
  identity(): ClusterIdentity | undefined
  /** The time since a broker confirmed `cluster()`; Infinity before the first response. */
  metadataAgeMs(): number
  /** The size of all metadata requests and responses so far. It grows while a large response is arriving. */
  metadataBytes(): number
  /**
   * Requests the metadata of `topics` (null: all topics; empty: only the brokers). Calls for the same topics share one request.
   */
  refresh(topics: readonly string[] | null, options?: RetryOptions): Promise<ClusterMetadata>
  /**
   * Returns a topic whose metadata is at most `metadataMaxAgeMs` old. Throws UNKNOWN_TOPIC_OR_PARTITION and other errors of the
   * topic.
   */
  topic(name: string, options?: TopicOptions): Promise<TopicMetadata>
  /** Calls the listener after each change of `cluster()`. Returns a function that removes it. */
  watch(listener: (cluster: ClusterMetadata) => void): () => void
  /**
   * Makes one attempt: finds the broker, connects if necessary, sends the request and returns the response, whatever error codes
   * it contains. Throws if there is no response. UNSUPPORTED_VERSION means that the broker supports no suitable version of the
   * API.
   */
  send<Req, Res>(api: Api<Req, Res>, body: RequestBody<Req>, destination: Destination, options?: SendOptions): Promise<Res>
  /** Sends a request without a response (Produce with acks=0). Resolves when it was passed to the connection. */
  sendOneWay<Req>(api: Api<Req, unknown>, body: RequestBody<Req>, destination: Destination, options?: SendOptions): Promise<void>
  /**
   * Repeats `attempt` while it throws retriable errors. The pauses grow, and metadata that the error shows to be stale (leader,
   * coordinator, broker) is refreshed. Throws the last error, or TIMED_OUT with that error as its cause.
   */
  retry<T>(attempt: (number: number) => Promise<T>, options?: RetryOptions): Promise<T>
  /** Remembers a leader that a response named (KIP-951). */
  noteLeader(
    at: { readonly topic: string; readonly partition: number },
    leader: { readonly leaderId: number; readonly leaderEpoch: number },
    nodes: readonly BrokerNode[],
  ): void
  /** For callers with their own retries: marks the metadata that a retriable error shows to be stale, as `retry` does. */
  noteFailure(error: KafkaClientError): void
  /** Passes an error to the logger, if it is worth a warning and the first of its kind. */
  readonly warn: Warn
  /** Returns the coordinator's broker id. Sends FindCoordinator if it is not cached. */
  coordinator(of: CoordinatorType, key: string, options?: SendOptions): Promise<number>
  /** Returns the versions of an API that a broker supports; undefined if it does not support the API. Connects if necessary. */
  versionsOf(api: Api, destination: Destination): Promise<readonly [min: number, max: number] | undefined>
  /** Closes the connections with this name to all brokers. */
  closeConnections(connectionName: string): void
  /** Closes all connections. Running calls fail with CLOSED. */
  close(): Promise<void>
}
