// Tells binary certificate and key files apart. PKCS7 bundles, private keys and PKCS12 key stores are all one ASN.1 sequence, but the
// elements of that sequence have different types (*tags*). Example: a bundle starts with an object id, and an RSA key with three integers.
import type { X509Certificate } from 'node:crypto'
import { parseCertificate } from './store-contents.ts'

/** An element of ASN.1, as far as it is needed to tell the kinds of files apart. */
interface Asn1Element {
  readonly tag: number
  /** Returns the element's bytes, in DER encoding. */
  readonly der: () => Buffer
  readonly children: () => readonly Asn1Element[]
}

/** ASN.1 tags. `contextSpecific0` is written `[0]` in the specifications. */
const tags = { integer: 0x02, octets: 0x04, objectId: 0x06, sequence: 0x10, contextSpecific0: 0x80 } as const

/** Returns the elements of the outermost sequence, or none if the bytes are damaged. */
export async function parseAsn1Sequence(bytes: Buffer): Promise<readonly Asn1Element[]> {
  const { asn1 } = (await import('node-forge')).default
  // In node-forge, the `value` of a primitive element is a string, and that of a constructed element is the list of its children.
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

/** If the elements are those of a private key, this returns the label that the key has in a PEM file. */
export function findKeyPemLabel(elements: readonly Asn1Element[]): string | undefined {
  const format = keyFormats.find(({ leadingTags }) => leadingTags.every((tag, index) => elements[index]?.tag === tag))
  return format?.pemLabel
}

export const isPkcs7 = (elements: readonly Asn1Element[]): boolean => elements[0]?.tag === tags.objectId

/** A PKCS7 bundle is a content type and the content. The content wraps the signed data (RFC 2315, section 9.1). */
export function readPkcs7Certificates([_contentType, content]: readonly Asn1Element[]): X509Certificate[] {
  const signedData = content?.children()[0]
  const certificatesField = signedData?.children().find(({ tag }) => tag === tags.contextSpecific0)
  const certificates = certificatesField?.children() ?? []
  return certificates.map(it => parseCertificate(it.der()))
}
