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
  for (const { content, line } of logicalLines(text)) {
    const { name, value } = splitLine(content)
    properties.set(unescaped(name), { value: unescaped(value), line })
  }
  return properties
}

interface LogicalLine {
  readonly content: string
  readonly line: number
}

function logicalLines(text: string): LogicalLine[] {
  const lines: LogicalLine[] = []
  let open: LogicalLine | undefined
  for (const [index, natural] of text
    .replace(/^\uFEFF/, '')
    .split(/\r\n|\n|\r/)
    .entries()) {
    const trimmed = natural.replace(/^[ \t\f]+/, '')
    if (open === undefined && (trimmed === '' || /^[#!]/.test(trimmed))) continue
    const isContinued = /(^|[^\\])(\\\\)*\\$/.test(trimmed)
    const content: string = (open?.content ?? '') + (isContinued ? trimmed.slice(0, -1) : trimmed)
    const whole: LogicalLine = { content, line: open?.line ?? index + 1 }
    if (!isContinued) lines.push(whole)
    open = isContinued ? whole : undefined
  }
  if (open !== undefined) lines.push(open)
  return lines
}

function splitLine(line: string): { name: string; value: string } {
  let at = 0
  while (at < line.length && !/[=: \t\f]/.test(line[at] as string)) at += line[at] === '\\' ? 2 : 1
  const name = line.slice(0, at)
  const value = line.slice(at).replace(/^[ \t\f]*[=:]?[ \t\f]*/, '')
  return { name, value }
}

const escapes: Readonly<Record<string, string>> = { t: '\t', n: '\n', r: '\r', f: '\f' }

const unescaped = (text: string): string =>
  text.replace(/\\(?:u([0-9A-Fa-f]{4})|(.))/gs, (_all, hex: string | undefined, character: string | undefined) =>
    hex === undefined ? (escapes[character as string] ?? (character as string)) : String.fromCharCode(Number.parseInt(hex, 16)),
  )
