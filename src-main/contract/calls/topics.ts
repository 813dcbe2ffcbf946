// The API for topics. `call<Output>()(inputSchema, policy)` declares a call with one response, and `stream` one with many. In the policy,
// `writes` says whether it changes the cluster, and `transports` who may use it (by default, only the UI).
import { z } from 'zod'
import type {
  ReassignmentPlan,
  ReassignmentView,
  ConfigDefinition,
  ConfigEntryView,
  ConsumerRow,
  ListChanges,
  NamedOutcome,
  TopicConsumers,
  TopicCreated,
  TopicDetail,
  TopicLagsPart,
  TopicLayout,
  TopicListPart,
  TopicReplication,
} from '../views/topics.ts'
import { brokerId, call, configValues, connection, onConnection, onTopic, stream, throttle, topicName } from './common.ts'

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

/** New replicas of some partitions, the preferred leader first. */
const reassign = z.object({
  kind: z.literal('topics.reassign'),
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
  kind: z.literal('topics.cancelReassignment'),
  /** Null means all running ones. */
  partitions: z
    .array(z.object({ topic: topicName, partition: z.number().int().min(0).max(1_000_000) }))
    .max(10_000)
    .nullable()
    .default(null),
})

export const reassignmentChanges = [
  reassign,
  cancelReassignment,
  /** Throttles the topic's running reassignments. Null removes the app's throttles, and restores the previous values. */
  z.object({ kind: z.literal('topics.changeThrottle'), topic: topicName, throttleBytesPerSecond: throttle.nullable() }),
] as const

const electLeaders = z.object({
  connection,
  /** Null means every partition whose leader is not its preferred replica. */
  topics: z.array(topicName).min(1).max(100_000).nullable().default(null),
})

export const topicsCalls = {
  /** Unlike `topics.watch`, this requests the metadata of all topics now, however large the cluster is. */
  'topics.metadata': call<readonly TopicReplication[]>()(onConnection, { writes: false, transports: ['cli', 'mcp'] }),
  /** The names of all topics, including internal ones. */
  'topics.names': call<readonly string[]>()(onConnection, { writes: false, transports: ['cli'] }),
  /** All topics, including internal ones, in parts of at most 500: first the current list, then changes. */
  'topics.watch': stream<TopicListPart>()(onConnection, { writes: false }),
  /** The groups and highest lag of all topics, followed by the changes. Sends no requests to the cluster. */
  'topics.watchLags': stream<TopicLagsPart>()(onConnection, { writes: false }),
  'topics.consumers': call<TopicConsumers>()(onTopic, { writes: false }),
  'topics.watchConsumers': stream<ListChanges<ConsumerRow>>()(onTopic, { writes: false }),
  'topics.planLayout': call<TopicLayout>()(planLayout, { writes: false }),
  'topics.detail': call<TopicDetail>()(onTopic, { writes: false, transports: ['ui', 'mcp'] }),
  /** `writes` returns the connection that is changed, or null if the request is only validated. */
  'topics.create': call<TopicCreated>()(createTopic, {
    writes: input => (input.validateOnly ? null : input.connection),
    transports: ['ui', 'mcp-write'],
  }),
  'topics.config': call<readonly ConfigEntryView[]>()(onTopic, { writes: false, transports: ['ui', 'cli', 'mcp'] }),
  'topics.configDefinitions': call<readonly ConfigDefinition[]>()(onConnection, { writes: false }),
  /** The result for each partition: whether its preferred replica is now the leader. */
  'topics.electLeaders': call<readonly NamedOutcome[]>()(electLeaders, { writes: true }),
  'topics.planReassignment': call<ReassignmentPlan>()(planReassignment, { writes: false }),
  /** The running reassignments, every two seconds until the signal aborts. Empty when all are done. */
  'topics.reassignments': stream<readonly ReassignmentView[]>()(onConnection, { writes: false }),
} as const
