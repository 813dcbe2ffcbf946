// Reads one word of a pasted shell command, and removes its quotes and escapes. Nothing is expanded: a variable is kept as `${name}`, and
// a command substitution becomes `$(…)`. Example: `user="$NAME"\ x` results in `user=${NAME} x`.
// The cursor's `skip` and `take` methods advance only if they find their text, and return whether or what they found.
import type { ShellCursor } from './shell-cursor.ts'
import { decodeAnsiC } from './shell-dialects.ts'

/** `<your password>` or `{{password}}`. */
const placeholder = /<[A-Za-z][\w.:-]*(?: [A-Za-z][\w.:-]*){0,5}>|\{\{[^{}\n]*\}\}/y
/** `$(`, `<(` or `>(`. */
const substitutionStart = /[$<>]\(/y
/** `$NAME` or `${NAME}`. `$ConnectionString` is excluded, because it is the literal user name for Event Hubs. */
const variable = /\$(?!ConnectionString\b)(?:\{(?<braced>(?:[^{}\n]|\{[^{}\n]*\})*)\}|(?<name>\w+|[$@*#?!-]))/y
const backticks = /`[^`]*`/y
/** Bash's `$'…'`, which has backslash escapes as in C. */
const ansiCQuoted = /\$'(?<content>(?:[^'\\]|\\[\s\S])*)'/y
/** `"`, or Bash's `$"`. */
const doubleQuoteStart = /\$?"/y
const expansionStart = /[$`]/y
/** Stands for text that is only known at run time, and is later reported as a placeholder. */
const unknownValue = '$(…)'

interface WordContext {
  /** True inside a subshell or a substitution, where `)` ends the word. */
  readonly isInParentheses: boolean
  /** Is called after the `$(` of a substitution, to move the cursor past its commands and its closing parenthesis. */
  readonly readSubstitution: () => void
}

export function readShellWordText(cursor: ShellCursor, context: WordContext): string {
  let text = ''
  while (!isAtWordEnd(cursor, context)) text += readPiece(cursor, context)
  return text
}

/** A placeholder such as `<password>` and a substitution such as `<(ls)` start like a redirection, but belong to a word. */
export const isAtPlaceholderOrSubstitution = (cursor: ShellCursor): boolean =>
  cursor.isAt(placeholder) || cursor.isAt(substitutionStart)

function isAtWordEnd(cursor: ShellCursor, { isInParentheses }: WordContext): boolean {
  const { character, dialect } = cursor
  if (cursor.isAtEnd || /\s/.test(character) || dialect.separators.includes(character)) return true
  if (character === '<' || character === '>') return !isAtPlaceholderOrSubstitution(cursor)
  return character === ')' && isInParentheses
}

/** Reads the next part of a word: a quoted string, an escape, a placeholder, an expansion or a single character. */
function readPiece(cursor: ShellCursor, context: WordContext): string {
  if (cursor.skipContinuation()) return ''
  if (cursor.skipEscape()) return cursor.takeCharacter()
  if (cursor.isAt(doubleQuoteStart)) return readDoubleQuoted(cursor, context)
  if (cursor.character === "'") return readSingleQuoted(cursor)
  const ansiC = cursor.take(ansiCQuoted)?.groups?.['content']
  if (ansiC !== undefined) return decodeAnsiC(ansiC)
  return cursor.take(placeholder)?.[0] ?? readExpansion(cursor, context) ?? cursor.takeCharacter()
}

function readSingleQuoted(cursor: ShellCursor): string {
  const content = cursor.take(cursor.dialect.singleQuoted)?.groups?.['content']
  // In some shells, such as PowerShell, two quotes in a row are an escaped quote.
  if (content !== undefined) return content.replaceAll("''", "'")
  cursor.warn('a quote is never closed, so the command may have been misread.')
  cursor.skip("'")
  return ''
}

function readDoubleQuoted(cursor: ShellCursor, context: WordContext): string {
  const start = cursor.offset
  cursor.take(doubleQuoteStart)
  let text = ''
  while (!cursor.isAtEnd) {
    const escaped = readEscapeInQuotes(cursor)
    if (escaped !== undefined) text += escaped
    else if (cursor.skip('"')) return text
    else if (cursor.isAt(expansionStart)) text += readExpansion(cursor, context) ?? cursor.takeCharacter()
    else text += cursor.takeCharacter()
  }
  cursor.warn('a quote is never closed, so the command may have been misread.', start)
  return unknownValue
}

/** Returns the escaped character, or an empty string for an escaped line break. Returns undefined if no escape starts here. */
function readEscapeInQuotes(cursor: ShellCursor): string | undefined {
  const escapeSequence = cursor.take(cursor.dialect.escapeInQuotes)?.[0]
  const character = escapeSequence?.slice(1)
  return character === '\n' ? '' : character
}

/** Reads a command substitution or a variable. Returns undefined if neither starts here. */
function readExpansion(cursor: ShellCursor, { readSubstitution }: WordContext): string | undefined {
  if (cursor.take(substitutionStart)) {
    readSubstitution()
    return unknownValue
  }
  if (cursor.dialect.hasBackticks && cursor.take(backticks)) return unknownValue
  const groups = cursor.take(variable)?.groups
  return groups === undefined ? undefined : `\${${groups['braced'] ?? groups['name']}}`
}
