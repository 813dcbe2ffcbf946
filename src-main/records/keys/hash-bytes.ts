const fnvOffsetBasis = 0x811c9dc5
const fnvPrime = 0x01000193
/** From the finalizer of MurmurHash3. */
const murmurMixer = 0x85ebca6b

/** Seeded FNV-1a, with a final mixing step that spreads the result over all bits. */
export function hashBytes(bytes: Uint8Array, from: number, to: number, seed: number): number {
  let hash = seed ^ fnvOffsetBasis
  for (let at = from; at < to; at++) hash = Math.imul(hash ^ bytes[at]!, fnvPrime)
  hash = Math.imul(hash ^ (hash >>> 16), murmurMixer)
  return hash ^ (hash >>> 13)
}
