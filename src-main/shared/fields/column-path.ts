import { formatPath, tryParsePath } from './field-path.ts'
import { formatField, type RecordField } from './record-field.ts'

/**
 * Converts between fields and the paths in the contract's `fields` and in stored columns. Those are older than queries, and spell a field
 * differently: `total`, `key:id`, `header:source`.
 */

export const columnsMax = 16
export const columnPathCharsMax = 400

/** Returns undefined for metadata and for a whole key or value, which have columns of their own. */
export function toColumnPath(field: RecordField): string | undefined {
  const path = formatColumnPath(field)
  return path !== undefined && path.length <= columnPathCharsMax ? path : undefined
}

function formatColumnPath(field: RecordField): string | undefined {
  if (field.root === 'header') return typeof field.name === 'string' ? `header:${field.name}` : undefined
  if ((field.root !== 'key' && field.root !== 'value') || field.steps.length === 0) return undefined
  return `${field.root === 'key' ? 'key:' : ''}${formatPath(field.steps)}`
}

function fromColumnPath(path: string): RecordField {
  if (path.startsWith('header:')) return { root: 'header', name: path.slice('header:'.length) }
  const root = path.startsWith('key:') ? 'key' : 'value'
  const text = root === 'key' ? path.slice('key:'.length) : path
  const steps = tryParsePath(text)
  return { root, steps: typeof steps === 'number' ? [text] : steps }
}

/** Returns the spelling that a query uses. It is the same for all paths to one field. */
export const formatColumnTitle = (path: string): string => formatField(fromColumnPath(path))

/** Appends the fields that can have a column and lack one, as far as the contract's limit allows. */
export function appendColumnPaths(paths: readonly string[], fields: readonly RecordField[]): readonly string[] {
  const titles = new Set(paths.map(formatColumnTitle))
  const added = new Set(fields.flatMap(field => (titles.has(formatField(field)) ? [] : (toColumnPath(field) ?? []))))
  return added.size === 0 ? paths : [...paths, ...added].slice(0, columnsMax)
}
