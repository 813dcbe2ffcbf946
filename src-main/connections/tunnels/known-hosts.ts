// Checks an SSH server's host key against the user's known_hosts file, and against the key that the user has accepted in the app.
import { createHash, createHmac } from 'node:crypto'
import type { Endpoint } from '../../../broker-core/kafka/env/network.ts'

/** A host's entry in OpenSSH's known_hosts file. */
export interface KnownKey {
  readonly type: string
  readonly fingerprint: string
  readonly isRevoked: boolean
  readonly line: number
  /** The entry is for port 22 instead of the requested port. Another server may listen there, so a mismatch doesn't mean a changed key. */
  readonly isForOtherPort?: boolean
}

export const fingerprintOf = (key: Uint8Array): string =>
  `SHA256:${createHash('sha256').update(key).digest('base64').replace(/=+$/, '')}`

/**
 * Parses the format described in sshd(8). Certificate authorities are skipped, because host certificates are never requested. As in
 * OpenSSH, damaged lines are skipped, and a host that is not listed with its port is looked up without it.
 */
export function parseKnownHosts(text: string, { host, port }: Endpoint): readonly KnownKey[] {
  const keysForPort = findKeys(text, port === 22 ? host : `[${host}]:${port}`)
  if (port === 22 || keysForPort.some(key => !key.isRevoked)) return keysForPort
  return [...keysForPort, ...findKeys(text, host).map(key => ({ ...key, isForOtherPort: true }))]
}

/** A line is `[@marker] hosts key-type base64-key`, where the marker is `@revoked` or `@cert-authority`. */
function findKeys(text: string, name: string): KnownKey[] {
  return text.split('\n').flatMap((line, index) => {
    const words = line.trim().split(/\s+/)
    const marker = words[0]?.startsWith('@') ? words.shift() : undefined
    const [hosts = '', type = '', base64Key = ''] = words
    const isComment = hosts.startsWith('#')
    const isRevoked = marker === '@revoked'
    const hasUnsupportedMarker = marker !== undefined && !isRevoked
    if (isComment || hasUnsupportedMarker || !matchesHost(hosts, name.toLowerCase())) return []
    const key = Buffer.from(base64Key, 'base64')
    return isWholeKey(key, type) ? [{ type, fingerprint: fingerprintOf(key), isRevoked, line: index + 1 }] : []
  })
}

/** A key is a sequence of fields, each preceded by its 4-byte length: the type, then one value for Ed25519 or at least two otherwise. */
function isWholeKey(key: Buffer, type: string): boolean {
  let position = 0
  let fieldCount = 0
  for (; position + 4 <= key.length; fieldCount += 1) position += 4 + key.readUInt32BE(position)
  return position === key.length && fieldCount >= (type === 'ssh-ed25519' ? 2 : 3)
}

/** `hosts` is either one hashed name, `|1|salt|hash`, or a comma-separated list of patterns, in which `!pattern` excludes a host. */
function matchesHost(hosts: string, name: string): boolean {
  if (hosts.startsWith('|1|')) {
    const [salt = '', hash] = hosts.slice(3).split('|')
    return createHmac('sha1', Buffer.from(salt, 'base64')).update(name).digest('base64') === hash
  }
  const matching = hosts.split(',').filter(pattern => matchesPattern(pattern.replace(/^!/, '').toLowerCase(), name))
  return matching.length > 0 && !matching.some(pattern => pattern.startsWith('!'))
}

/** `*` and `?` are wildcards, and every other character is literal. */
function matchesPattern(pattern: string, name: string): boolean {
  const source = pattern
    .replace(/[^\w*?]/g, '\\$&')
    .replace(/\*+/g, '.*')
    .replaceAll('?', '.')
  return new RegExp(`^${source}$`).test(name)
}

/** `not-the-known`: known_hosts lists another key for the host. `not-the-accepted`: the user has accepted another key in the app. */
export type HostKeyVerdict =
  | { readonly kind: 'trusted' | 'unknown' | 'not-the-accepted' }
  | { readonly kind: 'revoked' | 'not-the-known'; readonly line: number }

/** The known_hosts file takes precedence over the key accepted in the app, because that is where users and their tools update keys. */
export function verifyHostKey(
  fingerprint: string,
  knownKeys: readonly KnownKey[],
  acceptedFingerprint: string | null,
): HostKeyVerdict {
  const matchingKeys = knownKeys.filter(key => key.fingerprint === fingerprint)
  const revoked = matchingKeys.find(key => key.isRevoked)
  if (revoked !== undefined) return { kind: 'revoked', line: revoked.line }
  if (matchingKeys.length > 0) return { kind: 'trusted' }
  const conflictingKey = knownKeys.find(key => !key.isRevoked && key.isForOtherPort !== true)
  if (conflictingKey !== undefined) return { kind: 'not-the-known', line: conflictingKey.line }
  if (acceptedFingerprint === null) return { kind: 'unknown' }
  return { kind: acceptedFingerprint === fingerprint ? 'trusted' : 'not-the-accepted' }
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
export function hostKeyAlgorithms(knownKeys: readonly KnownKey[]): (typeof algorithms)[number][] {
  const isKnown = (name: string) =>
    knownKeys.some(key => !key.isRevoked && key.type === (name.startsWith('rsa') ? 'ssh-rsa' : name))
  return [...algorithms.filter(isKnown), ...algorithms.filter(name => !isKnown(name))]
}
