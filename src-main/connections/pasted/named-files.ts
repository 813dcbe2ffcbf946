import { badInput, toFailure } from '../../base/failures.ts'
import { readKeyStore, type StoreContents } from '../key-store.ts'
import type { ConnectionDraft, NamedFile } from './connection-draft.ts'

/** Reads a file on this computer. Rejects if that fails. */
export type ReadFile = (path: string) => Promise<Uint8Array>

/**
 * Reads the key stores and PEM files that the settings refer to, and stores their certificates and keys in the draft. For a file
 * that cannot be read, adds a problem to the draft. Returns the passwords of the unreadable files, which the user needs when
 * choosing them by hand.
 */
export async function readNamedFiles(draft: ConnectionDraft, readFile: ReadFile): Promise<readonly string[]> {
  const { security, secrets, problems } = draft
  const unreadFilePasswords: string[] = []
  const readStore = async (file: NamedFile, applyContents: (contents: StoreContents) => void): Promise<void> => {
    const { path, password = null, keyPassword = null } = file
    if (path === undefined) return
    try {
      applyContents(await readKeyStore(await readFile(path), password, keyPassword))
    } catch (error) {
      unreadFilePasswords.push(...[password, keyPassword].filter(it => it !== null))
      problems.push(
        `The file ${path} cannot be read: ${toFailure(error).message}. Choose it with “Read a key store or PEM file”.`,
      )
    }
  }
  const applyTrusted = ({ trusted, chain }: StoreContents): void => {
    security.caPem = [...trusted, ...chain].join('')
  }
  await readStore(draft.trustStore, applyTrusted)
  await readStore(draft.caFile, applyTrusted)
  await readStore(draft.tokenTrustStore, ({ trusted, chain }) => {
    draft.oauth.caPem = [...trusted, ...chain].join('')
  })
  await readStore(draft.keyStore, ({ chain, keyPem }) => {
    if (keyPem === null || chain.length === 0) throw badInput('it does not contain a private key with its certificate')
    security.certificatePem = chain.join('')
    secrets.keyPem = keyPem
  })
  await readStore(draft.certificateFile, ({ trusted, chain }) => {
    security.certificatePem = [...chain, ...trusted].join('')
  })
  await readStore({ ...draft.keyFile, keyPassword: draft.keyStore.keyPassword ?? '' }, ({ keyPem }) => {
    if (keyPem === null) throw badInput('it does not contain a private key')
    secrets.keyPem = keyPem
  })
  return [...new Set(unreadFilePasswords.filter(it => it !== ''))]
}
