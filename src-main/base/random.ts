/** Returns the next random number, uniform in [0, 1). */
export type NextFraction = () => number

/** Creates a mulberry32 generator. The same seed always gives the same numbers. */
export function seededRandom(seed: number): NextFraction {
  let state = seed >>> 0
  return () => {
    state = (state + 0x6d2b79f5) >>> 0
    let mixed = Math.imul(state ^ (state >>> 15), state | 1)
    mixed ^= mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61)
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 4_294_967_296
  }
}

/** A random whole number from `from` to `to`, both included. */
export const randomWholeNumber = (random: NextFraction, from: number, to: number): number =>
  from + Math.floor(random() * (to - from + 1))

export const pickOne = <T>(random: NextFraction, items: readonly T[]): T => items[Math.floor(random() * items.length)] as T
