// Reads the two key store formats of Java's keytool, JKS and PKCS12. The packages that parse them are only loaded when they are needed.
import { createHash, createPrivateKey } from 'node:crypto'
import type Forge from 'node-forge'
import { KeyStoreProblem } from '../../key-stores.ts'
import { pemBlocks } from './pem-text.ts'
import { readPemKey } from './private-key.ts'
import { type CertificatesAndKeys, parseCertificate } from './store-contents.ts'

const sha1Bytes = 20
export const keytoolConversionHint =
  'Convert it with: keytool -importkeystore -srckeystore OLD -destkeystore NEW.p12 -deststoretype PKCS12'

/** `password` protects the whole store. Its keys are encrypted with `keyPassword`, or by default with the same password. */
export async function readJksStore(
  bytes: Buffer,
  password: string | null,
  keyPassword: string | null,
): Promise<CertificatesAndKeys> {
  const { default: jks } = await import('jks-js')
  let entries: ReturnType<typeof jks.toPem>
  try {
    const storeBytes = password ? bytes : withEmptyPasswordChecksum(bytes)
    entries = jks.toPem(storeBytes, password ?? '', keyPassword ?? password ?? '')
  } catch (error) {
    if (!password) throw new KeyStoreProblem('the key store is protected: enter its password')
    const isWrongPassword = /password|verification|cipher|decrypt|recover/i.test((error as Error).message)
    throw new KeyStoreProblem(isWrongPassword ? 'wrong password for the key store or its key' : 'the key store is damaged')
  }
  // An entry is either a trusted certificate (`ca`), or a key with its certificates (`key` and `cert`).
  const certificateBlocks = Object.values(entries).flatMap(({ ca, cert }) => pemBlocks(`${ca ?? ''}\n${cert ?? ''}`))
  // `toPem` has already decrypted the keys, so they need no password.
  const keys = Object.values(entries).flatMap(({ key }) => (key === undefined ? [] : [readPemKey(key, null)]))
  return { certificates: certificateBlocks.map(it => parseCertificate(it.text)), keys: await Promise.all(keys) }
}

/**
 * Replaces the checksum at the end of a JKS file by the one for an empty password; "Mighty Aphrodite" is the format's fixed salt.
 * That lets a trust store be read without its password, as in Java: certificates are not encrypted, only covered by this checksum.
 */
function withEmptyPasswordChecksum(bytes: Buffer): Buffer {
  const content = bytes.subarray(0, -sha1Bytes)
  return Buffer.concat([content, createHash('sha1').update('Mighty Aphrodite').update(content).digest()])
}

/** Supports AES, and also RC2 and 3DES, which OpenSSL no longer reads. */
export async function readPkcs12Store(bytes: Buffer, password: string | null): Promise<CertificatesAndKeys> {
  const { default: forge } = await import('node-forge')
  const { asn1, pki, pkcs12 } = forge
  type Node = ReturnType<typeof asn1.fromDer>
  const encodeDer = (node: Node): Buffer => Buffer.from(asn1.toDer(node).getBytes(), 'binary')
  let store: ReturnType<typeof pkcs12.pkcs12FromAsn1>
  try {
    store = openPkcs12(pkcs12, asn1.fromDer(bytes.toString('binary')), password ?? '')
  } catch (error) {
    const { message } = error as Error
    const isPasswordProblem = /password|MAC could not/i.test(message)
    if (!isPasswordProblem) throw new KeyStoreProblem(`this PKCS12 key store cannot be read: ${message}`, keytoolConversionHint)
    throw new KeyStoreProblem(password ? 'wrong password for the key store' : 'the key store is protected: enter its password')
  }
  // PKCS12 calls its entries bags. node-forge only parses RSA certificates and keys, and leaves all others as raw `asn1`.
  const bags = store.safeContents.flatMap(contents => contents.safeBags)
  const certificates = bags
    .filter(bag => bag.type === pki.oids['certBag'])
    .map(bag => parseCertificate(encodeDer(bag.cert ? pki.certificateToAsn1(bag.cert) : bag.asn1)))
  const keys = bags
    .filter(bag => bag.type === pki.oids['pkcs8ShroudedKeyBag'] || bag.type === pki.oids['keyBag'])
    .map(bag => (bag.key ? pki.wrapRsaPrivateKey(pki.privateKeyToAsn1(bag.key)) : bag.asn1))
    .map(node =>
      createPrivateKey({ key: encodeDer(node), format: 'der', type: 'pkcs8' }).export({ type: 'pkcs8', format: 'pem' }),
    )
  return { certificates, keys: keys.map(String) }
}

/**
 * Works around a node-forge problem with non-ASCII passwords. The store's integrity check (the MAC) needs the password as UTF-16, and AES
 * needs it as UTF-8, but node-forge uses one string for both. So if the MAC is correct and decryption fails, this retries with UTF-8 and
 * without the MAC.
 */
function openPkcs12(pkcs12: typeof Forge.pkcs12, store: Forge.asn1.Asn1, password: string): Forge.pkcs12.Pkcs12Pfx {
  const isStrict = false
  try {
    return pkcs12.pkcs12FromAsn1(store, isStrict, password)
  } catch (error) {
    const asUtf8 = Buffer.from(password).toString('binary')
    const isAscii = asUtf8 === password
    const isMacWrong = /MAC/.test((error as Error).message)
    if (isAscii || isMacWrong) throw error
    // A store consists of a version, the content and the MAC.
    const storeWithoutMac = { ...store, value: store.value.slice(0, 2) }
    return pkcs12.pkcs12FromAsn1(storeWithoutMac, isStrict, asUtf8)
  }
}
