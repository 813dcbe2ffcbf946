/**
 * Parses a `.properties` file by Java's rules: name and value are separated by `=`, `:` or spaces, `#` and `!` start comments, a
 * backslash at the end continues the line, and `\t \n \r \f \uXXXX` are escapes. If a name occurs twice, the last value counts.
 */
export function parseJavaProperties(text: string): Map<string, string> {
  return new Map([...parsePropertyLines(text)].map(([name, { value }]) => [name, value]))
}

export interface PropertyLine {
  readonly value: string
  /** The number of its first line, starting at 1. */
  readonly line: number
}

/** Like `parseJavaProperties`, with the line of each property. */
export function parsePropertyLines(text: string): Map<string, PropertyLine> {
  const properties = new Map<string, PropertyLine>()
  for (const { content, line } of readLogicalLines(text)) {
    const { name, value } = splitLine(content)
    properties.set(decodeEscapes(name), { value: decodeEscapes(value), line })
  }
  return properties
}

/** One property, with its continuation lines joined. `line` is the number of its first line. */
interface LogicalLine {
  readonly content: string
  readonly line: number
}

const byteOrderMark = /^\uFEFF/

function readLogicalLines(text: string): LogicalLine[] {
  const lines: LogicalLine[] = []
  let unfinished: LogicalLine | undefined
  const physicalLines = text.replace(byteOrderMark, '').split(/\r\n|\n|\r/)
  for (const [index, physicalLine] of physicalLines.entries()) {
    const trimmed = physicalLine.replace(/^[ \t\f]+/, '')
    const isBlankOrComment = trimmed === '' || /^[#!]/.test(trimmed)
    if (unfinished === undefined && isBlankOrComment) continue
    // A line is continued if it ends with an odd number of backslashes. Each pair is an escaped backslash.
    const isContinued = /(^|[^\\])(\\\\)*\\$/.test(trimmed)
    const content: string = (unfinished?.content ?? '') + (isContinued ? trimmed.slice(0, -1) : trimmed)
    const joined: LogicalLine = { content, line: unfinished?.line ?? index + 1 }
    if (!isContinued) lines.push(joined)
    unfinished = isContinued ? joined : undefined
  }
  if (unfinished !== undefined) lines.push(unfinished)
  return lines
}

function splitLine(line: string): { name: string; value: string } {
  let nameEnd = 0
  // The name ends at the first separator that is not escaped with a backslash.
  while (nameEnd < line.length && !/[=: \t\f]/.test(line[nameEnd] as string)) nameEnd += line[nameEnd] === '\\' ? 2 : 1
  const name = line.slice(0, nameEnd)
  // The value begins after an optional `=` or `:`, and the white space around it.
  const value = line.slice(nameEnd).replace(/^[ \t\f]*[=:]?[ \t\f]*/, '')
  return { name, value }
}

const escapes: Readonly<Record<string, string>> = { t: '\t', n: '\n', r: '\r', f: '\f' }

/** A backslash is followed either by `u` and four hex digits, or by one character. Unless that is in `escapes`, it stands for itself. */
const decodeEscapes = (text: string): string =>
  text.replace(/\\(?:u([0-9A-Fa-f]{4})|(.))/gs, (_all, hex: string | undefined, character: string | undefined) =>
    hex === undefined ? (escapes[character as string] ?? (character as string)) : String.fromCharCode(Number.parseInt(hex, 16)),
  )
