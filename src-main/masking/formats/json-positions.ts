// Steps through the bytes of JSON without decoding them.
import { skipSpaceInline, colon } from '../../formats/json/json-bytes.ts'

/** Returned instead of a position if the JSON is invalid. */
export const invalidJson = -1

export function hasBytesAt(bytes: Buffer, at: number, expectedBytes: Uint8Array): boolean {
  if (at + expectedBytes.length > bytes.length) return false
  for (let index = 0; index < expectedBytes.length; index += 1) if (bytes[at + index] !== expectedBytes[index]) return false
  return true
}

/** Skips the colon after a name, and returns the start of the value. */
export function findValue(bytes: Buffer, nameEnd: number): number {
  if (nameEnd === invalidJson) return invalidJson
  const colonAt = skipSpaceInline(bytes, nameEnd)
  return bytes[colonAt] === colon ? skipSpaceInline(bytes, colonAt + 1) : invalidJson
}
