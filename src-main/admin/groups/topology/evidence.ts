// The input for inferring the topology of a Kafka Streams application on the classic protocol, whose brokers do not know it.
import type { StreamsTask } from '../../../contract/views/topology.ts'

/** What the local brokers or the proxy have seen of an application on the classic protocol. */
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
  /** When its tasks may last have changed. */
  readonly rebalancedMs: number
  /** When it first received records of each topic. Undefined unless it was observed from its start. */
  readonly firstInputsMs: ReadonlyMap<string, number> | undefined
  /** The topics that it has produced to since it joined. */
  readonly outputs: readonly ObservedOutput[]
}

export interface ObservedOutput {
  readonly topic: string
  /** The time of the first write. It is before the thread joined if an earlier run of the instance produced to the topic too. */
  readonly firstMs: number
  readonly lastMs: number
  /** The number of distinct seconds in which it was produced to. */
  readonly activeSeconds: number
  readonly partitions: readonly { readonly partition: number; readonly lastMs: number }[]
}

export interface ObservedKey {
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

/** Tells whether a subtopology can be the producer of a topic. */
export type Clue = (subtopology: string) => boolean
