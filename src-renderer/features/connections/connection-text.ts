import type { ConnectionView } from '../../../src-main/contract/views/app.ts'
import { texts } from './texts.ts'

const { protocols: protocolTexts, secrets: secretTexts } = texts

export const formatConnectionKind = (view: ConnectionView): string => texts.kinds[view.kind]

/** Formats the security settings, for example `SASL over TLS · SCRAM-SHA-512 as anna`. */
export function formatSecurity(security: ConnectionView['security']): string {
  if (security === null) return protocolTexts.plaintext
  const isSasl = security.protocol === 'sasl-plaintext' || security.protocol === 'sasl-tls'
  const isUnverified = !security.verify && (security.protocol === 'tls' || security.protocol === 'sasl-tls')
  return [
    protocolTexts[security.protocol],
    ...(isSasl ? [formatSasl(security.mechanism ?? 'PLAIN', security.username)] : []),
    ...(isUnverified ? [texts.anyCertificate] : []),
  ].join(' · ')
}

const formatSasl = (mechanism: string, user: string | null): string => (user === null ? mechanism : texts.as(mechanism, user))

/** Lists which secrets are stored and where, without revealing their values. */
export function formatStoredSecrets({
  where,
  isIncomplete,
  route: tunnelSecrets = [],
  ...storedSecrets
}: ConnectionView['secretsKept']): string | null {
  const stored = (Object.keys(storedSecrets) as (keyof typeof storedSecrets)[]).filter(name => storedSecrets[name] === true)
  const names = isIncomplete ? [secretTexts.unlisted] : [...stored, ...tunnelSecrets].map(name => secretTexts[name])
  if (names.length === 0) return null
  return `${names.join(', ')} · ${where === 'keychain' ? secretTexts.inKeychain : secretTexts.thisSession}`
}

export const describeSecretStorage = (where: ConnectionView['secretsKept']['where']): string =>
  where === 'keychain' ? secretTexts.whereKeychain : secretTexts.whereMemory
