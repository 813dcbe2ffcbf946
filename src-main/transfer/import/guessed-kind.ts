// Guesses the type of a CSV column from all of its cells.
import type { AcceptedKind } from '../../formats/fields/field-types.ts'
import { isRoundedNumber } from './spreadsheet-damage.ts'

export interface LocatedText {
  readonly line: number
  readonly text: string
}

/** Spreadsheets that write decimal commas don't separate cells with commas. */
export const impliesDecimalPoint = (separator: string, text: string): boolean => separator === ',' && text.includes('.')

const booleanPattern = /^(?:true|false)$/i
/** An exponent needs its sign, because `12e45` may be a hash. */
const decimalPointPattern = /^-?(?:0|[1-9]\d*)(?:\.\d+)?(?:e[+-]\d\d)?$|^-?[1-9]\d{0,2}(?:,\d{3})+(?:\.\d+)?$/i
const decimalCommaPattern = /^-?(?:0|[1-9]\d*)(?:,\d+)?(?:e[+-]\d\d)?$|^-?[1-9]\d{0,2}(?:\.\d{3})+(?:,\d+)?$/i
const guessPatterns = [decimalPointPattern, decimalCommaPattern, booleanPattern]
/** `100,200,300` may be a list, and `192.168.100.200` an address, so such a cell is a number only beside a clear fraction. */
const groupedPattern = /^-?\d+([.,])\d+(?:\1\d+)+$/
const literalStart = /^[-\dtf]/i
const ambiguousFractionPattern = /^-?[1-9]\d{0,2}[.,]\d{3}$/

export interface TypeConflict {
  /** The first cell that keeps the column from having the type of `literal`. */
  readonly odd: LocatedText
  readonly literal: LocatedText
  /** A literal that needs no quotation marks, so that they can mark it as text. */
  readonly quotable: LocatedText | undefined
  readonly isAmbiguous: boolean
  /** Whether the literals are the odd cells, like the title 1984 among those of other books. */
  readonly isMostlyText: boolean
}

/** A column has numbers or booleans (*literals*) only if all of its cells do, so that it never mixes types. */
export class GuessedKind {
  /** Whether a literal has quotation marks that it does not need. */
  hasQuotedLiteral = false
  readonly #separator: string
  #fittingPatterns = guessPatterns
  #hasClearFraction = false
  /** A code such as 01067 shows that the integers in its column are codes too. */
  #hasCode = false
  #firstLiteral: LocatedText | undefined
  #firstQuotable: LocatedText | undefined
  #firstAmbiguous: LocatedText | undefined
  #firstMisfit: LocatedText | undefined
  #firstGrouped: LocatedText | undefined
  #literalCount = 0
  /** Counts cells with letters. A repetition does not count, because `NULL` or `n/a` may fill most of a column of numbers. */
  #wordCount = 0
  #lastWord = ''
  #observedLine = 0

  constructor(separator: string) {
    this.#separator = separator
  }

  get #misfit(): LocatedText | undefined {
    return this.#firstMisfit ?? (this.#hasClearFraction ? undefined : this.#firstGrouped)
  }

  /** Returns the kind of all cells so far. `quoted` is undefined for a cell that must be quoted anyway. */
  observe(text: string, line: number, quoted: boolean | undefined): AcceptedKind {
    if (line > this.#observedLine) this.#learn({ line, text }, quoted)
    if (this.#misfit !== undefined || this.findAmbiguousCell() !== undefined) return 'string'
    return this.#fittingPatterns.includes(booleanPattern) ? 'boolean' : 'number'
  }

  /** Converts a cell that `observe` has found to be a literal. */
  toJson(text: string): string {
    if (this.#fittingPatterns[0] === decimalCommaPattern) return text.toLowerCase().replaceAll('.', '').replace(',', '.')
    return /[,A-Z]/.test(text) ? text.toLowerCase().replaceAll(',', '') : text
  }

  /** Returns a cell such as `1.234`, if nothing else keeps the column from having numbers. */
  findAmbiguousCell(): LocatedText | undefined {
    return this.#misfit === undefined && !this.#hasClearFraction ? this.#firstAmbiguous : undefined
  }

  findConflict(): TypeConflict | undefined {
    const odd = this.#misfit ?? this.findAmbiguousCell()
    const literal = this.#firstLiteral ?? (this.#misfit && this.#firstAmbiguous)
    if (odd === undefined || literal === undefined || (this.#hasCode && !this.#hasClearFraction)) return undefined
    return {
      odd,
      literal,
      quotable: this.#firstQuotable,
      isAmbiguous: odd !== this.#misfit,
      isMostlyText: this.#wordCount > this.#literalCount,
    }
  }

  #learn(cell: LocatedText, quoted: boolean | undefined): void {
    const { text } = cell
    this.#observedLine = cell.line
    const mayBeLiteral = literalStart.test(text) && !isRoundedNumber(text)
    const isAmbiguous = ambiguousFractionPattern.test(text)
    const hasDecimalPoint = isAmbiguous && impliesDecimalPoint(this.#separator, text)
    const fits = (pattern: RegExp) => (hasDecimalPoint ? pattern === decimalPointPattern : pattern.test(text))
    const fitting = mayBeLiteral ? this.#fittingPatterns.filter(fits) : []
    if (fitting.length > 0) this.#fittingPatterns = fitting
    else this.#firstMisfit ??= cell
    this.#hasCode ||= /^0\d+$/.test(text)
    if (fitting.length === 0) {
      if (text === this.#lastWord || !/\p{L}/u.test(text)) return
      this.#lastWord = text
      this.#wordCount += 1
      return
    }
    if (groupedPattern.test(text)) {
      this.#firstGrouped ??= cell
      return
    }
    this.#literalCount += 1
    if (isAmbiguous && !hasDecimalPoint) this.#firstAmbiguous ??= cell
    else {
      this.#firstLiteral ??= cell
      this.#hasClearFraction ||= !isAmbiguous && /[.,]/.test(text)
    }
    if (quoted !== undefined) this.#firstQuotable ??= cell
    this.hasQuotedLiteral ||= quoted === true
  }
}
