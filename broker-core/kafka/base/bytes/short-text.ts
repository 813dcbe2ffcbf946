// Decodes short strings through a cache, because every request repeats the same topic, group and client names. Reusing a string saves
// creating it, and also lets V8 reuse its hash when it is looked up in a Map.

/** Longer strings are not worth caching. */
export const SHORT_TEXT_BYTES_MAX = 64

const utf8 = new TextDecoder('utf-8', { ignoreBOM: true })

/** Indexed by a one-byte hash of the string. A new string replaces an older one with the same hash. */
const cachedTexts: string[] = Array.from({ length: 256 }, () => '')

/** Decodes up to `SHORT_TEXT_BYTES_MAX` bytes of UTF-8. Only ASCII is cached, because it can be compared with the bytes directly. */
export function decodeShortText(bytes: Uint8Array, start: number, length: number): string {
  let hash = length
  // The OR of all bytes. Its top bit is set if any byte is not ASCII.
  let allBits = 0
  for (let i = start; i < start + length; i++) {
    hash = (hash * 31 + (bytes[i] as number)) & 0xff
    allBits |= bytes[i] as number
  }
  const isAscii = allBits <= 0x7f
  if (!isAscii) return utf8.decode(bytes.subarray(start, start + length))
  const cached = cachedTexts[hash] as string
  if (equalsAsciiBytes(cached, bytes, start, length)) return cached
  const codes: number[] = []
  for (let i = start; i < start + length; i++) codes.push(bytes[i] as number)
  const text = String.fromCharCode(...codes)
  cachedTexts[hash] = text
  return text
}

function equalsAsciiBytes(text: string, bytes: Uint8Array, start: number, length: number): boolean {
  if (text.length !== length) return false
  for (let i = 0; i < length; i++) if (text.charCodeAt(i) !== bytes[start + i]) return false
  return true
}
