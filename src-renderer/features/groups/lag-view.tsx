import { useMemo } from 'react'
import { partitionName } from '../../common/topics/partition-name.ts'
import type { GroupDiagnosis, PartitionPosition } from '../../../src-main/contract/views/findings.ts'
import type { GroupDetail, GroupPartition } from '../../../src-main/contract/views/groups.ts'
import { formatRate } from '../../../src-main/shared/text/numbers.ts'
import { Figure, Figures, Scroll } from '../../widgets/layout/layout.tsx'
import { DataTable } from '../../widgets/table/data-table.tsx'
import { EmptyState } from '../../widgets/display/states.tsx'
import { StableHeight } from '../../widgets/layout/stable-height.tsx'
import { TrendText } from './group-columns.tsx'
import type { RebuiltLag } from '../../common/monitoring/use-past-lag.ts'
import { LagCard } from './lag-card.tsx'
import { computePartitionGrowth, type LagFeed } from './lag-feed.ts'
import { alarmTone } from '../../common/monitoring/group-findings.tsx'
import { GroupHead } from './group-head.tsx'
import { MemberCards } from './members-view.tsx'
import {
  buildLagColumns,
  buildPartitionRows,
  type PartitionRow,
  buildShareLagColumns,
  useRecentHistory,
} from './partition-columns.tsx'
import { isShareGroup } from '../../../src-main/shared/wording/member-name.ts'
import { formatLag, formatTimeLag } from '../../../src-main/shared/wording/lag-text.ts'
import { isCaughtUp, knownLagMs, type Lag } from '../../../src-main/contract/lag.ts'
import { useTabState } from '../../tab-state/tab-state.ts'
import { Segmented } from '../../widgets/controls/segmented.tsx'
import { buildTopicRows, lagRowsField, topicLagColumns } from './topic-lags.tsx'
import { createOpenActions } from './offset-links.tsx'
import { texts } from './texts.ts'
import styles from './groups.module.css'

const lagTexts = texts.lag

/** With more partitions than this, the list is virtualized and gets a filter and a scroll bar. */
const fittedRowsMax = 16

interface LagViewProps {
  readonly connection: string
  readonly detail: GroupDetail
  /** The group's lag history, which is updated live. */
  readonly feed: LagFeed
  readonly past: RebuiltLag
  readonly diagnosis: GroupDiagnosis | undefined
}

/** The Lag tab of a group's page: the diagnosis, the lag chart, the table of partitions, and cards for the members. */
export function LagView({ connection, detail, feed, past, diagnosis }: LagViewProps) {
  const growth = useMemo(() => computePartitionGrowth(feed.history), [feed.history])
  const rebuilt = (past.unzoomed ?? past).history
  const recent = useRecentHistory(connection, detail.summary.group, feed.history)
  const rows = useMemo(
    () => buildPartitionRows(detail, growth, recent, diagnosis, rebuilt),
    [detail, growth, recent, diagnosis, rebuilt],
  )
  // The headline links to a record that the group will consume next. For a group without members, that is the one at which it stopped.
  const stoppedAtRecord = findStoppedAtRecord(detail)
  const nextRecord = stoppedAtRecord ?? findNextRecord(detail)
  return (
    <Scroll>
      <StableHeight>
        {diagnosis !== undefined && (
          <GroupHead
            connection={connection}
            group={detail.summary.group}
            verdict={diagnosis.verdict}
            findings={diagnosis.findings}
            waiting={diagnosis.waiting}
            unconfirmed={diagnosis.unconfirmed}
            nextRecord={nextRecord}
            isStopped={stoppedAtRecord !== undefined}
          />
        )}
      </StableHeight>
      <div className={styles.content}>
        <LagCard
          connection={connection}
          feed={feed}
          group={detail.summary.group}
          figures={<LagFigures detail={detail} diagnosis={diagnosis} />}
          past={past}
          diagnosis={diagnosis}
          topics={detail.summary.topics}
        />
        <div className={styles.below}>
          <LagTable connection={connection} detail={detail} diagnosis={diagnosis} rows={rows} />
          <MemberCards detail={detail} diagnosis={diagnosis} />
        </div>
      </div>
    </Scroll>
  )
}

/** Lists the partitions or, if there are several topics, their sums by topic. */
function LagTable({
  connection,
  detail,
  diagnosis,
  rows,
}: Pick<LagViewProps, 'connection' | 'detail' | 'diagnosis'> & { readonly rows: readonly PartitionRow[] }) {
  const [chosenRows, setChosenRows] = useTabState(lagRowsField)
  const topicRows = useMemo(() => buildTopicRows(detail, diagnosis), [detail, diagnosis])
  const isShare = isShareGroup(detail.summary)
  const columns = useMemo(() => (isShare ? buildShareLagColumns(connection) : buildLagColumns(connection)), [connection, isShare])
  const canSum = topicRows.length > 1 || detail.abridged !== undefined
  const isByTopic = canSum && chosenRows === 'topics'
  const isLongList = (isByTopic ? topicRows : rows).length > fittedRowsMax
  const words = texts.partitions
  const shared = { isFitted: !isLongList, empty: <EmptyState title={words.none}>{words.noneHint}</EmptyState> }
  return (
    <div className={styles.chart}>
      {canSum && (
        <div className={styles.tools}>
          <Segmented label={words.rows} value={chosenRows} options={words.rowOptions} onChange={setChosenRows} />
        </div>
      )}
      <div key={String(isByTopic)} className={isLongList ? styles.longList : undefined}>
        {isByTopic ? (
          <DataTable
            {...shared}
            name={words.topicsName}
            rowNoun={words.topicNoun}
            rows={topicRows}
            columns={topicLagColumns}
            rowKey={row => row.topic}
            storageKey="group-topics"
          />
        ) : (
          <DataTable
            {...shared}
            name={words.name}
            rowNoun={words.rowNoun}
            rows={rows}
            columns={columns}
            {...createOpenActions(connection)}
            rowKey={partitionName}
            storageKey="group-partitions"
          />
        )}
      </div>
    </div>
  )
}

