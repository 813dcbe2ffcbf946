import { createHash } from 'node:crypto'
import { join } from 'node:path'
import { z } from 'zod'
import { FailureError } from '../contract/failure.ts'
import { readJsonFile, writeJsonFile } from './json-file.ts'
import { listSecretNames, type SecretEntry, type SecretStore } from './secret-store.ts'
import { type SharedValue, sharedValue } from './shared-value.ts'

/** The system's keychain. Both calls may wait for the user indefinitely, and reject if access is denied or unavailable. */
export interface Keychain {
  encrypt(text: string): Promise<Buffer>
  /** Undefined if the keychain is accessible but cannot decrypt this, as after its key was reset. */
  decrypt(encrypted: Buffer): Promise<string | undefined>
}

/** `sealed` maps each entry's key to its encrypted JSON, in base64. */
const secretsFileSchema = z.object({ version: z.literal(1), sealed: z.record(z.string().max(64), z.string().max(1_000_000)) })
/**
 * The names of the secrets in each entry, so that connections can be listed without the keychain. Releases up to 0.6.0 change entries
 * without updating this file, so an entry is identified by the hash of its ciphertext.
 */
const namesFileSchema = z.object({ version: z.literal(1), names: z.record(z.string(), z.array(z.string())) })
const entrySchema = z.record(z.string(), z.string().nullable())

/** Entries that were prepared but never written are dropped beyond this number. */
const preparedMax = 100

const hashCiphertext = (ciphertext: string): string => createHash('sha256').update(ciphertext).digest('base64url')

/** Keeps secrets in `secrets.json`, encrypted with the keychain, which is not called until a secret is read or saved. */
export class KeychainSecrets implements SecretStore {
  readonly #keychain: Keychain
  readonly #onProblem: (problem: string) => void
  readonly #secretsFile: SharedValue<z.output<typeof secretsFileSchema>>
  readonly #namesFile: SharedValue<z.output<typeof namesFileSchema>>
  /** By ciphertext. The value is undefined if the keychain no longer has the key. */
  readonly #decrypted = new Map<string, SecretEntry | undefined>()
  /** Ciphertexts by the JSON of their entries. */
  readonly #prepared = new Map<string, string>()
  /** By key, the entries that could not be encrypted. They take precedence over the saved ones, which stay in the file. */
  readonly #unsaved = new Map<string, SecretEntry>()
  /** The ciphertexts to which access was denied. They stay locked until the app restarts, or every poll could prompt again. */
  readonly #denied = new Set<string>()
  readonly #listeners: (() => void)[] = []
  #unlocking: Promise<void> | undefined

  constructor(folder: string, keychain: Keychain, onProblem: (problem: string) => void) {
    this.#keychain = keychain
    this.#onProblem = onProblem
    // Other instances of the app use the same files, so `sharedValue` reads them again before every write.
    const openFile = <S extends z.ZodType>(name: string, schema: S, empty: z.output<S>) =>
      sharedValue<z.output<S>>({
        folder,
        read: () => readJsonFile(join(folder, name), schema, empty, onProblem),
        write: value => writeJsonFile(join(folder, name), value),
        onUnsaved: error => onProblem(`${name} could not be saved: ${error.message}`),
      })
    this.#secretsFile = openFile('secrets.json', secretsFileSchema, { version: 1, sealed: {} })
    this.#namesFile = openFile('secret-names.json', namesFileSchema, { version: 1, names: {} })
  }

  locate(key: string): 'keychain' | 'session' {
    return this.#unsaved.has(key) ? 'session' : 'keychain'
  }

  listNames(key: string): readonly string[] | undefined {
    const locked = this.#findLocked(key)
    return locked === undefined ? listSecretNames(this.read(key)) : this.#namesFile.value.names[hashCiphertext(locked)]
  }

