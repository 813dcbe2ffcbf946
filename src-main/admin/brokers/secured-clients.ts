// Connects clients to the local cluster's SASL listener: the app's own admin client, and the user's clients through code snippets.
// The listener comes with ready-made accounts, such as `administrator` and `application`.
import { sep } from 'node:path'
import { createClient } from '../../../broker-core/client/connect-cluster.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { nodeEnv } from '../../../broker-core/kafka/env/node/node-env.ts'
import { closeQuietly } from '../../base/scheduling/async.ts'
import type { ParsedOf } from '../../contract/contract.ts'
import type { ClusterShape } from '../../local-cluster/cluster-shape.ts'
import { securedListenerOf } from '../../local-cluster/security/secured-listener.ts'
import { notFound } from '../../base/failures.ts'
import { clientSnippets } from '../../local-cluster/snippets/client-snippets.ts'
import { securityFiles, type SnippetTarget } from '../../local-cluster/snippets/security-settings.ts'

type ClientSettingsRequest = ParsedOf<'local.clientSettings'>

function requireSecuredListener(shape: ClusterShape) {
  const secured = securedListenerOf(shape)
  if (secured === undefined || shape.security === undefined) throw notFound('the local cluster is not secured')
  return { ...secured, ...shape.security.listener }
}

/** Describes the secured listener for code snippets, without a password. */
export function securedTarget(shape: ClusterShape, user: ClientSettingsRequest['user'] = 'application'): SnippetTarget {
  const listener = requireSecuredListener(shape)
  const { bootstrap, ca, protocol, mechanism } = listener
  const hasTls = protocol === 'SASL_SSL'
  const authentication = {
    protocol: hasTls ? 'sasl-tls' : 'sasl-plaintext',
    mechanism,
    username: listener[user].username,
  } as const
  return {
    bootstrap,
    security: { ...authentication, caPem: hasTls ? ca : null, certificatePem: null, serverName: null, verify: true },
  }
}

export const administratorClientId = 'brokerbench-window'

/** Runs `use` with a temporary client that authenticates as the administrator on the secured listener. */
export async function asAdministrator<T>(shape: ClusterShape, use: (client: KafkaClient) => Promise<T>): Promise<T> {
  const { administrator, bootstrap, ca, protocol } = requireSecuredListener(shape)
  const sasl = { mechanism: 'SCRAM-SHA-512', ...administrator } as const
  const encryption = protocol === 'SASL_SSL' ? { tls: { caPem: ca } } : {}
  const client = createClient({ bootstrap, clientId: administratorClientId, ...encryption, sasl }, nodeEnv())
  try {
    return await use(client)
  } finally {
    await closeQuietly(client)
  }
}

const hiddenPassword = '••••••••'

/** Hides the password in a client properties file. It is located by its key rather than its value, which may be escaped. */
export const withoutPassword = (properties: string): string =>
  properties
    .replace(/^sasl\.password=.*$/m, `sasl.password=${hiddenPassword}`)
    .replace(/^(sasl\.jaas\.config=.*? password=).*$/m, `$1"${hiddenPassword}";`)

/** Builds a ready-to-run snippet for the secured listener, with the password and the path of the CA certificate. */
export function securedExample(
  shape: ClusterShape,
  client: ClientSettingsRequest['client'],
  user: ClientSettingsRequest['user'],
  hidesPassword: boolean,
): string {
  const listener = requireSecuredListener(shape)
  // Slashes work on every system.
  const caFile = `${listener.clientFolder.replaceAll(sep, '/')}/${securityFiles.ca}`
  const password = hidesPassword ? hiddenPassword : listener[user].password
  const snippet = clientSnippets({ ...securedTarget(shape, user), password, caFile }).find(({ id }) => id === client)
  if (snippet === undefined) throw notFound(`there is no example for ${client}`)
  return snippet.code
}
