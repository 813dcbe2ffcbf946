// Finds out which bytes each value in Avro data occupies, so that the UI can highlight them. Such a range of bytes is called a span.
// The spans form a tree with the same shape as the decoded JSON. In a `SpanRecorder`, `begin` and `end` enclose one value, `last` is the
// span that ended last, and `element` and `member` attach that span to the enclosing value.
import { withNameAt, type SpanRecorder } from '../spans/span-tree.ts'
import type { AvroCursor, AvroVisitor } from './avro-cursor.ts'

/**
 * Returns a visitor that reads each value from `cursor`, and records its span in `spans`.
 *
 * The bytes of a union value are a branch index followed by the branch's value. The JSON has one of two shapes:
 * - Named, as in `{"long": 5}`: the union's span has one member, which is the branch's span.
 * - Bare, as in `5`: the union has no level of its own, so its span is the branch's span, extended back to include the index.
 */
export function createAvroSpanVisitor(cursor: AvroCursor, spans: SpanRecorder): AvroVisitor {
  let isCurrentUnionNamed = false
  return {
    // `step` is the array index, map key or record field that leads to the value. `from` is where the value or its map key begins.
    value(type, read, step, from) {
      spans.begin(cursor.at)
      // `read` calls this visitor for each nested value.
      const text = read(cursor)
      const lastChildSpan = spans.last
      spans.end(cursor.at)
      const isBareUnion = type.kind === 'union' && !isCurrentUnionNamed
      isCurrentUnionNamed = false
      if (isBareUnion) spans.last = withNameAt(spans.last.from, lastChildSpan)

      if (typeof step === 'number') spans.element()
      else if (typeof step === 'string') spans.member(step, from)
      else if (step !== undefined) spans.member(step.name, from)
      return text
    },
    // The `read` of a named union calls this method last, just before it returns to `value`.
    namedBranch(name) {
      isCurrentUnionNamed = true
      spans.member(name)
    },
  }
}
