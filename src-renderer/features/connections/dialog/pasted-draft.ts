// Converts pasted client settings and key store files to fields of the *draft*, which is the state of the connection dialog's form.
import type { KeyStoreContents, PastedConnection } from '../../../../src-main/contract/views/pasted.ts'
import { isObject } from '../../../../src-main/shared/json/is-object.ts'
import { blankDraft, type ConnectionDraft, parseAddresses } from './draft.ts'
import { createTlsDraft } from '../security/tls-draft.ts'
import { noSecret } from './secret-draft.ts'
import { blankSaslDraft, createSaslDraft } from '../security/sasl-draft.ts'
import { createRegistryOauthDraft, services } from './service-draft.ts'

/** `isForgotten` would mean that the user wants the stored secret deleted. */
const toSecretField = (text: string) => ({ text, isForgotten: false })
const toOptionalSecretField = (text: string | undefined) => (text === undefined ? undefined : toSecretField(text))

export function namesOtherCluster({ bootstrap }: PastedConnection, draft: Pick<ConnectionDraft, 'bootstrap'>): boolean {
  const addresses = parseAddresses(draft.bootstrap)
  return bootstrap !== null && addresses.length > 0 && !bootstrap.some(address => addresses.includes(address))
}

/** Resets the login, the schema registry and Kafka Connect, so that those of one cluster are not used for another. */
export function clearLogin({ hasStoredSecrets }: { readonly hasStoredSecrets: boolean }): Partial<ConnectionDraft> {
  const { protocol, username, password, sessionToken, logicalCluster, identityPool } = blankDraft
  const login = {
    ...blankSaslDraft,
    ...createTlsDraft(null),
    protocol,
    username,
    password,
    sessionToken,
    logicalCluster,
    identityPool,
  }
  const serviceFields = Object.entries(blankDraft).filter(([field]) => services.some(service => field.startsWith(service)))
  const fields = [...Object.entries(login), ...serviceFields]
  const clearedSecret = { ...noSecret, isForgotten: hasStoredSecrets }
  return Object.fromEntries(
    fields.map(([field, value]) => [field, isObject(value) && 'isForgotten' in value ? clearedSecret : value]),
  )
}

/** Returns only the draft fields that the pasted settings specify, so that the others keep their values. */
export function draftFromPastedSettings({ bootstrap, security, secrets, registry }: PastedConnection): Partial<ConnectionDraft> {
  const { oauth, aws, kerberos, protocol, mechanism, username, caPem, certificatePem, serverName, verify, verifyName } = security
  const fields = {
    bootstrap: bootstrap?.join(', '),
    protocol,
    mechanism,
    username,
    caPem,
    certificatePem,
    serverName,
    verify,
    verifyName,
    password: toOptionalSecretField(secrets.password),
    keyPem: toOptionalSecretField(secrets.keyPem),
    oauthSecret: toOptionalSecretField(secrets.oauthSecret),
    sessionToken: toOptionalSecretField(secrets.sessionToken),
    registryUrl: registry.url,
    registryUsername: registry.username,
    registryPassword: toOptionalSecretField(secrets.registryPassword),
    registryToken: toOptionalSecretField(secrets.registryToken),
    registryClientSecret: toOptionalSecretField(secrets.registryClientSecret),
    // A pasted registry URL replaces the OAuth fields too, even with empty ones, so that it does not get the previous registry's tokens.
    ...((registry.url ?? registry.oauth) && createRegistryOauthDraft(registry.oauth)),
    logicalCluster: registry.logicalCluster,
    identityPool: registry.identityPool,
    ...createSaslDraft({ oauth, aws, kerberos }),
  }
  return Object.fromEntries(
    Object.entries(fields).filter(([, value]) => value !== undefined && value !== null),
  ) as Partial<ConnectionDraft>
}

/**
 * Returns the draft fields for a key store. The CA certificates of a store with a private key never replace trusted certificates that are
 * already set.
 */
export function draftFromKeyStore(
  { trustedPem, certificatePem, keyPem }: KeyStoreContents,
  draft: Pick<ConnectionDraft, 'caPem'>,
): Partial<ConnectionDraft> {
  const keepsExistingCa = keyPem !== null && draft.caPem !== ''
  return {
    ...(trustedPem === null || keepsExistingCa ? {} : { caPem: trustedPem }),
    ...(certificatePem === null ? {} : { certificatePem }),
    ...(keyPem === null ? {} : { keyPem: toSecretField(keyPem), keyPassword: '' }),
  }
}
