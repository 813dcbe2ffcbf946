import { createClient } from '../../../broker-core/client/connect-cluster.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { nodeEnv } from '../../../broker-core/kafka/env/node/node-env.ts'
import { createDirectoryNetwork } from '../../log-files/directory-network.ts'
import { directoryEndpoint } from '../../log-files/opened-directory.ts'

/** Returns an ordinary Kafka client whose network responds from a log directory, so it cannot write. Throws LogDirectoryError. */
export function createDirectoryClient(directory: string): KafkaClient {
  const env = nodeEnv({ logger: { write: () => undefined } })
  const bootstrap = `${directoryEndpoint.host}:${directoryEndpoint.port}`
  return createClient(
    { bootstrap, clientId: 'brokerbench-slice', retries: false },
    { ...env, network: createDirectoryNetwork(directory, env) },
  )
}
