// Reads and writes the passwords, tokens and private keys of a saved connection, which are kept in the secret store, apart from its
// other settings. Also combines both into the TLS and SASL options of the Kafka client.
import { z } from 'zod'
import type { ConnectionSecurity, ConnectionView } from '../contract/views/app.ts'
import { tunnelSecretNames } from '../contract/views/tunnels.ts'
import type { SecretStore } from '../settings/secret-store.ts'
import { tidyPem } from '../../broker-core/kafka/env/node/certificates/pem-text.ts'
import { isEncrypted } from '../../broker-core/kafka/env/node/certificates/private-key.ts'
import { decryptPemKey } from './key-store.ts'
import type { ClientSecurity } from './authentication/credentials.ts'
import { combineSaslSettings } from './authentication/saved-sasl.ts'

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
/** Changes to the secrets of a connection: a string sets a secret, null deletes it, and undefined leaves it unchanged. */
export type SecretsPatch = { readonly [K in keyof ConnectionSecrets]?: string | null | undefined }

export const noSecrets: ConnectionSecrets = storedSecrets.parse({})

/**
 * A connection has up to four entries in the store, whose keys are its id with one of these suffixes. The entries are separate because
 * older releases drop the secrets that they don't know when they save the main entry, which has no suffix.
 */
const entrySuffixes = ['', '/connect', '/route', '/oauth'] as const

function chooseEntrySuffix(secretName: string): (typeof entrySuffixes)[number] {
  if (secretName.startsWith('connect')) return '/connect'
  if (tunnelSecretNames.some(it => it === secretName)) return '/route'
  return secretName === 'oauthSecret' ? '/oauth' : ''
}

export function readSecrets(store: SecretStore, connection: string): ConnectionSecrets {
  const entries = entrySuffixes.map(suffix => JSON.parse(store.read(`${connection}${suffix}`) ?? '{}') as object)
  const parsed = storedSecrets.safeParse(entries.reduce((merged, entry) => ({ ...merged, ...entry }), {}))
  return parsed.success ? parsed.data : noSecrets
}

export function writeSecrets(store: SecretStore, connection: string, secrets: ConnectionSecrets): void {
  for (const suffix of entrySuffixes) {
    const secretsOfEntry = Object.entries(secrets).filter(([name]) => chooseEntrySuffix(name) === suffix)
    const hasSecret = secretsOfEntry.some(([, value]) => value !== null)
    // Writing undefined deletes the entry.
    store.write(`${connection}${suffix}`, hasSecret ? JSON.stringify(Object.fromEntries(secretsOfEntry)) : undefined)
  }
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

/** Applies a patch. A null patch deletes all secrets, and an undefined patch changes nothing. */
export function mergeSecrets(before: ConnectionSecrets, patch: SecretsPatch | null | undefined): ConnectionSecrets {
  if (patch === null) return noSecrets
  const changedSecrets = Object.entries(patch ?? {}).filter(([, value]) => value !== undefined)
  return { ...before, ...(Object.fromEntries(changedSecrets) as Partial<ConnectionSecrets>) }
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
    ...(isSasl ? { sasl: combineSaslSettings(security, secrets) } : {}),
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
