// Encodes a CA certificate as a trust store in Java's two formats, JKS and PKCS12, so that no `keytool` has to be installed.
import { createHash, createHmac, randomBytes, X509Certificate } from 'node:crypto'

/** The name of the certificate in the store. */
const alias = 'brokerbench'

const jksMagic = 0xfeedfeed
const jksVersion = 2
const jksTrustedCertificateTag = 2
/** The JKS format mixes this fixed phrase into its checksum. */
const jksChecksumPhrase = 'Mighty Aphrodite'

/** A trust store in Java's older format, JKS: a header, one certificate entry, and a checksum that depends on the password. */
export function jksTrustStore(certificatePem: string, password: string, nowMs: number): Buffer {
  const sizedText = (value: string) => Buffer.concat([uint16(value.length), Buffer.from(value, 'latin1')])
  const der = new X509Certificate(certificatePem).raw
  const createdAt = Buffer.alloc(8)
  createdAt.writeBigInt64BE(BigInt(nowMs))
  const entryCount = 1
  const header = [uint32(jksMagic), uint32(jksVersion), uint32(entryCount)]
  const entry = [uint32(jksTrustedCertificateTag), sizedText(alias), createdAt, sizedText('X.509'), uint32(der.length), der]
  const content = Buffer.concat([...header, ...entry])
  const checksum = createHash('sha1').update(utf16(password)).update(jksChecksumPhrase).update(content).digest()
  return Buffer.concat([content, checksum])
}

function uint16(value: number): Buffer {
  const bytes = Buffer.alloc(2)
  bytes.writeUInt16BE(value)
  return bytes
}

function uint32(value: number): Buffer {
  const bytes = Buffer.alloc(4)
  bytes.writeUInt32BE(value)
  return bytes
}

/** UTF-16, high byte first. */
const utf16 = (text: string): Buffer => Buffer.from(text, 'utf16le').swap16()

const oids = {
  data: '1.2.840.113549.1.7.1',
  certBag: '1.2.840.113549.1.12.10.1.3',
  x509: '1.2.840.113549.1.9.22.1',
  friendlyName: '1.2.840.113549.1.9.20',
  /** Without this attribute, Java ignores a certificate that has no key. */
  javaTrust: '2.16.840.1.113894.746875.1.1',
  anyUsage: '2.5.29.37.0',
  sha256: '2.16.840.1.101.3.4.2.1',
}
/** OpenSSL's default. The store holds no secret, and more iterations would only slow down securing a cluster. */
const macIterations = 2048
const macKeyBytes = 32
/** RFC 7292 derives keys for several purposes. This id selects the key for the MAC. */
const macKeyId = 3
const pfxVersion = 3

/** A PKCS12 trust store (RFC 7292), which Java and OpenSSL prefer. Certificates are public, so it has a MAC but no encryption. */
export async function pkcs12TrustStore(certificatePem: string, password: string): Promise<Buffer> {
  const { default: forge } = await import('node-forge')
  const { asn1 } = forge
  type Node = ReturnType<typeof asn1.create>
  // Builders for ASN.1 nodes. The third argument of `create` says whether a node contains other nodes.
  const sequence = (...items: Node[]) => asn1.create(asn1.Class.UNIVERSAL, asn1.Type.SEQUENCE, true, items)
  const set = (...items: Node[]) => asn1.create(asn1.Class.UNIVERSAL, asn1.Type.SET, true, items)
  const explicit = (item: Node) => asn1.create(asn1.Class.CONTEXT_SPECIFIC, asn1.Type.NONE, true, [item])
  const primitive = (type: Parameters<typeof asn1.create>[1], bytes: string) =>
    asn1.create(asn1.Class.UNIVERSAL, type, false, bytes)
  const oid = (name: string) => primitive(asn1.Type.OID, asn1.oidToDer(name).getBytes())
  const octets = (bytes: Buffer) => primitive(asn1.Type.OCTETSTRING, bytes.toString('latin1'))
  const integer = (value: number) => primitive(asn1.Type.INTEGER, asn1.integerToDer(value).getBytes())
  const der = (node: Node) => Buffer.from(asn1.toDer(node).getBytes(), 'latin1')
  const contentInfo = (bytes: Buffer) => sequence(oid(oids.data), explicit(octets(bytes)))

  const certificate = new X509Certificate(certificatePem).raw
  // The certificate with its attributes: its alias, and the mark that makes Java trust it.
  const certificateBag = sequence(
    oid(oids.certBag),
    explicit(sequence(oid(oids.x509), explicit(octets(certificate)))),
    set(
      sequence(oid(oids.friendlyName), set(primitive(asn1.Type.BMPSTRING, utf16(alias).toString('latin1')))),
      sequence(oid(oids.javaTrust), set(oid(oids.anyUsage))),
    ),
  )
  // The content of the store: a list of containers, here a single unencrypted one with a single bag.
  const authenticatedSafe = der(sequence(contentInfo(der(sequence(certificateBag)))))

  // The MAC protects that content with a key that is derived from the password.
  const salt = randomBytes(20)
  const saltBytes = forge.util.createBuffer(salt.toString('latin1'))
  const macKey = forge.pkcs12.generateKey(password, saltBytes, macKeyId, macIterations, macKeyBytes, forge.md.sha256.create())
  const mac = createHmac('sha256', Buffer.from(macKey.getBytes(), 'latin1')).update(authenticatedSafe).digest()
  const algorithm = sequence(oid(oids.sha256), primitive(asn1.Type.NULL, ''))
  const macData = sequence(sequence(algorithm, octets(mac)), octets(salt), integer(macIterations))
  return der(sequence(integer(pfxVersion), contentInfo(authenticatedSafe), macData))
}
