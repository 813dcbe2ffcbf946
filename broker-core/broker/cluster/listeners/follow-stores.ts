import { resourceTypes } from '../../../kafka/model/config-values.ts'
import { configKey, type MetadataView } from '../../controller/image.ts'
import type { BrokerSecurity } from '../../security/broker-security.ts'

/**
 * Reloads the node's TLS key stores and trust stores, now and whenever its dynamic config changes. Call it once the node has caught up
 * with the metadata. Resolves after the first reload. Later reloads check that the new stores are compatible with the old ones. The
 * first one does not, because the node may have missed the changes in between.
 */
export function watchKeyStoreConfigs({ stores }: BrokerSecurity, metadata: MetadataView, nodeId: number): Promise<void> {
  stores.caughtUp()
  onOwnConfigChange(metadata, nodeId, () => void stores.renew({ checksCompatibility: true }))
  return stores.renew({ checksCompatibility: false })
}

/** Calls `onChange` whenever this node's dynamic broker config changes. Returns a function that unsubscribes. */
export function onOwnConfigChange(metadata: MetadataView, nodeId: number, onChange: () => void): () => void {
  const key = configKey(resourceTypes.broker, String(nodeId))
  return metadata.subscribe(({ changedConfigKeys }) => {
    if (changedConfigKeys.has(key)) onChange()
  })
}
