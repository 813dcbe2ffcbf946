import { resourceTypes } from '../../../broker-core/kafka/model/config-values.ts'
import { errorCode } from '../../../broker-core/kafka/model/kafka-errors.ts'
import type { ResponseOf } from '../../../broker-core/kafka/protocol/api.ts'
import { apiVersions } from '../../../broker-core/kafka/protocol/messages/18-api-versions.ts'
import type { describeConfigs } from '../../../broker-core/kafka/protocol/messages/32-describe-configs.ts'
import { allApis } from '../../../broker-core/kafka/protocol/registry.ts'
import { type ProxiedBroker, startProxiedBroker } from './proxied-broker.ts'

interface Service {
  readonly apis: Readonly<Record<string, readonly [min: number, max: number]>>
  /** The only topic configs that the service reports. */
  readonly topicConfigs: readonly string[]
}

/**
 * Neither vendor publishes its ApiVersions response, so the lists come from users' logs. Where those were incomplete, the service is
 * assumed to lack every API that its documentation does not mention.
 */
export const services = {
  /** The standard tier, which has no transactions: Azure/azure-event-hubs-for-kafka #69 and #209, oliveigah/klife #13. */
  'Event Hubs': {
    apis: {
      Produce: [0, 7],
      Fetch: [4, 6],
      ListOffsets: [0, 8],
      Metadata: [0, 5],
      OffsetCommit: [0, 8],
      OffsetFetch: [0, 8],
      FindCoordinator: [0, 4],
      JoinGroup: [0, 9],
      Heartbeat: [0, 4],
      LeaveGroup: [0, 5],
      SyncGroup: [0, 1],
      DescribeGroups: [0, 1],
      ListGroups: [0, 1],
      SaslHandshake: [0, 1],
      ApiVersions: [0, 3],
      CreateTopics: [0, 2],
      DeleteTopics: [0, 2],
      InitProducerId: [0, 1],
      OffsetForLeaderEpoch: [0, 0],
      DescribeConfigs: [0, 2],
      SaslAuthenticate: [0, 1],
      CreatePartitions: [0, 1],
      DeleteGroups: [0, 0],
    },
    topicConfigs: ['cleanup.policy', 'retention.ms'],
  },
  /** tchiotludo/akhq #1113, segmentio/topicctl #69, and "Configuration properties for MSK Serverless clusters" in Amazon's guide. */
  'MSK Serverless': {
    apis: {
      Produce: [7, 9],
      Fetch: [10, 12],
      ListOffsets: [5, 6],
      Metadata: [7, 11],
      OffsetCommit: [6, 8],
      OffsetFetch: [5, 7],
      FindCoordinator: [2, 3],
      JoinGroup: [4, 7],
      Heartbeat: [2, 4],
      LeaveGroup: [2, 4],
      SyncGroup: [2, 5],
      DescribeGroups: [2, 5],
      ListGroups: [2, 4],
      SaslHandshake: [1, 1],
      ApiVersions: [2, 3],
      CreateTopics: [3, 7],
      DeleteTopics: [3, 6],
      InitProducerId: [1, 4],
      OffsetForLeaderEpoch: [2, 4],
      AddPartitionsToTxn: [1, 3],
      AddOffsetsToTxn: [1, 3],
      EndTxn: [1, 3],
      TxnOffsetCommit: [2, 3],
      DescribeConfigs: [2, 4],
      SaslAuthenticate: [1, 2],
      CreatePartitions: [1, 3],
      DeleteGroups: [1, 2],
      IncrementalAlterConfigs: [0, 1],
      ListPartitionReassignments: [0, 0],
    },
    topicConfigs: [
      'cleanup.policy',
      'compression.type',
      'max.message.bytes',
      'message.timestamp.type',
      'retention.bytes',
      'retention.ms',
    ],
  },
} as const satisfies Readonly<Record<string, Service>>

export type ServiceName = keyof typeof services

/** Starts one of our brokers behind a proxy that offers only the service's APIs, and closes the connection on any other request. */
export function startRestrictedService(name: ServiceName): Promise<ProxiedBroker> {
  const { apis, topicConfigs }: Service = services[name]
  const apiKeys = allApis.flatMap(api => {
    const range = apis[api.name]
    return range === undefined ? [] : [{ apiKey: api.key, minVersion: range[0], maxVersion: range[1] }]
  })
  return startProxiedBroker({
    properties: { 'auto.create.topics.enable': 'false', 'group.initial.rebalance.delay.ms': '0' },
    requiresPassword: () => false,
    hangsUpOn({ api, version }) {
      const [min, max] = apis[api] ?? [0, -1]
      // Every client starts with ApiVersions, and the oldest version is always answered.
      return version > max || (version < min && api !== apiVersions.name)
    },
    rewrites: {
      ApiVersions: () => ({ ...apiVersions.response.zero, apiKeys }),
      // Neither service lets users configure brokers. Which error they send is an assumption.
      DescribeConfigs: (response: ResponseOf<typeof describeConfigs>) => ({
        ...response,
        results: response.results.map(result =>
          result.resourceType === resourceTypes.topic
            ? { ...result, configs: result.configs.filter(config => topicConfigs.includes(config.name)) }
            : { ...result, errorCode: errorCode('INVALID_REQUEST'), configs: [] },
        ),
      }),
    },
  })
}
