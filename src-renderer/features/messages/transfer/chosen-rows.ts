// Decides which rows of the list an export or a copy can fetch by their offsets, instead of searching for them again.
import type { ExportedRows } from '../../../../src-main/contract/calls/transfer.ts'
import { inTopic } from '../../../../src-main/contract/topic-set.ts'
import { rowKey, type RowPosition } from '../reading/row-window.ts'
import { rowsKeptMax, type ScanRun } from '../scan/scan-state.ts'

export type ListedRow = RowPosition & { readonly timestampMs?: number }

/** Whether a search has covered its whole range, and has kept every match. */
export const isSearchComplete = ({ request, state }: ScanRun): boolean =>
  request.filter !== null && state.phase.kind === 'ended' && state.remaining?.length === 0 && state.rows.length < rowsKeptMax

/** Drops the rows' contents, which a request must not carry. */
export const toExportedRows = (rows: readonly ListedRow[]): ExportedRows => ({
  positions: rows.map(({ topic, partition, offset, timestampMs }) => ({ ...inTopic(topic), partition, offset, timestampMs })),
  keepsOrder: true,
})

/** A selection is in the order of the clicks. If some of its rows are no longer loaded, the export has to sort them as the list would. */
export function orderSelection(selected: readonly RowPosition[], shown: readonly RowPosition[]): ExportedRows {
  const keys = new Set(selected.map(rowKey))
  const loaded = shown.filter(row => keys.has(rowKey(row)))
  return loaded.length === keys.size ? toExportedRows(loaded) : { ...toExportedRows(selected), keepsOrder: false }
}
