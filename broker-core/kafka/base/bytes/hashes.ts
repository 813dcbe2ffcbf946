/** The hash that Java clients use for keys: MurmurHash2 with their seed, as a signed 32-bit number. */
export function murmur2(data: Uint8Array): number {
  const m = 0x5bd1e995
  // Mix in the whole little-endian words of four bytes. `m`, `h` and `k` are named as in Kafka's `Utils.murmur2`.
  const wholeBytes = data.length & ~3
  let h = 0x9747b28c ^ data.length
  for (let i = 0; i < wholeBytes; i += 4) {
    let k =
      (data[i] as number) | ((data[i + 1] as number) << 8) | ((data[i + 2] as number) << 16) | ((data[i + 3] as number) << 24)
    k = Math.imul(k, m)
    k ^= k >>> 24
    h = Math.imul(h, m) ^ Math.imul(k, m)
  }
  // Mix in the last one to three bytes.
  const rest = data.length - wholeBytes
  if (rest === 3) h ^= (data[wholeBytes + 2] as number) << 16
  if (rest >= 2) h ^= (data[wholeBytes + 1] as number) << 8
  if (rest >= 1) h = Math.imul(h ^ (data[wholeBytes] as number), m)
  h = Math.imul(h ^ (h >>> 13), m)
  return h ^ (h >>> 15)
}

const crcPolynomial = 0xedb88320

const crcTable = Uint32Array.from({ length: 256 }, (_, byte) => {
  let rest = byte
  for (let bit = 0; bit < 8; bit++) rest = rest & 1 ? (rest >>> 1) ^ crcPolynomial : rest >>> 1
  return rest
})

/** CRC-32 as in zip files, unsigned. Kafka used it for messages before version 0.11, and librdkafka hashes keys with it. */
export function crc32(bytes: Uint8Array, from = 0, to = bytes.length): number {
  let sum = 0xffffffff
  for (let at = from; at < to; at++) sum = (sum >>> 8) ^ crcTable[(sum ^ bytes[at]!) & 0xff]!
  return (sum ^ 0xffffffff) >>> 0
}

/** PRIME32_1 to PRIME32_5 of the xxHash specification. */
const primes = [0x9e3779b1, 0x85ebca77, 0xc2b2ae3d, 0x27d4eb2f, 0x165667b1] as const
const rotate = (value: number, bits: number): number => (value << bits) | (value >>> (32 - bits))

/** xxHash32 with seed 0, unsigned: the checksum of LZ4 frames. */
export function xxh32(bytes: Uint8Array): number {
  const readWord = (at: number) => bytes[at]! | (bytes[at + 1]! << 8) | (bytes[at + 2]! << 16) | (bytes[at + 3]! << 24)
  // Each whole stripe of 16 bytes has one word for each of the four accumulators (lanes).
  const lanes = Int32Array.of(primes[0] + primes[1], primes[1], 0, -primes[0])
  let at = 0
  for (; at < (bytes.length & ~15); at += 4) {
    const lane = (at >> 2) & 3
    lanes[lane] = Math.imul(rotate(lanes[lane]! + Math.imul(readWord(at), primes[1]), 13), primes[0])
  }
  const merged = rotate(lanes[0]!, 1) + rotate(lanes[1]!, 7) + rotate(lanes[2]!, 12) + rotate(lanes[3]!, 18)
  // Input that is shorter than a stripe has not used the lanes.
  let hash = ((at === 0 ? primes[4] : merged) + bytes.length) | 0
  // Mix in the remaining words, and then the remaining bytes.
  for (; at + 4 <= bytes.length; at += 4) hash = Math.imul(rotate(hash + Math.imul(readWord(at), primes[2]), 17), primes[3])
  for (; at < bytes.length; at++) hash = Math.imul(rotate(hash + Math.imul(bytes[at]!, primes[4]), 11), primes[0])
  // The final mix (avalanche) lets each bit of the input affect all bits of the result.
  hash = Math.imul(hash ^ (hash >>> 15), primes[1])
  hash = Math.imul(hash ^ (hash >>> 13), primes[2])
  return (hash ^ (hash >>> 16)) >>> 0
}