/** Returns the group's next record in the partition with the highest lag. */
function findNextRecord({ summary, partitions }: GroupDetail): PartitionPosition | undefined {
  const { worstLag } = summary
  const worstPartition = partitions.find(({ topic, partition }) => topic === worstLag?.topic && partition === worstLag.partition)
  return worstPartition !== undefined && hasLag(worstPartition) ? findResumePosition(worstPartition) : undefined
}

/**
 * Returns the oldest unconsumed record of a group without members, if it is certain which one that is. If the consumer has crashed on a
 * record, this is the likeliest cause.
 */
function findStoppedAtRecord({ summary, partitions, members, abridged }: GroupDetail): PartitionPosition | undefined {
  // The detail of a very large group is abridged, and may not have its members or its time lag yet.
  const isIncomplete = abridged !== undefined && (summary.memberCount === null || summary.lagMs === null)
  if (isIncomplete || members.length > 0 || summary.lag.kind !== 'exact') return undefined
  const laggingPartitions = partitions.filter(hasLag)
  const isOldestCertain = laggingPartitions.length === 1 || laggingPartitions.every(it => it.lagMs !== null)
  if (!isOldestCertain) return undefined
  const [oldestPartition] = laggingPartitions.toSorted((a, b) => (b.lagMs ?? 0) - (a.lagMs ?? 0))
  return oldestPartition && findResumePosition(oldestPartition)
}

const hasLag = ({ lag }: GroupPartition): boolean => (lag ?? 0) > 0

/** Returns the committed offset, or the log start offset if the records at the committed offset have been deleted. */
function findResumePosition({ topic, partition, committed, startOffset }: GroupPartition): PartitionPosition | undefined {
  return committed === null ? undefined : { topic, partition, offset: Math.max(committed, startOffset ?? 0) }
}

/** The three numbers above the chart: the lag, the time lag, and the consume and produce rates. */
function LagFigures({ detail, diagnosis }: Pick<LagViewProps, 'detail' | 'diagnosis'>) {
  const consumedPerSecond = diagnosis?.readPerSecond ?? null
  const producedPerSecond = diagnosis?.writtenPerSecond ?? null
  const { summary, partitions } = detail
  // Prefer the lag of the diagnosis. The detail is fetched separately, so its lag could contradict the headline.
  const lag = diagnosis?.lag ?? summary.lag
  return (
    <Figures>
      <Figure
        label={lagTexts.records}
        swatch={{ colour: 'behind', isArea: true }}
        value={formatLag(lag)}
        tone={alarmTone(diagnosis?.findings[0])}
        note={
          diagnosis !== undefined &&
          diagnosis.trend !== 'unknown' && (
            <TrendText trend={diagnosis.trend} growthPerSecond={diagnosis.trendPerSecond ?? null} />
          )
        }
      />
      <Figure
        label={lagTexts.oldest}
        value={isCaughtUp(lag) ? lagTexts.noTimeLag : formatTimeLag(summary)}
        note={lag.kind !== 'unknown' && describeTimeLag(lag, knownLagMs(summary), findOldestPartition(partitions))}
      />
      <Figure
        label={lagTexts.rates}
        value={`${formatRateWithoutUnit(consumedPerSecond)} / ${formatRateWithoutUnit(producedPerSecond)}`}
        note={lagTexts.ratesNote}
      />
    </Figures>
  )
}

/** Returns the partition with the highest time lag, or undefined if none has any. */
function findOldestPartition(partitions: readonly GroupPartition[]): GroupPartition | undefined {
  let oldest: GroupPartition | undefined
  for (const partition of partitions) if ((knownLagMs(partition) ?? 0) > ((oldest && knownLagMs(oldest)) ?? 0)) oldest = partition
  return oldest
}

/** Returns the note below the time lag, which is usually the name of the partition that has it. */
function describeTimeLag(lag: Lag, lagMs: number | null, oldestPartition: GroupPartition | undefined) {
  if (isCaughtUp(lag)) return lagTexts.noneWaiting
  if (lagMs === null) return lagTexts.unknownAge
  return oldestPartition === undefined ? '' : partitionName(oldestPartition)
}

const formatRateWithoutUnit = (rate: number | null): string => formatRate(rate).replace('/s', '')
