// Masks text whose fields have no names: CSV and the like, and text with control characters between its fields.
// `node` is the position in the topic's tree of fields, and knows what is to be masked there. `node.visitValue` and `maskText` return
// the pseudonym of a value, or undefined to keep it.
import { isUtf8 } from 'node:buffer'
import { detectDecoder } from '../../../formats/decoders/decode.ts'
import type { FieldNode } from '../survey/field-node.ts'
import { Unmaskable } from '../unmaskable.ts'
import { maskText } from './mask-json.ts'

/** Each pattern matches a quoted field, an unquoted field, or one delimiter or line break. */
const dialects = [',', ';', '\t', '|'].map(delimiter => {
  const separators = `${delimiter}\\r\\n`
  // Inside quotes, `""` is an escaped quote. The closing quote must be followed by a separator or by the end of the text.
  const quotedField = `"(?<quotedContent>[^"]*(?:""[^"]*)*)"(?![^${separators}])`
  return { delimiter, tokenPattern: new RegExp(`${quotedField}|[^${separators}]+|[${separators}]`, 'g') }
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

/** Picks the delimiter that gives the most columns. */
function detectDialect(text: string): (typeof dialects)[number] | undefined {
  const unquoted = text.replace(/"[^"]*"/g, '""')
  let best: (typeof dialects)[number] | undefined
  let mostColumns = columnsMin - 1
  for (const dialect of dialects) {
    const columns = countColumns(unquoted, dialect.delimiter)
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

/** Matches either an ANSI colour code, or a `piece`: text between separators, which are control characters and `=` (as in FIX's `35=D`). */
// oxlint-disable-next-line no-control-regex -- the pattern is meant to match control characters
const separatedPattern = /\u001B\[[\d;]{0,20}m|(?<piece>[^\u0000-\u001F=]+)/g
/** Matches `{"` or `[{"`, even after whitespace and control characters. */
const jsonObjectStart = /^[\s\p{Cc}]*(?:\[\s*)?\{\s*"/u

/** Masks text with separators, such as FIX, piece by piece. Returns undefined for binary data. Throws Unmaskable. */
export function maskSeparated(bytes: Buffer, node: FieldNode): Uint8Array | undefined {
  if (detectDecoder(bytes) !== 'text' || !isUtf8(bytes)) return undefined
  const text = bytes.toString()
  // JSON with raw control characters is invalid, so its fields cannot be found.
  if (node.mayNeedMasking && jsonObjectStart.test(text)) throw new Unmaskable('is not valid JSON')
  if (node.masksOnlyInnerFields) throw new Unmaskable('is text without fields')
  // The report warns that the record's value was masked without knowing its structure.
  if (node.isMasked && node.path === 'value') node.tree.visitor.notePlainText?.()
  // In an unmasked field, `visitValue` still replaces values that are masked elsewhere in the record. It gets the whole text, because
  // such a value may contain a separator.
  const masked = node.isMasked ? maskPieces(text, node) : (node.visitValue(text, 'text') ?? text)
  return masked === text ? bytes : Buffer.from(masked)
}

function maskPieces(text: string, node: FieldNode): string {
  return text.replace(separatedPattern, (match, piece: string | undefined) => {
    if (piece === undefined) return match
    return node.visitValue(piece, 'text') ?? piece
  })
}
