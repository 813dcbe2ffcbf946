import { createHash, createHmac } from 'node:crypto'
import type { Endpoint } from '../../../broker-core/kafka/env/network.ts'

/** A host's entry in OpenSSH's known_hosts file. */
export interface KnownKey {
  readonly type: string
  readonly fingerprint: string
  readonly isRevoked: boolean
  readonly line: number
  /** It is listed for the default port, where another server may be listening. So a different key is not a changed one. */
  readonly isForOtherPort?: boolean
}

export const fingerprintOf = (key: Uint8Array): string =>
  `SHA256:${createHash('sha256').update(key).digest('base64').replace(/=+$/, '')}`

/**
 * Parses the format described in sshd(8). Certificate authorities are skipped, because host certificates are never requested. As in
 * OpenSSH, damaged lines are skipped, and a host that is not listed with its port is looked up without it.
 */
export function parseKnownHosts(text: string, { host, port }: Endpoint): readonly KnownKey[] {
  const exact = findKeys(text, port === 22 ? host : `[${host}]:${port}`)
  if (port === 22 || exact.some(key => !key.isRevoked)) return exact
  return [...exact, ...findKeys(text, host).map(key => ({ ...key, isForOtherPort: true }))]
}

function findKeys(text: string, name: string): KnownKey[] {
  return text.split('\n').flatMap((line, index) => {
    const words = line.trim().split(/\s+/)
    const marker = words[0]?.startsWith('@') ? words.shift() : undefined
    const [hosts = '', type = '', encoded = ''] = words
    if (hosts.startsWith('#') || (marker ?? '@revoked') !== '@revoked' || !matchesHost(hosts, name.toLowerCase())) return []
    const key = Buffer.from(encoded, 'base64')
    return isWholeKey(key, type)
      ? [{ type, fingerprint: fingerprintOf(key), isRevoked: marker !== undefined, line: index + 1 }]
      : []
  })
}

/** A key consists of strings with their lengths: the type, and one value for Ed25519 or at least two for the others. */
function isWholeKey(key: Buffer, type: string): boolean {
  let at = 0
  let count = 0
  for (; at + 4 <= key.length; count += 1) at += 4 + key.readUInt32BE(at)
  return at === key.length && count >= (type === 'ssh-ed25519' ? 2 : 3)
}

function matchesHost(hosts: string, name: string): boolean {
  if (hosts.startsWith('|1|')) {
    const [salt = '', hash] = hosts.slice(3).split('|')
    return createHmac('sha1', Buffer.from(salt, 'base64')).update(name).digest('base64') === hash
  }
  const matching = hosts.split(',').filter(pattern => matches(pattern.replace(/^!/, '').toLowerCase(), name))
  return matching.length > 0 && !matching.some(pattern => pattern.startsWith('!'))
}

function matches(pattern: string, name: string): boolean {
  const source = pattern
    .replace(/[^\w*?]/g, '\\$&')
    .replace(/\*+/g, '.*')
    .replaceAll('?', '.')
  return new RegExp(`^${source}$`).test(name)
}

export type HostKeyVerdict =
  | { readonly kind: 'trusted' | 'unknown' | 'not-the-accepted' }
  | { readonly kind: 'revoked' | 'not-the-known'; readonly line: number }

/** The known_hosts file takes precedence over the key accepted in the app, because that is where users and their tools update keys. */
export function verifyHostKey(fingerprint: string, known: readonly KnownKey[], accepted: string | null): HostKeyVerdict {
  const same = known.filter(key => key.fingerprint === fingerprint)
  const revoked = same.find(key => key.isRevoked)
  if (revoked !== undefined) return { kind: 'revoked', line: revoked.line }
  if (same.length > 0) return { kind: 'trusted' }
  const other = known.find(key => !key.isRevoked && key.isForOtherPort !== true)
  if (other !== undefined) return { kind: 'not-the-known', line: other.line }
  if (accepted === null) return { kind: 'unknown' }
  return { kind: accepted === fingerprint ? 'trusted' : 'not-the-accepted' }
}

const algorithms = [
  'ssh-ed25519',
  'ecdsa-sha2-nistp256',
  'ecdsa-sha2-nistp384',
  'ecdsa-sha2-nistp521',
  'rsa-sha2-512',
  'rsa-sha2-256',
] as const

/**
 * Lists the algorithms of known keys first. Otherwise a host with several keys might present another one, which would look like a changed
 * key.
 */
export function hostKeyAlgorithms(known: readonly KnownKey[]): (typeof algorithms)[number][] {
  const isKnown = (name: string) => known.some(key => !key.isRevoked && key.type === (name.startsWith('rsa') ? 'ssh-rsa' : name))
  return [...algorithms.filter(isKnown), ...algorithms.filter(name => !isKnown(name))]
}
