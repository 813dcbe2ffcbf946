import { createContext, useContext } from 'react'
import { liveHistoryMs } from '../../../src-main/contract/limits.ts'
import type { GroupLagLine, GroupSummary, WatchedGroup } from '../../../src-main/contract/views/groups.ts'
import { Sparkline } from '../../charts/sparkline.tsx'
import { formatCount, unknownText } from '../../../src-main/shared/text/numbers.ts'
import { formatLag, knownRecords, type LagTrend } from '../../../src-main/contract/lag.ts'
import { toLinePoints } from '../../charts/lag-points.ts'
import { Status, type Tone } from '../../widgets/display/marks.tsx'
import type { Column } from '../../widgets/table/column.ts'
import {
  catchUpSortKey,
  formatGroupCatchUp,
  formatLagTrend,
  countGroupMembers,
  formatGroupState,
  formatTimeLag,
  formatTopics,
  formatPartitionLag,
  omitGroupId,
} from './lag-text.ts'
import { alarmTone, levelTones } from '../../common/monitoring/group-findings.tsx'
import { formatSampleAge } from '../../common/monitoring/sampling-note.tsx'
import { useNow } from '../../widgets/display/states.tsx'
import { partitionName } from '../../common/topics/partition-name.ts'
import { texts } from './texts.ts'

const words = texts.groups.columns

/** Younger figures count as current. The visible rows are sampled every 5 s. */
const currentMs = 10_000

const findAlarmTone = ({ finding }: WatchedGroup): Tone | undefined => alarmTone(finding)

/** The lines of the sparklines. They are not part of the columns, because new columns make the table filter all rows again. */
export const RecentLines = createContext<readonly GroupLagLine[] | undefined>(undefined)

interface ColumnOptions {
  /** Only some groups have a line. */
  readonly hasMoreGroups: boolean
  readonly isSampledInTurns: boolean
  /** The median length of the group ids, so that one long id does not push out other columns. */
  readonly idLength: number
}

export function groupColumns({ hasMoreGroups, isSampledInTurns, idLength }: ColumnOptions): readonly Column<WatchedGroup>[] {
  const recent: Column<WatchedGroup> = {
    id: 'recent',
    title: hasMoreGroups ? words.recentOfTop : words.recent,
    hint: hasMoreGroups ? words.recentHint : words.lagHint,
    widthPx: hasMoreGroups ? 150 : 100,
    grows: true,
    spare: 6,
    value: () => null,
    render: ({ group }) => <RecentLag group={group} />,
  }
  return [createIdColumn(idLength), ...columns.toSpliced(1, 0, recent), ...(isSampledInTurns ? [updatedColumn] : [])]
}

function RecentLag({ group }: { readonly group: string }) {
  const lines = useContext(RecentLines) ?? []
  const line = lines.find(it => it.group === group)
  if (line === undefined) return null
  const toMs = Math.max(0, ...lines.map(it => it.atMs.at(-1) ?? 0))
  const range = { fromMs: toMs - liveHistoryMs, toMs }
  return <Sparkline points={toLinePoints(line)} range={range} colour="var(--behind)" heightPx={18} isArea />
}

const updatedColumn: Column<WatchedGroup> = {
  id: 'updated',
  title: words.updated,
  hint: words.updatedHint,
  widthPx: 88,
  align: 'end',
  isUnfiltered: true,
  value: ({ asOfMs }) => asOfMs,
  render: ({ asOfMs }) => (asOfMs === null ? <span className="faint">{words.notRead}</span> : <SampleAge asOfMs={asOfMs} />),
}

function SampleAge({ asOfMs }: { readonly asOfMs: number }) {
  const ageMs = useNow(5_000) - asOfMs
  return ageMs < currentMs ? <span className="faint">{words.now}</span> : words.ago(formatSampleAge(ageMs))
}

const characterPx = 7.2
/** The cell's padding, and room for ids that are a little longer. */
const extraPx = 56

/** Long ids get their room before the optional columns do. */
const createIdColumn = (idLength: number): Column<WatchedGroup> => ({
  id: 'group',
  title: words.group,
  widthPx: Math.min(266, Math.max(140, Math.ceil(idLength * characterPx) + extraPx)),
  grows: true,
  mono: true,
  value: ({ group }) => group,
  render: ({ group }) => (group === '' ? <span className="muted">{texts.groups.emptyId}</span> : group),
})

