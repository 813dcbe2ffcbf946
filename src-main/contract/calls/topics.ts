import { z } from 'zod'
import type { ReassignmentPlan, ReassignmentView } from '../views/reassignments.ts'
import type {
  ConfigDefinition,
  ConfigEntryView,
  NamedOutcome,
  TopicConsumers,
  TopicCreated,
  TopicDetail,
  TopicLags,
  TopicLayout,
  TopicList,
  TopicListPart,
} from '../views/topics.ts'
import { brokerId, call, configValues, connection, onConnection, onTopic, stream, throttle, topicName } from './common.ts'

const listTopics = z.object({ connection, includeInternal: z.boolean().default(false) })

const createTopic = onTopic.extend({
  partitions: z.number().int().min(1).max(10_000),
  /** Null means the broker's default. */
  replicationFactor: z.number().int().min(1).max(32_767).nullable().default(null),
  /** The brokers of each partition. Replaces the two values above. */
  assignment: z.array(z.array(brokerId).min(1)).min(1).max(10_000).nullable().default(null),
  configs: configValues.default({}),
  validateOnly: z.boolean().default(false),
})

/** Suggests the best replica placement for a new topic. Pass the result as `assignment` to use it. Changes nothing. */
const planLayout = z.object({
  connection,
  partitions: z.number().int().min(1).max(10_000),
  replicationFactor: z.number().int().min(1).max(64),
})

const deleteTopics = z.object({ connection, topics: z.array(topicName).min(1).max(1_000) })

const addPartitions = onTopic.extend({
  total: z.number().int().min(2).max(10_000),
  validateOnly: z.boolean().default(false),
})

/** Deletes all current records of all partitions. */
const emptyTopic = onTopic

const alterTopicConfig = onTopic.extend({
  set: configValues.default({}),
  /** Settings that are reset to their inherited value. */
  reset: z.array(z.string().min(1).max(249)).max(1_000).default([]),
  validateOnly: z.boolean().default(false),
})

/** New replicas of some partitions, the preferred leader first. */
const reassign = z.object({
  connection,
  moves: z
    .array(
      z.object({
        topic: topicName,
        partition: z.number().int().min(0).max(1_000_000),
        replicas: z.array(brokerId).min(1).max(64),
      }),
    )
    .min(1)
    .max(10_000),
  /** The limit for copying, in bytes per second and broker; null for no limit. */
  throttleBytesPerSecond: throttle.nullable().default(null),
})

/** Suggests an even distribution of the topics over the brokers that moves as little as possible. Changes nothing. */
const planReassignment = z.object({
  connection,
  topics: z.array(topicName).min(1).max(1_000),
  /** Null means all running brokers. */
  brokers: z.array(brokerId).min(1).max(1_000).nullable().default(null),
  /** Null leaves it unchanged. */
  replicationFactor: z.number().int().min(1).max(64).nullable().default(null),
})

const cancelReassignment = z.object({
  connection,
  /** Null means all running ones. */
  partitions: z
    .array(z.object({ topic: topicName, partition: z.number().int().min(0).max(1_000_000) }))
    .max(10_000)
    .nullable()
    .default(null),
})

const electLeaders = z.object({
  connection,
  /** Null means every partition whose leader is not its preferred replica. */
  topics: z.array(topicName).min(1).max(1_000).nullable().default(null),
})

export const topicsCalls = {
  'topics.list': call<TopicList>()(listTopics),
  /**
   * All topics, including internal ones, in parts of at most 500: first the current list, then changes. For long lists that stay
   * open.
   */
  'topics.watch': stream<TopicListPart>()(onConnection),
  /** The groups and highest lag of all topics. Sends no requests to the cluster. */
  'topics.lags': call<TopicLags>()(onConnection),
  'topics.consumers': call<TopicConsumers>()(onTopic),
  'topics.planLayout': call<TopicLayout>()(planLayout),
  'topics.detail': call<TopicDetail>()(onTopic),
  'topics.create': call<TopicCreated>()(createTopic),
  'topics.delete': call<readonly NamedOutcome[]>()(deleteTopics),
  'topics.addPartitions': call<null>()(addPartitions),
  'topics.empty': call<null>()(emptyTopic),
  'topics.config': call<readonly ConfigEntryView[]>()(onTopic),
  'topics.alterConfig': call<null>()(alterTopicConfig),
  'topics.configDefinitions': call<readonly ConfigDefinition[]>()(onConnection),
  /** The result for each partition: whether its preferred replica is now the leader. */
  'topics.electLeaders': call<readonly NamedOutcome[]>()(electLeaders),
  'topics.planReassignment': call<ReassignmentPlan>()(planReassignment),
  'topics.reassign': call<null>()(reassign),
  'topics.cancelReassignment': call<null>()(cancelReassignment),
  /** The running reassignments, every two seconds until the signal aborts. Empty when all are done. */
  'topics.reassignments': stream<readonly ReassignmentView[]>()(onConnection),
} as const
