import type { Env } from '../../../../broker-core/kafka/env/env.ts'
import { errorCode, type KafkaErrorName } from '../../../../broker-core/kafka/model/kafka-errors.ts'
import type { Api } from '../../../../broker-core/kafka/protocol/api.ts'
import type { ClusterModel, ModelTopic } from './cluster-model.ts'

/** A user who may read only these topics and groups, and may not describe the cluster. */
export interface Permissions {
  readonly topics: readonly string[]
  /** All by default. */
  readonly groups?: readonly string[]
}

export interface BrokerAddress {
  readonly nodeId: number
  readonly host: string
  readonly port: number
  readonly rack: null
}

export interface RequestContext {
  readonly env: Pick<Env, 'timers' | 'crc32c' | 'compression'>
  readonly model: ClusterModel
  readonly brokers: readonly BrokerAddress[]
  readonly brokerId: number
  readonly version: number
  /** The model's time when the broker handles the request. */
  readonly atMs: number
  /** The wall clock at the model's time 0. */
  readonly startedAtMs: number
  readonly permissions: Permissions | undefined
}

export interface Responder {
  readonly api: Api
  respond(request: unknown, context: RequestContext): object | Promise<object>
}

export const clusterId = 'c2ltdWxhdGVkLWNsdXN0ZQ'

/** Fields that `respond` omits have their defaults. */
export function responder<Request, Response>(
  api: Api<Request, Response>,
  respond: (request: Request, context: RequestContext) => NoInfer<Partial<Response> | Promise<Partial<Response>>>,
): Responder {
  return { api, respond: (request, context) => respond(request as Request, context) }
}

export const mayReadTopic = ({ permissions }: RequestContext, name: string): boolean => permissions?.topics.includes(name) ?? true

export const mayReadGroup = ({ permissions }: RequestContext, name: string): boolean =>
  permissions?.groups?.includes(name) ?? true

/** Returns the topic, or the error for it. Without a name, the id is used. */
export function resolveTopic(context: RequestContext, name: string | null, id = ''): ModelTopic | KafkaErrorName {
  const topic = name ? context.model.topics.get(name) : context.model.findTopicById(id)
  if (!name && topic === undefined) return 'UNKNOWN_TOPIC_ID'
  if (!mayReadTopic(context, topic?.name ?? name ?? '')) return 'TOPIC_AUTHORIZATION_FAILED'
  return topic ?? 'UNKNOWN_TOPIC_OR_PARTITION'
}

/** Returns the error code for a request that only the partition's leader may serve. */
export function checkLeader(context: RequestContext, topic: ModelTopic | KafkaErrorName, partition: number): number {
  if (typeof topic === 'string') return errorCode(topic)
  if (partition < 0 || partition >= topic.partitions) return errorCode('UNKNOWN_TOPIC_OR_PARTITION')
  return context.model.findReplicas(topic, partition)[0] === context.brokerId ? 0 : errorCode('NOT_LEADER_OR_FOLLOWER')
}
