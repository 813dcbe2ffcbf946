/** Bytes that somebody wrote as `0x…`, as in the other formats. */
const hex = /^0x(?:[0-9a-f]{2})*$/i

/** Bytes as Protobuf's JSON mapping has them. The few whose Base64 looks like hex are written in hex, so that it is always clear what is meant. */
export function base64Text(bytes: Uint8Array): string {
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
  const text = buffer.toString('base64')
  return text.startsWith('0x') && hex.test(text) ? `"0x${buffer.toString('hex')}"` : `"${text}"`
}

/** Reads hex, and Base64 of either alphabet, with or without padding. Undefined for other text. */
export function protobufBytes(text: string): Buffer | undefined {
  if (hex.test(text)) return Buffer.from(text.slice(2), 'hex')
  const digits = text.replace(/=+$/, '')
  return /^[A-Za-z0-9+/_-]*$/.test(digits) && digits.length % 4 !== 1 ? Buffer.from(digits, 'base64') : undefined
}
