// Works out which ACL a request lacked. A broker's authorization error names only the resource type, so the operation is derived from the
// API. For example, TOPIC_AUTHORIZATION_FAILED for a Fetch means that Read on the topic is missing.
import { KafkaClientError, type ClientErrorCode, type ErrorContext } from '../../broker-core/client/client-error.ts'

interface ResourceType {
  readonly noun: string
  /** The field of the error's context that has the name of the resource. The cluster has no name. */
  readonly nameIn?: 'topic' | 'group' | 'transactionalId'
  /** The APIs that need each ACL operation. */
  readonly apis: Readonly<Record<string, readonly string[]>>
}

const resourceTypesByError: Readonly<Partial<Record<ClientErrorCode, ResourceType>>> = {
  TOPIC_AUTHORIZATION_FAILED: {
    noun: 'topic',
    nameIn: 'topic',
    apis: {
      Read: ['Fetch', 'ShareFetch', 'DescribeProducers', 'OffsetCommit', 'OffsetDelete'],
      Write: ['Produce', 'AddPartitionsToTxn'],
      Create: ['CreateTopics'],
      Delete: ['DeleteTopics', 'DeleteRecords'],
      Alter: ['CreatePartitions'],
      Describe: ['Metadata', 'ListOffsets', 'OffsetFetch', 'ConsumerGroupDescribe'],
      DescribeConfigs: ['DescribeConfigs'],
      AlterConfigs: ['IncrementalAlterConfigs'],
    },
  },
  GROUP_AUTHORIZATION_FAILED: {
    noun: 'group',
    nameIn: 'group',
    apis: {
      Read: ['OffsetCommit', 'JoinGroup', 'LeaveGroup', 'ConsumerGroupHeartbeat', 'ShareGroupHeartbeat'],
      Delete: ['DeleteGroups', 'OffsetDelete'],
      DescribeConfigs: ['DescribeConfigs'],
      AlterConfigs: ['IncrementalAlterConfigs'],
      Describe: [
        'FindCoordinator',
        'OffsetFetch',
        'DescribeGroups',
        'ConsumerGroupDescribe',
        'ShareGroupDescribe',
        'StreamsGroupDescribe',
      ],
    },
  },
  CLUSTER_AUTHORIZATION_FAILED: {
    noun: 'cluster',
    apis: {
      Describe: [
        'DescribeQuorum',
        'DescribeLogDirs',
        'DescribeAcls',
        'DescribeUserScramCredentials',
        'ListPartitionReassignments',
      ],
      Alter: ['CreateAcls', 'DeleteAcls', 'AlterUserScramCredentials', 'AlterPartitionReassignments', 'ElectLeaders'],
      DescribeConfigs: ['DescribeConfigs', 'DescribeClientQuotas'],
      AlterConfigs: ['IncrementalAlterConfigs', 'AlterClientQuotas'],
    },
  },
  TRANSACTIONAL_ID_AUTHORIZATION_FAILED: {
    noun: 'transactional id',
    nameIn: 'transactionalId',
    apis: { Describe: ['FindCoordinator', 'DescribeTransactions'], Write: ['InitProducerId'] },
  },
}

export const isDenial = (error: unknown): error is KafkaClientError =>
  error instanceof KafkaClientError && error.code.endsWith('_AUTHORIZATION_FAILED')

/** The permission that a denied request lacked, such as "Read on the topic orders". Undefined if it cannot be derived. */
export function missingPermission(code: ClientErrorCode, context: ErrorContext): string | undefined {
  const resource = resourceTypesByError[code]
  if (resource === undefined) return undefined
  const operations = Object.keys(resource.apis)
  const operation = operations.find(it => resource.apis[it]?.includes(context.api ?? ''))
  if (operation === undefined) return undefined
  const name = resource.nameIn === undefined ? undefined : context[resource.nameIn]
  return `${operation} on the ${resource.noun}${name === undefined ? '' : ` ${name}`}`
}
