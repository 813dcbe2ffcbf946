// Describes a Kafka Streams application. With the streams group protocol (KIP-1071), the group coordinator reports the topology. With the
// classic protocol it does not, so the topology is *inferred* from the members' assignments and the names of the internal topics. For
// example, the topic `shop-totals-changelog` shows that the application `shop` has a state store named `totals`.

/** The topology of a Kafka Streams application, and the tasks of its members. */
export interface StreamsTopology {
  /** True on the classic protocol, where the application does not report its topology. */
  readonly isInferred: boolean
  /** True if the inference also used the application's requests. Only the app's own brokers and its proxy can observe those. */
  readonly isObserved?: boolean
  /** Empty if the coordinator reports none. */
  readonly subtopologies: readonly Subtopology[]
  /** Global stores, and stores whose subtopology cannot be inferred. */
  readonly otherStores: readonly StateStore[]
  /** Output, repartition and changelog topics whose producing subtopology is unknown. `candidates` lists the possible subtopologies. */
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
  /** Empty if the assignments of a classic application are unknown. This one subtopology then represents the whole application. */
  readonly id: string
  readonly sources: readonly string[]
  /** If `processors` is empty, this lists only repartition topics and the topics that the application was observed producing to. */
  readonly sinks: readonly { readonly topic: string; readonly isGuess: boolean }[]
  /** True if a sink chooses the topic for each record. */
  readonly hasDynamicSink?: boolean
  readonly stores: readonly StateStore[]
  /** The global stores that this subtopology reads, or probably reads. They are listed in `StreamsTopology.otherStores`. */
  readonly globalStores?: readonly { readonly name: string; readonly isGuess: boolean }[]
  /** Empty unless the application has sent its topology description (KIP-1331). */
  readonly processors: readonly Processor[]
}

export interface StateStore {
  readonly name: string
  /** Null if logging is disabled, or if the store is restored from its source topic. */
  readonly changelog: string | null
  /** True if names, keys or timing suggest that the store belongs to the subtopology, but nothing proves it. */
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
  /** The progress of state restoration as the member last reported it, summed over the task's changelogs. Null if unknown. */
  readonly restore: { readonly offset: number; readonly endOffset: number } | null
}
