import { useMemo } from 'react'
import { useCall } from '../../../bridge/use-call.ts'
import type { ChartPoint, TimeRange } from '../../../charts/series.ts'
import { partitionName } from '../../../common/topics/partition-name.ts'
import { openPage } from '../../../navigation/tabs.ts'
import { useTimeZone } from '../../../preferences/use-appearance.ts'
import { Button } from '../../../widgets/controls/button.tsx'
import { formatCount } from '../../../../src-main/shared/text/numbers.ts'
import { Status } from '../../../widgets/display/marks.tsx'
import { formatTime } from '../../../widgets/display/time.ts'
import { texts } from '../texts.ts'
import { extendToRise, explainLagPeriod } from './lag-explanation.ts'
import styles from './lag.module.css'

const words = texts.explanation

interface LagExplanationPanelProps {
  readonly connection: string
  readonly group: string
  readonly range: TimeRange
  readonly records: readonly ChartPoint[]
}

/** Explains the selected period: which members left, how long partitions stalled, and which record the group was stuck at. */
export function LagExplanationPanel({ connection, group, range: chosen, records }: LagExplanationPanelProps) {
  const range = useMemo(() => extendToRise(records, chosen), [records, chosen])
  const timeZone = useTimeZone()
  // Round the range, so that small shifts in the live samples don't trigger new calls.
  const period = { connection, group, fromMs: Math.floor(range.fromMs / 5_000) * 5_000, toMs: Math.ceil(range.toMs) }
  const stalls = useCall('groups.stands', period).data
  const events = useCall('timeline.window', { ...period, max: 100, steps: 1 }).data?.events
  const explanation = useMemo(
    () => explainLagPeriod({ group, range, records, stalls: stalls ?? [], events: events ?? [] }),
    [group, range, records, stalls, events],
  )
  const time = (atMs: number) => formatTime(atMs, timeZone, 'time').slice(0, 8)
  const { longest } = explanation
  const open = (
    at:
      | { readonly kind: 'record'; readonly partition: number; readonly offset: number }
      | { readonly kind: 'time'; readonly timestampMs: number },
  ) => longest !== undefined && openPage({ kind: 'topic', connection, topic: longest.topic, view: 'messages', at })
  return (
    <section className={styles.story} aria-label={words.label}>
      <div className="grow">
        <h2 className={styles.storyTitle}>{explanation.title}</h2>
        <p className="muted">
          {time(range.fromMs)} – {time(range.toMs)}. {stalls === undefined ? '' : explanation.about}
        </p>
        <ol className={styles.steps}>
          {explanation.steps.map(step => (
            <li key={`${step.atMs} ${step.title}`}>
              <Status tone={step.tone}>
                <span className="mono muted">{time(step.atMs)}</span>
              </Status>
              <b>{step.title}</b>
              <span className="muted">{step.note}</span>
            </li>
          ))}
        </ol>
      </div>
      {longest !== undefined && (
        <div className={styles.record}>
          <h3>{words.record}</h3>
          <p className="mono">
            {partitionName(longest)} @ {formatCount(longest.offset)}
          </p>
          <div className={styles.buttons}>
            <Button tone="primary" onClick={() => open({ kind: 'record', partition: longest.partition, offset: longest.offset })}>
              {words.openRecord}
            </Button>
            <Button onClick={() => open({ kind: 'time', timestampMs: longest.fromMs })}>
              {words.messagesAt(time(longest.fromMs))}
            </Button>
          </div>
        </div>
      )}
    </section>
  )
}
