// Parses a line of `console-producer`'s input into a record, like Kafka's LineMessageReader. With headers and keys enabled, the default
// format is `h1:v1,h2:v2<TAB>key<TAB>value`.
// Lines are Latin-1 strings with one character per input byte, so that bytes that are not UTF-8 are produced unchanged. `lineOfText`
// converts ordinary text to that form, `textOfLine` converts it back, and `bytesOfLine` returns the original bytes.
import { CommandFailure } from '../../shell/failure.ts'
import { bytesOfLine, lineOfText, textOfLine } from '../../shell/input-lines.ts'

export interface LineRecord {
  readonly key: Uint8Array | null
  readonly value: Uint8Array | null
  readonly headers: readonly { readonly key: string; readonly value: Uint8Array | null }[]
}

interface LineFormat {
  readonly hasKey: boolean
  readonly hasHeaders: boolean
  readonly ignoresErrors: boolean
  readonly keySeparator: string
  /** Follows the last header. */
  readonly headersDelimiter: string
  /** Separates two headers. */
  readonly headersSeparator: string
  /** Separates a header's key from its value. */
  readonly headerKeySeparator: string
  /** The text that stands for null, if there is one. */
  readonly nullMarker: string | undefined
}

export function readLineFormat(properties: ReadonlyMap<string, string>): LineFormat {
  const isTrue = (name: string) => properties.get(name)?.trim().toLowerCase() === 'true'
  const readText = (name: string, fallback: string) => lineOfText(properties.get(name) ?? fallback)
  const format = {
    hasKey: isTrue('parse.key'),
    hasHeaders: isTrue('parse.headers'),
    ignoresErrors: isTrue('ignore.error'),
    keySeparator: readText('key.separator', '\t'),
    headersDelimiter: readText('headers.delimiter', '\t'),
    headersSeparator: readText('headers.separator', ','),
    headerKeySeparator: readText('headers.key.separator', ':'),
    nullMarker: properties.has('null.marker') ? readText('null.marker', '') : undefined,
  }
  if (format.headersDelimiter === format.headersSeparator)
    throw new CommandFailure('headers.delimiter and headers.separator may not be equal')
  if (format.headersSeparator === format.headerKeySeparator)
    throw new CommandFailure('headers.separator and headers.key.separator may not be equal')
  return format
}

export function parseRecordLine(line: string, lineNumber: number, format: LineFormat): LineRecord {
  const { hasKey, hasHeaders, headersDelimiter, keySeparator, nullMarker } = format
  // Returns the text from `start` up to the separator. If the line has no such separator and errors are ignored, returns undefined.
  const readUpTo = (separator: string, start: number, separatorName: string): string | undefined => {
    const end = line.indexOf(separator, start)
    if (end >= 0) return line.slice(start, end)
    if (format.ignoresErrors) return undefined
    throw new CommandFailure(`No ${separatorName} found on line number ${lineNumber}: '${textOfLine(line)}'`)
  }
  const headers = hasHeaders ? readUpTo(headersDelimiter, 0, 'headers delimiter') : undefined
  const keyStart = headers === undefined ? 0 : headers.length + headersDelimiter.length
  const key = hasKey ? readUpTo(keySeparator, keyStart, 'key separator') : undefined
  const valueStart = key === undefined ? keyStart : keyStart + key.length + keySeparator.length
  const value = line.slice(valueStart)
  return {
    key: key === undefined || key === nullMarker ? null : bytesOfLine(key),
    value: value === nullMarker ? null : bytesOfLine(value),
    headers: headers === undefined || headers === nullMarker ? [] : parseHeaders(headers, lineNumber, format),
  }
}

function parseHeaders(text: string, lineNumber: number, format: LineFormat): LineRecord['headers'] {
  const { headersSeparator, headerKeySeparator, nullMarker, ignoresErrors } = format
  // As with Java's `split`, trailing empty strings are dropped.
  const pairs = text.split(headersSeparator)
  while (pairs.length > 1 && pairs.at(-1) === '') pairs.pop()
  return pairs.map(pair => {
    const end = pair.indexOf(headerKeySeparator)
    if (end < 0) {
      if (ignoresErrors) return { key: textOfLine(pair), value: null }
      throw new CommandFailure(`No header key separator found in pair '${textOfLine(pair)}' on line number ${lineNumber}`)
    }
    const key = textOfLine(pair.slice(0, end))
    if (pair.slice(0, end) === nullMarker)
      throw new CommandFailure(`Header keys should not be equal to the null marker '${key}' as they can't be null`)
    const value = pair.slice(end + headerKeySeparator.length)
    return { key, value: value === nullMarker ? null : bytesOfLine(value) }
  })
}
