// The API for topics. `call<Output>()(inputSchema, policy)` declares a call with one response, and `stream` one with many. In the policy,
// `writes` says whether it changes the cluster, and `transports` who may use it (by default, only the UI).
import { z } from 'zod'
import type {
  ReassignmentPlan,
  ReassignmentView,
  CheckedConsumers,
  ConfigDefinition,
  ConfigEntryView,
  ConsumerRow,
  ListChanges,
  NamedOutcome,
  TopicConsumers,
  TopicCreated,
  TopicDetail,
  TopicLags,
  TopicLagsPart,
  TopicLayout,
  TopicList,
  TopicListPart,
  TopicReplication,
} from '../views/topics.ts'
import {
  brokerId,
  call,
  configValues,
  connection,
  onConnection,
  onTopic,
  stream,
  throttle,
  topicName,
  watchRequest,
} from './common.ts'

const listTopics = z.object({ connection, includeInternal: z.boolean().default(false) })

const createTopic = onTopic.extend({
  /** Null means the broker's default. */
  partitions: z.number().int().min(1).max(10_000).nullable(),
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

const deleteTopics = z.object({ connection, topics: z.array(topicName).min(1).max(10_000) })

const checkConsumers = z.object({ connection, topics: z.array(topicName).min(1).max(1_000) })

const addPartitions = onTopic.extend({
  /** The number of partitions after the change. */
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

export const reassignmentChanges = [
  reassign.omit({ connection: true }).extend({ kind: z.literal('topics.reassign') }),
  cancelReassignment.omit({ connection: true }).extend({ kind: z.literal('topics.cancelReassignment') }),
  /** Throttles the topic's running reassignments. Null removes the app's throttles, and restores the previous values. */
  z.object({ kind: z.literal('topics.changeThrottle'), topic: topicName, throttleBytesPerSecond: throttle.nullable() }),
] as const

const electLeaders = z.object({
  connection,
  /** Null means every partition whose leader is not its preferred replica. */
  topics: z.array(topicName).min(1).max(100_000).nullable().default(null),
})

export const topicsCalls = {
  'topics.list': call<TopicList>()(listTopics, { writes: false }),
  /** Unlike `topics.list`, this requests the metadata of all topics now, however large the cluster is. */
  'topics.metadata': call<readonly TopicReplication[]>()(onConnection, { writes: false, transports: ['cli', 'mcp'] }),
  /** The names of all topics, including internal ones. */
  'topics.names': call<readonly string[]>()(onConnection, { writes: false, transports: ['cli'] }),
  /**
   * All topics, including internal ones, in parts of at most 500: first the current list, then changes. For long lists that stay
   * open.
   */
  'topics.watch': stream<TopicListPart>()(watchRequest, { writes: false }),
  /** The groups and highest lag of all topics. Sends no requests to the cluster. */
  'topics.lags': call<TopicLags>()(onConnection, { writes: false }),
  /** Like `topics.lags`, followed by the changes. For a list that stays open. */
  'topics.watchLags': stream<TopicLagsPart>()(onConnection, { writes: false }),
  'topics.consumers': call<TopicConsumers>()(onTopic, { writes: false }),
  'topics.watchConsumers': stream<ListChanges<ConsumerRow>>()(onTopic, { writes: false }),
  /** The groups that deleting or emptying these topics would affect. May take some seconds in a large cluster. */
  'topics.checkConsumers': call<CheckedConsumers>()(checkConsumers, { writes: false }),
  'topics.planLayout': call<TopicLayout>()(planLayout, { writes: false }),
  'topics.detail': call<TopicDetail>()(onTopic, { writes: false, transports: ['ui', 'mcp'] }),
  /** `writes` returns the connection that is changed, or null if the request is only validated. */
  'topics.create': call<TopicCreated>()(createTopic, {
    writes: input => (input.validateOnly ? null : input.connection),
    transports: ['ui', 'mcp-write'],
  }),
  'topics.delete': call<readonly NamedOutcome[]>()(deleteTopics, { writes: true }),
  'topics.addPartitions': call<null>()(addPartitions, { writes: true }),
  'topics.empty': call<null>()(emptyTopic, { writes: true }),
  'topics.config': call<readonly ConfigEntryView[]>()(onTopic, { writes: false, transports: ['ui', 'cli', 'mcp'] }),
  'topics.alterConfig': call<null>()(alterTopicConfig, { writes: true }),
  'topics.configDefinitions': call<readonly ConfigDefinition[]>()(onConnection, { writes: false }),
  /** The result for each partition: whether its preferred replica is now the leader. */
  'topics.electLeaders': call<readonly NamedOutcome[]>()(electLeaders, { writes: true }),
  'topics.planReassignment': call<ReassignmentPlan>()(planReassignment, { writes: false }),
  'topics.reassign': call<null>()(reassign, { writes: true }),
  'topics.cancelReassignment': call<null>()(cancelReassignment, { writes: true }),
  /** The running reassignments, every two seconds until the signal aborts. Empty when all are done. */
  'topics.reassignments': stream<readonly ReassignmentView[]>()(onConnection, { writes: false }),
} as const
