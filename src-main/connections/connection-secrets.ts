// Reads and writes the passwords, tokens and private keys of a saved connection, which are kept in the secret store, apart from its
// other settings. Also combines both into the TLS and SASL options of the Kafka client.
import { z } from 'zod'
import { KafkaClientError } from '../../broker-core/client/client-error.ts'
import {
  type ConnectionSecurity,
  type ConnectionView,
  defaultKerberosSettings,
  type OauthMethod,
  type OauthSettings,
} from '../contract/views/app.ts'
import { tunnelSecretNames } from '../contract/views/tunnels.ts'
import type { SecretStore } from '../settings/secret-store.ts'
import { tidyPem } from '../../broker-core/kafka/env/node/certificates/pem-text.ts'
import { isEncrypted } from '../../broker-core/kafka/env/node/certificates/private-key.ts'
import { decryptPemKey } from './key-store.ts'
import type { ClientSecurity, SaslSettings } from './authentication/credentials.ts'
import type { OauthCredentials } from './authentication/token-endpoint.ts'

/** The secrets of one connection, stored as JSON in the secret store. */
const storedSecrets = z.object({
  password: z.string().nullable().default(null),
  keyPem: z.string().nullable().default(null),
  registryPassword: z.string().nullable().default(null),
  oauthSecret: z.string().nullable().default(null),
  sessionToken: z.string().nullable().default(null),
  registryToken: z.string().nullable().default(null),
  registryClientSecret: z.string().nullable().default(null),
  registryKeyPem: z.string().nullable().default(null),
  registryProxyPassword: z.string().nullable().default(null),
  connectPassword: z.string().nullable().default(null),
  connectToken: z.string().nullable().default(null),
  connectKeyPem: z.string().nullable().default(null),
  connectProxyPassword: z.string().nullable().default(null),
  sshPassword: z.string().nullable().default(null),
  sshPassphrase: z.string().nullable().default(null),
  jumpPassword: z.string().nullable().default(null),
  jumpPassphrase: z.string().nullable().default(null),
  socksPassword: z.string().nullable().default(null),
})
export type ConnectionSecrets = z.output<typeof storedSecrets>
export type SecretsPatch = { readonly [K in keyof ConnectionSecrets]?: string | null | undefined }

export const noSecrets: ConnectionSecrets = storedSecrets.parse({})

// A connection has up to four entries in the store: one each for Kafka Connect, the tunnel and OAuth, and one for all other secrets.
// They are separate because older releases drop the secrets that they don't know when they save the main entry.
const connectEntry = (connection: string): string => `${connection}/connect`
const isForConnect = ([name]: readonly [string, unknown]): boolean => name.startsWith('connect')
const tunnelEntry = (connection: string): string => `${connection}/route`
const isForTunnel = ([name]: readonly [string, unknown]): boolean => tunnelSecretNames.some(it => it === name)
const oauthEntry = (connection: string): string => `${connection}/oauth`
const isForOauth = ([name]: readonly [string, unknown]): boolean => name === 'oauthSecret'

export function readSecrets(store: SecretStore, connection: string): ConnectionSecrets {
  const read = (entry: string) => JSON.parse(store.read(entry) ?? '{}') as object
  const parsed = storedSecrets.safeParse({
    ...read(connection),
    ...read(connectEntry(connection)),
    ...read(tunnelEntry(connection)),
    ...read(oauthEntry(connection)),
  })
  return parsed.success ? parsed.data : noSecrets
}

/**
 * Replaces a password-protected private key with the plain key, and drops its password. That is safe because the secret store has its
 * own encryption. Throws BAD_INPUT for a wrong password.
 */
export async function withDecryptedKey<S extends SecretsPatch & { readonly keyPassword?: string | null | undefined }>(
  secrets: S | null | undefined,
): Promise<SecretsPatch | null | undefined> {
  if (secrets === null || secrets === undefined) return secrets
  const { keyPassword, ...others } = secrets
  if (typeof others.keyPem !== 'string' || !isEncrypted(others.keyPem)) return others
  return { ...others, keyPem: await decryptPemKey(others.keyPem, keyPassword ?? null) }
}

/** Changes only the secrets that the patch names. A null value deletes that secret, and a null patch deletes all. */
export function mergeSecrets(before: ConnectionSecrets, patch: SecretsPatch | null | undefined): ConnectionSecrets {
  if (patch === null) return noSecrets
  const changedSecrets = Object.entries(patch ?? {}).filter(([, value]) => value !== undefined)
  return { ...before, ...(Object.fromEntries(changedSecrets) as Partial<ConnectionSecrets>) }
}

export function writeSecrets(store: SecretStore, connection: string, secrets: ConnectionSecrets): void {
  // Writing undefined deletes an entry that has no secrets left.
  const write = (entry: string, part: readonly (readonly [string, string | null])[]) =>
    store.write(entry, part.every(([, value]) => value === null) ? undefined : JSON.stringify(Object.fromEntries(part)))
  const all = Object.entries(secrets)
  write(
    connection,
    all.filter(it => !isForConnect(it) && !isForTunnel(it) && !isForOauth(it)),
  )
  write(connectEntry(connection), all.filter(isForConnect))
  write(tunnelEntry(connection), all.filter(isForTunnel))
  write(oauthEntry(connection), all.filter(isForOauth))
}

/** Lists the names of the stored tunnel secrets. The UI contract calls the tunnel `route`. */
function tunnelSecretsView(secrets: ConnectionSecrets): Pick<ConnectionView['secretsKept'], 'route'> {
  const route = tunnelSecretNames.filter(name => secrets[name] !== null)
  return route.length === 0 ? {} : { route }
}

