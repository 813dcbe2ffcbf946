import { appendStep } from '../../../shared/fields/field-path.ts'
import type { FieldLocation } from '../../../contract/views/records.ts'
import type { SpanTree } from './span-tree.ts'

/** The fields of a key, value or header, in the text that is shown and in the bytes. */
export interface PartSpans {
  readonly characters: SpanTree
  readonly bytes: SpanTree
  /** The number of bytes before those that were decoded. */
  readonly skipped: number
}

/** A position in the text, or a range of bytes with both ends included. */
export type FieldPosition = { readonly char: number } | { readonly from: number; readonly to: number }

/** The innermost field at a position of the text, or that contains some bytes; undefined outside of all fields. */
export function fieldAt({ characters, bytes, skipped }: PartSpans, at: FieldPosition): FieldLocation | undefined {
  const [low, high] = 'char' in at ? [at.char, at.char] : [at.from - skipped, at.to - skipped]
  const contains = (pair: Pair) => {
    const node = 'char' in at ? pair.shown : pair.sent
    // The position after the last character belongs to the field too, because the cursor may be there.
    return node.from <= low && high < node.to + ('char' in at ? 1 : 0)
  }
  let found: Pair = { path: '', shown: characters, sent: bytes }
  if (!contains(found)) return undefined
  for (;;) {
    let next: Pair | undefined
    for (const inner of innerPairs(found)) if (contains(inner)) next ??= inner
    if (next === undefined) return toFieldLocation(found, skipped)
    found = next
  }
}

interface Pair {
  readonly path: string
  readonly shown: SpanTree
  readonly sent: SpanTree
}

function* innerPairs({ path, shown, sent }: Pair): Generator<Pair> {
  for (const [name, inner] of sent.members ?? []) {
    const counterpart = shown.members?.get(name)
    if (counterpart !== undefined) yield { path: appendStep(path, name), shown: counterpart, sent: inner }
  }
  for (const [index, inner] of (sent.elements ?? []).entries()) {
    const counterpart = shown.elements?.[index]
    if (counterpart !== undefined) yield { path: appendStep(path, index), shown: counterpart, sent: inner }
  }
}

const toFieldLocation = ({ path, shown, sent }: Pair, skipped: number): FieldLocation => ({
  path,
  chars: { from: shown.from, to: shown.to },
  bytes: { from: sent.from + skipped, to: sent.to + skipped },
  valueBytes: { from: sent.valueFrom + skipped, to: sent.to + skipped },
})
