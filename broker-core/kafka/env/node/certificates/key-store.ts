// Reads certificates and private keys from PEM, DER, PKCS7, PKCS12 and JKS files. The format is detected from the content.
import { createHash, createPrivateKey, X509Certificate } from 'node:crypto'
import { createSecureContext } from 'node:tls'
import type Forge from 'node-forge'
import { KeyStoreProblem, type KeyStores, type StoreContents } from '../../key-stores.ts'
import { tryHandshake } from '../security/trial-handshake.ts'
import { pemBlocks } from './pem-text.ts'
import { openedKey } from './private-key.ts'
import { subjectText } from './subject.ts'

interface Found {
  readonly certificates: readonly X509Certificate[]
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

async function readContents(bytes: Buffer, password: string | null, keyPassword: string | null): Promise<Found> {
  const magic = bytes.length < 4 ? 0 : bytes.readUInt32BE(0)
  if (magic === jksMagic) return await fromJks(bytes, password, keyPassword)
  if (magic === jceksMagic) throw new KeyStoreProblem('JCEKS key stores are not supported', conversionHint)
  if (bytes[0] === asn1SequenceByte) return fromDer(bytes) ?? (await fromContainer(bytes, password, keyPassword))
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

/** Decodes PEM text, which PowerShell writes in UTF-16, with or without a byte order mark. Binary data has no PEM blocks. */
function decodeText(bytes: Buffer): string {
  const isLittleEndian = (bytes[0] === 0xff && bytes[1] === 0xfe) || (bytes[1] === 0 && bytes[0] !== 0)
  const isBigEndian = (bytes[0] === 0xfe && bytes[1] === 0xff) || (bytes[0] === 0 && bytes[1] !== 0)
  if (isLittleEndian) return new TextDecoder('utf-16le').decode(bytes)
  return new TextDecoder(isBigEndian ? 'utf-16be' : 'utf-8').decode(bytes)
}

async function fromPem(text: string, password: string | null): Promise<Found> {
  const blocks = pemBlocks(text)
  const certificates = blocks.filter(it => it.label.endsWith('CERTIFICATE')).map(it => parseCertificate(it.text))
  const keys = blocks.filter(it => it.label.endsWith('PRIVATE KEY')).map(it => openedKey(it.text, password))
  for (const { text: block } of blocks.filter(it => it.label === 'PKCS7'))
    certificates.push(...pkcs7Certificates(await asn1Parts(Buffer.from(block.replace(/-----.*-----/g, ''), 'base64'))))
  return { certificates, keys: await Promise.all(keys) }
}

function parseCertificate(source: string | Buffer): X509Certificate {
  try {
    return new X509Certificate(source)
  } catch {
    throw new KeyStoreProblem('it contains a certificate that is damaged or incomplete')
  }
}

function fromDer(bytes: Buffer): Found | undefined {
  try {
    return { certificates: [new X509Certificate(bytes)], keys: [] }
  } catch {
    return undefined
  }
}

/** An element of ASN.1, as far as it is needed to tell the kinds of files apart. */
interface Asn1Part {
  readonly tag: number
  readonly der: () => Buffer
  readonly parts: () => readonly Asn1Part[]
}

const tags = { integer: 0x02, octets: 0x04, objectId: 0x06, sequence: 0x10, firstOptional: 0x80 } as const

/** The elements of the outermost sequence; none if the bytes are damaged. */
async function asn1Parts(bytes: Buffer): Promise<readonly Asn1Part[]> {
  const { asn1 } = (await import('node-forge')).default
  const partsOf = ({ value }: ReturnType<typeof asn1.fromDer>): Asn1Part[] =>
    (typeof value === 'string' ? [] : value).map(node => ({
      tag: node.tagClass | node.type,
      der: () => Buffer.from(asn1.toDer(node).getBytes(), 'binary'),
      parts: () => partsOf(node),
    }))
  try {
    return partsOf(asn1.fromDer(bytes.toString('binary')))
  } catch {
    return []
  }
}

/** The PEM labels of private keys, by the tags with which they begin. */
const keyLabels = [
  ['PRIVATE KEY', [tags.integer, tags.sequence, tags.octets]],
  ['ENCRYPTED PRIVATE KEY', [tags.sequence, tags.octets]],
  ['RSA PRIVATE KEY', [tags.integer, tags.integer, tags.integer]],
  ['EC PRIVATE KEY', [tags.integer, tags.octets]],
] as const

/** A binary file that is not a single certificate: PKCS7, a private key, or PKCS12. */
async function fromContainer(bytes: Buffer, password: string | null, keyPassword: string | null): Promise<Found> {
  const parts = await asn1Parts(bytes)
  if (parts[0]?.tag === tags.objectId) return { certificates: pkcs7Certificates(parts), keys: [] }
  const label = keyLabels.find(([, leadingTags]) => leadingTags.every((tag, at) => parts[at]?.tag === tag))?.[0]
  if (label === undefined) return await fromPkcs12(bytes, password)
  return await fromPem(`-----BEGIN ${label}-----\n${bytes.toString('base64')}\n-----END ${label}-----`, keyPassword ?? password)
}

/** The certificates are the first optional field of the signed data (RFC 2315, section 9.1). */
function pkcs7Certificates([, content]: readonly Asn1Part[]): X509Certificate[] {
  const signedData = content?.parts()[0]?.parts() ?? []
  const certificates = signedData.find(({ tag }) => tag === tags.firstOptional)?.parts() ?? []
  return certificates.map(it => parseCertificate(it.der()))
}

async function fromJks(bytes: Buffer, password: string | null, keyPassword: string | null): Promise<Found> {
  const { default: jks } = await import('jks-js')
  let entries: ReturnType<typeof jks.toPem>
  try {
    entries = jks.toPem(password ? bytes : withEmptyPasswordChecksum(bytes), password ?? '', keyPassword ?? password ?? '')
  } catch (error) {
    if (!password) throw new KeyStoreProblem('the key store is protected: enter its password')
    const isWrongPassword = /password|verification|cipher|decrypt|recover/i.test((error as Error).message)
    throw new KeyStoreProblem(isWrongPassword ? 'wrong password for the key store or its key' : 'the key store is damaged')
  }
  const texts = Object.values(entries).flatMap(({ ca, cert }) => pemBlocks(`${ca ?? ''}\n${cert ?? ''}`))
  const keys = Object.values(entries).flatMap(({ key }) => (key === undefined ? [] : [openedKey(key, null)]))
  return { certificates: texts.map(it => parseCertificate(it.text)), keys: await Promise.all(keys) }
}

/**
 * Replaces the checksum at the end of a JKS file by the one for an empty password; "Mighty Aphrodite" is the format's fixed salt. The
 * password only protects certificates against changes, and Java too reads trust stores without it.
 */
function withEmptyPasswordChecksum(bytes: Buffer): Buffer {
  const content = bytes.subarray(0, -sha1Bytes)
  return Buffer.concat([content, createHash('sha1').update('Mighty Aphrodite').update(content).digest()])
}

/** Supports AES, and also RC2 and 3DES, which OpenSSL no longer reads. */
async function fromPkcs12(bytes: Buffer, password: string | null): Promise<Found> {
  const { default: forge } = await import('node-forge')
  const { asn1, pki, pkcs12 } = forge
  type Node = ReturnType<typeof asn1.fromDer>
  const derOf = (node: Node): Buffer => Buffer.from(asn1.toDer(node).getBytes(), 'binary')
  let store: ReturnType<typeof pkcs12.pkcs12FromAsn1>
  try {
    store = openPkcs12(pkcs12, asn1.fromDer(bytes.toString('binary')), password ?? '')
  } catch (error) {
    const { message } = error as Error
    if (!/password|MAC could not/i.test(message))
      throw new KeyStoreProblem(`this PKCS12 key store cannot be read: ${message}`, conversionHint)
    throw new KeyStoreProblem(password ? 'wrong password for the key store' : 'the key store is protected: enter its password')
  }
  const bags = store.safeContents.flatMap(contents => contents.safeBags)
  const certificates = bags
    .filter(bag => bag.type === pki.oids['certBag'])
    .map(bag => parseCertificate(derOf(bag.cert === undefined || bag.cert === null ? bag.asn1 : pki.certificateToAsn1(bag.cert))))
  const keys = bags
    .filter(bag => bag.type === pki.oids['pkcs8ShroudedKeyBag'] || bag.type === pki.oids['keyBag'])
    .map(bag => (bag.key ? pki.wrapRsaPrivateKey(pki.privateKeyToAsn1(bag.key)) : bag.asn1))
    .map(node => createPrivateKey({ key: derOf(node), format: 'der', type: 'pkcs8' }).export({ type: 'pkcs8', format: 'pem' }))
  return { certificates, keys: keys.map(String) }
}

/**
 * The checksum takes the password as UTF-16, but AES takes it as UTF-8, and node-forge uses one string for both. So if the checksum is
 * right and decrypting fails, the store is opened again without the checksum, which is its third element.
 */
function openPkcs12(pkcs12: typeof Forge.pkcs12, store: Forge.asn1.Asn1, password: string): Forge.pkcs12.Pkcs12Pfx {
  try {
    return pkcs12.pkcs12FromAsn1(store, false, password)
  } catch (error) {
    const asUtf8 = Buffer.from(password).toString('binary')
    if (asUtf8 === password || /MAC/.test((error as Error).message)) throw error
    return pkcs12.pkcs12FromAsn1({ ...store, value: store.value.slice(0, 2) }, false, asUtf8)
  }
}

/** Finds the first key that has a certificate, and builds that certificate's chain. All other certificates count as trusted. */
function toStoreContents({ certificates, keys }: Found): StoreContents {
  for (const keyPem of keys) {
    const leafCertificate = certificates.find(it => it.checkPrivateKey(createPrivateKey(keyPem)))
    if (leafCertificate === undefined) continue
    const chain = [leafCertificate]
    for (
      let next = findIssuer(leafCertificate, certificates);
      next !== undefined && !chain.includes(next);
      next = findIssuer(next, certificates)
    )
      chain.push(next)
    return { keyPem, chain: chain.map(String), trusted: certificates.filter(it => !chain.includes(it)).map(String) }
  }
  return { keyPem: keys[0] ?? null, chain: [], trusted: certificates.map(String) }
}

const findIssuer = (one: X509Certificate, all: readonly X509Certificate[]): X509Certificate | undefined =>
  all.find(it => it !== one && one.checkIssued(it))
