import type { X509Certificate } from 'node:crypto'

/** One DER-encoded value: a tag byte, a length, and the content. `whole` is all three. */
interface Element {
  readonly tag: number
  readonly whole: Buffer
  readonly content: Buffer
}

/** The attributes that have a keyword in RFC 2253, by OID. Java writes all others as their OID, with the DER value in hexadecimal. */
const keywords: Readonly<Record<string, string>> = {
  '2.5.4.3': 'CN',
  '2.5.4.6': 'C',
  '2.5.4.7': 'L',
  '2.5.4.8': 'ST',
  '2.5.4.9': 'STREET',
  '2.5.4.10': 'O',
  '2.5.4.11': 'OU',
  '0.9.2342.19200300.100.1.1': 'UID',
  '0.9.2342.19200300.100.1.25': 'DC',
}

// ASN.1 tags.
const utf8String = 0x0c
const bmpString = 0x1e
/** PrintableString, TeletexString, IA5String and GeneralString. */
const oneByteStrings = [0x13, 0x14, 0x16, 0x1b]
/** The tag of a certificate's optional version field. */
const versionTag = 0xa0

/**
 * The subject of a certificate as Java writes it (RFC 2253), the most specific name first. It is parsed from the DER bytes,
 * because Node's `subject` string lacks the original encoding of each value, which is needed for the hexadecimal form.
 */
export function subjectText({ raw }: Pick<X509Certificate, 'raw'>): string {
  const [certificate] = parseElements(raw)
  const [tbsCertificate] = parseChildren(certificate)
  const fields = parseChildren(tbsCertificate).filter(({ tag }) => tag !== versionTag)
  const [_serialNumber, _algorithm, _issuer, _validity, subject] = fields
  return parseChildren(subject)
    .map(relativeName => parseChildren(relativeName).map(formatAttribute).join('+'))
    .reverse()
    .join(',')
}

const parseChildren = (parent: Element | undefined): Element[] => (parent === undefined ? [] : parseElements(parent.content))

/** Splits bytes into consecutive elements. They need no validation, because OpenSSL has already parsed the certificate. */
function parseElements(bytes: Buffer): Element[] {
  const elements: Element[] = []
  for (let at = 0; at + 1 < bytes.length; ) {
    const [tag = 0, lengthByte = 0] = bytes.subarray(at, at + 2)
    // A length below 0x80 is stored in this byte. Otherwise, its low bits say in how many further bytes the length is stored.
    const isShortLength = lengthByte < 0x80
    const start = at + 2 + (isShortLength ? 0 : lengthByte - 0x80)
    const length = isShortLength ? lengthByte : bytes.subarray(at + 2, start).reduce((sum, byte) => sum * 256 + byte, 0)
    elements.push({ tag, whole: bytes.subarray(at, start + length), content: bytes.subarray(start, start + length) })
    at = start + length
  }
  return elements
}

function formatAttribute(attribute: Element): string {
  const [type, value] = parseChildren(attribute)
  if (type === undefined || value === undefined) return ''
  const oid = formatOid(type.content)
  const keyword = keywords[oid]
  const text = decodeString(value)
  return keyword === undefined || text === undefined
    ? `${keyword ?? oid}=#${value.whole.toString('hex')}`
    : `${keyword}=${escapeValue(text)}`
}

/** Returns an OID in dotted form. Each number is encoded in base 128, with the high bit set in all but its last byte. */
function formatOid(bytes: Buffer): string {
  const numbers: bigint[] = []
  let current = 0n
  for (const byte of bytes) {
    current = current * 128n + BigInt(byte & 0x7f)
    if (byte >= 0x80) continue
    numbers.push(current)
    current = 0n
  }
  // The first encoded number combines the first two of the OID, as 40 * first + second. The first is at most 2.
  const [combined = 0n, ...rest] = numbers
  const first = combined < 80n ? combined / 40n : 2n
  return [first, combined - first * 40n, ...rest].join('.')
}

function decodeString({ content, tag }: Element): string | undefined {
  if (tag === utf8String) return content.toString('utf8')
  if (tag === bmpString && content.length % 2 === 0) return Buffer.from(content).swap16().toString('utf16le')
  return oneByteStrings.includes(tag) ? content.toString('latin1') : undefined
}

/** Escapes special characters, NUL, and leading and trailing spaces and carriage returns with a backslash. */
const escapeValue = (text: string): string =>
  text
    .replace(/[,=+<>#;"\\]/g, '\\$&')
    .replaceAll('\0', '\\00')
    .replace(/^[ \r]+|[ \r]+$/g, spaces => spaces.replace(/[ \r]/g, '\\$&'))
