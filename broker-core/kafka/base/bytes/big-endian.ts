/**
 * Fixed-width big-endian numbers at a position in a byte array. Nothing is allocated per call, as a DataView would be, because
 * the hot path uses this for every batch header. Positions are not checked; callers check lengths once per batch. Int64 values
 * beyond 2^53 lose their low bits: callers that read untrusted data check with `Number.isSafeInteger`.
 */
const twoTo32 = 4294967296

/** Shifting the first byte to the top and back again extends its sign. */
export const getInt16 = (bytes: Uint8Array, at: number): number => ((bytes[at]! << 24) >> 16) | bytes[at + 1]!

export const getInt32 = (bytes: Uint8Array, at: number): number =>
  (bytes[at]! << 24) | (bytes[at + 1]! << 16) | (bytes[at + 2]! << 8) | bytes[at + 3]!

export const getUint32 = (bytes: Uint8Array, at: number): number => getInt32(bytes, at) >>> 0

export const getInt64 = (bytes: Uint8Array, at: number): number => getInt32(bytes, at) * twoTo32 + getUint32(bytes, at + 4)

export function setInt16(bytes: Uint8Array, at: number, value: number): void {
  bytes[at] = value >> 8
  bytes[at + 1] = value
}

export function setInt32(bytes: Uint8Array, at: number, value: number): void {
  bytes[at] = value >> 24
  bytes[at + 1] = value >> 16
  bytes[at + 2] = value >> 8
  bytes[at + 3] = value
}

export function setInt64(bytes: Uint8Array, at: number, value: number): void {
  setInt32(bytes, at, Math.floor(value / twoTo32))
  // `value | 0` gives the low 32 bits, even of a larger or a negative number.
  setInt32(bytes, at + 4, value | 0)
}
