// The wire schemas and constants that the requests, responses and coordinator records of streams groups share (KIP-1071, KIP-1331).
import { array } from './schema/array.ts'
import { int8, int16, int32, int64OrInfinity, nullableString, string, uint16 } from './schema/primitives.ts'
import { field, struct } from './schema/struct.ts'

export const names = array(string)
export const keyValues = array(struct({ key: string, value: string }))
export const endpoint = struct({ host: string, port: uint16 })
export const taskIds = array(struct({ subtopologyId: string, partitions: array(int32) }))
/** Streams reports an end offset that it does not know yet as the largest int64. */
export const taskOffsets = array(struct({ subtopologyId: string, partition: int32, offset: int64OrInfinity }))
export const topicInfos = array(struct({ name: string, partitions: int32, replicationFactor: int16, topicConfigs: keyValues }))

/** Topics that must be co-partitioned. Each number is an index into the subtopology's list of the same name. */
const copartitionGroup = struct({
  sourceTopics: array(int16),
  sourceTopicRegex: array(int16),
  repartitionSourceTopics: array(int16),
})

/** The subtopologies as the application declares them: patterns are unresolved, and most internal topics have no partition count yet. */
export const declaredSubtopologies = array(
  struct({
    subtopologyId: string,
    sourceTopics: names,
    sourceTopicRegex: names,
    stateChangelogTopics: topicInfos,
    repartitionSinkTopics: names,
    repartitionSourceTopics: topicInfos,
    copartitionGroups: array(copartitionGroup),
  }),
)

/** A source, processor or sink node of a topology. */
const node = struct({
  name: string,
  nodeType: int8,
  sourceTopics: names,
  sinkTopic: field(nullableString, { default: null }),
  stores: names,
  successors: names,
})

export const topologyDescription = struct({
  subtopologies: array(struct({ subtopologyId: string, nodes: array(node) })),
  globalStores: array(struct({ source: node, processor: node })),
})

/** The values of `nodeType`. */
export const topologyNodeType = { source: 1, processor: 2, sink: 3 } as const

/** The values of `topologyDescriptionStatus` in StreamsGroupDescribe. */
export const descriptionStatus = { notRequested: 0, notStored: 1, error: 2, available: 3 } as const

/** The values of `statusCode` in StreamsGroupHeartbeat. */
export const streamsStatus = {
  STALE_TOPOLOGY: 0,
  MISSING_SOURCE_TOPICS: 1,
  INCORRECTLY_PARTITIONED_TOPICS: 2,
  MISSING_INTERNAL_TOPICS: 3,
  SHUTDOWN_APPLICATION: 4,
  ASSIGNMENT_DELAYED: 5,
  MISSING_CLIENT_TAGS: 6,
} as const

/** The topic lists that a subtopology has both in a heartbeat request and in a StreamsGroupDescribe response. */
export interface SubtopologyTopics {
  readonly sourceTopics: readonly string[]
  readonly repartitionSinkTopics: readonly string[]
  readonly repartitionSourceTopics: readonly { readonly name: string }[]
  readonly stateChangelogTopics: readonly { readonly name: string }[]
}

export const listInputTopics = (subtopology: SubtopologyTopics): string[] => [
  ...subtopology.sourceTopics,
  ...subtopology.repartitionSourceTopics.map(it => it.name),
]

export const listTopologyTopics = (subtopologies: readonly SubtopologyTopics[]): Set<string> =>
  new Set(
    subtopologies.flatMap(it => [
      ...listInputTopics(it),
      ...it.repartitionSinkTopics,
      ...it.stateChangelogTopics.map(({ name }) => name),
    ]),
  )
