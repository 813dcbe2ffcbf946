import { useMemo } from 'react'
import { Download } from 'lucide-react'
import { partitionName } from '../../common/topics/partition-name.ts'
import type { GroupDetail, GroupPartition } from '../../../src-main/contract/views/groups.ts'
import { isShareGroup } from '../../../src-main/shared/wording/member-name.ts'
import { IconButton } from '../../widgets/controls/button.tsx'
import { copyText } from '../../widgets/input/clipboard.ts'
import { PartitionBadge } from '../../widgets/display/marks.tsx'
import { Menu } from '../../widgets/controls/menu.tsx'
import { EmptyState } from '../../widgets/display/states.tsx'
import type { Column } from '../../widgets/table/column.ts'
import { DataTable } from '../../widgets/table/data-table.tsx'
import { downloadText, fileNameOf } from '../../common/files/file-transfer.ts'
import { createOpenActions, type OffsetField, renderOffset } from './offset-links.tsx'
import { LagCount } from './partition-columns.tsx'
import { formatOffsetsAsCsv } from './reset/offsets-csv.ts'
import { texts } from './texts.ts'

const words = texts.offsets

const numberColumn = (connection: string, id: OffsetField | 'lag', title: string): Column<GroupPartition> => ({
  id,
  title,
  widthPx: 116,
  align: 'end',
  mono: true,
  value: row => row[id],
  render: row => (id === 'lag' ? <LagCount lag={row.lag} /> : renderOffset(connection, row, id)),
})

const buildColumns = (connection: string): readonly Column<GroupPartition>[] => [
  {
    id: 'topic',
    title: texts.partitions.topic,
    widthPx: 200,
    grows: true,
    isName: true,
    mono: true,
    value: ({ topic }) => topic,
  },
  {
    id: 'partition',
    title: texts.partitions.partition,
    widthPx: 84,
    value: ({ partition }) => partition,
    render: ({ partition }) => <PartitionBadge partition={partition} />,
  },
  numberColumn(connection, 'committed', texts.partitions.committed),
  numberColumn(connection, 'startOffset', texts.partitions.start),
  numberColumn(connection, 'endOffset', texts.partitions.end),
  numberColumn(connection, 'lag', texts.partitions.lag),
  {
    id: 'metadata',
    title: words.metadata,
    widthPx: 220,
    // A narrow table drops this column first.
    spare: 1,
    mono: true,
    value: ({ metadata }) => metadata,
    hint: words.metadataHint,
  },
]

/** A share group has no offset metadata, and has a start offset instead of a committed one. */
const buildShareColumns = (connection: string): readonly Column<GroupPartition>[] =>
  buildColumns(connection)
    .filter(({ id }) => id !== 'metadata')
    .map(column => (column.id === 'committed' ? { ...column, title: texts.partitions.startOffset } : column))

/** Lists the committed offsets, as reported by the coordinator. */
export function OffsetsView({ connection, detail }: { readonly connection: string; readonly detail: GroupDetail }) {
  const { group } = detail.summary
  const committed = useMemo(() => detail.partitions.filter(it => it.committed !== null), [detail.partitions])
  const isShare = isShareGroup(detail.summary)
  const columns = useMemo(() => (isShare ? buildShareColumns(connection) : buildColumns(connection)), [connection, isShare])
  const csv = () => formatOffsetsAsCsv(committed)
  return (
    <DataTable
      name={words.name}
      rowNoun={texts.partitions.rowNoun}
      rows={committed}
      columns={columns}
      {...createOpenActions(connection)}
      rowKey={partitionName}
      storageKey="group-offsets"
      tools={
        <Menu
          align="end"
          entries={[
            {
              label: words.download,
              run: () => downloadText(fileNameOf(group, 'offsets', 'csv'), csv(), 'text/csv'),
            },
            { label: words.copy, run: () => void copyText(csv(), words.copied) },
          ]}
        >
          <IconButton label={words.export}>
            <Download aria-hidden />
          </IconButton>
        </Menu>
      }
      empty={<EmptyState title={words.none}>{words.noneHint}</EmptyState>}
    />
  )
}
