// The columns of a topic's partition table, and their widths. A column's `value` is used for sorting, filtering and copying, and its
// `render` draws the cell. When the table is too narrow, it drops the columns that have a `spare` number, lowest first.
import type { PartitionView } from '../../../../src-main/contract/views/topics.ts'
import { BrokerLinks, PageLink } from '../../../navigation/page-link.tsx'
import { classes } from '../../../widgets/classes.ts'
import { formatLogSize } from '../../../common/topics/topic-amounts.ts'
import { formatCount } from '../../../../src-main/shared/text/numbers.ts'
import { PartitionBadge, Status } from '../../../widgets/display/marks.tsx'
import type { Column } from '../../../widgets/table/column.ts'
import {
  formatIsrList,
  isBlockedByTransaction,
  hasReplicaProblem,
  formatLeader,
  summarizeIsr,
  offsetCountOf,
  formatLastStableOffset,
} from './partition-texts.ts'
import { texts } from '../texts.ts'
import { PositionLink, LogBoundLink } from '../../../navigation/position-link.tsx'

const words = texts.partitions
const titles = words.columns

/** Kafka reports -1 as the leader of an offline partition. */
const hasLeader = (row: PartitionView): boolean => row.leader >= 0
const formatReplicas = (row: PartitionView): string => row.replicas.join(', ')
const getStartOffset = (row: PartitionView): number | null => row.startOffset
const getEndOffset = (row: PartitionView): number | null => row.endOffset

/** The widths in pixels of the columns that are fitted to their contents. `start`, `end` and `stable` are the offset columns. */
interface PartitionWidths {
  readonly leader: number
  readonly replicas: number
  readonly inSync: number
  readonly start: number
  readonly end: number
  readonly stable: number
  readonly records: number
}

export const partitionColumns = (
  connection: string,
  topic: string,
  widths: PartitionWidths,
  isTiered: boolean,
): readonly Column<PartitionView>[] => [
  {
    id: 'partition',
    title: titles.partition,
    widthPx: 74,
    value: row => row.partition,
    render: row => <PartitionBadge partition={row.partition} />,
  },
  ...leaderColumns(connection, widths),
  {
    id: 'replicas',
    title: titles.replicas,
    widthPx: widths.replicas,
    mono: true,
    value: formatReplicas,
    render: row => <BrokerLinks connection={connection} ids={row.replicas} />,
  },
  {
    id: 'isr',
    title: titles.inSync,
    widthPx: widths.inSync,
    grows: true,
    value: formatIsrList,
    hint: words.inSyncHint,
    render: inSyncCell,
  },
  {
    ...numberColumn('start', titles.start, { widthPx: widths.start, value: getStartOffset }),
    spare: 4,
    render: row => <LogBoundLink connection={connection} log={{ ...row, topic }} bound="startOffset" />,
  },
  {
    ...numberColumn('end', titles.end, { widthPx: widths.end, value: getEndOffset }),
    hint: words.endHint,
    render: row => <LogBoundLink connection={connection} log={{ ...row, topic }} bound="endOffset" />,
  },
  {
    ...numberColumn('stable', titles.stable, { widthPx: widths.stable, value: row => row.lastStableOffset }),
    hint: words.stableHint,
    spare: 2,
    render: row => stableCell(row, connection, topic),
  },
  {
    ...numberColumn('records', titles.records, { widthPx: widths.records, value: offsetCountOf }),
    hint: words.recordsHint,
    spare: 1,
  },
  {
    ...numberColumn('size', titles.size, { widthPx: isTiered ? 96 : 80, value: row => row.sizeBytes }),
    hint: words.sizeHint,
    spare: 3,
    render: row => formatLogSize(row.sizeBytes, isTiered),
  },
  {
    ...numberColumn('epoch', titles.epoch, { widthPx: 108, value: row => (row.leaderEpoch < 0 ? null : row.leaderEpoch) }),
    hiddenAtFirst: true,
  },
]

const leaderColumns = (connection: string, { leader }: PartitionWidths): readonly Column<PartitionView>[] => [
  {
    id: 'leader',
    title: titles.leader,
    widthPx: leader,
    value: row => row.leader,
    hint: words.leaderHint,
    render: row => leaderCell(row, connection),
  },
  {
    id: 'preferred',
    title: titles.preferred,
    widthPx: 110,
    hiddenAtFirst: true,
    value: formatIsPreferred,
    hint: words.preferredHint,
    render: row => <span className={row.leaderIsPreferred ? 'muted' : 'warn'}>{formatIsPreferred(row)}</span>,
  },
]

