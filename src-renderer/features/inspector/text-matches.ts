import type { Span } from '../../../src-main/contract/views/records.ts'

const matchesMax = 1_000

/** Finds the first `matchesMax` matches in a text that comes in chunks. The pattern must not backtrack, as this runs on the UI thread. */
export function textMatches(chunks: readonly string[], pattern: RegExp): Span[] {
  const text = chunks.join('')
  const found = findMatches(text, pattern.source, pattern.flags)
  return found.length > 0 ? found : findMatches(text, allowSpaceAfterColons(pattern.source), pattern.flags)
}

/** Matches `":` in the source of a regex, unless a quantifier or the dash of a character range follows. */
const colonAfterQuote = /":(?![?*+{-])/g

/** The pattern was written for raw JSON, such as `"id":7`, but the inspector pretty-prints that as `"id": 7`. */
const allowSpaceAfterColons = (source: string): string => source.replaceAll(colonAfterQuote, '": ?')

function findMatches(text: string, source: string, flags: string): Span[] {
  const spans: Span[] = []
  for (const { index, 0: match } of text.matchAll(new RegExp(source, `${flags.replace('g', '')}g`))) {
    if (match !== '') spans.push({ from: index, to: index + match.length })
    if (spans.length === matchesMax) break
  }
  return spans
}
