import { createPrivateKey, type KeyObject } from 'node:crypto'
import { KeyStoreProblem } from '../../key-stores.ts'
import { pemBlocks } from './pem-text.ts'

export const isEncrypted = (pem: string): boolean => /BEGIN ENCRYPTED PRIVATE KEY|Proc-Type:\s*4,ENCRYPTED/.test(pem)

/** Returns the private key of a PEM text, decrypted, as PKCS#8. Rejects with KeyStoreProblem if there is none or the password is wrong. */
export async function readPemKey(text: string, password: string | null): Promise<string> {
  const pem = pemBlocks(text).find(it => it.label.endsWith('PRIVATE KEY'))?.text
  if (pem === undefined)
    throw new KeyStoreProblem('the private key must be in PEM format, beginning with -----BEGIN PRIVATE KEY-----')
  if (isEncrypted(pem) && !password) throw new KeyStoreProblem('the private key is encrypted: enter its password')
  const key = readKey(pem, password ?? '') ?? (await readLegacyKey(pem, password ?? ''))
  return key.export({ type: 'pkcs8', format: 'pem' }).toString()
}

/** Reads the key with Node's crypto module. Returns undefined if that does not support the key's encryption. */
function readKey(pem: string, passphrase: string): KeyObject | undefined {
  try {
    return createPrivateKey({ key: pem, passphrase })
  } catch (error) {
    const { code = '', message } = error as NodeJS.ErrnoException
    if (/UNSUPPORTED|UNKNOWN_ALGORITHM/.test(code) && isEncrypted(pem)) return undefined
    if (isEncrypted(pem)) throw new KeyStoreProblem('wrong password for the private key')
    throw new KeyStoreProblem(`the private key cannot be read: ${message}`)
  }
}

/** Reads keys encrypted with RC2, which OpenSSL no longer supports. */
async function readLegacyKey(pem: string, password: string): Promise<KeyObject> {
  const { default: forge } = await import('node-forge')
  let decryptedKey: ReturnType<typeof forge.pki.decryptPrivateKeyInfo>
  try {
    decryptedKey = forge.pki.decryptPrivateKeyInfo(forge.pki.encryptedPrivateKeyFromPem(pem), password)
  } catch (error) {
    if (!/unsupported|OID/i.test((error as Error).message)) throw new KeyStoreProblem('wrong password for the private key')
    throw new KeyStoreProblem(
      'the private key uses an unsupported encryption',
      'Decrypt it with: openssl pkey -in KEY -out PLAIN-KEY',
    )
  }
  // With a wrong password, node-forge may return null instead of throwing.
  if (!decryptedKey) throw new KeyStoreProblem('wrong password for the private key')
  return createPrivateKey({ key: Buffer.from(forge.asn1.toDer(decryptedKey).getBytes(), 'binary'), format: 'der', type: 'pkcs8' })
}
