import { WireFormatError } from './wire-format-error.ts'

// Writes Kafka's variable-length integers into a buffer (WIRE-05). Each byte holds 7 bits, lowest first, and its top bit is set if more
// follow. Signed values are zig-zag encoded first, so that small negative ones stay short: 0, -1, 1, -2 become 0, 1, 2, 3.

/** Writes at `position` and returns the position after it. The caller must provide enough room. */
export function putUnsignedVarint(bytes: Uint8Array, position: number, value: number): number {
  let rest = value >>> 0
  while (rest > 0x7f) {
    bytes[position++] = (rest & 0x7f) | 0x80
    rest >>>= 7
  }
  bytes[position++] = rest
  return position
}

export function putVarint(bytes: Uint8Array, position: number, value: number): number {
  return putUnsignedVarint(bytes, position, (value << 1) ^ (value >> 31))
}

/** Writes a signed 64-bit value. It is a JavaScript number, so it must be a safe integer. */
export function putVarlong(bytes: Uint8Array, position: number, value: number): number {
  const fitsVarint = value >= -0x40000000 && value < 0x40000000
  if (fitsVarint) return putVarint(bytes, position, value)
  if (!Number.isSafeInteger(value)) throw new WireFormatError(`not an exact integer: ${value}`)
  const magnitude = value < 0 ? -(value + 1) : value
  // The zig-zag value is `magnitude * 2`, plus 1 if negative. It can need 54 bits, which a number cannot hold, so it is written in two
  // parts. `low` has its lowest 28 bits, which fill four bytes: the sign and 27 bits of the magnitude (0x8000000 is 2^27).
  let low = ((magnitude % 0x8000000) * 2 + (value < 0 ? 1 : 0)) >>> 0
  for (let i = 0; i < 4; i++) {
    bytes[position++] = (low & 0x7f) | 0x80
    low >>>= 7
  }
  let high = Math.floor(magnitude / 0x8000000)
  while (high > 0x7f) {
    bytes[position++] = (high % 0x80) | 0x80
    high = Math.floor(high / 0x80)
  }
  bytes[position++] = high
  return position
}
