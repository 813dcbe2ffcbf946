import type { PartitionView } from '../../../../src-main/contract/views/topics.ts'
import { BrokerLinks, PageLink } from '../../../navigation/page-link.tsx'
import { classes } from '../../../widgets/classes.ts'
import { formatBytes, formatCount } from '../../../../src-main/shared/text/numbers.ts'
import { PartitionBadge, Status } from '../../../widgets/display/marks.tsx'
import type { Column } from '../../../widgets/table/column.ts'
import {
  summarizeFollowerLag,
  formatFollowerLags,
  formatIsrList,
  isHeldBack as hasOpenTransaction,
  hasReplicaProblem,
  formatLeader,
  summarizeIsr,
  offsetCountOf,
  formatLastStableOffset,
} from './partition-texts.ts'
import { texts } from '../texts.ts'

/** Column widths in pixels that fit the contents. */
interface PartitionWidths {
  readonly leader: number
  readonly replicas: number
  readonly inSync: number
  readonly start: number
  readonly end: number
  readonly stable: number
  readonly records: number
  readonly followers: number
}

/** The width of one character in the UI's monospace font. */
const characterPx = 7.2
const paddingPx = 20
/** The width of the leader column while it shows a partition's error instead of a broker. */
const leaderErrorPx = 118

/** Returns a width that fits this many monospace characters, but at least `leastPx` for the column title. */
const fittedPx = (characters: number, leastPx: number): number =>
  Math.max(leastPx, Math.ceil(characters * characterPx) + paddingPx)

/** Returns a width for text in the narrower proportional font. Longer text is truncated, and shown in full in its tooltip. */
const proportionalPx = (characters: number, leastPx: number): number => Math.min(280, fittedPx(characters * 0.8, leastPx))

export function computePartitionWidths(rows: readonly PartitionView[]): PartitionWidths {
  const maxOverRows = (measure: (row: PartitionView) => number) => rows.reduce((max, row) => Math.max(max, measure(row)), 0)
  // The largest offset has the longest text, so only that one is formatted.
  const longestNumber = (measure: (row: PartitionView) => number | null) =>
    formatCount(maxOverRows(row => measure(row) ?? 0)).length
  return {
    leader: rows.some(row => row.leader >= 0 && row.error !== null)
      ? leaderErrorPx
      : proportionalPx(
          maxOverRows(row => formatLeader(row).length),
          70,
        ),
    replicas: fittedPx(
      maxOverRows(row => row.replicas.join(', ').length),
      80,
    ),
    inSync: proportionalPx(
      maxOverRows(row => summarizeIsr(row).length),
      76,
    ),
    start: fittedPx(
      longestNumber(row => row.startOffset),
      76,
    ),
    end: fittedPx(
      longestNumber(row => row.endOffset),
      76,
    ),
    // The last stable offset is shown as a number only if it differs from the end offset.
    stable: fittedPx(
      longestNumber(row => (hasOpenTransaction(row) ? row.lastStableOffset : 0)),
      94,
    ),
    records: fittedPx(longestNumber(offsetCountOf), 86),
    followers: proportionalPx(
      maxOverRows(row => summarizeFollowerLag(row).length),
      104,
    ),
  }
}

const words = texts.partitions
const titles = words.columns

/** The columns of a topic's partition table. A narrow table drops the columns that have `spare`, lowest number first. */
export const partitionColumns = (connection: string, widths: PartitionWidths): readonly Column<PartitionView>[] => [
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
    value: row => row.replicas.join(', '),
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
  { ...numberColumn('start', titles.start, { widthPx: widths.start, value: row => row.startOffset }), spare: 4 },
  {
    ...numberColumn('end', titles.end, { widthPx: widths.end, value: row => row.endOffset }),
    hint: words.endHint,
  },
  {
    ...numberColumn('stable', titles.stable, { widthPx: widths.stable, value: row => row.lastStableOffset }),
    hint: words.stableHint,
    spare: 2,
    render: stableCell,
  },
  {
    ...numberColumn('records', titles.records, { widthPx: widths.records, value: offsetCountOf }),
    hint: words.recordsHint,
    spare: 1,
  },
  {
    ...numberColumn('size', titles.size, { widthPx: 80, value: row => row.sizeBytes }),
    hint: words.sizeHint,
    spare: 3,
    render: row => formatBytes(row.sizeBytes),
  },
  {
    id: 'followers',
    title: titles.followers,
    widthPx: widths.followers,
    grows: true,
    spare: 5,
    value: formatFollowerLags,
    hint: words.followersHint,
    render: followerLagCell,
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
    value: row => (row.leaderIsPreferred ? words.yes : words.no(row.replicas[0] ?? 'none')),
    hint: words.preferredHint,
    render: row =>
      row.leaderIsPreferred ? (
        <span className="muted">{words.yes}</span>
      ) : (
        <span className="warn">{words.no(row.replicas[0] ?? 'none')}</span>
      ),
  },
]

interface NumberColumnOptions {
  readonly widthPx: number
  readonly value: (row: PartitionView) => number | null
}

function numberColumn(id: string, title: string, { widthPx, value }: NumberColumnOptions): Column<PartitionView> {
  return { id, title, widthPx, align: 'end', mono: true, value, render: row => formatCount(value(row)) }
}

function leaderCell(row: PartitionView, connection: string) {
  if (row.leader < 0) return <Status tone="bad">{words.none}</Status>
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
  const tone = row.inSync.length === row.replicas.length ? 'muted' : hasReplicaProblem(row) ? 'bad' : 'warn'
  return (
    <span className={tone} title={text}>
      {text}
    </span>
  )
}

function stableCell(row: PartitionView) {
  const title = hasOpenTransaction(row) ? words.heldBack : formatCount(row.lastStableOffset)
  return (
    <span className={hasOpenTransaction(row) ? 'warn' : 'muted'} title={title}>
      {formatLastStableOffset(row)}
    </span>
  )
}

function followerLagCell(row: PartitionView) {
  const isBehind = row.followers.some(it => (it.lagRecords ?? 0) > 0)
  return (
    <span className={isBehind ? 'warn' : 'muted'} title={summarizeFollowerLag(row)}>
      {summarizeFollowerLag(row)}
    </span>
  )
}
