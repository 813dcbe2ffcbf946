/** One entry of the store: secrets by name. Null stands for a secret that is not set. */
export type SecretEntry = Readonly<Record<string, string | null>>

/**
 * Stores the passwords and keys of connections, never as plain text on disk. An entry is *locked* until the system's keychain has
 * decrypted it. The keychain may prompt the user, so only `unlock` and `prepareWrite` wait for it.
 */
export interface SecretStore {
  /** Where the entry is kept, or would be. `session` is in memory only, so the entry is lost when the app exits. */
  locate(key: string): 'keychain' | 'session'
  /** The names of the secrets that are set. Undefined if only the keychain can tell. */
  listNames(key: string): readonly string[] | undefined
  /** For a locked entry, this starts to unlock it and throws REFUSED. */
  read(key: string): SecretEntry | undefined
  /** Undefined deletes the entry. */
  write(key: string, entry: SecretEntry | undefined): void
  /** Resolves when the keychain has responded. If it denies access, the entries stay locked. */
  unlock?(keys: readonly string[]): Promise<void>
  /** Encrypts an entry for the `write` that follows. An entry that is not encrypted is kept only for the session. */
  prepareWrite?(entry: SecretEntry): Promise<void>
  /** `waiting` while the keychain is being asked for one of the entries. Undefined if it has responded, or is not needed. */
  findLockState?(keys: readonly string[]): 'locked' | 'waiting' | undefined
  onLockStateChanged?(listener: () => void): void
  /** Reloads what other running instances of the app have saved, if the store is shared with them. */
  refresh?(): void
}

export const listSecretNames = (entry: SecretEntry | undefined): string[] =>
  Object.entries(entry ?? {}).flatMap(([name, secret]) => (secret === null ? [] : [name]))

/** For the browser workbench, and for systems without a keychain. */
export function sessionSecrets(): SecretStore {
  const entries = new Map<string, SecretEntry>()
  return {
    locate: () => 'session',
    listNames: key => listSecretNames(entries.get(key)),
    read: key => entries.get(key),
    write(key, entry) {
      if (entry === undefined) entries.delete(key)
      else entries.set(key, entry)
    },
  }
}
