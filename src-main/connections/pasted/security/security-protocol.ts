// Derives the security protocol where a pasted text names none, and makes sure that a login is never unencrypted by accident.
// Some clients have on/off switches instead of a protocol. For example, `ssl: true` and a user name result in the protocol `sasl-tls`.
// The `draft` collects the settings that were parsed from the text. The functions here change it in place, and add warnings and problems.
import type { RecognizedSettings, Setting } from '../connection-draft.ts'
import { describeSetting, lookUpSetting } from '../setting-names.ts'
import { applyTlsSwitch } from './tls-settings.ts'

/**
 * Tells the user if the connection would not use TLS although some settings suggest it. `hints` are such settings, for example
 * `TLS_ENABLED=true`, whether or not they were applied. The protocol is not changed.
 */
export function checkTlsHints(draft: RecognizedSettings, hints: readonly Setting[]): void {
  warnOfOverruledSwitch(draft, hints)
  reportMissingSwitch(draft, hints)
}

function warnOfOverruledSwitch(draft: RecognizedSettings, hints: readonly Setting[]): void {
  const enablingSetting = hints.find(it => lookUpSetting(it)?.apply === applyTlsSwitch)
  const isSwitchedOn = draft.tlsSwitch === 'on' || enablingSetting !== undefined
  if (!isSwitchedOn || !isPlaintextChosen(draft)) return
  const cause = enablingSetting === undefined ? '' : ` by ${describeSetting(enablingSetting)}`
  draft.warnings.push(`TLS is switched on${cause}, but the security protocol does not use it.`)
}

/** An explicit protocol takes precedence over the switch. */
const isPlaintextChosen = ({ security: { protocol }, tlsSwitch }: RecognizedSettings): boolean =>
  protocol === undefined ? tlsSwitch === 'off' : protocol.endsWith('plaintext')

/**
 * Adds a problem if SASL is switched on and something suggests TLS, but no setting switches TLS on or off. Without this problem,
 * `inferProtocol` would choose plaintext, and the login would be unencrypted.
 */
function reportMissingSwitch(draft: RecognizedSettings, hints: readonly Setting[]): void {
  const { security, tlsSwitch, saslSwitch, problems } = draft
  const isTlsUndecided = security.protocol === undefined && tlsSwitch === undefined
  if (saslSwitch !== 'on' || !isTlsUndecided) return
  const [hint] = hints
  if (hint === undefined && !hasTlsSettings(draft)) return
  const subject = hint === undefined ? 'A certificate' : describeSetting(hint)
  problems.push(`${subject} suggests TLS, but nothing switches it on: set the security protocol.`)
}

const hasTlsSettings = ({ security, trustStore, caFile }: RecognizedSettings): boolean =>
  [security.caPem, security.certificatePem, security.verify, trustStore.path, caFile.path].some(it => it !== undefined)

/** Sets the protocol from the TLS and SASL switches, unless the text names one. */
export function inferProtocol(draft: RecognizedSettings): void {
  const { security } = draft
  if (security.protocol !== undefined) return
  const transport = inferTransport(draft)
  if (transport !== undefined) security.protocol = usesSasl(draft) ? `sasl-${transport}` : transport
}

/** Kafka's clients would ignore credentials that have no protocol. */
export function reportUnusedCredentials(draft: RecognizedSettings, advice: string): void {
  const { security, problems } = draft
  if (security.protocol === undefined && (hasCredentials(draft) || security.mechanism === 'GSSAPI'))
    problems.push(`There are credentials, but no security.protocol that uses them: ${advice}.`)
}

/** Returns undefined if the switches do not decide whether to use TLS. */
function inferTransport({ tlsSwitch, saslSwitch, problems }: RecognizedSettings): 'tls' | 'plaintext' | undefined {
  if (tlsSwitch !== undefined) return tlsSwitch === 'on' ? 'tls' : 'plaintext'
  // A SASL switch without a TLS switch means plaintext. But if the draft has a problem, the transport stays undecided, because that
  // problem may be a TLS switch that is missing or could not be parsed.
  return saslSwitch !== undefined && problems.length === 0 ? 'plaintext' : undefined
}

function usesSasl(draft: RecognizedSettings): boolean {
  if (draft.saslSwitch !== undefined) return draft.saslSwitch === 'on'
  return hasCredentials(draft) || draft.security.mechanism !== undefined
}

const hasCredentials = ({ security, secrets }: RecognizedSettings): boolean =>
  security.username !== undefined || secrets.password !== undefined

/** Returns a problem for TLS settings without a protocol, which would silently result in an unencrypted connection. */
export function findUnusedTls(draft: RecognizedSettings): readonly string[] {
  const { bootstrap, security } = draft
  // With a user name, `reportUnusedCredentials` has already reported the missing protocol.
  const hasNoProtocolOrUser = security.protocol === undefined && security.username === undefined
  return hasTlsSettings(draft) && bootstrap !== undefined && hasNoProtocolOrUser
    ? ['There are TLS settings, but no security.protocol that uses them: choose the protocol below.']
    : []
}
