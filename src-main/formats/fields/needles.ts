// A needle is a text that a search looks for. Each needle has one bit, so a set of needles is a number (a mask).
// Example: after add('paid') and add('42'), findIn('status: PAID') is 0b01. selectInIntegers() is 0b10, because only "42" can be
// part of an integer. A scan of binary records uses such masks to decide which fields it must turn into text.
import { escapeRegExp } from '../../shared/query/query-text.ts'

const needlesMax = 30

/** What follows the backslash when a control character is escaped in JSON. */
const escapeBodies = Array.from({ length: 0x20 }, (_, code) => JSON.stringify(String.fromCharCode(code)).slice(2, -1))

/**
 * A needle has no white space, quotes, backslashes, commas or brackets, so in decoded JSON it lies within one name or value.
 * Letter case is ignored. For a case-sensitive search, that only lets more records through to the exact check.
 */
export class Needles {
  readonly #needles: { readonly text: string; readonly pattern: RegExp | undefined }[] = []

  get all(): number {
    return (1 << this.#needles.length) - 1
  }

  /**
   * Returns the needle's bit, or 0 if it cannot be used: there are too many needles, or it contains U+FFFD. That character stands
   * for invalid UTF-8 in decoded text, so it cannot be found in the bytes.
   */
  add(searchText: string): number {
    const text = searchText.toLowerCase()
    const existingIndex = this.#needles.findIndex(needle => needle.text === text)
    if (existingIndex >= 0) return 1 << existingIndex
    if (this.#needles.length === needlesMax || text.includes('\uFFFD')) return 0
    // Numbers and times have no letter case, so they need no pattern.
    const pattern = /^[\d.:+-]*$/.test(text) ? undefined : new RegExp(escapeRegExp(searchText), 'iu')
    this.#needles.push({ text, pattern })
    return 1 << (this.#needles.length - 1)
  }

  /** Returns the mask of those candidates that the text contains. */
  findIn(decodedText: string, candidates = this.all): number {
    let foundNeedles = 0
    for (let remaining = candidates; remaining !== 0; remaining &= remaining - 1) {
      // Takes the lowest bit that is set. The loop then clears that bit.
      const index = 31 - Math.clz32(remaining & -remaining)
      const { text, pattern } = this.#needles[index]!
      const isFound =
        pattern === undefined ? decodedText.includes(text) : pattern.test(decodedText) || decodedText.toLowerCase().includes(text)
      if (isFound) foundNeedles |= 1 << index
    }
    return foundNeedles
  }

  /** A name from a schema is shown with escapes and without. */
  findInName(name: string): number {
    return this.findIn(name) | this.findIn(JSON.stringify(name))
  }

  /** The needles whose text, in lower case, matches a pattern. */
  select(pattern: RegExp): number {
    return this.#collect(text => pattern.test(text))
  }

  /**
   * The needles that may start inside the escape of a control character. For example, "note" matches a line break + "ote":
   * `\note`.
   */
  selectInEscapes(): number {
    const overlaps = (text: string, tail: string) => tail.startsWith(text) || text.startsWith(tail)
    const startsInside = (text: string, body: string) => Array.from(body).some((_, at) => overlaps(text, body.slice(at)))
    return this.#collect(text => escapeBodies.some(body => startsInside(text, body)))
  }

  /** The needles that could occur in the text of an integer. */
  selectInIntegers(): number {
    return this.select(/^-?\d*$/)
  }

  selectInFloats(): number {
    return this.select(/^[\d.e+-]+$/) | this.findIn('NaN -Infinity')
  }

  selectInTimes(): number {
    return this.select(/^[\d.:tzs-]+$/)
  }

  selectInHex(): number {
    return this.select(/^0?x?[\da-f]*$/)
  }

  #collect(test: (text: string) => boolean): number {
    return this.#needles.reduce((mask, { text }, index) => (test(text) ? mask | (1 << index) : mask), 0)
  }
}
