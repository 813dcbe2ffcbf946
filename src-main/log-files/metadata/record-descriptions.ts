// Describes the records of the KRaft metadata log for display.
import { resourceTypes } from '../../../broker-core/kafka/model/config-values.ts'
import { type MetadataRecord, leaderUnchanged } from '../../../broker-core/broker/controller/metadata-records.ts'
import { quotaEntityKey } from '../../../broker-core/broker/controller/image.ts'
import type { MetadataSubject } from '../../contract/views/metadata.ts'

/** Topic names by id, since most records have only the id. */
export type TopicNamesById = ReadonlyMap<string, string>

/** Returns the parts of the cluster's state that a record changes, such as `topic orders`. The UI lists the records for each of them. */
export function subjectsOf(record: MetadataRecord, names: TopicNamesById): MetadataSubject[] {
  switch (record.type) {
    case 'RegisterBrokerRecord':
    case 'UnregisterBrokerRecord':
    case 'BrokerRegistrationChangeRecord':
      return [`broker ${record.brokerId}`]
    case 'FenceBrokerRecord':
    case 'UnfenceBrokerRecord':
      return [`broker ${record.id}`]
    case 'TopicRecord':
      return [`topic ${record.name}`]
    case 'PartitionRecord':
    case 'PartitionChangeRecord':
    case 'RemoveTopicRecord':
      return [`topic ${findTopicName(record, names)}`]
    case 'ClearElrRecord':
      // An empty name means all topics.
      return record.topicName === '' ? [] : [`topic ${record.topicName}`]
    case 'ConfigRecord':
      return listConfigSubjects(record.resourceType, record.resourceName)
    case 'FeatureLevelRecord':
      return [`feature ${record.name}`]
    case 'ClientQuotaRecord':
      return [`quota ${quotaEntityKey(record.entity)}`]
    case 'RegisterControllerRecord':
    case 'UnregisterControllerRecord':
      return [`controller ${record.controllerId}`]
    case 'ProducerIdsRecord':
      return ['producer IDs']
    default:
      return listSecuritySubjects(record)
  }
}

function listSecuritySubjects(record: MetadataRecord): MetadataSubject[] {
  switch (record.type) {
    case 'UserScramCredentialRecord':
    case 'RemoveUserScramCredentialRecord':
      return [`user ${record.name}`]
    case 'AccessControlEntryRecord':
    case 'RemoveAccessControlEntryRecord':
      return [`acl ${record.id}`]
    case 'DelegationTokenRecord':
    case 'RemoveDelegationTokenRecord':
      return [`token ${record.tokenId}`]
    default:
      return []
  }
}

function listConfigSubjects(resourceType: number, name: string): MetadataSubject[] {
  const configSubject = `config ${resourceType}:${name}`
  if (resourceType === resourceTypes.topic) return [configSubject, `topic ${name}`]
  // An empty broker name stands for the defaults of all brokers.
  const isOneBroker = resourceType === resourceTypes.broker && name !== ''
  return isOneBroker ? [configSubject, `broker ${name}`] : [configSubject]
}

const findTopicName = ({ topicId }: { readonly topicId: string }, names: TopicNamesById): string => names.get(topicId) ?? topicId

/** Describes what a record changed in a few words. See KIP-631, KIP-730, and IDEM-01 in docs/rules. */
export function summarizeRecord(record: MetadataRecord, names: TopicNamesById): string {
  switch (record.type) {
    case 'TopicRecord':
      return `Topic ${record.name} created`
    case 'RemoveTopicRecord':
      return `Topic ${findTopicName(record, names)} deleted`
    case 'PartitionRecord':
      return `${findTopicName(record, names)}-${record.partitionId} created: leader ${record.leader}, replicas ${record.replicas.join(', ')}`
    case 'PartitionChangeRecord':
      return `${findTopicName(record, names)}-${record.partitionId}: ${describePartitionChange(record)}`
    case 'ConfigRecord':
      return `${resourceText(record.resourceType, record.resourceName)}: ${configText(record)}`
    case 'FeatureLevelRecord':
      return `${record.name} set to ${record.featureLevel}`
    case 'ProducerIdsRecord':
      return `Broker ${record.brokerId} gets producer IDs up to ${record.nextProducerId - 1}`
    default:
      return summarizeNodeRecord(record) ?? summarizeOtherRecord(record)
  }
}

/** Returns undefined unless the record is about a broker or a controller. See KIP-631, KIP-919 and REPL-20. */
function summarizeNodeRecord(record: MetadataRecord): string | undefined {
  switch (record.type) {
    case 'RegisterBrokerRecord':
      return `Broker ${record.brokerId} registered`
    case 'UnregisterBrokerRecord':
      return `Broker ${record.brokerId} removed`
    case 'FenceBrokerRecord':
      return `Broker ${record.id} fenced`
    case 'UnfenceBrokerRecord':
      return `Broker ${record.id} unfenced`
    case 'BrokerRegistrationChangeRecord':
      return `Broker ${record.brokerId} ${describeRegistrationChange(record)}`
    case 'RegisterControllerRecord':
      return `Controller ${record.controllerId} registered`
    case 'UnregisterControllerRecord':
      return `Controller ${record.controllerId} removed`
    default:
      return undefined
  }
}

