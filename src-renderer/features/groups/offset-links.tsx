// Leads from a row of a group's Lag or Offsets table to its records.
import type { PartitionPosition } from '../../../src-main/contract/views/findings.ts'
import type { GroupPartition } from '../../../src-main/contract/views/groups.ts'
import { LogBoundLink, OffsetLink } from '../../navigation/position-link.tsx'
import { toInspectorRoute } from '../../navigation/record-route.ts'
import { openPage } from '../../navigation/tabs.ts'
import type { DataTableProps } from '../../widgets/table/data-table.tsx'
import { texts } from './texts.ts'

export type OffsetField = 'committed' | 'startOffset' | 'endOffset'

/** Undefined if the group has nothing left to consume. A deleted record counts, because the inspector explains its absence. */
function findCommittedRecord({
  topic,
  partition,
  committed,
  startOffset,
  endOffset,
}: GroupPartition): PartitionPosition | undefined {
  if (committed === null) return undefined
  const isAtEnd = endOffset !== null && Math.max(committed, startOffset ?? 0) >= endOffset
  return isAtEnd ? undefined : { topic, partition, offset: committed }
}

export const renderOffset = (connection: string, row: GroupPartition, field: OffsetField) =>
  field === 'committed' ? (
    <OffsetLink connection={connection} offset={row.committed} record={findCommittedRecord(row)} />
  ) : (
    <LogBoundLink connection={connection} log={row} bound={field} />
  )

/** Enter, a double-click and the row's menu open the record at the committed offset. */
export function createOpenActions(connection: string): Pick<DataTableProps<GroupPartition>, 'onOpen' | 'rowMenu'> {
  const open = (row: GroupPartition) => {
    const record = findCommittedRecord(row)
    if (record !== undefined) openPage(toInspectorRoute(connection, record))
  }
  return {
    onOpen: open,
    rowMenu: row =>
      findCommittedRecord(row) === undefined ? [] : [{ label: texts.lag.openRecord, hint: 'Enter', run: () => open(row) }],
  }
}
