import { createClient } from '../../broker-core/client/connect-cluster.ts'
import type { Env } from '../../broker-core/kafka/env/env.ts'
import { createDirectoryNetwork } from '../log-files/directory-network.ts'
import { directoryEndpoint } from '../log-files/opened-directory.ts'
import type { RetiredSchemas } from '../local-cluster/to-kafka/append-schemas.ts'
import { recordOf } from '../schema-registry/storage/records.ts'
import { createNotes } from './slices/slice-source.ts'
import { readStoredRegistry } from './slices/stored-schemas.ts'

/** Reads the ids that a stored cluster resolves although its `_schemas` topic lacks them. */
export async function readRetiredSchemas(directory: string, env: Env, signal: AbortSignal): Promise<RetiredSchemas> {
  const options = {
    bootstrap: `${directoryEndpoint.host}:${directoryEndpoint.port}`,
    clientId: 'brokerbench-export',
    retries: false,
  }
  const client = createClient(options, { ...env, network: createDirectoryNetwork(directory, env) })
  const notes = createNotes()
  try {
    const { retired } = await readStoredRegistry({ name: directory, client, registry: null, directory, signal, note: notes.add })
    return { records: retired.map(version => recordOf({ kind: 'version', version })), notes: notes.all() }
  } finally {
    await client.close()
  }
}
