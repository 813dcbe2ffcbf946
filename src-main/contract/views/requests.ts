// The data of the Requests page, which streams the clients of the local cluster and the Kafka requests that they send.
/** An application as the brokers see it: all connections with the same address, client id, user and library. */
export interface ObservedClientView {
  /** The key by which findings refer to this client. */
  readonly key: string
  readonly clientId: string
  readonly host: string
  /** Empty if the client is unauthenticated. */
  readonly user: string
  /** For example `librdkafka 2.3.0` or `probably kafkajs`. */
  readonly library: string
  /** True for Brokerbench's own clients: the UI, the CLI and the schema registry. */
  readonly isOwn: boolean
  readonly connections: number
  /** Measured since the stream's previous update. Null in the first update. */
  readonly requestsPerSecond: number | null
}

/** One request with its response. */
export interface RecordedRequestView {
  readonly id: number
  readonly atMs: number
  readonly brokerId: number
  readonly clientId: string
  /** The client's end of the connection. */
  readonly address: string
  readonly api: string
  /** The API version. Null if the request has no header. */
  readonly version: number | null
  /** A short summary of what the request refers to, such as its topics, partitions or group. */
  readonly about: string
  /** Null if the size would reveal the length of a secret. */
  readonly requestBytes: number | null
  /** Null if the size would reveal the length of a secret; 0 if there was no response. */
  readonly responseBytes: number | null
  readonly tookMs: number
  /** The part of `tookMs` before the broker responded or began to wait. */
  readonly workMs: number
  /** Kafka's name for the first error in the response. */
  readonly error: string | null
  /** Why the broker closed the connection instead of responding. */
  readonly closedFor: string | null
  /** Set for routine requests that can be hidden. */
  readonly routine: 'heartbeat' | 'empty-fetch' | 'expected-error' | null
}

/** What has been recorded since the stream's previous update. */
export interface RequestsUpdate {
  readonly requests: readonly RecordedRequestView[]
  /** The number of requests that came too fast to be recorded. */
  readonly dropped: number
  /** Brokers that resumed recording after a restart or a long stall. How much they missed is unknown. */
  readonly interrupted: readonly number[]
}

/** One field of a decoded request or response. The tree of fields is flattened into a list. */
interface RequestField {
  /** The nesting level in the tree. */
  readonly depth: number
  readonly name: string
  /** Null, like `hex`, if it may be a secret. An array has its length here, and its elements follow one level deeper. */
  readonly value: string | null
  readonly hex: string | null
}

export interface RecordedMessageView {
  readonly fields: readonly RequestField[]
  /**
   * Why the fields end before the message does, or null if they are complete. `cut`: only the start of the message was recorded.
   * `withheld`: the format is unknown, so any byte could be a secret.
   */
  readonly end: 'cut' | 'malformed' | 'withheld' | null
}

export interface RequestFields {
  readonly request: RecordedMessageView
  /** Null if the broker sent no response. */
  readonly response: RecordedMessageView | null
}
