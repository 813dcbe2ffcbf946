import { detachString } from '../detach-string.ts'
import type { FieldNode } from './field-node.ts'
import { enumSymbolsMax, enumRepeatsMin, valueCharsMax } from './safe-fields.ts'

/** Such as `PAID`, `NOT FOUND` or `in_progress`. */
const enumColumnValue = /^(?:[A-Z][A-Z_ -]*|[A-Za-z][A-Za-z_-]*)$/

/** The columns of a delimited value are the fields `value.column1`, `value.column2` and so on. */
const valueColumnPath = /^value\.column\d+$/

/**
 * Masking replaces private data in records. This class finds the columns of delimited text, such as CSV, that look like enums and may
 * therefore not need masking. Such a column could also hold surnames, so it stays masked, and the user only gets a suggestion to keep it.
 */
export class EnumColumns {
  /** For each column, how often each value has occurred. */
  readonly #countsByColumn = new Map<FieldNode, Map<string, number>>()

  /** Called for each value of each field. It counts the value if the field is a column that no masking rule applies to. */
  count(field: FieldNode, text: string): void {
    const isColumnWithoutRule = field.name.startsWith('column') && field.rule === undefined
    if (!isColumnWithoutRule || text.length > valueCharsMax) return
    const counts = this.#countsByColumn.get(field) ?? new Map<string, number>()
    if (counts.size > enumSymbolsMax) return
    // `text` is a substring, which would keep the whole record in memory, so the map gets a copy.
    counts.set(detachString(text), (counts.get(text) ?? 0) + 1)
    this.#countsByColumn.set(field, counts)
  }

  /**
   * Whether a column has only a few different values, each of which is frequent and spelled like an enum constant. One rare value rules
   * the column out, because it may be a person's name that a stray delimiter has shifted into this column.
   */
  looksLikeEnum(field: FieldNode): boolean {
    if (!valueColumnPath.test(field.path)) return false
    const counts = [...(this.#countsByColumn.get(field) ?? [])]
    const countedValues = counts.reduce((sum, [, count]) => sum + count, 0)
    const totalValues = field.stats.values
    // `count` skips long values, and stops at too many different ones. Either shows that the column is not an enum.
    const hasCountedAll = countedValues === totalValues
    return hasCountedAll && counts.every(([text, count]) => count >= enumRepeatsMin && enumColumnValue.test(text))
  }
}
