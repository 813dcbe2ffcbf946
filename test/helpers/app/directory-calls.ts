import { createClient } from '../../../broker-core/client/connect-cluster.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { nodeEnv } from '../../../broker-core/kafka/env/node/node-env.ts'
import { contract, type CallName, type InputOf, type OutputOf } from '../../../src-main/contract/contract.ts'
import { decodeIfEncoded } from '../../../src-main/contract/encoded-json.ts'
import { directoryEndpoint } from '../../../src-main/log-files/opened-directory.ts'
import { createDirectoryNetwork } from '../../../src-main/log-files/directory-network.ts'
import type { CallContext } from '../../../src-main/base/calls/handlers.ts'
import { openedConnection } from '../../../src-main/connections/connections.ts'
import { metadataHandlers, type StorageHandlers, storageHandlers } from '../../../src-main/api/handlers/file-handlers.ts'
import { replicaFiles } from '../../../src-main/records/messages/replica-files.ts'
import { createMetadataLogFinder } from '../../../src-main/storage-inspection/directories/known-directories.ts'

type FileCall = Extract<CallName, keyof StorageHandlers | `metadata.${string}`>

/** The contract's calls that read files, on an opened log directory. Much lighter than a whole workbench. */
export interface DirectoryCalls {
  readonly connection: string
  readonly client: KafkaClient
  call<N extends FileCall>(name: N, input: InputOf<N>): Promise<OutputOf<N>>
  close(): Promise<void>
}

export function openDirectoryCalls(path: string): DirectoryCalls {
  const env = nodeEnv({ logger: { write: () => undefined } })
  const bootstrap = `${directoryEndpoint.host}:${directoryEndpoint.port}`
  const client = createClient({ bootstrap, clientId: 'test' }, { ...env, network: createDirectoryNetwork(path, env) })
  const opened = { kind: 'directory', path } as const
  const handlers = {
    ...storageHandlers({
      clusters: { client: () => client },
      nowMs: () => 0,
      filesOf: replicaFiles(undefined, opened),
      host: undefined,
    }),
    ...metadataHandlers(createMetadataLogFinder(undefined, opened)),
  }
  const context: CallContext = { signal: new AbortController().signal, caller: { id: 'test', onClose: () => undefined } }
  return {
    connection: openedConnection,
    client,
    async call(name, input) {
      const handler = handlers[name] as (input: unknown, context: CallContext) => Promise<unknown>
      return decodeIfEncoded(await handler(contract[name].input.parse(input), context)) as never
    },
    close: () => client.close(),
  }
}
