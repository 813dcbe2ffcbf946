import { FailureError } from '../../contract/failure.ts'

export interface CsvCell {
  readonly text: string
  /** Distinguishes an empty string, which is quoted, from a missing value. */
  readonly quoted: boolean
}

export interface CsvRow {
  readonly cells: readonly CsvCell[]
  /** The number of its first line. */
  readonly number: number
}

export type Separator = ',' | ';' | '\t' | '|'

const rowCharsMax = 134_217_728
/** For each separator, the characters that interrupt unquoted text. */
const specialCharacters = { ',': /[,"\r\n]/g, ';': /[;"\r\n]/g, '\t': /[\t"\r\n]/g, '|': /[|"\r\n]/g } as const

/** A streaming CSV parser (RFC 4180) for any separator. Rows with only empty cells are skipped. */
export class CsvParser {
  readonly #separator: Separator
  #cells: CsvCell[] = []
  /** The text of the current cell. */
  #cellText = ''
  /**
   * `start`: the cell has only spaces so far. `plain`: in an unquoted cell. `quoted`: between quotation marks. `quote-in-quoted`: after a
   * quotation mark that closes the cell, unless a second one follows and makes it an escaped one.
   */
  #state: 'start' | 'plain' | 'quoted' | 'quote-in-quoted' = 'start'
  #line = 1
  /** The line on which the current row began. */
  #rowLine = 1
  #wasCarriageReturn = false
  /** The part of the current row that came in earlier chunks. */
  #earlierRowText = ''
  #chunk = ''
  /** The range of the current row in the current chunk. */
  #rowFrom = 0
  #rowTo = 0

  constructor(separator: Separator) {
    this.#separator = separator
  }

  /** The source text of the last row. Valid until the next row is read. */
  source(): string {
    return this.#earlierRowText + this.#chunk.slice(this.#rowFrom, this.#rowTo)
  }

  /** Parses the next chunk of text, and yields the rows that end in it. Throws BAD_INPUT for a row that is too long for a record. */
  *take(text: string): Generator<CsvRow, void> {
    this.#chunk = text
    this.#rowFrom = 0
    for (let at = 0; at < text.length; ) {
      if (this.#state === 'plain' || this.#state === 'quoted') at = this.#consumeOrdinaryText(text, at)
      if (at >= text.length) break
      const row = this.#consumeCharacter(text[at] as string)
      at += 1
      if (row === undefined) continue
      this.#rowTo = at - 1
      if (row !== 'none') yield row
      this.#earlierRowText = ''
      this.#rowFrom = at
    }
    this.#earlierRowText += text.slice(this.#rowFrom)
    if (this.#earlierRowText.length > rowCharsMax) throw badInput(`line ${this.#rowLine} is too long for a record`)
  }

  /** Yields the last row if no line break follows it. Throws BAD_INPUT if a quotation mark is never closed. */
  *end(): Generator<CsvRow, void> {
    this.#chunk = ''
    if (this.#state === 'quoted') throw badInput(`line ${this.#rowLine}: a quotation mark is never closed`)
    if (this.#state === 'start' && this.#cells.length === 0) return
    const row = this.#endRow()
    if (row !== 'none') yield row
  }

  /** Appends the text up to the next special character to the cell, and returns that character's position. */
  #consumeOrdinaryText(text: string, from: number): number {
    const specialPattern = this.#state === 'quoted' ? /["\r\n]/g : specialCharacters[this.#separator]
    specialPattern.lastIndex = from
    const end = specialPattern.exec(text)?.index ?? text.length
    this.#cellText += text.slice(from, end)
    if (end > from) this.#wasCarriageReturn = false
    return end
  }

  /** Returns the row that this character ends, `none` if it ends an empty row or completes a CRLF, and undefined if the row continues. */
  #consumeCharacter(character: string): CsvRow | 'none' | undefined {
    const wasCarriageReturn = this.#wasCarriageReturn
    this.#wasCarriageReturn = character === '\r'
    const completesCrlf = character === '\n' && wasCarriageReturn
    if (character === '\r' || (character === '\n' && !wasCarriageReturn)) this.#line += 1
    if (this.#state === 'quoted') {
      if (character === '"') this.#state = 'quote-in-quoted'
      else this.#cellText += character
      return undefined
    }
    if (completesCrlf) return 'none'
    if (character === '\n' || character === '\r') return this.#endRow()
    if (character === this.#separator) this.#endCell()
    else this.#addOutsideQuotes(character)
    return undefined
  }

  #addOutsideQuotes(character: string): void {
    if (character === '"' && this.#state !== 'plain') {
      // Two quotation marks in a row stand for one. An opening one discards the spaces before it.
      this.#cellText = this.#state === 'quote-in-quoted' ? `${this.#cellText}"` : ''
      this.#state = 'quoted'
    } else if (character !== ' ') {
      this.#cellText += character
      this.#state = 'plain'
    } else if (this.#state === 'start') {
      // Leading spaces are kept in case the cell is unquoted. Spaces after a closing quotation mark are ignored.
      this.#cellText += character
    }
  }

  #endCell(): void {
    this.#cells.push({ text: this.#cellText, quoted: this.#state === 'quote-in-quoted' })
    this.#cellText = ''
    this.#state = 'start'
  }

  #endRow(): CsvRow | 'none' {
    this.#endCell()
    const row = { cells: this.#cells, number: this.#rowLine }
    this.#cells = []
    this.#rowLine = this.#line
    return row.cells.every(cell => !cell.quoted && cell.text.trim() === '') ? 'none' : row
  }
}

const badInput = (message: string): FailureError => new FailureError({ code: 'BAD_INPUT', message })
