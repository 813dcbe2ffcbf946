import { formatPath, tryParsePath } from '../../../../src-main/shared/fields/field-path.ts'
import { listFieldPaths } from '../../../../src-main/shared/fields/field-sample.ts'
import { formatField, parseField, resolveField } from '../../../../src-main/shared/fields/record-field.ts'
import type { RecordRow } from '../../../../src-main/contract/views/records.ts'
import type { FieldHint } from '../../../../src-main/contract/views/search.ts'
import { headerField, payloadField, type StatsTarget } from '../../../common/records/stats-target.ts'

const fieldsOfColumns = new Map([
  ['time', 'timestamp'],
  ['producer', 'producerId'],
  ...['partition', 'offset', 'key', 'value', 'headers', 'size', 'leaderEpoch', 'compression'].map(id => [id, id] as const),
])

/** Returns the field behind a column of the message list, if it has statistics. */
export function fieldOfColumn(id: string): string | undefined {
  const [, kind, name = ''] = /^(first|field|query) (.*)$/s.exec(id) ?? []
  if (kind === undefined) return fieldsOfColumns.get(id)
  if (kind === 'first') return formatPath(['value', name])
  if (name.startsWith('header:')) return headerField(name.slice('header:'.length))
  return name.startsWith('key:') ? payloadField('key', name.slice('key:'.length)) : payloadField('value', name)
}

/** Gives every spelling of a field the one that the panel suggests. An invalid path stays, so that the scan reports its error. */
export function toFullPath(text: string): string {
  const path = tryParsePath(text)
  if (typeof path === 'number' || path.length === 0) return text
  const field = resolveField(path)
  if (field.root === 'header') return formatPath(['headers', field.name])
  return 'steps' in field ? formatPath([field.root, ...field.steps]) : formatField(field)
}

/** Returns the target with the suggested field, or undefined if the hint has none or is about the search. */
export function applyHint(target: StatsTarget, { field, suggestion }: FieldHint): StatsTarget | undefined {
  const role = (['field', 'by'] as const).find(it => target[it] !== undefined && formatField(parseField(target[it])) === field)
  return role === undefined || suggestion === null ? undefined : { ...target, [role]: toFullPath(suggestion) }
}

const sampleRows = 50

/** The fields that the panel suggests: those of every record, and those that occur in the newest loaded rows. */
export function suggestFields(rows: readonly RecordRow[]): string[] {
  const sample = rows.slice(-sampleRows).toReversed()
  const pathsIn = (part: 'key' | 'value') =>
    sample.flatMap(row => listFieldPaths(row[part]?.text ?? '').map(({ steps }) => formatPath([part, ...steps])))
  const headers = sample.flatMap(row => row.headers.map(({ name }) => headerField(name)))
  return [...new Set(['key', 'partition', 'size', ...pathsIn('value'), ...pathsIn('key'), ...headers, 'headers', 'value'])]
}
