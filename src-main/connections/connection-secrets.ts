// Reads and writes the passwords, tokens and private keys of a saved connection, which are kept in the secret store, apart from its
// other settings. Also combines both into the TLS and SASL options of the Kafka client.
import { z } from 'zod'
import type { ConnectionSecurity, ConnectionView } from '../contract/views/app.ts'
import { tunnelSecretNames } from '../contract/views/tunnels.ts'
import { listSecretNames, type SecretEntry, type SecretStore } from '../settings/secret-store.ts'
import { tidyPem } from '../../broker-core/kafka/env/node/certificates/pem-text.ts'
import { isEncrypted } from '../../broker-core/kafka/env/node/certificates/private-key.ts'
import { decryptPemKey } from './key-store.ts'
import { findEntryKey, listEntryKeys } from './secret-entries.ts'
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

const secretNames = Object.keys(noSecrets) as readonly (keyof ConnectionSecrets)[]

/** Each secret is read on access, so that only its use needs the keychain. Accessing a locked secret throws REFUSED. */
export function readSecrets(store: SecretStore, connection: string): ConnectionSecrets {
  const readSecret = (name: string) => {
    const key = findEntryKey(connection, name)
    return store.listNames(key)?.includes(name) === false ? null : (store.read(key)?.[name] ?? null)
  }
  const getters = secretNames.map(name => [name, { enumerable: true, get: () => readSecret(name) }] as const)
  return Object.defineProperties({ ...noSecrets }, Object.fromEntries(getters))
}

/** By key, the new content of entries. Undefined deletes an entry. */
type EntryChanges = ReadonlyMap<string, SecretEntry | undefined>

/** Lists the entries that a patch may change. Deleting a secret that is known to be unset changes nothing. */
function listPatchedKeys(store: SecretStore, connection: string, patch: SecretsPatch): string[] {
  const patchedNames = secretNames.filter(name =>
    patch[name] === null ? store.listNames(findEntryKey(connection, name))?.includes(name) !== false : patch[name] !== undefined,
  )
  return [...new Set(patchedNames.map(name => findEntryKey(connection, name)))]
}

/** A null patch deletes all secrets. Throws REFUSED if a patched entry is locked, because its other secrets would be lost. */
export function planSecretChanges(store: SecretStore, connection: string, patch: SecretsPatch | null | undefined): EntryChanges {
  if (patch === null) return new Map(listEntryKeys(connection).map(key => [key, undefined]))
  const patchEntry = (key: string) => {
    const before = store.read(key)
    const names = secretNames.filter(name => findEntryKey(connection, name) === key)
    const entry = Object.fromEntries(
      names.map(name => [name, patch?.[name] === undefined ? (before?.[name] ?? null) : patch[name]]),
    )
    return listSecretNames(entry).length === 0 ? undefined : entry
  }
  return new Map(listPatchedKeys(store, connection, patch ?? {}).map(key => [key, patchEntry(key)]))
}

/** Waits for the keychain to decrypt and encrypt the entries that a patch changes. */
export async function prepareSecretChanges(store: SecretStore, connection: string, patch: SecretsPatch): Promise<void> {
  await store.unlock?.(listPatchedKeys(store, connection, patch))
  for (const entry of planSecretChanges(store, connection, patch).values())
    if (entry !== undefined) await store.prepareWrite?.(entry)
}

export function writeSecrets(store: SecretStore, changes: EntryChanges): void {
  for (const [key, entry] of changes) store.write(key, entry)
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

/** Applies a patch. Reads only the secrets that the patch leaves unchanged. */
export const mergeSecrets = (before: ConnectionSecrets, patch: SecretsPatch | null | undefined): ConnectionSecrets =>
  storedSecrets.parse(
    Object.fromEntries(secretNames.map(name => [name, patch?.[name] === undefined ? before[name] : patch[name]])),
  )

/** Tells the UI which secrets are stored and where, without asking the keychain. The UI contract calls the tunnel `route`. */
export function storedSecretsView(store: SecretStore, connection: string): ConnectionView['secretsKept'] {
  const keys = listEntryKeys(connection)
  const namesByEntry = keys.map(key => store.listNames(key))
  const has = (name: keyof ConnectionSecrets) => namesByEntry.some(names => names?.includes(name) === true)
  const route = tunnelSecretNames.filter(has)
  return {
    password: has('password'),
    key: has('keyPem'),
    registryPassword: has('registryPassword'),
    ...(has('oauthSecret') && { oauthSecret: true }),
    ...(has('sessionToken') && { sessionToken: true }),
    ...(has('registryToken') && { registryToken: true }),
    ...(has('registryClientSecret') && { registryClientSecret: true }),
    ...(has('registryKeyPem') && { registryKey: true }),
    ...(has('registryProxyPassword') && { registryProxyPassword: true }),
    ...(has('connectPassword') && { connectPassword: true }),
    ...(has('connectToken') && { connectToken: true }),
    ...(has('connectKeyPem') && { connectKey: true }),
    ...(has('connectProxyPassword') && { connectProxyPassword: true }),
    ...(route.length > 0 && { route }),
    ...(namesByEntry.includes(undefined) && { isIncomplete: true }),
    where: keys.some(key => store.locate(key) === 'session') ? 'session' : 'keychain',
  }
}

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
