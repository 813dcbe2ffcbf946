import { useMemo } from 'react'
import { useCall } from '../../../bridge/use-call.ts'
import type { ChartPoint, TimeRange } from '../../../charts/series.ts'
import { fillPointGaps, toStoredLagPoints } from '../../../charts/lag-points.ts'
import { PastLagNote } from '../../../common/monitoring/past-lag-note.tsx'
import { usePastLag, type RebuiltLag } from '../../../common/monitoring/use-past-lag.ts'
import { openPage } from '../../../navigation/tabs.ts'
import { useTimeZone } from '../../../preferences/use-appearance.ts'
import { Button } from '../../../widgets/controls/button.tsx'
import { dayMs } from '../../../../src-main/shared/time/time-units.ts'
import { Status } from '../../../widgets/display/marks.tsx'
import { formatTime } from '../../../widgets/display/time.ts'
import { texts } from '../texts.ts'
import { extendToRise, explainLagPeriod, riseLookbackMs } from './lag-explanation.ts'
import styles from './lag.module.css'
import { FindingNotes } from '../../../common/monitoring/finding-notes.tsx'
import { toLifetimeKey } from '../../../common/monitoring/group-findings.tsx'
import { listAlarmsDuring } from '../finding-lifetimes.ts'
import { formatSeekPosition } from '../../../../src-main/shared/seek/seek-target.ts'

const words = texts.explanation

interface LagExplanationPanelProps {
  readonly connection: string
  readonly group: string
  readonly range: TimeRange
  /** The group's lag over time, in records. */
  readonly records: readonly ChartPoint[]
  /** The account behind the chart, if the page has loaded it. */
  readonly past: RebuiltLag | undefined
}

/** Explains the selected period: which members left, how long partitions stalled, and which record the group was stuck at. */
export function LagExplanationPanel({
  connection,
  group,
  range: selectedRange,
  records: shownPoints,
  past,
}: LagExplanationPanelProps) {
  // The page reads only the selected range. What led up to it is read afterwards.
  const account = usePastLag(connection, group, {
    spanMs: riseLookbackMs,
    zoom: { fromMs: selectedRange.fromMs - riseLookbackMs, toMs: selectedRange.toMs },
    isPaused: past?.isLoading === true,
  })
  const records = useMemo(
    () => (past === undefined ? shownPoints : fillPointGaps(shownPoints, toStoredLagPoints(account.history?.samples ?? []))),
    [past, shownPoints, account],
  )
  // The cause of a peak lies where the lag started to rise, so the range is extended back to that time.
  const range = useMemo(() => extendToRise(records, selectedRange), [records, selectedRange])
  const timeZone = useTimeZone()
  // Round the range, so that small shifts in the live samples don't trigger new calls.
  const period = { connection, group, fromMs: Math.floor(range.fromMs / 5_000) * 5_000, toMs: Math.ceil(range.toMs) }
  // `steps` is the number of intervals in which the timeline counts events. Those counts are not used here.
  const events = useCall('timeline.window', { ...period, max: 100, steps: 1 }).data?.events
  const diagnosis = useCall('findings.group', { connection, group, isAbridged: true }, { refreshMs: 5_000 }).data
  const explanation = useMemo(
    () => explainLagPeriod({ group, range, shownRange: selectedRange, records, events: events ?? [], account }),
    [group, range, selectedRange, records, events, account],
  )
  const timeStyle = range.toMs - range.fromMs >= dayMs ? 'full' : 'time'
  const formatClockTime = (atMs: number) => formatTime(atMs, timeZone, timeStyle).slice(0, -'.000'.length)
  const { longest: longestStall } = explanation
  const openMessages = (
    at:
      | { readonly kind: 'record'; readonly partition: number; readonly offset: number; readonly orNext: true }
      | { readonly kind: 'time'; readonly timestampMs: number },
  ) => longestStall !== undefined && openPage({ kind: 'topic', connection, topic: longestStall.topic, view: 'messages', at })
  return (
    <section className={styles.story} aria-label={words.label}>
      <div className="grow">
        <h2 className={styles.storyTitle}>{explanation.title}</h2>
        <p className="muted">
          {formatClockTime(range.fromMs)} – {formatClockTime(range.toMs)}. {account.isLoading ? '' : explanation.about}
        </p>
        {listAlarmsDuring(diagnosis, range).map(finding => (
          <p key={toLifetimeKey(finding)}>
            <b>{finding.sentence}</b>{' '}
            <span className="muted">
              <FindingNotes finding={finding} />
            </span>
          </p>
        ))}
        <ol className={styles.steps}>
          {explanation.steps.map(step => (
            <li key={`${step.atMs} ${step.title}`}>
              <Status tone={step.tone}>
                <span className="mono muted">{formatClockTime(step.atMs)}</span>
              </Status>
              <b>{step.title}</b>
              <span className="muted">{step.note}</span>
            </li>
          ))}
        </ol>
        {past === undefined && <PastLagNote pasts={[account]} range={range} />}
      </div>
      {longestStall !== undefined && !longestStall.isDeleted && !account.isLoading && (
        <div className={styles.record}>
          <h3>{longestStall.isProbable ? words.nextRecord : words.record}</h3>
          <p className="mono">{formatSeekPosition(longestStall)}</p>
          <div className={styles.buttons}>
            <Button
              tone="primary"
              onClick={() =>
                openMessages({ kind: 'record', partition: longestStall.partition, offset: longestStall.offset, orNext: true })
              }
            >
              {words.openRecord}
            </Button>
            <Button onClick={() => openMessages({ kind: 'time', timestampMs: longestStall.fromMs })}>
              {words.messagesAt(formatClockTime(longestStall.fromMs))}
            </Button>
          </div>
        </div>
      )}
    </section>
  )
}
