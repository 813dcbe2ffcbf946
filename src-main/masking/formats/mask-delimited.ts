// Masks text whose fields have no names: CSV and the like, and text with control characters between its fields.
// Masking replaces personal data with pseudonyms, in the fields that the user's rules select. A `node` stands for one field of the topic's
// records, such as `value` or `value.column2`, and knows whether it is masked. `node.visitValue` and `maskText` return the pseudonym of
// a value, or undefined to keep it. If a record cannot be masked safely, `Unmaskable` is thrown.
import { isUtf8 } from 'node:buffer'
import { detectDecoder } from '../../formats/decoders/decode.ts'
import type { FieldNode } from '../survey/field-node.ts'
import { Unmaskable } from '../unmaskable.ts'
import { maskText } from './mask-json.ts'

/** One dialect for each delimiter. Its `tokenPattern` matches a quoted field, an unquoted field, or one delimiter or line break. */
const dialects = [',', ';', '\t', '|'].map(delimiter => {
  const separators = `${delimiter}\\r\\n`
  // Inside quotes, `""` is an escaped quote. The closing quote must be followed by a separator or by the end of the text.
  const quotedField = `"(?<quotedContent>[^"]*(?:""[^"]*)*)"(?![^${separators}])`
  const unquotedField = `[^${separators}]+`
  const oneSeparator = `[${separators}]`
  return { delimiter, tokenPattern: new RegExp(`${quotedField}|${unquotedField}|${oneSeparator}`, 'g') }
})

const columnsMin = 3
/** The nesting depth of a column below the record's value. */
const columnDepth = 1

/** Masks delimited text as the fields `column1`, `column2` and so on. Returns undefined for other text. */
export function maskDelimited(text: string, node: FieldNode): string | undefined {
  const dialect = detectDialect(text)
  if (dialect === undefined) return undefined
  let column = 1
  return text.replace(dialect.tokenPattern, (token, quotedContent: string | undefined) => {
    const isDelimiter = token === dialect.delimiter
    const isLineBreak = token === '\r' || token === '\n'
    if (!isDelimiter && !isLineBreak) return maskColumn(token, quotedContent, node.member(`column${column}`))
    column = isLineBreak ? 1 : column + 1
    return token
  })
}

/** Picks the delimiter that gives the most columns. Returns undefined if none gives at least `columnsMin`. */
function detectDialect(text: string): (typeof dialects)[number] | undefined {
  // Delimiters inside quotes must not be counted.
  const withoutQuotedText = text.replace(/"[^"]*"/g, '""')
  let best: (typeof dialects)[number] | undefined
  let mostColumns = columnsMin - 1
  for (const dialect of dialects) {
    const columns = countColumns(withoutQuotedText, dialect.delimiter)
    if (columns <= mostColumns) continue
    best = dialect
    mostColumns = columns
  }
  return best
}

function countColumns(text: string, delimiter: string): number {
  // In a sentence, a space follows each comma or semicolon.
  const isSentence = /[,;]/.test(delimiter) && text.includes(`${delimiter} `)
  return isSentence ? 0 : text.split(delimiter).length
}

function maskColumn(rawField: string, quotedContent: string | undefined, node: FieldNode): string {
  if (quotedContent === undefined) return maskText(rawField, node, columnDepth) ?? rawField
  const masked = maskText(quotedContent.replaceAll('""', '"'), node, columnDepth)
  return masked === undefined ? rawField : `"${masked.replaceAll('"', '""')}"`
}

/**
 * Matches either an ANSI colour code, which stays as it is, or a `piece` to mask. A piece is the text between two separators, which are
 * control characters and `=`. For example, FIX's `35=D` has the pieces `35` and `D`.
 */
// oxlint-disable-next-line no-control-regex -- the pattern is meant to match control characters
const separatedPattern = /\u001B\[[\d;]{0,20}m|(?<piece>[^\u0000-\u001F=]+)/g
/** Matches `{"` or `[{"`, even after whitespace and control characters. */
const jsonObjectStart = /^[\s\p{Cc}]*(?:\[\s*)?\{\s*"/u

/** Masks text with separators, such as FIX, piece by piece. Returns undefined for binary data. Throws Unmaskable. */
export function maskSeparated(bytes: Buffer, node: FieldNode): Uint8Array | undefined {
  if (detectDecoder(bytes) !== 'text' || !isUtf8(bytes)) return undefined
  const text = bytes.toString()
  // This text has raw control characters. If it starts like JSON, it is therefore invalid JSON, whose fields cannot be found.
  if (node.mayNeedMasking && jsonObjectStart.test(text)) throw new Unmaskable('is not valid JSON')
  // A rule such as `value.email` names a field inside this one, but plain text has no such field.
  if (node.masksOnlyInnerFields) throw new Unmaskable('is text without fields')
  // This adds a warning to the masking report: the record's value was masked without knowing its structure.
  const masksWholeRecordValue = node.isMasked && node.path === 'value'
  if (masksWholeRecordValue) node.tree.visitor.notePlainText?.()
  // Even a field that is not masked may quote a value from a masked field, such as a name in a log message. `visitValue` replaces such
  // copies. It gets the whole text instead of pieces, because a copy may contain a separator.
  const masked = node.isMasked ? maskPieces(text, node) : (node.visitValue(text, 'text') ?? text)
  return masked === text ? bytes : Buffer.from(masked)
}

function maskPieces(text: string, node: FieldNode): string {
  return text.replace(separatedPattern, (match, piece: string | undefined) => {
    if (piece === undefined) return match
    return node.visitValue(piece, 'text') ?? piece
  })
}