  read(key: string): SecretEntry | undefined {
    const locked = this.#findLocked(key)
    if (locked === undefined) return this.#unsaved.get(key) ?? this.#decrypted.get(this.#sealed[key] ?? '')
    void this.unlock([key])
    throw createLockedError({ wasDenied: this.#denied.has(locked) })
  }

  write(key: string, entry: SecretEntry | undefined): void {
    this.#unsaved.delete(key)
    if (entry === undefined) return this.#save(key, undefined)
    const json = JSON.stringify(entry)
    const ciphertext = this.#prepared.get(json)
    this.#prepared.delete(json)
    if (ciphertext === undefined) {
      this.#unsaved.set(key, entry)
      return this.#onProblem('the system keychain is not available, so the password is kept only until Brokerbench quits')
    }
    this.#decrypted.set(ciphertext, entry)
    this.#save(key, ciphertext)
  }

  async unlock(keys: readonly string[]): Promise<void> {
    if (this.#listUntried(keys).length === 0) return
    if (this.#unlocking === undefined) this.#setUnlocking(this.#decryptAll().finally(() => this.#setUnlocking(undefined)))
    await this.#unlocking
  }

  findLockState(keys: readonly string[]): 'locked' | 'waiting' | undefined {
    if (this.#listUntried(keys).length === 0) return undefined
    return this.#unlocking === undefined ? 'locked' : 'waiting'
  }

  async prepareWrite(entry: SecretEntry): Promise<void> {
    const json = JSON.stringify(entry)
    const encrypted = await this.#keychain.encrypt(json).catch(() => undefined)
    if (this.#prepared.size >= preparedMax) this.#prepared.clear()
    if (encrypted !== undefined) this.#prepared.set(json, encrypted.toString('base64'))
  }

  onLockStateChanged(listener: () => void): void {
    this.#listeners.push(listener)
  }

  refresh(): void {
    this.#secretsFile.refresh()
    this.#namesFile.refresh()
  }

  get #sealed(): Readonly<Record<string, string>> {
    return this.#secretsFile.value.sealed
  }

  /** Returns the ciphertext of an entry that is locked. */
  #findLocked(key: string): string | undefined {
    const ciphertext = this.#sealed[key]
    return ciphertext === undefined || this.#unsaved.has(key) || this.#decrypted.has(ciphertext) ? undefined : ciphertext
  }

  /** Returns the locked ciphertexts for which the keychain has not denied access. */
  #listUntried(keys: readonly string[]): string[] {
    return keys.flatMap(key => this.#findLocked(key) ?? []).filter(ciphertext => !this.#denied.has(ciphertext))
  }

  /** All entries share one key, so decrypting the others causes no further prompt. */
  async #decryptAll(): Promise<void> {
    const locked = this.#listUntried(Object.keys(this.#sealed))
    await Promise.all(locked.map(ciphertext => this.#decrypt(ciphertext).catch(() => this.#denied.add(ciphertext))))
    if (!locked.every(ciphertext => this.#denied.has(ciphertext))) this.#saveNames()
  }

  #setUnlocking(unlocking: Promise<void> | undefined): void {
    this.#unlocking = unlocking
    for (const listener of this.#listeners) listener()
  }

  async #decrypt(ciphertext: string): Promise<void> {
    const json = await this.#keychain.decrypt(Buffer.from(ciphertext, 'base64'))
    const entry = json === undefined ? undefined : parseEntry(json)
    if (entry === undefined) this.#onProblem('a password could not be read from the system keychain: enter it again')
    this.#decrypted.set(ciphertext, entry)
  }

  #save(key: string, ciphertext: string | undefined): void {
    this.#secretsFile.refresh()
    const previous = this.#sealed[key]
    if (previous === ciphertext) return
    this.#secretsFile.change(({ sealed: { [key]: _previous, ...others } }) => ({
      version: 1,
      sealed: ciphertext === undefined ? others : { ...others, [key]: ciphertext },
    }))
    // Equal entries can have the same ciphertext.
    if (previous !== undefined && !Object.values(this.#sealed).includes(previous)) this.#decrypted.delete(previous)
    this.#saveNames()
  }

  #saveNames(): void {
    this.#secretsFile.refresh()
    this.#namesFile.change(({ names: known }) => {
      const names = Object.values(this.#sealed).flatMap(ciphertext => {
        const hash = hashCiphertext(ciphertext)
        const entry = this.#decrypted.get(ciphertext)
        const entryNames = entry === undefined ? known[hash] : listSecretNames(entry)
        return entryNames === undefined ? [] : [[hash, entryNames] as const]
      })
      return { version: 1, names: Object.fromEntries(names) }
    })
  }
}

function parseEntry(json: string): SecretEntry | undefined {
  try {
    return entrySchema.parse(JSON.parse(json))
  } catch {
    return undefined
  }
}

const createLockedError = ({ wasDenied }: { readonly wasDenied: boolean }): FailureError =>
  new FailureError(
    wasDenied
      ? {
          code: 'REFUSED',
          // The CLI prints no hints, so the advice is part of the message.
          message:
            'the system keychain did not give access to the saved password: restart the app, and unlock the keychain or allow access when it asks',
        }
      : {
          code: 'REFUSED',
          message: 'waiting for the system keychain',
          hint: 'Allow access if the keychain asks for it.',
          retriable: true,
        },
  )
