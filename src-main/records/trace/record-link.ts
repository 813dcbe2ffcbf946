import { formatEquals, formatOperand } from '../../shared/query/query-text.ts'
import { toColumnPath } from '../../shared/fields/column-path.ts'
import { formatField, parseField } from '../../shared/fields/record-field.ts'
import { findTraceId } from '../../shared/fields/trace-headers.ts'
import type { RecordRow } from '../../contract/views/records.ts'
import { badInput } from '../../base/failures.ts'

/** What connects a record with the records that it caused in other topics. */
export interface RecordLink {
  /** As a query spells it. Null for the trace id. */
  readonly field: string | null
  /** The `fields` that rows need for `read`. */
  readonly columns: readonly string[]
  read(row: RecordRow): string | undefined
  toQuery(value: string): string
}

export const traceLink: RecordLink = {
  field: null,
  columns: [],
  read: findTraceId,
  toQuery: value => `header.*:*${formatOperand(value)}*`,
}

/** Throws BAD_INPUT unless `name` is the key, a header, or a field of the key or value. */
export function createFieldLink(name: string): RecordLink {
  const field = parseField(name)
  const column = toColumnPath(field)
  if (column === undefined && formatField(field) !== 'key')
    throw badInput(`link: ${name} cannot be followed; use key, a header such as header.id, or a field such as order.id`)
  return {
    field: formatField(field),
    columns: column === undefined ? [] : [column],
    read: row => (column === undefined ? row.key?.text : row.fields[0]) || undefined,
    toQuery: value => formatEquals(field, value),
  }
}
