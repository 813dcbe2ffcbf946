import { resourceTypes } from '../../kafka/model/config-values.ts'
import { configRecord } from '../../kafka/protocol/persisted/metadata/configs.ts'
import { batchIsControl } from '../../kafka/records/batch-header.ts'
import { recordsOf } from '../../kafka/records/record-reader.ts'
import type { BrokerConfig } from '../config/broker-config.ts'
import { decodeMetadataRecord } from '../controller/metadata-record-codec.ts'
import { ignoringDamage, type ReadingEnv, visitStoredLog } from './stored-log.ts'

/**
 * Reads a node's dynamic configs from its own copy of the metadata log. These may name its key store and trust store, which the node
 * needs before it can connect to the quorum. If the log is damaged, returns the configs up to the damage.
 */
export function readStoredConfigs({ logDirectories: [directory], nodeId }: BrokerConfig, env: ReadingEnv): Map<string, string> {
  const configs = new Map<string, string>()
  const applyBatch = (batch: Uint8Array): void => {
    if (batchIsControl(batch, 0)) return
    for (const { value } of recordsOf(batch, env.compression)) {
      if (value === null) continue
      // Only config records are decoded. A record's second byte is its type, which the schema calls `key`.
      const record = value[1] === configRecord.key ? decodeMetadataRecord(value) : undefined
      if (record?.type !== 'ConfigRecord') continue
      if (record.resourceType !== resourceTypes.broker || record.resourceName !== String(nodeId)) continue
      if (record.value === null) configs.delete(record.name)
      else configs.set(record.name, record.value)
    }
  }
  if (directory !== undefined) ignoringDamage(() => visitStoredLog(directory, env, applyBatch))
  return configs
}
