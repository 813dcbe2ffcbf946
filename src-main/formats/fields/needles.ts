import { escapeRegExp } from '../../shared/query/query-text.ts'

const needlesMax = 30

/** What follows the backslash when a control character is escaped in JSON. */
const escapeBodies = Array.from({ length: 0x20 }, (_, code) => JSON.stringify(String.fromCharCode(code)).slice(2, -1))

/**
 * The texts that a search looks for, each with one bit of a mask. A needle has no white space, quotes, backslashes, commas or brackets,
 * so in decoded JSON it lies within one name or value. Letter case is ignored, which can only let more records pass.
 */
export class Needles {
  readonly #needles: { readonly text: string; readonly pattern: RegExp | undefined }[] = []

  get all(): number {
    return (1 << this.#needles.length) - 1
  }

  /** Returns the needle's bit, or 0 if it cannot be used. Invalid UTF-8 is shown as U+FFFD, which is not in its bytes. */
  add(given: string): number {
    const text = given.toLowerCase()
    const known = this.#needles.findIndex(needle => needle.text === text)
    if (known >= 0) return 1 << known
    if (this.#needles.length === needlesMax || text.includes('\uFFFD')) return 0
    // Numbers and times have no letter case, so they need no pattern.
    const pattern = /^[\d.:+-]*$/.test(text) ? undefined : new RegExp(escapeRegExp(given), 'iu')
    this.#needles.push({ text, pattern })
    return 1 << (this.#needles.length - 1)
  }

  /** Returns the mask of the needles that the text contains. */
  findIn(shown: string, among = this.all): number {
    let found = 0
    for (let rest = among; rest !== 0; rest &= rest - 1) {
      // The lowest bit that is still set.
      const index = 31 - Math.clz32(rest & -rest)
      const { text, pattern } = this.#needles[index]!
      const isFound = pattern === undefined ? shown.includes(text) : pattern.test(shown) || shown.toLowerCase().includes(text)
      if (isFound) found |= 1 << index
    }
    return found
  }

  /** A name from a schema is shown with escapes and without. */
  findInName(name: string): number {
    return this.findIn(name) | this.findIn(JSON.stringify(name))
  }

  /** The needles whose text, in lower case, matches a pattern. */
  select(pattern: RegExp): number {
    return this.#collect(text => pattern.test(text))
  }

  /** The needles that may start inside the escape of a control character, as `needle` does in `\needle`. */
  selectInEscapes(): number {
    const overlaps = (text: string, tail: string) => tail.startsWith(text) || text.startsWith(tail)
    return this.#collect(text => escapeBodies.some(body => Array.from(body).some((_, at) => overlaps(text, body.slice(at)))))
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
