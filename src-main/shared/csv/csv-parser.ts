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
const specials = { ',': /[,"\r\n]/g, ';': /[;"\r\n]/g, '\t': /[\t"\r\n]/g, '|': /[|"\r\n]/g } as const

/** A streaming CSV parser (RFC 4180) for any separator. Rows with only empty cells are skipped. */
export class CsvParser {
  readonly #separator: Separator
  #cells: CsvCell[] = []
  /** The text of the current cell. */
  #text = ''
  #state: 'start' | 'plain' | 'quoted' | 'quote-in-quoted' = 'start'
  #line = 1
  #rowLine = 1
  #wasReturn = false
  /** The part of the current row that came in earlier chunks. */
  #carried = ''
  #piece = ''
  #rowFrom = 0
  #rowTo = 0

  constructor(separator: Separator) {
    this.#separator = separator
  }

  /** The source text of the last row. Valid until the next row is read. */
  source(): string {
    return this.#carried + this.#piece.slice(this.#rowFrom, this.#rowTo)
  }

  /** Throws BAD_INPUT for a row that is too long for a record. */
  *take(text: string): Generator<CsvRow, void> {
    this.#piece = text
    this.#rowFrom = 0
    for (let at = 0; at < text.length; ) {
      if (this.#state === 'plain' || this.#state === 'quoted') at = this.#run(text, at)
      if (at >= text.length) break
      const row = this.#character(text[at] as string)
      at += 1
      if (row === undefined) continue
      this.#rowTo = at - 1
      if (row !== 'none') yield row
      this.#carried = ''
      this.#rowFrom = at
    }
    this.#carried += text.slice(this.#rowFrom)
    if (this.#carried.length > rowCharsMax) throw badInput(`line ${this.#rowLine} is too long for a record`)
  }

  /** Throws BAD_INPUT if a quotation mark is never closed. */
  *end(): Generator<CsvRow, void> {
    this.#piece = ''
    if (this.#state === 'quoted') throw badInput(`line ${this.#rowLine}: a quotation mark is never closed`)
    if (this.#state === 'start' && this.#cells.length === 0) return
    const row = this.#endRow()
    if (row !== 'none') yield row
  }

  /** Consumes a run of text without special characters in one step. */
  #run(text: string, from: number): number {
    const ends = this.#state === 'quoted' ? /["\r\n]/g : specials[this.#separator]
    ends.lastIndex = from
    const end = ends.exec(text)?.index ?? text.length
    this.#text += text.slice(from, end)
    return end
  }

  /** Returns `none` at the end of an empty row. */
  #character(character: string): CsvRow | 'none' | undefined {
    const wasReturn = this.#wasReturn
    this.#wasReturn = character === '\r'
    const isSecondHalf = character === '\n' && wasReturn
    if (character === '\r' || (character === '\n' && !wasReturn)) this.#line += 1
    if (this.#state === 'quoted') {
      if (character === '"') this.#state = 'quote-in-quoted'
      else this.#text += character
      return undefined
    }
    if (isSecondHalf) return 'none'
    if (character === '\n' || character === '\r') return this.#endRow()
    if (character === this.#separator) this.#endCell()
    else if (character === '"' && this.#state !== 'plain') {
      // Ignore spaces between a separator and a quotation mark.
      this.#text = this.#state === 'quote-in-quoted' ? `${this.#text}"` : ''
      this.#state = 'quoted'
    } else if (character !== ' ' || this.#state === 'start') {
      this.#text += character
      if (character !== ' ') this.#state = 'plain'
    }
    return undefined
  }

  #endCell(): void {
    this.#cells.push({ text: this.#text, quoted: this.#state === 'quote-in-quoted' })
    this.#text = ''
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
