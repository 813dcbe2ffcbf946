// Creates topics on a broker's own initiative, by sending CreateTopics to the controller. There are two paths:
// - A single topic, such as an auto-created one or `__consumer_offsets`. Concurrent callers share one request, and get an error code.
// - Several topics at once (`createAll`), as for the internal topics of a streams group. The caller gets a message for each failure.
import type { ControllerChannel } from '../controller/controller-channel.ts'
import type { MetadataView } from '../controller/image.ts'
import { findCaseTwins } from '../controller/topic-names.ts'
import type { InternalTopicPlan, InternalTopics } from '../coordinator/ports.ts'
import { dropOldest } from '../../kafka/base/newest-entries.ts'
import type { Logger } from '../../kafka/env/logger.ts'
import { errorMessage, errorName, type KafkaErrorName } from '../../kafka/model/kafka-errors.ts'
import type { RequestOf, ResponseOf } from '../../kafka/protocol/api.ts'
import { createTopics } from '../../kafka/protocol/messages/19-create-topics.ts'

export type CreatableTopic = RequestOf<typeof createTopics>['topics'][number]

interface TopicCreationOptions {
  readonly controller: ControllerChannel
  readonly metadata: MetadataView
  readonly logger: Logger
  readonly timeoutMs: number
  /** The settings of each internal topic. They apply even if a client, not a coordinator, causes its creation. */
  readonly internalTopics: readonly InternalTopicPlan[]
  /** The defaults for auto-created topics. -1 leaves a value to the controller. */
  readonly defaults: TopicDefaults
}

export interface TopicDefaults {
  readonly numPartitions: number
  readonly replicationFactor: number
}

/** Creates topics on behalf of a broker: auto-created topics that a client requests (META-01), and internal topics (INT-01). */
export interface TopicCreators {
  readonly internalTopics: InternalTopics
  /** Uses the defaults of this broker; internal topics get the settings of their coordinator (INT-01). Never rejects. */
  createByName(names: readonly string[]): Promise<ReadonlyMap<string, KafkaErrorName>>
  /** Creates a topic with these configs, and the controller's default partition count and replication factor. Never rejects. */
  createWith(name: string, configs: Readonly<Record<string, string>>): Promise<KafkaErrorName>
  /** Creates the topics in one request. Resolves with the reason for each topic that does not exist afterwards. Never rejects. */
  createAll(topics: readonly CreatableTopic[]): Promise<ReadonlyMap<string, string>>
}

const reportedNamesMax = 1_000
/** As a partition count or replication factor, this leaves the value to the controller. */
const controllerDefault = -1
/** The error code for a response that lacks the requested topic. */
const unknownServerError = -1

/**
 * META-13: a name is rejected if it differs from an existing topic's only in case. A Metadata response cannot give that reason, so the
 * broker logs it, once per name.
 */
function createCaseCollisionReporter({ logger, metadata }: TopicCreationOptions): (topic: string, error: string) => void {
  const reported = new Set<string>()
  return (topic, error) => {
    if (reported.has(topic)) return
    const differsOnlyInCase = findCaseTwins(metadata.image(), topic).length > 0
    if (!differsOnlyInCase) return
    reported.add(topic)
    dropOldest(reported, reportedNamesMax)
    logger.write('warn', 'topic.creation-failed', { topic, error })
  }
}

