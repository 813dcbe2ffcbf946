/** The topology of a Kafka Streams application, and the tasks of its members. */
export interface StreamsTopology {
  /** True on the classic protocol, where the application does not report its topology. */
  readonly isInferred: boolean
  /** True if an inferred topology also rests on the requests of its threads, which the local brokers and the proxy see. */
  readonly isObserved?: boolean
  /** Empty if the coordinator reports none. */
  readonly subtopologies: readonly Subtopology[]
  /** Global stores, and stores whose subtopology cannot be inferred. */
  readonly otherStores: readonly StateStore[]
  /** The outputs, repartition topics and changelogs whose producer cannot be inferred, each with the subtopologies that are possible. */
  readonly unattributed?: readonly { readonly topic: string; readonly candidates: readonly string[] }[]
  /** The source topics of the global stores of an inferred topology. */
  readonly globalTopics?: readonly string[]
  /** The internal topics between subtopologies, including those of foreign-key joins. */
  readonly repartitionTopics: readonly string[]
  /** Every topic that is named above. */
  readonly topics: readonly TopologyTopic[]
  /** The period over which the rates of the topics are averaged. Absent during the first seconds of sampling. */
  readonly rateWindowMs?: number
  readonly tasks: readonly StreamsTask[]
}

export interface Subtopology {
  /** Empty for a whole classic application whose assignments are unknown. */
  readonly id: string
  readonly sources: readonly string[]
  /** Without `processors`, only repartition topics and observed outputs are known. */
  readonly sinks: readonly { readonly topic: string; readonly isGuess: boolean }[]
  /** True if a sink chooses the topic for each record. */
  readonly hasDynamicSink?: boolean
  readonly stores: readonly StateStore[]
  /** Those of `otherStores` that it is known or guessed to read. */
  readonly globalStores?: readonly { readonly name: string; readonly isGuess: boolean }[]
  /** Empty unless the application has sent its topology description (KIP-1331). */
  readonly processors: readonly Processor[]
}

export interface StateStore {
  readonly name: string
  /** Null if logging is disabled, or if the store is restored from its source topic. */
  readonly changelog: string | null
  /** True if names, keys or timing suggest that it belongs to the subtopology, but nothing proves it. */
  readonly isGuess: boolean
}

export interface Processor {
  readonly name: string
  /** The topics that a source node consumes, or that a sink node produces to. */
  readonly topics: readonly string[]
  readonly stores: readonly string[]
  readonly successors: readonly string[]
}

export interface TopologyTopic {
  readonly name: string
  /** True if the cluster's metadata does not list it. */
  readonly isMissing: boolean
  /** Null if unknown. */
  readonly partitionCount: number | null
  /** The produce rate; null if unknown. */
  readonly perSecond: number | null
}

export interface StreamsTask {
  readonly memberId: string
  readonly subtopology: string
  readonly partition: number
  readonly role: 'active' | 'standby' | 'warm-up'
  /** The sums of its changelog offsets, as the member last reported them; null if unknown. */
  readonly restore: { readonly offset: number; readonly endOffset: number } | null
}
