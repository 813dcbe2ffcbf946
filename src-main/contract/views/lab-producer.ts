// The data of the producer lab, an interactive lesson that animates a real producer: records are batched in the accumulator, sent to the
// brokers and acknowledged. The UI receives a stream of `ProducerLabItem`s, and can also follow a single record.

/** The events in the producer lab since the previous item. About ten items are sent per second, each of limited size. */
export interface ProducerLabItem {
  readonly lanes: readonly ProducerLane[]
  readonly brokers: readonly ProducerLabBroker[]
  /** A sample of the records, spread evenly over time. Contains all records if there are few. */
  readonly records: readonly SampledRecord[]
  /** A sample of the requests. `answers` contains the responses to requests from this or earlier items. */
  readonly requests: readonly SampledRequest[]
  readonly answers: readonly SampledResponse[]
  readonly figures: ProducerFigures
}

/** A partition with its queue in the accumulator. */
export interface ProducerLane {
  readonly partition: number
  readonly leader: number
  /** How full the open batch is, from 0 to 1. With many batches per second, the average when they are sent. */
  readonly fill: number
  /** The number of records in the open batch, or the average per batch. */
  readonly records: number
  /** The number of full batches that are waiting to be sent. */
  readonly waiting: number
  readonly batchesPerSecond: number
  /** The offset after the last record that is known to be written. */
  readonly endOffset: number
}

interface ProducerLabBroker {
  readonly brokerId: number
  /** At index n: the fraction of the time in which more than n requests were in flight to this broker. */
  readonly inFlight: readonly number[]
}

export interface SampledRecord {
  readonly partition: number
  /** How long before this item the record was appended to its batch. */
  readonly agoMs: number
}

export interface SampledRequest {
  readonly id: number
  readonly brokerId: number
  readonly partitions: readonly number[]
  readonly agoMs: number
}

export interface SampledResponse {
  readonly id: number
  /** False with `acks=0`, because the broker does not respond. */
  readonly isAcknowledged: boolean
  readonly agoMs: number
}

/** Values for the last two seconds. Null if there was nothing to measure. */
export interface ProducerFigures {
  /** Acknowledged records only. */
  readonly recordsPerSecond: number
  readonly failedPerSecond: number
  readonly bytesPerSecond: number
  /** The number of bytes sent after compression. */
  readonly wireBytesPerSecond: number
  /** From `send` to the acknowledgement. */
  readonly latencyMs: { readonly median: number; readonly p99: number } | null
  /** How full batches are when they are sent, from 0 to 1. */
  readonly batchFill: number | null
  readonly recordsPerBatch: number | null
  readonly requestsPerSecond: number
  /** True if the application is sending more than `buffer.memory` can hold. */
  readonly isHeldBack: boolean
}

/** The path of one record. Steps that it has not reached yet are null. Times are in milliseconds since the call of `send`. */
export interface FollowedRecord {
  /** The key and value that the application passed in. The value is JSON, with long strings truncated. */
  readonly key: string | null
  readonly value: string
  /** An interceptor has added this header. */
  readonly intercepted: { readonly atMs: number; readonly header: string } | null
  readonly serialized: {
    readonly atMs: number
    readonly key: BytesStart | null
    readonly value: BytesStart
  } | null
  /** The partitioner has chosen a partition, and the record has been appended to its batch. */
  readonly placed: {
    readonly atMs: number
    readonly partition: number
    /** The topic's partition count. */
    readonly partitions: number
    readonly because: 'key' | 'sticky' | 'roundRobin'
    /** The hash of the key, without its sign bit. */
    readonly hash: number | null
  } | null
  /** The record's batch has been closed. */
  readonly collected: {
    readonly atMs: number
    /** `alongside`: it was closed early, to share a request with another partition's batch for the same broker. */
    readonly because: 'full' | 'linger' | 'flush' | 'alongside'
    /** The position of the record in its batch, starting at 1. */
    readonly place: number
    readonly records: number
    readonly bytes: number
    /** The producer's `batch.size`. */
    readonly batchSize: number
  } | null
  readonly sent: {
    readonly atMs: number
    readonly brokerId: number
    /** The number of batches in the request. */
    readonly batches: number
    /** The size of its batch after compression. */
    readonly bytes: number
    readonly compression: string
  } | null
  readonly acknowledged: {
    readonly atMs: number
    /** -1 if unknown. */
    readonly offset: number
    readonly acks: '0' | '1' | 'all'
  } | null
  /** Why sending failed. */
  readonly failure: string | null
}

/** The beginning of a serialized key or value. */
export interface BytesStart {
  /** The full length in bytes. */
  readonly length: number
  /** The first 12 bytes, with two hex digits each. */
  readonly hex: string
}
