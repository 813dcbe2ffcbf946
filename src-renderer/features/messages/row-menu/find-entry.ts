import { toColumnPath } from '../../../../src-main/contract/fields/column-path.ts'
import { parseField, type RecordField } from '../../../../src-main/contract/fields/record-field.ts'
import type { Preview, RecordDetail, RecordRow } from '../../../../src-main/contract/views/records.ts'
import { parseTraceId } from '../../../../src-main/shared/fields/trace-headers.ts'
import { bridge } from '../../../bridge/bridge.ts'
import { findInAllTopics, findInAllTopicsLabel, loadPartQuery, toValueQuery } from '../../../common/records/find-in-all-topics.ts'
import { payloadField } from '../../../common/records/stats-target.ts'
import type { MenuEntry } from '../../../widgets/controls/menu.tsx'
import type { RowPart } from '../grid/message-row.tsx'
import type { ReadContext } from '../reading/read-context.ts'
import { fieldOfColumn } from '../stats/stats-fields.ts'
import { findClickedPath } from './column-entries.ts'

const shownCharsMax = 40

/** Searches for the content of the clicked cell. If that is no single value, a submenu offers the record's key and headers. */
export function buildFindEntry(context: ReadContext, row: RecordRow, cell: RowPart | null): MenuEntry {
  const { connection, topic, keyDecoder, valueDecoder } = context
  const record = { connection, topic, partition: row.partition, offset: row.offset }
  // A row has only previews, so every search starts from the record itself.
  const find = (toQuery: (detail: RecordDetail) => string | Promise<string>, fields: readonly string[] = []) =>
    findInAllTopics(record, bridge.call('records.detail', { ...record, keyDecoder, valueDecoder, fields }).then(toQuery))
  const findPart = (name: 'key' | 'value') => find(detail => loadPartQuery(record, name, detail[name]))
  const findHeader = (header: number) =>
    find(({ headers }) => loadPartQuery(record, { header }, headers[header]?.value ?? null, headers[header]?.name))

  const label = findInAllTopicsLabel
  const field = cell === null ? undefined : findCellField(row, cell)
  if (field !== undefined) {
    const name = field.root === 'header' && typeof field.name === 'string' ? field.name : ''
    return { label, run: () => find(({ fields }) => toValueQuery(fields?.[0] ?? '', name), [toColumnPath(field) ?? '']) }
  }
  if (cell?.column === 'key' && row.key?.text) return { label, run: () => findPart('key') }
  if (cell?.column === 'value' && /^[^{[]/.test(row.value?.text ?? '')) return { label, run: () => findPart('value') }
  const entries = [
    ...listChoice('key', row.key, () => findPart('key')),
    ...row.headers.flatMap(({ name, value }, index) => listChoice(name, value, () => findHeader(index))),
  ]
  if (entries.length === 0) return { label, disabledReason: 'This record has neither headers nor a key.', run: () => undefined }
  return { kind: 'group', label, entries }
}

/** Returns the header, or the field of the key or value, that is under the pointer. */
function findCellField(row: RecordRow, cell: RowPart): RecordField | undefined {
  const path = findClickedPath(row, cell)
  const name = path === undefined ? fieldOfColumn(cell.column) : payloadField('value', path)
  if (name === undefined) return undefined
  const field = parseField(name)
  return field.root === 'header' || ('steps' in field && field.steps.length > 0) ? field : undefined
}

function listChoice(name: string, preview: Preview | null, run: () => void): MenuEntry[] {
  if (!preview?.text) return []
  const text = parseTraceId(name, preview.text) ?? preview.text
  return [{ label: `${name}: ${text.length > shownCharsMax ? `${text.slice(0, shownCharsMax)}…` : text}`, run }]
}
