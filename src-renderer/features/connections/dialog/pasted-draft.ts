import type { KeyStoreContents, PastedConnection } from '../../../../src-main/contract/views/pasted.ts'
import type { ConnectionDraft } from './draft.ts'
import { createSaslDraft } from '../security/sasl-draft.ts'
import { createRegistryOauthDraft } from './service-draft.ts'

const secret = (text: string) => ({ text, isForgotten: false })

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
    password: secrets.password === undefined ? undefined : secret(secrets.password),
    keyPem: secrets.keyPem === undefined ? undefined : secret(secrets.keyPem),
    oauthSecret: secrets.oauthSecret === undefined ? undefined : secret(secrets.oauthSecret),
    sessionToken: secrets.sessionToken === undefined ? undefined : secret(secrets.sessionToken),
    registryUrl: registry.url,
    registryUsername: registry.username,
    registryPassword: secrets.registryPassword === undefined ? undefined : secret(secrets.registryPassword),
    registryToken: secrets.registryToken === undefined ? undefined : secret(secrets.registryToken),
    registryClientSecret: secrets.registryClientSecret === undefined ? undefined : secret(secrets.registryClientSecret),
    // Another registry must not get the tokens of the previous one.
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
  return {
    ...(trustedPem === null || (keyPem !== null && draft.caPem !== '') ? {} : { caPem: trustedPem }),
    ...(certificatePem === null ? {} : { certificatePem }),
    ...(keyPem === null ? {} : { keyPem: secret(keyPem), keyPassword: '' }),
  }
}