/** Tells the UI which secrets are stored and where, without revealing their values. */
export const storedSecretsView = (store: SecretStore, secrets: ConnectionSecrets): ConnectionView['secretsKept'] => ({
  password: secrets.password !== null,
  key: secrets.keyPem !== null,
  registryPassword: secrets.registryPassword !== null,
  ...(secrets.oauthSecret === null ? {} : { oauthSecret: true }),
  ...(secrets.sessionToken === null ? {} : { sessionToken: true }),
  ...(secrets.registryToken === null ? {} : { registryToken: true }),
  ...(secrets.registryClientSecret === null ? {} : { registryClientSecret: true }),
  ...(secrets.registryKeyPem === null ? {} : { registryKey: true }),
  ...(secrets.registryProxyPassword === null ? {} : { registryProxyPassword: true }),
  ...(secrets.connectPassword === null ? {} : { connectPassword: true }),
  ...(secrets.connectToken === null ? {} : { connectToken: true }),
  ...(secrets.connectKeyPem === null ? {} : { connectKey: true }),
  ...(secrets.connectProxyPassword === null ? {} : { connectProxyPassword: true }),
  ...tunnelSecretsView(secrets),
  where: store.kind,
})

/** The options for the Kafka client. Throws SASL_AUTHENTICATION_FAILED if a required password is missing. */
export function clientSecurity(security: ConnectionSecurity | null, secrets: ConnectionSecrets): ClientSecurity {
  if (security === null || security.protocol === 'plaintext') return {}
  const isTls = security.protocol === 'tls' || security.protocol === 'sasl-tls'
  const isSasl = security.protocol === 'sasl-plaintext' || security.protocol === 'sasl-tls'
  return {
    ...(isTls ? { tls: tlsOptions(security, secrets) } : {}),
    ...(isSasl ? { sasl: toSaslSettings(security, secrets) } : {}),
  }
}

function tlsOptions(security: ConnectionSecurity, secrets: ConnectionSecrets): NonNullable<ClientSecurity['tls']> {
  const { caPem, certificatePem, serverName, verify } = security
  return {
    rejectUnauthorized: verify,
    ...(caPem === null ? {} : { caPem: tidyPem(caPem) }),
    ...(certificatePem === null ? {} : { certificatePem: tidyPem(certificatePem) }),
    ...(serverName === null ? {} : { serverName }),
    ...(security.verifyName === false ? { takesAnyName: true } : {}),
    ...(secrets.keyPem === null ? {} : { keyPem: tidyPem(secrets.keyPem) }),
  }
}

const defaultOauthSettings = { tokenUrl: null, scope: null, extensions: {}, caPem: null, command: null } as const

function toSaslSettings(security: ConnectionSecurity, secrets: ConnectionSecrets): SaslSettings {
  const { username, aws } = security
  const mechanism = security.mechanism ?? 'PLAIN'
  const { password } = secrets
  if (mechanism === 'GSSAPI') return { ...(security.kerberos ?? defaultKerberosSettings), mechanism }
  if (mechanism === 'OAUTHBEARER') return toOauthCredentials(security, secrets)
  if (mechanism === 'AWS_MSK_IAM') {
    const settings = aws ?? { credentials: 'profile', profile: null, region: null }
    if (settings.credentials !== 'keys')
      return { ...settings, mechanism, accessKeyId: null, secretAccessKey: null, sessionToken: null }
    if (username === null || password === null) throw createMissingCredentialsError('an access key and its secret')
    return { ...settings, mechanism, accessKeyId: username, secretAccessKey: password, sessionToken: secrets.sessionToken }
  }
  if (username === null || password === null) throw createMissingCredentialsError('a user and a password')
  return { mechanism, username, password }
}

/** What `oauthSecret` holds for each method that needs it, worded for an error message. */
const requiredSecretByMethod: Readonly<Partial<Record<OauthMethod, string>>> = {
  'client-assertion': 'a private key or an assertion',
  'jwt-bearer': 'a private key or an assertion',
  'refresh-token': 'a refresh token',
  password: 'the password of the OAuth user',
  'access-token': 'an access token',
}

function toOauthCredentials({ protocol, username, oauth }: ConnectionSecurity, secrets: ConnectionSecrets): OauthCredentials {
  const settings: OauthSettings = oauth ?? defaultOauthSettings
  const { method, tokenUrl, file } = settings
  const { password, oauthSecret } = secrets
  const usesClientCredentials = method === undefined && tokenUrl?.startsWith('http')
  if (usesClientCredentials && (username === null || password === null))
    throw createMissingCredentialsError('a client id and a client secret for the token endpoint')
  const usesCloudAccount = method === 'az' || method === 'gcloud' || method === 'managed-identity'
  if (usesCloudAccount && protocol !== 'sasl-tls')
    throw new KafkaClientError(
      'SASL_AUTHENTICATION_FAILED',
      {},
      'the token of a cloud account is only sent over TLS: use SASL_SSL',
    )
  const requiredSecret = method === undefined ? undefined : requiredSecretByMethod[method]
  // The secret may also come from a file.
  if (requiredSecret !== undefined && file === undefined && oauthSecret === null)
    throw new KafkaClientError(
      'SASL_AUTHENTICATION_FAILED',
      {},
      `the connection needs ${requiredSecret}: enter it in its settings`,
    )
  // A public client has no secret, even if one is still stored for the connection.
  const clientSecret = username === null ? null : password
  return { ...settings, mechanism: 'OAUTHBEARER', clientId: username, clientSecret, ...(requiredSecret ? { oauthSecret } : {}) }
}

const createMissingCredentialsError = (what: string): KafkaClientError =>
  new KafkaClientError('SASL_AUTHENTICATION_FAILED', {}, `the connection needs ${what}: enter them in its settings`)
