import { type ScanFilter, splitFilter } from '../../../common/query-box/query-draft.ts'

/** Selects the records behind one bar of the top values. It applies in addition to the search field. */
export type FieldValueFilter = Extract<ScanFilter, { kind: 'field' }>

const fieldFiltersMax = 16

/** Replaces the filter on the same field. */
export const withFieldFilter = (filters: readonly FieldValueFilter[], added: FieldValueFilter): FieldValueFilter[] =>
  [...withoutField(filters, added.field), added].slice(-fieldFiltersMax)

export const withoutField = (filters: readonly FieldValueFilter[], field: string): FieldValueFilter[] =>
  filters.filter(filter => filter.field !== field)

/** Returns a filter that requires all of these, or null if there are none. */
export function combineFilters(filters: readonly (ScanFilter | null)[]): ScanFilter | null {
  const parts = filters.flatMap(filter => (filter === null ? [] : splitFilter(filter)))
  return parts.length > 1 ? { kind: 'all', filters: parts } : (parts[0] ?? null)
}

export const fieldFiltersToUrl = (filters: readonly FieldValueFilter[]): string | undefined =>
  filters.length === 0 ? undefined : JSON.stringify(filters.map(({ field, equals }) => ({ field, ...equals })))

/** Ignores invalid text. The main process rejects unknown fields and types. */
export function fieldFiltersFromUrl(text = '[]'): FieldValueFilter[] {
  try {
    const parsed = JSON.parse(text) as Record<string, unknown>[]
    return parsed.slice(0, fieldFiltersMax).flatMap(({ field, type, value }) => {
      const equals = typeof value === 'string' ? ({ type, value } as FieldValueFilter['equals']) : null
      return typeof field === 'string' ? [{ kind: 'field', field, equals }] : []
    })
  } catch {
    return []
  }
}
