// On the classic group protocol, brokers do not know the topology of a Kafka Streams application. Its assignment shows which topics each
// subtopology consumes, but which one produces to a topic has to be inferred from observed requests. These types are the input for that.
import type { StreamsTask } from '../../../contract/views/topology.ts'

/** What the requests of an application reveal. They are observed by the local brokers, or by the proxy in front of another cluster. */
export interface ObservedApplication {
  readonly threads: readonly ObservedThread[]
  /** The topics that its global consumers fetch. */
  readonly globalTopics: readonly string[]
  /** Sampled keys by topic. A topic is missing if none of its producers was observed. */
  readonly keys: ReadonlyMap<string, readonly ObservedKey[]>
}

/** A stream thread has one consumer and one producer for all its tasks. */
export interface ObservedThread {
  readonly memberId: string
  readonly joinedMs: number
  /** The time of its last rebalance, in which its tasks may have changed. */
  readonly rebalancedMs: number
  /** When it first received records of each topic. Undefined unless it was observed from its start. */
  readonly firstInputsMs: ReadonlyMap<string, number> | undefined
  /** The topics that it has produced to since it joined. */
  readonly outputs: readonly ObservedOutput[]
}

/** The writes of one thread to one topic. */
export interface ObservedOutput {
  readonly topic: string
  /** The time of the first write. It is before the thread joined if an earlier run of the instance produced to the topic too. */
  readonly firstMs: number
  readonly lastMs: number
  /** The number of distinct seconds in which the thread produced to the topic. */
  readonly activeSeconds: number
  readonly partitions: readonly { readonly partition: number; readonly lastMs: number }[]
}

export interface ObservedKey {
  /** The bytes of a record's key in hexadecimal. Of a long key, only the beginning is kept. */
  readonly hex: string
  readonly isTruncated: boolean
  readonly partition: number
}

/** Everything from which the producer of a topic can be inferred. */
export interface TopologyEvidence {
  readonly group: string
  /** The topics that each subtopology consumes, and the reverse lookup. */
  readonly inputsBySubtopology: ReadonlyMap<string, readonly string[]>
  readonly subtopologyByInput: ReadonlyMap<string, string>
  readonly tasks: readonly StreamsTask[]
  readonly countPartitions: (topic: string) => number | undefined
  readonly observed: ObservedApplication | undefined
}

/** A test that is created from the evidence about one topic. It returns true if the subtopology could be that topic's producer. */
export type ProducerFilter = (subtopologyId: string) => boolean
