// Handlers that fill in the connection form from what the user already has: a pasted client configuration, such as client.properties, or
// a Java key store. Nothing is saved.
import { X509Certificate } from 'node:crypto'
import { badInput } from '../../base/failures.ts'
import type { Handlers } from '../../base/calls/handlers.ts'
import type { KeyStoreContents } from '../../contract/views/pasted.ts'
import { readKeyStore, type StoreContents } from '../../connections/key-store.ts'
import { readLocalFile } from '../../connections/pasted/local-file.ts'

export const connectionImportHandlers: Pick<Handlers, 'connections.readSettings' | 'connections.readKeyStore'> = {
  // If the text describes several clusters, `cluster` selects one.
  async 'connections.readSettings'({ text, cluster }) {
    const { readConnection } = await import('../../connections/pasted/read-connection.ts')
    return await readConnection(text, readLocalFile, cluster)
  },
  async 'connections.readKeyStore'({ content, passwords }) {
    const bytes = Buffer.from(content, 'base64')
    return toKeyStoreView(await openWithAnyPassword(bytes, passwords))
  },
}

/** Tries each password. If none works, throws the error of the first one, which is the one that the user typed. */
async function openWithAnyPassword(bytes: Buffer, passwords: readonly string[]): Promise<StoreContents> {
  const noPassword = null
  const candidates = passwords.length === 0 ? [noPassword] : passwords
  let firstError: unknown
  for (const password of candidates) {
    try {
      return await readKeyStore(bytes, password)
    } catch (error) {
      firstError ??= error
    }
  }
  throw firstError ?? badInput('the file contains no certificate and no key')
}

/** `trusted` has the CA certificates, and `chain` has the certificates of the private key, its own first. All are in PEM format. */
function toKeyStoreView({ trusted, chain, keyPem }: StoreContents): KeyStoreContents {
  const subject = chain[0] === undefined ? '' : ` of ${readCommonName(chain[0])}`
  const parts = [
    ...(keyPem === null ? [] : [`the private key${subject}`]),
    ...(trusted.length === 0 ? [] : [`${trusted.length} ${trusted.length === 1 ? 'certificate' : 'certificates'} to trust`]),
  ]
  return {
    trustedPem: trusted.length === 0 ? null : trusted.join(''),
    certificatePem: chain.length === 0 ? null : chain.join(''),
    keyPem,
    summary: parts.join(', '),
  }
}

const readCommonName = (pem: string): string =>
  /^CN=(.+)$/m.exec(new X509Certificate(pem).subject)?.[1] ?? 'a certificate without a name'
