import { useState } from 'react'
import type { HeldPartition } from '../../../src-main/contract/views/transactions.ts'
import { useCall } from '../../bridge/use-call.ts'
import type { TimeRange } from '../../charts/series.ts'
import { Sparkline } from '../../charts/sparkline.tsx'
import { useWindowHeight } from '../../widgets/layout/use-width.ts'
import { partitionName } from '../../common/topics/partition-name.ts'
import { PageLink } from '../../navigation/page-link.tsx'
import { useLast } from '../../widgets/use-debounced.ts'
import { estimateHeldOverTime, type BlockingTransaction } from './blocking-transactions.ts'
import { LaneRow } from './lanes.tsx'
import { texts } from './texts.ts'
import styles from './held.module.css'

const words = texts.blocking
const groupsMax = 3
/** Each bucket costs a request. */
const buckets = 24
const everyMs = 5_000

interface HeldLanesProps {
  readonly connection: string
  readonly blocker: BlockingTransaction
  readonly range: TimeRange
  readonly asOfMs: number
}

/** Shown below an open transaction: the records piling up behind it in its most affected partition, and the groups waiting there. */
export function HeldLanes({ connection, blocker, range, asOfMs }: HeldLanesProps) {
  const [held] = blocker.held
  if (held === undefined) return null
  const sinceMs = blocker.row?.startedAtMs ?? blocker.lastWrittenAtMs
  const left = `${Math.min(100, Math.max(0, ((sinceMs - range.fromMs) / (range.toMs - range.fromMs)) * 100))}%`
  return (
    <>
      <LaneRow
        name={partitionName(held)}
        note={words.notYetVisible}
        end={<b className="behind">{words.waiting(held.endOffset - held.lastStableOffset)}</b>}
      >
        <Pile
          key={`${partitionName(held)} ${held.lastStableOffset}`}
          connection={connection}
          held={held}
          range={range}
          sinceMs={sinceMs}
          asOfMs={asOfMs}
        />
        <span className={styles.readable} style={{ width: left }}>
          <span>{words.readableBefore(held.lastStableOffset)}</span>
        </span>
        <i className={styles.cause} style={{ left }} />
      </LaneRow>
      {held.waitingGroups.slice(0, groupsMax).map(group => (
        <LaneRow
          key={group}
          name={<PageLink route={{ kind: 'group', connection, group }}>{group}</PageLink>}
          note={words.group}
          end={words.waitsAt(held.lastStableOffset)}
        >
          <span className={styles.waits} style={{ left }} />
          <i className={styles.cause} style={{ left }} />
        </LaneRow>
      ))}
    </>
  )
}

interface PileProps extends Omit<HeldLanesProps, 'blocker'> {
  readonly held: HeldPartition
  readonly sinceMs: number
}

function Pile({ connection, held, range, sinceMs, asOfMs }: PileProps) {
  const toMs = Math.floor(asOfMs / everyMs) * everyMs
  const fromMs = Math.max(0, sinceMs, Math.floor(range.fromMs / everyMs) * everyMs)
  const [requested, setRequested] = useState({ fromMs, toMs })
  const input = { connection, topic: held.topic, partitions: [held.partition], ...requested, buckets }
  const { data, failure } = useCall('records.histogram', requested.fromMs < requested.toMs ? input : null)
  // A new period cancels the pending call, so wait for the response first. Otherwise none would ever arrive from a slow cluster.
  const isDone = data !== undefined || failure !== undefined || requested.fromMs >= requested.toMs
  if (isDone && (requested.fromMs !== fromMs || requested.toMs !== toMs)) setRequested({ fromMs, toMs })
  const now = { records: held.endOffset - held.lastStableOffset, atMs: asOfMs }
  const points = estimateHeldOverTime(useLast(data), now, sinceMs)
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
