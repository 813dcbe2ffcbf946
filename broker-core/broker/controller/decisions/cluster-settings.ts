// Reads the settings of a cluster, and replaces them with an earlier copy. A test cluster uses this to undo a test's changes.
// Like every controller decision, it returns the metadata records to write and a reply, and changes nothing itself.
import { resourceTypes } from '../../../kafka/model/config-values.ts'
import { errorCode } from '../../../kafka/model/kafka-errors.ts'
import type { ControllerDecision, ControllerState } from '../controller.ts'
import { eachImageRecord } from '../image-records.ts'
import { configKey, emptyImage, type MetadataImage, quotaEntityKey, scramKey } from '../image.ts'
import type { ConfigRecord, MetadataRecord, RecordOfType } from '../metadata-records.ts'
import { decideIncrementalAlterConfigs, operations } from './alter-configs.ts'

type Setting = RecordOfType<'AccessControlEntryRecord' | 'UserScramCredentialRecord' | 'ClientQuotaRecord' | 'ConfigRecord'>

/**
 * ACLs, SCRAM credentials, quotas and all dynamic configurations except those of topics. They are kept as metadata records because
 * Kafka's APIs return neither credentials nor sensitive values, and so could not restore them.
 */
export type ClusterSettings = readonly Setting[]

export interface SettingsResult {
  /** The settings before any replacement. */
  readonly settings: ClusterSettings
  /** Why configurations of the replacement were refused. Everything else has been applied. */
  readonly problems: readonly string[]
}

/**
 * Replies with the current settings, and switches to `replacement` if that is given. Only the differences are written, in one batch, so
 * that a running application never loses a permission for a moment.
 */
export function decideSettings(state: ControllerState, replacement?: ClusterSettings): ControllerDecision<SettingsResult> {
  const settings = listSettings(state.image)
  const changes = replacement === undefined ? [] : diffSettings(settings, replacement)
  const configs = decideConfigs(
    state,
    changes.filter(record => record.type === 'ConfigRecord'),
  )
  return {
    records: [...changes.filter(record => record.type !== 'ConfigRecord'), ...configs.records],
    reply: { settings, problems: configs.reply },
  }
}

function listSettings({ accessControlEntries, configs, quotas, scramCredentials }: MetadataImage): ClusterSettings {
  // Convert metadata that has nothing but the settings to records. Its cluster id does not matter.
  const settingsImage = { ...emptyImage(''), accessControlEntries, configs, quotas, scramCredentials }
  const records = [...eachImageRecord(settingsImage)] as Setting[]
  return records.filter(record => record.type !== 'ConfigRecord' || record.resourceType !== resourceTypes.topic)
}

function diffSettings(current: ClusterSettings, wanted: ClusterSettings): MetadataRecord[] {
  const currentValues = new Map(current.map(setting => [toSettingKey(setting), toComparableValue(setting)]))
  const wantedKeys = new Set(wanted.map(toSettingKey))
  return [
    ...current.filter(setting => !wantedKeys.has(toSettingKey(setting))).map(toRemovalRecord),
    ...wanted.filter(setting => currentValues.get(toSettingKey(setting)) !== toComparableValue(setting)),
  ]
}

function toSettingKey(setting: Setting): string {
  switch (setting.type) {
    case 'AccessControlEntryRecord':
      return `acl ${setting.id}`
    case 'UserScramCredentialRecord':
      return `credential ${scramKey(setting.name, setting.mechanism)}`
    case 'ClientQuotaRecord':
      return `quota ${setting.key} ${quotaEntityKey(setting.entity)}`
    case 'ConfigRecord':
      return `config ${setting.name} ${configKey(setting.resourceType, setting.resourceName)}`
  }
}

/**
 * Returns a value that differs if the setting has changed. An ACL needs none, because it never changes under its id. For a credential,
 * the stored key is enough, because it depends on the password, the salt and the iterations.
 */
function toComparableValue(setting: Setting): string | number | null {
  if (setting.type === 'AccessControlEntryRecord') return null
  return setting.type === 'UserScramCredentialRecord' ? setting.storedKey.join() : setting.value
}

function toRemovalRecord(setting: Setting): MetadataRecord {
  switch (setting.type) {
    case 'AccessControlEntryRecord':
      return { type: 'RemoveAccessControlEntryRecord', id: setting.id }
    case 'UserScramCredentialRecord':
      return { type: 'RemoveUserScramCredentialRecord', name: setting.name, mechanism: setting.mechanism }
    case 'ClientQuotaRecord':
      return { ...setting, value: 0, remove: true }
    case 'ConfigRecord':
      return { ...setting, value: null }
  }
}

/** A broker that has been removed from the cluster needs no configs, so that error is not reported as a problem. */
const harmlessErrors = [errorCode('NONE'), errorCode('BROKER_ID_NOT_REGISTERED')]

/**
 * Applies config changes as an IncrementalAlterConfigs request, because some configs also change leaders and eligible leader replicas.
 * The reply has the error messages.
 */
function decideConfigs(state: ControllerState, changes: readonly ConfigRecord[]): ControllerDecision<readonly string[]> {
  const toResourceKey = (change: ConfigRecord) => configKey(change.resourceType, change.resourceName)
  const oneChangePerResource = new Map(changes.map(change => [toResourceKey(change), change]))
  const resources = [...oneChangePerResource].map(([key, { resourceType, resourceName }]) => ({
    resourceType,
    resourceName,
    configs: changes
      .filter(change => toResourceKey(change) === key)
      .map(({ name, value }) => ({ name, value, configOperation: value === null ? operations.delete : operations.set })),
  }))
  const { records, reply } = decideIncrementalAlterConfigs(state, { resources, validateOnly: false })
  const failedResponses = reply.responses.filter(response => !harmlessErrors.includes(response.errorCode))
  return { records, reply: failedResponses.map(response => response.errorMessage ?? '') }
}
