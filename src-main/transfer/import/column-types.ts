// Turns a CSV row into a JSON object. A column has the type of the target's field with its name, or else the type that all of its cells
// suggest. Both depend on the whole column, so the result is final only after every row has been converted once.
import { badInput } from '../../base/failures.ts'
import { FailureError } from '../../contract/failure.ts'
import type { AcceptedJson, AcceptedKind, TopLevelTypes } from '../../formats/fields/field-types.ts'
import { backslash, closeBrace, comma, openBrace, quote } from '../../formats/json/json-bytes.ts'
import type { CsvCell } from '../../shared/csv/csv-parser.ts'
import { isJson, minifyJson } from '../../shared/json/json-scanner.ts'
import { formatQuotedList } from '../../shared/text/lists.ts'
import { LineBuffer } from '../export/line-buffer.ts'
import { utf8 } from '../imported-record.ts'
import { readCellText } from './csv-cells.ts'
import { GuessedKind, impliesDecimalPoint, type LocatedText, type TypeConflict } from './guessed-kind.ts'
import type { ImportCaveats } from './record-file.ts'

interface ColumnTypesOptions {
  readonly names: readonly string[]
  /** The columns that hold the key, the timestamp and so on. The value omits them if its schema would reject them. */
  readonly partNames: readonly (string | null)[]
  readonly separator: string
  /** Whether the header ends with a separator, so that the last column has no name. */
  readonly hasTrailingSeparator: boolean
  readonly keepApostrophes: boolean
  readonly mixedAsText: boolean
  readonly target: TopLevelTypes | undefined
}

export class ColumnTypes {
  readonly #options: ColumnTypesOptions
  readonly #columns: readonly Column[]
  readonly #out = new LineBuffer(initialRowBytes)
  /** In a file that quotes every cell, quotation marks say nothing about a type. */
  #hasUnquotedCell = false

  constructor(options: ColumnTypesOptions) {
    const { names, partNames, target } = options
    this.#options = options
    this.#columns = names
      .map((name, index) => new Column(name, index, options))
      .filter(it => it.field !== undefined || target?.isClosed !== true || !partNames.includes(it.name))
  }