/** Describes quotas, credentials and ACLs (KIP-546, KIP-801, KIP-900). Any other record is described by its type. */
function summarizeOtherRecord(record: MetadataRecord): string {
  switch (record.type) {
    case 'ClientQuotaRecord':
      return `Quota ${record.key} of ${quotaName(record.entity)} ${record.remove ? 'removed' : `set to ${record.value}`}`
    case 'UserScramCredentialRecord':
      return `Password of ${record.name} set`
    case 'RemoveUserScramCredentialRecord':
      return `Password of ${record.name} removed`
    case 'AccessControlEntryRecord':
      return `ACL for ${record.principal} on ${record.resourceName} added`
    case 'RemoveAccessControlEntryRecord':
      return 'ACL removed'
    default:
      // For example, `BeginTransactionRecord` becomes `Begin Transaction`.
      return record.type.replace(/Record$/, '').replaceAll(/(?<=[a-z])(?=[A-Z])/g, ' ')
  }
}

type Change = Extract<MetadataRecord, { type: 'PartitionChangeRecord' }>

/** Lists the fields that the record changes. See REPL-10, LEAD-03, LEAD-04, LEAD-09 and KIP-858. */
function describePartitionChange(change: Change): string {
  const list = (name: string, ids: readonly number[] | null) => (ids === null ? [] : [`${name} ${ids.join(', ') || 'none'}`])
  const leaderText = change.leader < 0 ? 'no leader' : `leader ${change.leader}`
  const recoveryText = change.leaderRecoveryState === 0 ? 'leader recovered' : 'leader recovering'
  // A list that is null is unchanged, and so is a negative recovery state.
  const parts = [
    ...(change.leader === leaderUnchanged ? [] : [leaderText]),
    ...list('in sync', change.isr),
    ...list('replicas', change.replicas),
    ...list('adding', change.addingReplicas),
    ...list('removing', change.removingReplicas),
    ...list('eligible leaders', change.eligibleLeaderReplicas),
    ...list('last known leaders', change.lastKnownElr),
    ...(change.leaderRecoveryState < 0 ? [] : [recoveryText]),
    ...(change.directories === null ? [] : ['directories changed']),
  ]
  return parts.join(' · ') || 'new partition epoch'
}

/** See REPL-19, REPL-20, KIP-841 and KIP-858. */
function describeRegistrationChange(record: Extract<MetadataRecord, { type: 'BrokerRegistrationChangeRecord' }>): string {
  if (record.inControlledShutdown > 0) return 'is shutting down'
  // `fenced` is 1 for fenced, -1 for unfenced and 0 for no change.
  if (record.fenced !== 0) return record.fenced > 0 ? 'fenced' : 'unfenced'
  return 'changed its log directories'
}

const resourceNames: Readonly<Record<number, string>> = {
  [resourceTypes.topic]: 'Topic',
  [resourceTypes.broker]: 'Broker',
  [resourceTypes.clientMetrics]: 'Client metrics',
  [resourceTypes.group]: 'Group',
}

export const resourceText = (resourceType: number, name: string): string =>
  `${resourceNames[resourceType] ?? `Resource ${resourceType}`} ${name === '' ? '(default)' : name}`

const secretName = /password|secret|jaas|keystore\.key$/i
export const isSecretName = (name: string): boolean => secretName.test(name)

export const configText = ({ name, value }: { readonly name: string; readonly value: string | null }): string =>
  value === null ? `${name} back to its default` : `${name}=${secretName.test(name) ? '(hidden)' : value}`

export const quotaName = (entity: readonly { readonly entityType: string; readonly entityName: string | null }[]): string =>
  entity.map(it => `${it.entityType} ${it.entityName ?? '(default)'}`).join(', ')

const secretFields: ReadonlySet<string> = new Set(['salt', 'storedKey', 'serverKey', 'hmac'])

/** The fields of a record as JSON, without secrets. */
export function jsonOf(record: MetadataRecord): string {
  const isSecretConfig = record.type === 'ConfigRecord' && secretName.test(record.name)
  const json = JSON.stringify(
    record,
    (name, value: unknown) => {
      if (secretFields.has(name) || (isSecretConfig && name === 'value')) return '(hidden)'
      return typeof value === 'bigint' ? String(value) : value
    },
    2,
  )
  // Puts lists of broker ids on one line.
  return json.replaceAll(/\[\s*(?<ids>-?\d+(?:,\s*-?\d+)*)\s*\]/g, (_, ids: string) => `[${ids.replaceAll(/\s+/g, ' ')}]`)
}