const columns: readonly Column<WatchedGroup>[] = [
  {
    id: 'finding',
    title: words.finding,
    widthPx: 294,
    grows: true,
    value: ({ finding, isChecked }) => finding?.sentence ?? (isChecked ? null : words.notChecked),
    render: row => <FindingCell {...row} />,
  },
  { id: 'state', title: words.state, widthPx: 98, spare: 3, value: ({ state }) => formatGroupState(state) },
  {
    id: 'type',
    title: words.type,
    widthPx: 78,
    spare: 1,
    value: ({ type }) => type,
    hint: words.typeHint,
  },
  { id: 'protocolType', title: words.protocol, widthPx: 90, value: ({ protocolType }) => protocolType, hiddenAtFirst: true },
  {
    id: 'members',
    title: words.members,
    widthPx: 76,
    align: 'end',
    value: countGroupMembers,
    render: group => formatCount(countGroupMembers(group)),
  },
  // Hidden so that the lag columns fit a 1,280-pixel screen. The group's page also shows the coordinator.
  {
    id: 'coordinator',
    title: words.coordinator,
    widthPx: 92,
    align: 'end',
    value: ({ coordinatorId }) => coordinatorId,
    hiddenAtFirst: true,
  },
  {
    id: 'topics',
    title: words.topics,
    widthPx: 110,
    grows: true,
    spare: 5,
    value: ({ topics }) => (topics.length === 0 ? null : topics.join(', ')),
    render: ({ topics }) => (topics.length === 0 ? unknownText : formatTopics(topics)),
  },
  {
    id: 'totalLag',
    title: words.lag,
    widthPx: 84,
    align: 'end',
    mono: true,
    value: ({ lag }) => knownRecords(lag),
    render: row => <span className={findAlarmTone(row)}>{row.topics.length === 0 ? unknownText : formatLag(row.lag)}</span>,
    hint: words.lagHint,
  },
  {
    id: 'worst',
    title: words.worst,
    spare: 2,
    widthPx: 118,
    value: ({ worstLag, pastEnd }) => {
      if (pastEnd !== null && pastEnd !== undefined) return texts.pastEnd.one(partitionName(pastEnd), pastEnd.records)
      return worstLag === null || worstLag.lag === 0 ? null : formatPartitionLag(worstLag)
    },
    render: group => <WorstPartition group={group} />,
  },
  {
    id: 'lagMs',
    title: words.lagInTime,
    widthPx: 104,
    align: 'end',
    mono: true,
    value: ({ lagMs }) => lagMs,
    render: row => formatTimeLag(row.lag, row.lagMs),
    hint: words.lagInTimeHint,
  },
  {
    id: 'trend',
    title: words.trend,
    widthPx: 122,
    spare: 7,
    value: group => formatLagTrend(group.trend, group.trendPerSecond).text,
    render: group => <TrendText trend={group.trend} growthPerSecond={group.trendPerSecond} />,
  },
  {
    id: 'catchUp',
    title: words.catchUp,
    widthPx: 118,
    align: 'end',
    spare: 4,
    value: catchUpSortKey,
    render: row => formatGroupCatchUp(row, findAlarmTone(row) !== undefined),
    hint: words.catchUpHint,
  },
]

function FindingCell({ group, finding, isChecked }: WatchedGroup) {
  if (finding === null) return <span className="faint">{isChecked ? words.nothingFound : words.notChecked}</span>
  return (
    <span title={`${finding.sentence} ${finding.evidence}`}>
      <Status tone={levelTones[finding.level]}>{omitGroupId(finding.sentence, group)}</Status>
    </span>
  )
}

function WorstPartition({ group: { worstLag, pastEnd } }: { readonly group: GroupSummary }) {
  if (pastEnd !== null && pastEnd !== undefined)
    return (
      <span className="bad" title={texts.pastEnd.hint}>
        {texts.pastEnd.one(partitionName(pastEnd), pastEnd.records)}
      </span>
    )
  return worstLag === null || worstLag.lag === 0 ? unknownText : formatPartitionLag(worstLag)
}

export function TrendText({ trend, growthPerSecond }: { readonly trend: LagTrend; readonly growthPerSecond: number | null }) {
  const { arrow, text } = formatLagTrend(trend, growthPerSecond)
  return (
    <span>
      {arrow !== '' && <span aria-hidden>{arrow} </span>}
      {text}
    </span>
  )
}
