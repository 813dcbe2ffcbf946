/** A long text that the editor loads in pieces. `text` is the first piece, and `more` has those that were loaded later. */
export interface ShownPieces {
  readonly text: string
  readonly more: readonly string[]
}

/**
 * How to update the shown text. New pieces are appended, which is fast and keeps the scroll position. Pieces are compared one by one,
 * because joining them would copy the whole text each time.
 */
export type TextChange = { readonly kind: 'none' } | { readonly kind: 'append' | 'replace'; readonly text: string }

export function textChange(before: ShownPieces, after: ShownPieces): TextChange {
  const isAppend =
    before.text === after.text &&
    before.more.length <= after.more.length &&
    before.more.every((piece, index) => piece === after.more[index])
  if (!isAppend) return { kind: 'replace', text: after.text + after.more.join('') }
  if (before.more.length === after.more.length) return { kind: 'none' }
  return { kind: 'append', text: after.more.slice(before.more.length).join('') }
}

export const pieceChars = ({ text, more }: ShownPieces): number => more.reduce((sum, piece) => sum + piece.length, text.length)
