// Reads certificates and private keys from PEM, DER, PKCS7, PKCS12 and JKS files. The format is detected from the content.
import { createHash, createPrivateKey, X509Certificate } from 'node:crypto'
import { createSecureContext } from 'node:tls'
import type Forge from 'node-forge'
import { KeyStoreProblem, type KeyStores, type StoreContents } from '../../key-stores.ts'
import { tryHandshake } from '../security/trial-handshake.ts'
import { pemBlocks } from './pem-text.ts'
import { openedKey as decryptKey } from './private-key.ts'
import { subjectText } from './subject.ts'

interface CertificatesAndKeys {
  readonly certificates: readonly X509Certificate[]
  /** Decrypted private keys, as PEM. */
  readonly keys: readonly string[]
}

/** KeyStores for Node. Certificates and keys are read by its crypto library, old formats by packages that are loaded when needed. */
export const nodeKeyStores: KeyStores = {
  read: (bytes, password, keyPassword = null) => readKeyStore(bytes, password, keyPassword),
  checkKey(cert, key) {
    try {
      createSecureContext({ cert, key })
    } catch (error) {
      throw new KeyStoreProblem(`its certificate or key cannot be used: ${(error as Error).message}`)
    }
  },
  namesOf(certificatePem) {
    const certificate = new X509Certificate(certificatePem)
    return { subject: subjectText(certificate), alternativeNames: certificate.subjectAltName?.split(', ') ?? [] }
  },
  tryHandshake,
}

async function readKeyStore(bytes: Uint8Array, password: string | null, keyPassword: string | null): Promise<StoreContents> {
  const found = await readContents(Buffer.from(bytes), password, keyPassword)
  if (found.certificates.length === 0 && found.keys.length === 0)
    throw new KeyStoreProblem('it contains neither a certificate nor a key')
  return toStoreContents(found)
}

const jksMagic = 0xfeedfeed
const jceksMagic = 0xcececece
/** DER, PKCS7 and PKCS12 all start with an ASN.1 sequence. */
const asn1SequenceByte = 0x30

async function readContents(bytes: Buffer, password: string | null, keyPassword: string | null): Promise<CertificatesAndKeys> {
  const magic = bytes.length < 4 ? 0 : bytes.readUInt32BE(0)
  if (magic === jksMagic) return await fromJks(bytes, password, keyPassword)
  if (magic === jceksMagic) throw new KeyStoreProblem('JCEKS key stores are not supported', conversionHint)
  if (bytes[0] === asn1SequenceByte) return fromDer(bytes) ?? (await fromOtherAsn1(bytes, password, keyPassword))
  const text = decodeText(bytes)
  if (text.includes('-----BEGIN')) return await fromPem(text, keyPassword ?? password)
  // A whole store may be encoded in Base64, as in a Kubernetes secret.
  const base64 = text.replace(/\s+/g, '')
  if (base64.length > 40 && /^[A-Za-z0-9+/]+={0,2}$/.test(base64))
    return await readContents(Buffer.from(base64, 'base64'), password, keyPassword)
  throw new KeyStoreProblem('this is not a supported key store, certificate or key: use PKCS12, JKS or PEM')
}

const sha1Bytes = 20
const conversionHint = 'Convert it with: keytool -importkeystore -srckeystore OLD -destkeystore NEW.p12 -deststoretype PKCS12'

/** PEM files are usually UTF-8, but PowerShell writes them in UTF-16. */
function decodeText(bytes: Buffer): string {
  return new TextDecoder(detectEncoding(bytes)).decode(bytes)
}

function detectEncoding([first, second]: Buffer): string {
  if (first === 0xff && second === 0xfe) return 'utf-16le'
  if (first === 0xfe && second === 0xff) return 'utf-16be'
  // Without a byte order mark, UTF-16 is recognized by the zero byte of its first ASCII character.
  if (first !== 0 && second === 0) return 'utf-16le'
  if (first === 0 && second !== 0) return 'utf-16be'
  return 'utf-8'
}

async function fromPem(text: string, password: string | null): Promise<CertificatesAndKeys> {
  const blocks = pemBlocks(text)
  const certificates = blocks.filter(it => it.label.endsWith('CERTIFICATE')).map(it => parseCertificate(it.text))
  const keys = blocks.filter(it => it.label.endsWith('PRIVATE KEY')).map(it => decryptKey(it.text, password))
  for (const block of blocks.filter(it => it.label === 'PKCS7')) {
    const base64 = block.text.replace(/-----.*-----/g, '')
    certificates.push(...pkcs7Certificates(await parseAsn1Sequence(Buffer.from(base64, 'base64'))))
  }
  return { certificates, keys: await Promise.all(keys) }
}

function parseCertificate(source: string | Buffer): X509Certificate {
  try {
    return new X509Certificate(source)
  } catch {
    throw new KeyStoreProblem('it contains a certificate that is damaged or incomplete')
  }
}

/** Returns undefined unless the bytes are a single certificate. */
function fromDer(bytes: Buffer): CertificatesAndKeys | undefined {
  try {
    return { certificates: [new X509Certificate(bytes)], keys: [] }
  } catch {
    return undefined
  }
}

/** An element of ASN.1, as far as it is needed to tell the kinds of files apart. */
interface Asn1Element {
  readonly tag: number
  readonly der: () => Buffer
  readonly children: () => readonly Asn1Element[]
}

/** ASN.1 tags. `contextSpecific0` is written `[0]` in the specifications. */
const tags = { integer: 0x02, octets: 0x04, objectId: 0x06, sequence: 0x10, contextSpecific0: 0x80 } as const

