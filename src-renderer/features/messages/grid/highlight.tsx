import { escapeRegExp } from '../../../../src-main/shared/query/query-text.ts'
import { foldPattern } from '../../../../src-main/shared/text/fold-case.ts'

interface MarkedProps {
  readonly text: string
  readonly highlight: RegExp | null
  /** Whether the beginning matters more than a match that is far in. */
  readonly keepsStart?: boolean
}

/** Shows plain text with its matches highlighted. If the first match is far in, the beginning is replaced by an ellipsis. */
export function Marked({ text, highlight, keepsStart = false }: MarkedProps) {
  if (highlight === null) return text
  const from = keepsStart ? 0 : firstVisibleIndex(text, highlight)
  const parts = markParts(text.slice(from), highlight)
  return [
    ...(from > 0 ? [<span key="cut">…</span>] : []),
    ...parts.map(part => (part.isHit ? <mark key={part.at}>{part.text}</mark> : <span key={part.at}>{part.text}</span>)),
  ]
}

interface TextPart {
  /** The index at which the part starts in the text. */
  readonly at: number
  readonly text: string
  readonly isHit: boolean
}

/** The most matches that are highlighted in a cell. */
const hitsMax = 20

/** Splits a text at the matches of a pattern. Empty matches are ignored. */
export function markParts(text: string, pattern: RegExp): TextPart[] {
  const globalPattern = new RegExp(pattern.source, pattern.flags.includes('g') ? pattern.flags : `${pattern.flags}g`)
  const parts: TextPart[] = []
  let from = 0
  for (const match of text.matchAll(globalPattern)) {
    if (match[0] === '') continue
    if (match.index > from) parts.push({ at: from, text: text.slice(from, match.index), isHit: false })
    parts.push({ at: match.index, text: match[0], isHit: true })
    from = match.index + match[0].length
    // Each match adds up to two parts: itself, and the text before it.
    if (parts.length > hitsMax * 2) break
  }
  if (from < text.length) parts.push({ at: from, text: text.slice(from), isHit: false })
  return parts
}

/** Returns a case-insensitive pattern for the literal text, or null if the text is empty. */
export function textPattern(text: string): RegExp | null {
  const trimmedText = text.trim()
  return trimmedText === '' ? null : new RegExp(foldPattern(escapeRegExp(trimmedText)), 'giu')
}

/** The characters that stay visible before a match. */
const charactersBefore = 12

/** Returns the index at which a cell's text should start so that its first match is visible: 0 unless the match is far in. */
export function firstVisibleIndex(text: string, pattern: RegExp | null): number {
  if (pattern === null) return 0
  const firstMatchIndex = markParts(text, pattern).find(part => part.isHit)?.at ?? 0
  return firstMatchIndex <= charactersBefore * 2 ? 0 : firstMatchIndex - charactersBefore
}