  /** An encoder would accept the string "1.200" as a decimal, so an ambiguous cell must not reach it. */
  enforceSchema(): void {
    for (const column of this.#columns) column.isStrict = this.#options.target?.source === 'schema'
  }

  /** Learns from a row, and rejects it, as `toJson` does. */
  observe(cells: readonly CsvCell[], line: number): void {
    for (const column of this.#columns) this.#convert(column, cells, line)
  }

  /** Returns the UTF-8 of an object such as `{"id":7,"name":"Ada","note":null}`. */
  toJson(cells: readonly CsvCell[], line: number): Uint8Array {
    const out = this.#out
    out.clear()
    out.byte(openBrace)
    for (const column of this.#columns) {
      const json = this.#convert(column, cells, line)
      if (json === undefined) continue
      if (out.length > 1) out.byte(comma)
      out.bytes(column.label)
      if (typeof json !== 'string') writeString(out, json.text)
      else if (!out.tryText(json, needsNoEscape)) out.text(json)
    }
    out.byte(closeBrace)
    return out.toPooledCopy()
  }

  #convert(column: Column, cells: readonly CsvCell[], line: number): Converted {
    const cell = cells[column.index] ?? emptyCell
    this.#hasUnquotedCell ||= !cell.quoted && cell.text.trim() !== ''
    const text = readCellText(cell.text, this.#options.keepApostrophes)
    return column.convert(text === cell.text ? cell : { text, quoted: cell.quoted }, line)
  }

  /** Throws BAD_INPUT if a cell would put text among a column's or the topic's numbers or booleans. Call it after the last row. */
  rejectMixedColumns(): void {
    if (this.#options.mixedAsText) return
    // A schema rejects such a cell itself.
    if (this.#options.target?.source === 'records') for (const column of this.#columns) column.rejectMisfit()
    const [first, ...others] = this.#listMixedColumns().filter(it => !it.isMostlyText)
    if (first === undefined) return
    const { name, odd, literal, quotable, isAmbiguous } = first
    const markAsText =
      quotable === undefined
        ? 'give the topic a schema that says so'
        : this.#hasUnquotedCell
          ? `write "${quotable.text}" in line ${quotable.line}, with the quotation marks`
          : 'remove the quotation marks from one text cell below the header. They mark text only if some cell has none'
    const alsoMixed = others.length === 0 ? '' : ` Check ${formatQuotedList(others.map(it => it.name))} too.`
    throw new FailureError({
      code: 'BAD_INPUT',
      reason: 'MIXED_COLUMN',
      message: `line ${odd.line}: ${quoteCell(odd.text)} would turn the column “${name}” into text, although line ${literal.line} has ${literal.text}`,
      hint: `${suggestFix(isAmbiguous)}. If the column is text, ${markAsText}.${alsoMixed}`,
    })
  }

  #listMixedColumns(): (TypeConflict & { readonly name: string })[] {
    return this.#columns.flatMap(({ name, isUntyped, guess }) => {
      const conflict = isUntyped && !(guess.hasQuotedLiteral && this.#hasUnquotedCell) ? guess.findConflict() : undefined
      return conflict === undefined ? [] : [{ name, ...conflict }]
    })
  }

  describe(): ImportCaveats {
    const warnings = [
      ...this.#columns.flatMap(column => column.findWarning() ?? []),
      ...this.#listMixedColumns()
        .filter(it => it.isMostlyText || this.#options.mixedAsText)
        .map(({ name, literal }) => `The column “${name}” is read as text, including ${literal.text} in line ${literal.line}.`),
    ]
    const guessed = this.#columns.filter(it => it.field === undefined).map(it => it.name)
    const { target } = this.#options
    if (target === undefined || guessed.length === this.#columns.length)
      return { warnings, notes: ['Column types are guessed from the file.'] }
    const exceptions = guessed.length === 0 ? '' : ` They are guessed for ${formatQuotedList(guessed)}.`
    return { warnings, notes: [`Column types come from the topic’s ${target.source}.${exceptions}`] }
  }
}

const emptyCell: CsvCell = { text: '', quoted: false }

/** JSON text, a cell whose text becomes a JSON string, or undefined to omit the field. */
type Converted = string | CsvCell | undefined

const initialRowBytes = 1_024
const needsNoEscape = Uint8Array.from({ length: 0x80 }, (_, code) => Number(code >= 0x20 && code !== quote && code !== backslash))

/** Most cells need no escapes, and `JSON.stringify` takes several times as long to find that out. */
function writeString(out: LineBuffer, text: string): void {
  out.byte(quote)
  if (!out.tryText(text, needsNoEscape)) out.text(JSON.stringify(text).slice(1, -1))
  out.byte(quote)
}

/** Spells out characters that cannot be seen, such as a zero-width space. */
function quoteCell(text: string): string {
  const spellOut = (character: string) => `<U+${character.codePointAt(0)?.toString(16).toUpperCase().padStart(4, '0')}>`
  return `“${text.slice(0, 40).replace(/[\p{Cc}\p{Cf}]/gu, spellOut)}”`
}

const kindLabels: Readonly<Record<AcceptedKind, string>> = {
  string: 'a string',
  number: 'a number',
  boolean: 'true or false',
  nested: 'a JSON object or array',
}

type DecimalMark = '.' | ','

const ambiguityAdvice = 'Remove the thousands separator, or add a fourth decimal place'
const suggestFix = (isAmbiguous: boolean): string =>
  isAmbiguous ? `The number is ambiguous. ${ambiguityAdvice}` : 'Correct or empty the cell'

class Column {
  isStrict = false
  readonly name: string
  /** What precedes the value in JSON. */
  readonly label: Uint8Array
  readonly index: number
  readonly field: AcceptedJson | undefined
  readonly isUntyped: boolean
  readonly guess: GuessedKind
  readonly #options: ColumnTypesOptions
  /** The marks that cells such as `1.5` have proved. */
  readonly #decimalMarks = new Set<DecimalMark>()
  #firstMisfit: LocatedText | undefined
  #firstAmbiguous: LocatedText | undefined

  constructor(name: string, index: number, options: ColumnTypesOptions) {
    this.name = name
    this.label = utf8(`${JSON.stringify(name)}:`)
    this.index = index
    this.field = options.target?.find(name)
    this.isUntyped = this.field === undefined || this.field.kinds.length === 0
    this.guess = new GuessedKind(options.separator)
    this.#options = options
  }

  /** A cell that does not fit stays a string, which a schema then rejects. */
  convert(cell: CsvCell, line: number): Converted {
    const { text, quoted } = cell
    const trimmed = text.trim()
    if (trimmed === '') return this.#convertBlank(cell)
    const kinds = this.isUntyped ? undefined : this.field?.kinds
    if (kinds !== undefined && !kinds.includes('string')) return this.#parse(trimmed, kinds, line) ?? cell
    // A field that only accepts strings leaves nothing to guess.
    if (kinds?.length === 1) return cell
    const kind = this.guess.observe(trimmed, line, quoted && trimmed.includes(this.#options.separator) ? undefined : quoted)
    const isAccepted = kind !== 'string' && (kinds === undefined || kinds.includes(kind))
    return isAccepted ? this.guess.toJson(trimmed) : cell
  }

  #convertBlank(cell: CsvCell): Converted {
    const { field } = this
    // A separator at the end of each row adds an empty column, which is no field. A closed schema would reject any unknown one.
    const { names, hasTrailingSeparator, target } = this.#options
    const isSurplus = target?.isClosed === true || (hasTrailingSeparator && this.index === names.length - 1)
    if (field === undefined && isSurplus) return undefined
    const isText = cell.quoted && field?.kinds.includes('string') === true
    if (this.isStrict && field?.rejectsNull === true && field.empty === 'null' && !isText)
      throw badInput(`the column “${this.name}” is empty, but needs ${this.#describeKinds()}`)
    if (this.isUntyped) return cell.quoted ? cell : 'null'
    return isText ? cell : field?.empty
  }

  rejectMisfit(): void {
    const odd = this.#firstMisfit ?? this.#findUnresolvedCell()
    if (odd === undefined) return
    throw new FailureError({
      code: 'BAD_INPUT',
      reason: 'MIXED_COLUMN',
      message: `line ${odd.line}: ${quoteCell(odd.text)} would be text in the column “${this.name}”, where the topic has ${this.#describeKinds()}`,
      hint: `${suggestFix(odd !== this.#firstMisfit)}.`,
    })
  }

  #findUnresolvedCell(): LocatedText | undefined {
    return this.isStrict || this.#decimalMarks.size === 1 ? undefined : this.#firstAmbiguous
  }

  findWarning(): string | undefined {
    const locate = ({ line, text }: LocatedText) => `Line ${line} has ${quoteCell(text)} in the column “${this.name}”`
    const misfit = this.#firstMisfit
    if (misfit !== undefined) {
      return `${locate(misfit)}, where the topic has ${this.#describeKinds()}. It is read as a string.`
    }
    const ambiguous = this.isUntyped ? this.guess.findAmbiguousCell() : this.#findUnresolvedCell()
    if (ambiguous === undefined) return undefined
    return `${locate(ambiguous)}, which is ambiguous and is read as a string. ${ambiguityAdvice}.`
  }

  #describeKinds(): string {
    return [...new Set(this.field?.kinds)].map(kind => kindLabels[kind]).join(' or ')
  }

  #parse(text: string, kinds: readonly AcceptedKind[], line: number): string | undefined {
    // Without a schema, nothing says that the zero of a code such as 01067 may be dropped.
    const isCode = this.#options.target?.source === 'records' && /^0\d/.test(text)
    if (kinds.includes('number') && !isCode) {
      if (/^-?(?:0|[1-9]\d*)$/.test(text)) return text
      const withPoint = parseNumber(text, '.')
      const withComma = parseNumber(text, ',')
      if (withPoint !== withComma) {
        if (withComma === undefined) this.#decimalMarks.add('.')
        else if (withPoint === undefined) this.#decimalMarks.add(',')
        else return this.#parseAmbiguous(text, line)
      }
      const number = withPoint ?? withComma
      if (number !== undefined) return number
    }
    if (kinds.includes('boolean') && /^(?:t|true|yes|1)$/i.test(text)) return 'true'
    if (kinds.includes('boolean') && /^(?:f|false|no|0)$/i.test(text)) return 'false'
    if (kinds.includes('nested') && /^[[{]/.test(text) && isJson(text)) return minifyJson(text)
    if (/^null$/i.test(text)) return 'null'
    this.#firstMisfit ??= { line, text }
    return undefined
  }

  /** `1.234` and `1,234` may each be a fraction or mean 1234. */
  #parseAmbiguous(text: string, line: number): string | undefined {
    const [mark, otherMark] = this.#decimalMarks
    if (mark !== undefined && otherMark === undefined) return parseNumber(text, mark)
    if (mark === undefined && impliesDecimalPoint(this.#options.separator, text)) return parseNumber(text, '.')
    if (this.isStrict) throw badInput(`“${text}” in the column “${this.name}” is ambiguous. ${ambiguityAdvice}`)
    this.#firstAmbiguous ??= { line, text }
    return undefined
  }
}

/** The groups are the sign, the whole part with any thousands separators, the fraction and the exponent. */
const numberPatterns: Readonly<Record<DecimalMark, RegExp>> = {
  '.': /^([+-]?)(\d*|[1-9]\d{0,2}(?:[,'’\s]\d{3})+)(?:\.(\d+))?(e[+-]?\d+)?$/i,
  ',': /^([+-]?)(\d*|[1-9]\d{0,2}(?:[.'’\s]\d{3})+)(?:,(\d+))?(e[+-]?\d+)?$/i,
}

/** Returns a JSON number with all significant digits. */
function parseNumber(text: string, mark: DecimalMark): string | undefined {
  const [, sign, whole = '', fraction, exponent = ''] = numberPatterns[mark].exec(text) ?? []
  if (whole === '' && fraction === undefined) return undefined
  const digits = whole.replaceAll(/^0+|\D/g, '') || '0'
  return `${sign === '-' ? '-' : ''}${digits}${fraction === undefined ? '' : `.${fraction}`}${exponent}`
}
