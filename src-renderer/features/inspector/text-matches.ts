import type { Span } from '../../../src-main/contract/views/records.ts'

const matchesMax = 1_000

/** Finds the first `matchesMax` matches in a text that is given in chunks. The pattern must not backtrack, as this runs on the UI thread. */
export function textMatches(pieces: readonly string[], pattern: RegExp): Span[] {
  const text = pieces.join('')
  const found = findMatches(text, pattern.source, pattern.flags)
  // The search ran on the raw JSON, but the inspector pretty-prints it with a space after each colon.
  return found.length > 0 ? found : findMatches(text, pattern.source.replaceAll(/":(?![?*+{-])/g, '": ?'), pattern.flags)
}

function findMatches(text: string, source: string, flags: string): Span[] {
  const spans: Span[] = []
  for (const { index, 0: match } of text.matchAll(new RegExp(source, `${flags.replace('g', '')}g`))) {
    if (match !== '') spans.push({ from: index, to: index + match.length })
    if (spans.length === matchesMax) break
  }
  return spans
}
