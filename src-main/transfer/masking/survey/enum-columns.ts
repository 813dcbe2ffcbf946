import { detachString } from '../detach-string.ts'
import type { FieldNode } from './field-node.ts'
import { enumSymbolsMax, enumRepeatsMin, valueCharsMax } from './safe-fields.ts'

/** Such as `PAID`, `NOT FOUND` or `in_progress`. */
const enumColumnValue = /^(?:[A-Z][A-Z_ -]*|[A-Za-z][A-Za-z_-]*)$/

/**
 * Finds the columns of delimited text, such as CSV, that look like enums. They may just as well hold surnames, so they are only
 * suggested to the user.
 */
export class EnumColumns {
  readonly #counts = new Map<FieldNode, Map<string, number>>()

  /** Counts a value of a field such as `column3`. It gives up on a column with a rule, or with too many different values. */
  count(node: FieldNode, text: string): void {
    if (!node.name.startsWith('column') || node.rule !== undefined || text.length > valueCharsMax) return
    const counts = this.#counts.get(node) ?? new Map<string, number>()
    if (counts.size > enumSymbolsMax) return
    counts.set(detachString(text), (counts.get(text) ?? 0) + 1)
    this.#counts.set(node, counts)
  }

  /** Whether a column looks like an enum. One rare value rules it out: that may be a name which a stray delimiter has moved there. */
  looksLikeEnum(node: FieldNode): boolean {
    if (!/^value\.column\d+$/.test(node.path)) return false
    const counts = [...(this.#counts.get(node) ?? [])]
    const countedValues = counts.reduce((sum, [, count]) => sum + count, 0)
    // `count` skips long values, and stops at too many different ones. Either shows that the column is not an enum.
    const hasCountedAll = countedValues === node.stats.values
    return hasCountedAll && counts.every(([text, count]) => count >= enumRepeatsMin && enumColumnValue.test(text))
  }
}
