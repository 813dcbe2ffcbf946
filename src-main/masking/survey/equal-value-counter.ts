// Counts how often two fields have the same value within one record. For example, the key of an order may always equal its
// `value.orderId`. Masking must give such fields the same pseudonyms, so that they are still equal afterwards.
import type { FieldNode } from './field-node.ts'

/** Within one record, about this many values are compared with each other. */
const comparedValuesMax = 500

export class EqualValueCounter {
  /** `counts.get(field).get(earlierField)` is the number of records in which `field` repeated the value of `earlierField`. */
  readonly counts = new Map<FieldNode, Map<FieldNode, number>>()
  /** For each value in the current record, the first field that had it. */
  readonly #firstFieldByValue = new Map<string, FieldNode>()

  /** Adds a value of the current record. Call it at most once for each field. */
  add(field: FieldNode, text: string): void {
    if (this.#firstFieldByValue.size > comparedValuesMax) return
    const earlierField = this.#firstFieldByValue.get(text)
    if (earlierField === undefined) {
      this.#firstFieldByValue.set(text, field)
      return
    }
    const countsOfField = this.counts.get(field) ?? new Map<FieldNode, number>()
    countsOfField.set(earlierField, (countsOfField.get(earlierField) ?? 0) + 1)
    this.counts.set(field, countsOfField)
  }

  endRecord(): void {
    this.#firstFieldByValue.clear()
  }
}
