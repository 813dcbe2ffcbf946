import { useState } from 'react'
import type { HeldPartition } from '../../../src-main/contract/views/transactions.ts'
import { useCall } from '../../bridge/use-call.ts'
import type { TimeRange } from '../../charts/series.ts'
import { Sparkline } from '../../charts/sparkline.tsx'
import { useWindowHeight } from '../../widgets/layout/use-width.ts'
import { partitionName } from '../../common/topics/partition-name.ts'
import { PageLink } from '../../navigation/page-link.tsx'
import { useLastDefined } from '../../widgets/use-debounced.ts'
import { firstHeldRecordRoute } from './blocker-list.tsx'
import { estimateHeldOverTime, type BlockingTransaction } from './blocking-transactions.ts'
import { LaneRow } from './lanes.tsx'
import { texts } from './texts.ts'
import styles from './held.module.css'

const words = texts.blocking
const groupsMax = 3
/** The number of buckets in the histogram of held records. Each one costs a request. */
const buckets = 24
/** The histogram's period is rounded to this, so that it is requested again only this often. */
const refreshIntervalMs = 5_000

interface HeldLanesProps {
  readonly connection: string
  readonly blocker: BlockingTransaction
  readonly range: TimeRange
  readonly asOfMs: number
}

/**
 * The rows ("lanes") below an open transaction in the timeline. The records after a partition's last stable offset are "held":
 * read_committed consumers cannot see them yet. One lane shows them piling up in the most affected partition, and the other lanes show
 * the groups that are waiting there.
 */
export function HeldLanes({ connection, blocker, range, asOfMs }: HeldLanesProps) {
  const [heldPartition] = blocker.held
  if (heldPartition === undefined) return null
  const sinceMs = blocker.row?.startedAtMs ?? blocker.lastWrittenAtMs
  // The horizontal position at which the transaction began.
  const startFraction = (sinceMs - range.fromMs) / (range.toMs - range.fromMs)
  const left = `${Math.min(100, Math.max(0, startFraction * 100))}%`
  return (
    <>
      <LaneRow
        name={partitionName(heldPartition)}
        note={words.notYetVisible}
        end={<b className="behind">{words.waiting(heldPartition.endOffset - heldPartition.lastStableOffset)}</b>}
      >
        <HeldRecordsChart
          key={`${partitionName(heldPartition)} ${heldPartition.lastStableOffset}`}
          connection={connection}
          held={heldPartition}
          range={range}
          sinceMs={sinceMs}
          asOfMs={asOfMs}
        />
        <span className={styles.readable} style={{ width: left }}>
          <span>{words.readableBefore(heldPartition.lastStableOffset)}</span>
        </span>
        <i className={styles.cause} style={{ left }} />
      </LaneRow>
      {heldPartition.waitingGroups.slice(0, groupsMax).map(group => (
        <LaneRow
          key={group}
          name={<PageLink route={{ kind: 'group', connection, group }}>{group}</PageLink>}
          note={words.group}
          end={
            <PageLink route={firstHeldRecordRoute(connection, heldPartition)}>
              {words.waitsAt(heldPartition.lastStableOffset)}
            </PageLink>
          }
        >
          <span className={styles.waits} style={{ left }} />
          <i className={styles.cause} style={{ left }} />
        </LaneRow>
      ))}
    </>
  )
}

interface HeldRecordsChartProps extends Omit<HeldLanesProps, 'blocker'> {
  readonly held: HeldPartition
  readonly sinceMs: number
}

/** Charts the number of held records over time, estimated from a histogram of the partition's timestamps. */
function HeldRecordsChart({ connection, held, range, sinceMs, asOfMs }: HeldRecordsChartProps) {
  const toMs = Math.floor(asOfMs / refreshIntervalMs) * refreshIntervalMs
  const fromMs = Math.max(0, sinceMs, Math.floor(range.fromMs / refreshIntervalMs) * refreshIntervalMs)
  const [requested, setRequested] = useState({ fromMs, toMs })
  const input = { connection, topic: held.topic, partitions: [held.partition], ...requested, buckets }
  const { data, failure } = useCall('records.histogram', requested.fromMs < requested.toMs ? input : null)
  // A new period cancels the pending call, so wait for the response first. Otherwise none would ever arrive from a slow cluster.
  const isDone = data !== undefined || failure !== undefined || requested.fromMs >= requested.toMs
  if (isDone && (requested.fromMs !== fromMs || requested.toMs !== toMs)) setRequested({ fromMs, toMs })
  const now = { records: held.endOffset - held.lastStableOffset, atMs: asOfMs }
  // `useLastDefined` keeps the previous histogram while the next one is loading.
  const points = estimateHeldOverTime(useLastDefined(data), now, sinceMs)
  // The chart grows with the window, leaving room for the rest of the page.
  const heightPx = Math.max(56, Math.min(320, useWindowHeight() * 0.85 - 515))
  return (
    <div className={styles.pile} title={words.estimated}>
      <Sparkline
        points={points}
        range={range}
        heightPx={heightPx}
        colour="var(--behind)"
        widthPx={800}
        top={now.records}
        isArea
      />
    </div>
  )
}
