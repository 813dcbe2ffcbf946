// Prepares the preview of masking, which shows a record's fields before and after they are masked.
import { quoteNumbers } from '../../../src-main/shared/json/json-scanner.ts'
import type { PreviewedField } from '../../../src-main/contract/views/masking.ts'
import type { RecentRecord, ShownRecord } from '../../../src-main/contract/views/slices.ts'

const depthMax = 8

/** Parses JSON with numbers as strings, so that they keep all their digits. Anything but a valid JSON document is returned as is. */
function parseKeepingDigits(text: string): unknown {
  if (!/^\s*[[{]/.test(text)) return text
  try {
    return JSON.parse(quoteNumbers(text))
  } catch {
    return text
  }
}

/** Lists the scalar values with their paths, such as `['value.lines[0].sku', 'A-1']`. */
function listLeaves(path: string, value: unknown, depth = 0): [string, string][] {
  if (typeof value !== 'object' || value === null) return [[path, String(value)]]
  if (depth === depthMax) return [[path, '…']]
  return Object.entries(value).flatMap(([name, child]) =>
    listLeaves(Array.isArray(value) ? `${path}[${name}]` : `${path}.${name}`, child, depth + 1),
  )
}

const listFields = (record: ShownRecord): [string, string][] =>
  (['key', 'value'] as const).flatMap(part => (record[part] === null ? [] : listLeaves(part, parseKeepingDigits(record[part]))))

/**
 * Compares a record with its masked copy, which is null if nothing is masked. In the result, `after` is null for a field whose text is
 * exactly the same in the copy, and `…` for a field that the copy lacks.
 */
export function compareWithCopy({ before, after }: Pick<RecentRecord, 'before' | 'after'>): PreviewedField[] {
  const maskedTexts = new Map(listFields(after ?? before))
  return listFields(before).map(([field, text]) => ({
    field,
    before: text,
    after: maskedTexts.get(field) === text ? null : (maskedTexts.get(field) ?? '…'),
  }))
}

/** Selects at most `count` fields, preferring masked ones, and keeps their order. */
export function selectFields(fields: readonly PreviewedField[], count: number): readonly PreviewedField[] {
  const selected = new Set([...fields.filter(it => it.after !== null), ...fields.filter(it => it.after === null)].slice(0, count))
  return fields.filter(it => selected.has(it))
}
