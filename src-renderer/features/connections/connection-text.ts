import type { ConnectionView } from '../../../src-main/contract/views/app.ts'
import { texts } from './texts.ts'

const { protocols, secrets } = texts

export const kindText = (view: ConnectionView): string => texts.kinds[view.kind]

/** For example `SASL over TLS · SCRAM-SHA-512 as anna`. */
export function securityText(security: ConnectionView['security']): string {
  if (security === null) return protocols.plaintext
  const isSasl = security.protocol === 'sasl-plaintext' || security.protocol === 'sasl-tls'
  const isUnverified = !security.verify && (security.protocol === 'tls' || security.protocol === 'sasl-tls')
  return [
    protocols[security.protocol],
    ...(isSasl ? [signInText(security.mechanism ?? 'PLAIN', security.username)] : []),
    ...(isUnverified ? [texts.anyCertificate] : []),
  ].join(' · ')
}

const signInText = (mechanism: string, user: string | null): string => (user === null ? mechanism : texts.as(mechanism, user))

/** Names the stored secrets and where they are, but never shows them. */
export function secretsText({ where, route = [], ...kept }: ConnectionView['secretsKept']): string | null {
  const stored = (Object.keys(kept) as (keyof typeof kept)[]).filter(name => kept[name] === true)
  const names = [...stored, ...route].map(name => secrets[name])
  if (names.length === 0) return null
  return `${names.join(', ')} · ${where === 'keychain' ? secrets.inKeychain : secrets.thisSession}`
}

export const secretStorageText = (where: ConnectionView['secretsKept']['where']): string =>
  where === 'keychain' ? secrets.whereKeychain : secrets.whereMemory
