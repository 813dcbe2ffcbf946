// Builds texts from *alphabets*, which list the allowed characters for each position. A text is treated as a number in which each position
// has its own base. With the alphabets `a…z` and `0…9`, the number 0 is `a0`, 9 is `a9`, and 12 is `b2`.
// Users join masked data with that of earlier runs, so no change in this file may alter a pseudonym.
import { remainder } from './keyed.ts'

/** Writes a number with the alphabets from the position `from` on. A number that is too large for them wraps around. */
export function formatInAlphabets(alphabets: readonly string[], from: number, number: number): string {
  let text = ''
  let remaining = number
  for (let at = alphabets.length - 1; at >= from; at -= 1) {
    const alphabet = alphabets[at] as string
    const digit = remainder(remaining, alphabet.length)
    text = alphabet.charAt(digit) + text
    remaining = (remaining - digit) / alphabet.length
  }
  return text
}

/**
 * Returns a function that generates one text after another. `randomBytes` has a byte for each position, which picks the first text's
 * character there. Each text consists of a fixed front and a counter, which increases like an odometer: `kq-19283719`, `kq-19283720`, …
 */
export function drawFromAlphabets(alphabets: readonly string[], randomBytes: Buffer): () => string {
  const counterAt = findCounterStart(alphabets)
  let counter = drawCounter(alphabets, counterAt, randomBytes)
  const front = drawFront(alphabets, counterAt, randomBytes)
  return () => {
    const text = front + formatInAlphabets(alphabets, counterAt, counter)
    counter += 1
    return text
  }
}

/** The counter is long enough for this many combinations, unless the whole text is too short. */
const counterSizeMin = 2 ** 24

/** Returns the position at which the counter starts. */
function findCounterStart(alphabets: readonly string[]): number {
  let at = alphabets.length
  let combinations = 1
  while (at > 0 && combinations < counterSizeMin) {
    at -= 1
    combinations *= (alphabets[at] as string).length
  }
  return at
}

/** Returns the counter's initial value, in which each random byte is one digit. */
function drawCounter(alphabets: readonly string[], counterAt: number, randomBytes: Buffer): number {
  let counter = 0
  for (let at = counterAt; at < alphabets.length; at += 1) {
    const base = (alphabets[at] as string).length
    counter = counter * base + ((randomBytes[at] as number) % base)
  }
  return counter
}

/** Returns the text before the counter. Its characters overwrite their random bytes, which saves a buffer. */
function drawFront(alphabets: readonly string[], counterAt: number, randomBytes: Buffer): string {
  for (let at = 0; at < counterAt; at += 1) {
    const alphabet = alphabets[at] as string
    randomBytes[at] = alphabet.charCodeAt((randomBytes[at] as number) % alphabet.length)
  }
  return randomBytes.toString('latin1', 0, counterAt)
}
