import { badInput, toFailure } from '../../base/failures.ts'
import { readKeyStore, type StoreContents } from '../key-store.ts'
import type { ConnectionDraft, NamedFile } from './connection-draft.ts'

/** Reads a file on this computer. Rejects if that fails. */
export type ReadFile = (path: string) => Promise<Uint8Array>

/**
 * Reads the files that the settings refer to, as the original client would. A file that cannot be read is added to the problems.
 * Returns the passwords of those files, which the user needs when choosing them by hand.
 */
export async function readNamedFiles(draft: ConnectionDraft, readFile: ReadFile): Promise<readonly string[]> {
  const { security, secrets, problems } = draft
  const passwords: string[] = []
  const open = async (file: NamedFile, use: (contents: StoreContents) => void): Promise<void> => {
    const { path, password = null, keyPassword = null } = file
    if (path === undefined) return
    try {
      use(await readKeyStore(await readFile(path), password, keyPassword))
    } catch (error) {
      passwords.push(...[password, keyPassword].filter(it => it !== null))
      problems.push(
        `The file ${path} cannot be read: ${toFailure(error).message}. Choose it with “Read a key store or PEM file”.`,
      )
    }
  }
  const applyTrusted = ({ trusted, chain }: StoreContents): void => {
    security.caPem = [...trusted, ...chain].join('')
  }
  await open(draft.trustStore, applyTrusted)
  await open(draft.caFile, applyTrusted)
  await open(draft.tokenTrustStore, ({ trusted, chain }) => {
    draft.oauth.caPem = [...trusted, ...chain].join('')
  })
  await open(draft.keyStore, ({ chain, keyPem }) => {
    if (keyPem === null || chain.length === 0) throw badInput('it does not contain a private key with its certificate')
    security.certificatePem = chain.join('')
    secrets.keyPem = keyPem
  })
  await open(draft.certificateFile, ({ trusted, chain }) => {
    security.certificatePem = [...chain, ...trusted].join('')
  })
  await open({ ...draft.keyFile, keyPassword: draft.keyStore.keyPassword ?? '' }, ({ keyPem }) => {
    if (keyPem === null) throw badInput('it does not contain a private key')
    secrets.keyPem = keyPem
  })
  return [...new Set(passwords.filter(it => it !== ''))]
}