export function topicCreation(options: TopicCreationOptions): TopicCreators {
  const onInvalidName = createCaseCollisionReporter(options)
  /** Concurrent callers for the same topic share one request. */
  const pendingByName = new Map<string, Promise<KafkaErrorName>>()
  const createOrJoinPending = (topic: CreatableTopic): Promise<KafkaErrorName> => {
    const pending = pendingByName.get(topic.name)
    if (pending !== undefined) return pending
    const response = createOne(options, topic, onInvalidName).finally(() => pendingByName.delete(topic.name))
    pendingByName.set(topic.name, response)
    return response
  }
  const internalTopics: InternalTopics = {
    async ensure(plan) {
      if (options.metadata.image().topicsByName.has(plan.name)) return 'NONE'
      const result = await createOrJoinPending(topicFromPlan(plan))
      // Even after a successful creation, the caller must retry until this broker's own metadata has the topic.
      const exists = options.metadata.image().topicsByName.has(plan.name)
      if (exists) return 'NONE'
      options.logger.write('info', 'internal-topic.requested', { topic: plan.name, result })
      return 'COORDINATOR_NOT_AVAILABLE'
    },
  }
  return {
    internalTopics,
    createWith: (name, configs) =>
      createOrJoinPending(
        topicFromPlan({ name, partitionCount: controllerDefault, replicationFactor: controllerDefault, configs }),
      ),
    createAll: topics => createAll(options, topics),
    async createByName(names) {
      const toCreatableTopic = (name: string) => {
        const internalPlan = options.internalTopics.find(plan => plan.name === name)
        return internalPlan === undefined ? topicWithDefaults(name, options.defaults) : topicFromPlan(internalPlan)
      }
      const results = await Promise.all(
        names.map(async name => [name, await createOrJoinPending(toCreatableTopic(name))] as const),
      )
      return new Map(results)
    },
  }
}

function sendCreateTopics(
  { controller, timeoutMs }: TopicCreationOptions,
  topics: readonly CreatableTopic[],
): Promise<ResponseOf<typeof createTopics>> {
  // CreateTopics has no top-level error code. If a topic has NOT_CONTROLLER, the channel resends the request to the new controller.
  const isNotController = (result: { errorCode: number }) => errorName(result.errorCode) === 'NOT_CONTROLLER'
  return controller.send(
    createTopics,
    { topics, timeoutMs, validateOnly: false },
    { timeoutMs, isMisdirected: response => response.topics.some(isNotController) },
  )
}

async function createAll(options: TopicCreationOptions, topics: readonly CreatableTopic[]): Promise<ReadonlyMap<string, string>> {
  try {
    const response = await sendCreateTopics(options, topics)
    const failed = response.topics.filter(it => it.errorCode !== 0 && errorName(it.errorCode) !== 'TOPIC_ALREADY_EXISTS')
    return new Map(failed.map(it => [it.name, it.errorMessage || errorMessage(errorName(it.errorCode))]))
  } catch (error) {
    return new Map(topics.map(({ name }) => [name, String(error)]))
  }
}

/** If the request itself fails, the result is the retriable COORDINATOR_NOT_AVAILABLE, whatever the kind of topic. */
async function createOne(
  options: TopicCreationOptions,
  topic: CreatableTopic,
  onInvalidName: (topic: string, error: string) => void,
): Promise<KafkaErrorName> {
  try {
    const response = await sendCreateTopics(options, [topic])
    const error = errorName(response.topics[0]?.errorCode ?? unknownServerError)
    if (error === 'INVALID_TOPIC_EXCEPTION') onInvalidName(topic.name, response.topics[0]?.errorMessage ?? error)
    return error
  } catch (error) {
    options.logger.write('warn', 'topic.creation-failed', { topic: topic.name, error: String(error) })
    return 'COORDINATOR_NOT_AVAILABLE'
  }
}

const topicWithDefaults = (name: string, { numPartitions, replicationFactor }: TopicDefaults): CreatableTopic => ({
  name,
  numPartitions,
  replicationFactor,
  assignments: [],
  configs: [],
})

const topicFromPlan = (plan: Omit<InternalTopicPlan, 'name'> & { readonly name: string }): CreatableTopic => ({
  name: plan.name,
  numPartitions: plan.partitionCount,
  replicationFactor: plan.replicationFactor,
  assignments: [],
  configs: Object.entries(plan.configs).map(([name, value]) => ({ name, value })),
})
