import { WireFormatError } from './wire-format-error.ts'

// Converts between the 16 bytes of a UUID and the text that Kafka's tools print: 22 characters of unpadded URL-safe base64 (WIRE-05).
// Five groups of 3 bytes become 4 characters each, and the last byte becomes 2 characters.

export const zeroUuid = 'AAAAAAAAAAAAAAAAAAAAAA'

const alphabet = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_'
/** The 6-bit value of each ASCII character, or -1 if it is not in the alphabet. */
const digitByCharCode = new Int8Array(128).fill(-1)
for (let i = 0; i < 64; i++) digitByCharCode[alphabet.charCodeAt(i)] = i

/**
 * The same topic ids occur in every fetch, so their texts are cached. The cache has 256 slots, and an id's last byte selects its slot.
 * Initially, every slot holds the zero UUID.
 */
const cachedBytes = new Uint8Array(256 * 16)
const cachedTexts: string[] = Array.from({ length: 256 }, () => zeroUuid)

/** The text of the 16 bytes at `position`. */
export function uuidText(bytes: Uint8Array, position: number): string {
  const slot = bytes[position + 15] as number
  // One loop both compares the id with the cached one, and stores it in its place.
  let differences = 0
  for (let i = 0; i < 16; i++) {
    differences |= (cachedBytes[slot * 16 + i] as number) ^ (bytes[position + i] as number)
    cachedBytes[slot * 16 + i] = bytes[position + i] as number
  }
  if (differences !== 0) cachedTexts[slot] = encodeBase64(bytes, position)
  return cachedTexts[slot] as string
}

function encodeBase64(bytes: Uint8Array, position: number): string {
  const codes: number[] = []
  for (let i = position; i < position + 15; i += 3) {
    const group = ((bytes[i] as number) << 16) | ((bytes[i + 1] as number) << 8) | (bytes[i + 2] as number)
    codes.push(toCharCode(group >> 18), toCharCode(group >> 12), toCharCode(group >> 6), toCharCode(group))
  }
  const last = bytes[position + 15] as number
  return String.fromCharCode(...codes, toCharCode(last >> 2), toCharCode(last << 4))
}

/** Returns the character code for the lowest 6 bits. */
const toCharCode = (bits: number): number => alphabet.charCodeAt(bits & 63)

/** Writes the 16 bytes of `text` at `position`. Throws WireFormatError when the text is not a uuid. */
export function putUuid(bytes: Uint8Array, position: number, text: string): void {
  if (text.length !== 22) throw new WireFormatError(`not a uuid: ${text}`)
  for (let i = 0; i < 5; i++) {
    const group =
      (readDigit(text, i * 4) << 18) |
      (readDigit(text, i * 4 + 1) << 12) |
      (readDigit(text, i * 4 + 2) << 6) |
      readDigit(text, i * 4 + 3)
    bytes[position + i * 3] = group >> 16
    bytes[position + i * 3 + 1] = group >> 8
    bytes[position + i * 3 + 2] = group
  }
  // The last character holds only 2 bits of the UUID. Its other 4 bits must be zero.
  const lastDigit = readDigit(text, 21)
  if ((lastDigit & 15) !== 0) throw new WireFormatError(`not a uuid: ${text}`)
  bytes[position + 15] = (readDigit(text, 20) << 2) | (lastDigit >> 4)
}

function readDigit(text: string, index: number): number {
  const value = digitByCharCode[text.charCodeAt(index)] ?? -1
  if (value < 0) throw new WireFormatError(`not a uuid: ${text}`)
  return value
}

/** Turns 16 random bytes into a version 4 uuid that is not zero and does not begin with `-`, like Kafka's random ids. */
export function uuidFromRandom(random: Uint8Array): string {
  const bytes = random.slice(0, 16)
  if (bytes.length !== 16) throw new WireFormatError(`a uuid needs 16 bytes, not ${bytes.length}`)
  // Sets the version (4) and the variant bits of RFC 4122.
  bytes[6] = ((bytes[6] as number) & 0x0f) | 0x40
  bytes[8] = ((bytes[8] as number) & 0x3f) | 0x80
  // If the first six bits are 62, the text would start with `-`, and look like an option on a command line.
  if ((bytes[0] as number) >> 2 === 62) bytes[0] = (bytes[0] as number) & 0x7f
  return uuidText(bytes, 0)
}