/** Says whether the leader is the preferred one. If it is not, the text names the preferred leader, which is the first replica. */
function formatIsPreferred({ leaderIsPreferred, replicas }: PartitionView): string {
  return leaderIsPreferred ? words.yes : words.no(replicas[0] ?? 'none')
}

interface NumberColumnOptions {
  readonly widthPx: number
  readonly value: (row: PartitionView) => number | null
}

function numberColumn(id: string, title: string, { widthPx, value }: NumberColumnOptions): Column<PartitionView> {
  return { id, title, widthPx, align: 'end', mono: true, value, render: row => formatCount(value(row)) }
}

function leaderCell(row: PartitionView, connection: string) {
  if (!hasLeader(row)) return <Status tone="bad">{words.none}</Status>
  if (row.error !== null)
    return (
      <span title={row.error}>
        <Status tone="bad">{row.error}</Status>
      </span>
    )
  return (
    <span
      className={classes(!row.leaderIsPreferred && 'warn')}
      title={row.leaderIsPreferred ? undefined : words.preferredIs(row.replicas[0])}
    >
      <PageLink route={{ kind: 'overview', connection, broker: row.leader }}>{formatLeader(row)}</PageLink>
    </span>
  )
}

function inSyncCell(row: PartitionView) {
  const text = summarizeIsr(row)
  return (
    <span className={chooseIsrTone(row)} title={text}>
      {text}
    </span>
  )
}

/** An incomplete ISR is only a warning if the missing replicas are still being added by a reassignment. */
function chooseIsrTone(row: PartitionView): 'muted' | 'warn' | 'bad' {
  if (row.inSync.length === row.replicas.length) return 'muted'
  return hasReplicaProblem(row) ? 'bad' : 'warn'
}

/** A last stable offset before the end is where the oldest open transaction starts. */
function stableCell(row: PartitionView, connection: string, topic: string) {
  const { partition, lastStableOffset: offset } = row
  if (offset === null || !isBlockedByTransaction(row))
    return (
      <span className="muted" title={formatCount(offset)}>
        {formatLastStableOffset(row)}
      </span>
    )
  return (
    <span className="warn" title={words.heldBack}>
      <PositionLink connection={connection} position={{ topic, partition, offset }}>
        {formatCount(offset)}
      </PositionLink>
    </span>
  )
}

/** The width of the leader column while it shows a partition's error instead of a broker. */
const leaderErrorPx = 118

/** Fits each column to its longest text. The number at the end of each line is the minimum width, which the column's title needs. */
export function computePartitionWidths(rows: readonly PartitionView[]): PartitionWidths {
  const showsLeaderError = rows.some(row => hasLeader(row) && row.error !== null)
  // The last stable offset is shown as a number only if it differs from the end offset.
  const getShownStableOffset = (row: PartitionView) => (isBlockedByTransaction(row) ? row.lastStableOffset : null)
  return {
    leader: showsLeaderError ? leaderErrorPx : fitProportional(findLongestText(rows, formatLeader), 70),
    replicas: fitMonospace(findLongestText(rows, formatReplicas), 80),
    inSync: fitProportional(findLongestText(rows, summarizeIsr), 76),
    start: fitMonospace(findLongestNumber(rows, getStartOffset), 76),
    end: fitMonospace(findLongestNumber(rows, getEndOffset), 76),
    stable: fitMonospace(findLongestNumber(rows, getShownStableOffset), 94),
    records: fitMonospace(findLongestNumber(rows, offsetCountOf), 86),
  }
}

/** Returns the length of the longest text, in characters. */
const findLongestText = (rows: readonly PartitionView[], format: (row: PartitionView) => string): number =>
  rows.reduce((longest, row) => Math.max(longest, format(row).length), 0)

/** Returns the length of the longest number, in characters. That is the largest number, so no other has to be formatted. */
const findLongestNumber = (rows: readonly PartitionView[], getNumber: (row: PartitionView) => number | null): number =>
  formatCount(rows.reduce((largest, row) => Math.max(largest, getNumber(row) ?? 0), 0)).length

/** The width of one character in the UI's monospace font. */
const characterPx = 7.2
const paddingPx = 20

const fitMonospace = (characters: number, minPx: number): number =>
  Math.max(minPx, Math.ceil(characters * characterPx) + paddingPx)

/** The proportional font is about a fifth narrower. Text beyond 280 pixels is truncated, and shown in full in its tooltip. */
const fitProportional = (characters: number, minPx: number): number => Math.min(280, fitMonospace(characters * 0.8, minPx))
