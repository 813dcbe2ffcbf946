// Derives the security protocol where a pasted text names none, and makes sure that a login is never unencrypted by accident.
// - A switch is a setting that some clients have instead of a protocol, such as `ssl: true`. It sets `draft.isTls` or `draft.isSasl`.
// - A hint is any setting that suggests TLS, such as `TLS_ENABLED=true`, whether or not it was applied.
// Example: `ssl: true` and a user name result in the protocol `sasl-tls`.
import type { ConnectionDraft, Setting } from './connection-draft.ts'
import { describeSetting, lookUpSetting } from './setting-names.ts'
import { applyTlsSwitch } from './tls-settings.ts'

/** Reports the settings that suggest TLS although the connection would not use it. An explicit protocol is kept. */
export function checkTlsHints(draft: ConnectionDraft, hints: readonly Setting[]): void {
  warnOfOverruledSwitch(draft, hints)
  reportMissingSwitch(draft, hints)
}

function warnOfOverruledSwitch({ security, isTls, warnings }: ConnectionDraft, hints: readonly Setting[]): void {
  const tlsSwitch = hints.find(it => lookUpSetting(it)?.apply === applyTlsSwitch)
  const isSwitchedOn = isTls === true || tlsSwitch !== undefined
  const isPlaintext = security.protocol === undefined ? isTls === false : security.protocol.endsWith('plaintext')
  if (!isSwitchedOn || !isPlaintext) return
  const cause = tlsSwitch === undefined ? '' : ` by ${describeSetting(tlsSwitch)}`
  warnings.push(`TLS is switched on${cause}, but the security protocol does not use it.`)
}

function reportMissingSwitch(draft: ConnectionDraft, hints: readonly Setting[]): void {
  const { security, isTls, isSasl, problems } = draft
  const [hint] = hints
  const isTlsUndecided = security.protocol === undefined && isTls === undefined
  const suggestsTls = hint !== undefined || hasTlsSettings(draft)
  if (isSasl !== true || !isTlsUndecided || !suggestsTls) return
  const subject = hint === undefined ? 'A certificate' : describeSetting(hint)
  problems.push(`${subject} suggests TLS, but nothing switches it on: set the security protocol.`)
}

const hasTlsSettings = ({ security, trustStore, caFile }: ConnectionDraft): boolean =>
  [security.caPem, security.certificatePem, security.verify, trustStore.path, caFile.path].some(it => it !== undefined)

/**
 * Derives the protocol from the TLS and SASL switches that some clients have. A properties file must name the protocol, otherwise
 * its credentials have no effect.
 */
export function inferProtocol({ security, secrets, isTls, isSasl, problems }: ConnectionDraft): void {
  if (security.protocol !== undefined) return
  const hasCredentials = security.username !== undefined || secrets.password !== undefined
  // A SASL switch without a TLS switch means plaintext, unless there is a problem: the setting that could not be used may have
  // been the TLS switch.
  const canAssumeNoTls = isSasl !== undefined && problems.length === 0
  if (isTls !== undefined || canAssumeNoTls) {
    const usesSasl = isSasl ?? (hasCredentials || security.mechanism !== undefined)
    const transport = isTls === true ? 'tls' : 'plaintext'
    security.protocol = usesSasl ? `sasl-${transport}` : transport
  } else if (hasCredentials || security.mechanism === 'GSSAPI')
    problems.push('There are credentials, but no security.protocol that uses them: choose the protocol below.')
}

/** Returns a problem for TLS settings without a protocol, which would silently result in an unencrypted connection. */
export function findUnusedTls(draft: ConnectionDraft): readonly string[] {
  const { bootstrap, security } = draft
  const hasNoProtocolOrUser = security.protocol === undefined && security.username === undefined
  return hasTlsSettings(draft) && bootstrap !== undefined && hasNoProtocolOrUser
    ? ['There are TLS settings, but no security.protocol that uses them: choose the protocol below.']
    : []
}
