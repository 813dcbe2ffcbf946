import { hash } from 'node:crypto'

/** 128 bits that depend on the secret and on a purpose. */
export type DerivedKey = Int32Array

export type DeriveKey = (purpose: string) => DerivedKey

/** SHA-256 of a prefix of fixed length, cut to half, which cannot be extended. HMAC takes three times as long, and this runs for every value. */
export function keysOfSecret(secret: string): DeriveKey {
  const prefix = hash('sha256', `brokerbench masking 1\n${secret}`, 'hex')
  return purpose => {
    const digest = hash('sha256', prefix + purpose, 'binary')
    const key = new Int32Array(4)
    for (let at = 0; at < 16; at += 1) key[at >> 2]! |= digest.charCodeAt(at) << ((at & 3) * 8)
    return key
  }
}

/**
 * The low 53 bits of SipHash-2-4 of seven bytes: six of `value` and one of `round`, the lowest first. Each of its four words is held as two
 * halves. A call into Node's crypto takes ten times as long, and one stand-in may need hundreds.
 */
export function keyedNumber(key: DerivedKey, value: number, round = 0): number {
  const low = value | 0
  const high = (value / 2 ** 32) | (round << 16) | (7 << 24)
  let [aLow, aHigh, bLow, bHigh] = [key[0]! ^ 0x70736575, key[1]! ^ 0x736f6d65, key[2]! ^ 0x6e646f6d, key[3]! ^ 0x646f7261]
  let [cLow, cHigh] = [key[0]! ^ 0x6e657261, key[1]! ^ 0x6c796765]
  let [dLow, dHigh] = [key[2]! ^ 0x79746573 ^ low, key[3]! ^ 0x74656462 ^ high]
  for (let step = 0, kept = 0; step < 6; step += 1) {
    if (step === 2) {
      aLow ^= low
      aHigh ^= high
      cLow ^= 0xff
    }
    aHigh = (aHigh + bHigh + carry(aLow, bLow)) | 0
    aLow = (aLow + bLow) | 0
    kept = turned(bLow, bHigh, 13) ^ aLow
    bHigh = turned(bHigh, bLow, 13) ^ aHigh
    bLow = kept
    cHigh = (cHigh + dHigh + carry(cLow, dLow)) | 0
    cLow = (cLow + dLow) | 0
    kept = turned(dLow, dHigh, 16) ^ cLow
    dHigh = turned(dHigh, dLow, 16) ^ cHigh
    dLow = kept
    // The halves of `a` change places before this sum, and those of `c` after the next.
    kept = (aLow + dHigh + carry(aHigh, dLow)) | 0
    aLow = (aHigh + dLow) | 0
    aHigh = kept
    kept = turned(dLow, dHigh, 21) ^ aLow
    dHigh = turned(dHigh, dLow, 21) ^ aHigh
    dLow = kept
    kept = (cHigh + bHigh + carry(cLow, bLow)) | 0
    cHigh = (cLow + bLow) | 0
    cLow = kept
    kept = turned(bLow, bHigh, 17) ^ cHigh
    bHigh = turned(bHigh, bLow, 17) ^ cLow
    bLow = kept
  }
  return ((aHigh ^ bHigh ^ cHigh ^ dHigh) & 0x1fffff) * 2 ** 32 + ((aLow ^ bLow ^ cLow ^ dLow) >>> 0)
}

const carry = (left: number, right: number): number => ((left & right) | ((left | right) & ~(left + right))) >>> 31
const turned = (half: number, other: number, bits: number): number => (half << bits) | (other >>> (32 - bits))

/** A number in two parts, each below 2^48. */
export type Halves = readonly [number, number]

const rounds = 10
/** With fewer values on a side, the rounds would only rotate them. */
const sideMin = 64

/**
 * Puts all numbers below `sizes` on one ring, in an order that depends on the key (a Feistel network), and returns those that follow `start`.
 * Taking the next one that has some property of `start` never gives two numbers the same result, and gives `start` only if no other has it.
 */
export function ringAfter(key: DerivedKey, sizes: Halves, start: Halves): () => Halves {
  const leftSize = Math.max(sizes[0], sideMin)
  const rightSize = Math.max(sizes[1], sideMin)
  let [leftAt, rightAt] = start
  for (let round = 0; round < rounds; round += 2) {
    leftAt = rest(leftAt + keyedBelow(key, rightAt, round, leftSize), leftSize)
    rightAt = rest(rightAt + keyedBelow(key, leftAt, round + 1, rightSize), rightSize)
  }
  return () => {
    for (;;) {
      rightAt = rest(rightAt + 1, rightSize)
      if (rightAt === 0) leftAt = rest(leftAt + 1, leftSize)
      let [left, right] = [leftAt, rightAt]
      for (let round = rounds - 2; round >= 0; round -= 2) {
        right = rest(right + rightSize - keyedBelow(key, left, round + 1, rightSize), rightSize)
        left = rest(left + leftSize - keyedBelow(key, right, round, leftSize), leftSize)
      }
      if (left < sizes[0] && right < sizes[1]) return [left, right]
    }
  }
}

/** Scales instead of dividing, because the remainder of a number beyond 32 bits is slow. */
export const keyedBelow = (key: DerivedKey, value: number, round: number, size: number): number =>
  Math.floor((keyedNumber(key, value, round) / 2 ** 53) * size)

const rest = (sum: number, size: number): number => (sum < size ? sum : sum - size)
