import { resourceTypes } from '../../kafka/model/config-values.ts'
import { configKey, type MetadataView } from '../controller/image.ts'
import type { BrokerSecurity } from '../security/broker-security.ts'

/**
 * Call it once the node has caught up with the metadata. Resolves when the current stores are in use; later changes follow. The first
 * reload is not checked for compatibility, because the node may have missed the steps in between.
 */
export function watchKeyStoreConfigs({ stores }: BrokerSecurity, metadata: MetadataView, nodeId: number): Promise<void> {
  stores.caughtUp()
  onOwnConfigChange(metadata, nodeId, () => void stores.renew({ checksCompatibility: true }))
  return stores.renew({ checksCompatibility: false })
}

export function onOwnConfigChange(metadata: MetadataView, nodeId: number, changed: () => void): () => void {
  const key = configKey(resourceTypes.broker, String(nodeId))
  return metadata.subscribe(({ changedConfigKeys }) => {
    if (changedConfigKeys.has(key)) changed()
  })
}
