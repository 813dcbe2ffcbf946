// Validates a dynamic change of the TLS key store or trust store of a listener over which the nodes connect to each other.
import type { KeyStores } from '../../kafka/env/key-stores.ts'
import { type ListenerSettings, prefixed } from '../config/listener-settings.ts'
import { serverIdentity, type Stores, tlsRules } from './certificates.ts'

interface StoreChange {
  /** The listener's settings in the properties file. */
  readonly settings: ListenerSettings
  /** The certificates in use: `certificatePem` from the key store, and `caPem` from the trust store. */
  readonly current: Stores
  readonly next: Stores
  /** Whether this node accepts connections on the listener. A broker that is not a controller only connects to the controller listener. */
  readonly isServed: boolean
}

/**
 * Returns why the new stores would cut this node off from the others, or undefined if they are safe (SEC-16). Nodes are updated one at
 * a time, so the current stores represent the nodes that have not been updated yet.
 */
export async function findIncompatibility(change: StoreChange, keyStores: KeyStores): Promise<string | undefined> {
  const { current, isServed, next } = change
  if (current.caPem === undefined && next.caPem !== undefined)
    return 'a trust store cannot be added while the broker is running: set it in the properties file, and restart the broker'
  return findNameChange(change, keyStores) ?? (isServed ? await findHandshakeFailure(change, keyStores) : undefined)
}

/**
 * The new certificate must keep its subject and its alternative names, because other nodes derive this node's principal from the
 * subject, and verify its host against the alternative names.
 */
function findNameChange({ current, next, settings }: StoreChange, keyStores: KeyStores): string | undefined {
  if (current.certificatePem === undefined) return undefined
  if (next.certificatePem === undefined) return 'the key store cannot be removed while the broker is running'
  const before = keyStores.namesOf(current.certificatePem)
  const after = keyStores.namesOf(next.certificatePem)
  const isAllowed = (property: string) => settings.value(property)?.trim().toLowerCase() === 'true'
  if (after.subject.toLowerCase() !== before.subject.toLowerCase() && !isAllowed('ssl.allow.dn.changes'))
    return `the new certificate has the subject ${after.subject} instead of ${before.subject}: keep the subject, or start the broker with ssl.allow.dn.changes=true`
  const missing = before.alternativeNames.filter(name => !after.alternativeNames.includes(name))
  if (missing.length > 0 && !isAllowed('ssl.allow.san.changes'))
    return `the new certificate lacks the subject alternative names ${missing.join(', ')}: include them, or start the broker with ssl.allow.san.changes=true`
  return undefined
}

/** Tries TLS handshakes between the current and the new stores, in both directions, and between the new ones. */
async function findHandshakeFailure({ current, next, settings }: StoreChange, keyStores: KeyStores): Promise<string | undefined> {
  // Resolves to the error, or to undefined if the handshake succeeds.
  const findError = (client: Stores, server: Stores) =>
    keyStores.tryHandshake({ identity: serverIdentity(server), ...tlsRules(settings.value) }, client)
  // Current stores that no longer work, as with an expired certificate, must not block their own replacement. The new ones then only
  // have to work with each other, and not even that if the certificate is still the same.
  const isCurrentBroken = (await findError(current, current)) !== undefined
  if (isCurrentBroken && next.certificatePem === current.certificatePem) return undefined
  const failure = isCurrentBroken
    ? await findError(next, next)
    : ((await findError(current, next)) ?? (await findError(next, current)) ?? (await findError(next, next)))
  if (failure === undefined) return undefined
  const trustStore = prefixed(settings.name, 'ssl.truststore.location')
  return `brokers could not connect to each other with the new stores (${failure}). To change the authority, first add it to ${trustStore} on every broker, then replace the key stores, and remove the old authority last`
}
