import type { Env } from '../../../broker-core/kafka/env/env.ts'
import { apiVersions } from '../../../broker-core/kafka/protocol/messages/18-api-versions.ts'
import { createBrokerRequester } from '../clients/broker-requests.ts'

/**
 * Waits until all of these nodes have the metadata that any of them has now. The active controller must be among them; then each one
 * knows of every change that was confirmed before.
 */
export async function caughtUp(ports: readonly number[], env?: Env): Promise<void> {
  const talk = createBrokerRequester(env)
  const request = { ...apiVersions.request.zero, clientSoftwareName: 'test', clientSoftwareVersion: '1' }
  // The epoch of the features is the offset up to which a node has applied the metadata log.
  const offsets = () => Promise.all(ports.map(async port => (await talk.call(port, apiVersions, request)).finalizedFeaturesEpoch))
  try {
    const newest = Math.max(...(await offsets()))
    await talk.eventually(
      async () => Math.min(...(await offsets())) >= newest || undefined,
      `all nodes have reached offset ${newest}`,
    )
  } finally {
    talk.close()
  }
}

export const portsIn = (bootstrap: string): number[] => bootstrap.split(',').map(address => Number(address.split(':')[1]))