/** The elements of the outermost sequence; none if the bytes are damaged. */
async function parseAsn1Sequence(bytes: Buffer): Promise<readonly Asn1Element[]> {
  const { asn1 } = (await import('node-forge')).default
  const listChildren = ({ value }: ReturnType<typeof asn1.fromDer>): Asn1Element[] =>
    (typeof value === 'string' ? [] : value).map(node => ({
      tag: node.tagClass | node.type,
      der: () => Buffer.from(asn1.toDer(node).getBytes(), 'binary'),
      children: () => listChildren(node),
    }))
  try {
    return listChildren(asn1.fromDer(bytes.toString('binary')))
  } catch {
    return []
  }
}

/** Each format of private key can be recognized by the tags of its first elements. */
const keyFormats = [
  { pemLabel: 'PRIVATE KEY', leadingTags: [tags.integer, tags.sequence, tags.octets] },
  { pemLabel: 'ENCRYPTED PRIVATE KEY', leadingTags: [tags.sequence, tags.octets] },
  { pemLabel: 'RSA PRIVATE KEY', leadingTags: [tags.integer, tags.integer, tags.integer] },
  { pemLabel: 'EC PRIVATE KEY', leadingTags: [tags.integer, tags.octets] },
]

/** A binary file that is not a single certificate: PKCS7, a private key, or PKCS12. */
async function fromOtherAsn1(bytes: Buffer, password: string | null, keyPassword: string | null): Promise<CertificatesAndKeys> {
  const children = await parseAsn1Sequence(bytes)
  const isPkcs7 = children[0]?.tag === tags.objectId
  if (isPkcs7) return { certificates: pkcs7Certificates(children), keys: [] }
  const label = keyFormats.find(({ leadingTags }) => leadingTags.every((tag, index) => children[index]?.tag === tag))?.pemLabel
  if (label === undefined) return await fromPkcs12(bytes, password)
  // The key is wrapped as PEM, so that the same code can decrypt it.
  return await fromPem(`-----BEGIN ${label}-----\n${bytes.toString('base64')}\n-----END ${label}-----`, keyPassword ?? password)
}

/** PKCS7 is a content type and the content, which wraps the signed data. Its field `[0]` has the certificates (RFC 2315, section 9.1). */
function pkcs7Certificates([_contentType, content]: readonly Asn1Element[]): X509Certificate[] {
  const signedData = content?.children()[0]?.children() ?? []
  const certificates = signedData.find(({ tag }) => tag === tags.contextSpecific0)?.children() ?? []
  return certificates.map(it => parseCertificate(it.der()))
}

async function fromJks(bytes: Buffer, password: string | null, keyPassword: string | null): Promise<CertificatesAndKeys> {
  const { default: jks } = await import('jks-js')
  let entries: ReturnType<typeof jks.toPem>
  try {
    entries = jks.toPem(password ? bytes : withEmptyPasswordChecksum(bytes), password ?? '', keyPassword ?? password ?? '')
  } catch (error) {
    if (!password) throw new KeyStoreProblem('the key store is protected: enter its password')
    const isWrongPassword = /password|verification|cipher|decrypt|recover/i.test((error as Error).message)
    throw new KeyStoreProblem(isWrongPassword ? 'wrong password for the key store or its key' : 'the key store is damaged')
  }
  const certificateBlocks = Object.values(entries).flatMap(({ ca, cert }) => pemBlocks(`${ca ?? ''}\n${cert ?? ''}`))
  // `toPem` has already decrypted the keys, so they need no password.
  const keys = Object.values(entries).flatMap(({ key }) => (key === undefined ? [] : [decryptKey(key, null)]))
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
async function fromPkcs12(bytes: Buffer, password: string | null): Promise<CertificatesAndKeys> {
  const { default: forge } = await import('node-forge')
  const { asn1, pki, pkcs12 } = forge
  type Node = ReturnType<typeof asn1.fromDer>
  const encodeDer = (node: Node): Buffer => Buffer.from(asn1.toDer(node).getBytes(), 'binary')
  let store: ReturnType<typeof pkcs12.pkcs12FromAsn1>
  try {
    store = openPkcs12(pkcs12, asn1.fromDer(bytes.toString('binary')), password ?? '')
  } catch (error) {
    const { message } = error as Error
    if (!/password|MAC could not/i.test(message))
      throw new KeyStoreProblem(`this PKCS12 key store cannot be read: ${message}`, conversionHint)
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
 * Works around a node-forge problem with non-ASCII passwords. The store's MAC needs the password as UTF-16 and AES needs it as UTF-8,
 * but node-forge uses one string for both. So if the MAC is correct and decryption fails, this retries with UTF-8 and without the MAC.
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

/** Finds the first key that has a certificate, and builds that certificate's chain. All other certificates count as trusted. */
function toStoreContents({ certificates, keys }: CertificatesAndKeys): StoreContents {
  for (const keyPem of keys) {
    const leafCertificate = certificates.find(it => it.checkPrivateKey(createPrivateKey(keyPem)))
    if (leafCertificate === undefined) continue
    const chain = buildChain(leafCertificate, certificates)
    return { keyPem, chain: chain.map(String), trusted: certificates.filter(it => !chain.includes(it)).map(String) }
  }
  return { keyPem: keys[0] ?? null, chain: [], trusted: certificates.map(String) }
}

/** Returns the certificate and its issuers, as far as they are among `certificates`. */
function buildChain(leaf: X509Certificate, certificates: readonly X509Certificate[]): X509Certificate[] {
  const findIssuer = (subject: X509Certificate) => certificates.find(it => it !== subject && subject.checkIssued(it))
  const chain = [leaf]
  let issuer = findIssuer(leaf)
  while (issuer !== undefined && !chain.includes(issuer)) {
    chain.push(issuer)
    issuer = findIssuer(issuer)
  }
  return chain
}
