/**
 * Stores the passwords and keys of connections, never as plain text on disk. A `keychain` store is encrypted by the operating system.
 * A `session` store is in memory only, so its secrets are lost when the app exits.
 */
export interface SecretStore {
  readonly kind: 'keychain' | 'session'
  read(connection: string): string | undefined
  /** Undefined deletes the secret. */
  write(connection: string, secret: string | undefined): void
  /** Reloads what other running instances of the app have saved, if the store is shared with them. */
  refresh?(): void
}

/** For the browser workbench, and for systems without a keychain. */
export function sessionSecrets(): SecretStore {
  const secretsByConnection = new Map<string, string>()
  return {
    kind: 'session',
    read: connection => secretsByConnection.get(connection),
    write(connection, secret) {
      if (secret === undefined) secretsByConnection.delete(connection)
      else secretsByConnection.set(connection, secret)
    },
  }
}
