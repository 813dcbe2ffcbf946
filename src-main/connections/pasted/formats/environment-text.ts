// Reads environment variables, as in a `.env` file or the `export`, `set` and `$env:` lines of a shell.
import { createLineFinder, type Setting } from '../connection-draft.ts'

// The parts of an assignment such as `export NAME="value"; # comment`. Only a double-quoted value has escapes.
const keyword = String.raw`(?:export[ \t]+|set[ \t]+|\$env:)?`
const value = String.raw`(?:"(?<doubleQuoted>(?:[^"\\]|\\[\s\S])*)"|'(?<singleQuoted>[^']*)'|(?<unquoted>[^\n]*?))`
const lineEnd = String.raw`[ \t]*;?(?:[ \t]+#[^\n]*)?(?:\n|$)`
/** Quotes may also surround the whole assignment, as in `set "NAME=value"`. */
const variable = new RegExp(String.raw`^[ \t]*${keyword}["']?(?<name>[A-Za-z_]\w*)[ \t]*=[ \t]*${value}["']?${lineEnd}`, 'gm')

export const isCommentOrBlank = (line: string): boolean => /^\s*(?:[#!].*|\/\/.*)?$/.test(line)

/** True if the text consists only of variables and comments, and most names are in capitals. */
export function isEnvironment(text: string): boolean {
  const names = [...text.matchAll(variable)].map(match => match.groups?.['name'] ?? '')
  const upperCaseNames = names.filter(name => !/[a-z]/.test(name))
  if (upperCaseNames.length <= names.length / 2) return false
  const otherLines = text.replace(variable, '\n').split('\n')
  return otherLines.every(isCommentOrBlank)
}

export function readEnvironment(text: string): Setting[] {
  const findLine = createLineFinder(text)
  const settings: Setting[] = []
  // Consecutive lines share a paragraph id. It later helps to tell apart two files that were pasted one below the other.
  let paragraphId = Symbol()
  let previousEnd = 0
  for (const match of text.matchAll(variable)) {
    const { name = '', doubleQuoted, singleQuoted, unquoted = '' } = match.groups ?? {}
    const followsBlankOrComment = match.index > previousEnd
    if (followsBlankOrComment) paragraphId = Symbol()
    previousEnd = match.index + match[0].length
    settings.push({
      name,
      value: doubleQuoted === undefined ? (singleQuoted ?? unquoted) : resolveEscapes(doubleQuoted),
      paragraphId,
      line: findLine(match.index),
      // As in a shell, `$name` has no special meaning between single quotes.
      isVerbatim: singleQuoted !== undefined,
    })
  }
  return settings
}

const escapes: Readonly<Record<string, string>> = { '\\n': '\n', '\\t': '\t' }

const resolveEscapes = (content: string): string => content.replace(/\\[\s\S]/g, escape => escapes[escape] ?? escape.slice(1))
