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

function leaves(path: string, value: unknown, depth = 0): [string, string][] {
  if (typeof value !== 'object' || value === null) return [[path, String(value)]]
  if (depth === depthMax) return [[path, '…']]
  return Object.entries(value).flatMap(([name, inner]) =>
    leaves(Array.isArray(value) ? `${path}[${name}]` : `${path}.${name}`, inner, depth + 1),
  )
}

const listFields = (record: ShownRecord): [string, string][] =>
  (['key', 'value'] as const).flatMap(part => (record[part] === null ? [] : leaves(part, parseKeepingDigits(record[part]))))

/** Compares a record with its copy, field by field. A field counts as unchanged only if the copy has exactly the same text. */
export function compareWithCopy({ before, after }: Pick<RecentRecord, 'before' | 'after'>): PreviewedField[] {
  const copied = new Map(listFields(after ?? before))
  return listFields(before).map(([field, text]) => ({
    field,
    before: text,
    after: copied.get(field) === text ? null : (copied.get(field) ?? '…'),
  }))
}

/** Selects at most `count` fields, preferring masked ones, and keeps their order. */
export function selectFields(fields: readonly PreviewedField[], count: number): readonly PreviewedField[] {
  const shown = new Set([...fields.filter(it => it.after !== null), ...fields.filter(it => it.after === null)].slice(0, count))
  return fields.filter(it => shown.has(it))
}
