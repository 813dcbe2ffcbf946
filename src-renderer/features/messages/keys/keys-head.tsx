// The header of the Keys view, which shows the latest value of each key in a topic. A moment is a point in the topic's history, given as
// a time or as offsets. The view shows the keys at the moment `at` (by default now), or their changes from the moment `since` to `at`.
import { useEffect, useState, type ReactNode } from 'react'
import { dayMs } from '../../../../src-main/shared/time/time-units.ts'
import type { Moment } from '../../../../src-main/contract/views/keys.ts'
import type { KeyMoments } from '../../../navigation/topic-address.ts'
import type { Histogram } from '../../../../src-main/contract/views/search.ts'
import { useCall } from '../../../bridge/use-call.ts'
import { useLatestValue } from '../../../bridge/use-latest-value.ts'
import { AxisHandle } from '../../../charts/axis-handle.tsx'
import { PageHead } from '../../../common/monitoring/headline.tsx'
import { useTimeZone } from '../../../preferences/use-appearance.ts'
import { useNow } from '../../../widgets/display/states.tsx'
import { formatTime } from '../../../widgets/display/time.ts'
import { barHeights } from '../histogram/histogram-scale.ts'
import styles from './keys.module.css'
import { changeSentence, stateSentence, type KeyCounts, type RemovalCause } from './keys-sentence.ts'
import { texts } from './texts.ts'

const words = texts.sentence
/** Each bucket costs a request. */
const buckets = 90
const refreshMs = 30_000
/** Dragging is debounced, because each new point in time reads the topic again. */
const debounceMs = 300
const dateChars = 'YYYY-MM-DD '.length
const dateAndTimeChars = 'YYYY-MM-DD hh:mm:ss'.length

interface KeysHeadProps {
  readonly connection: string
  readonly topic: string
  readonly moments: KeyMoments
  readonly onMoments: (moments: KeyMoments) => void
  /** Undefined until the topic is read. */
  readonly counts: KeyCounts | undefined
  /** What may have removed values that the keys had at the earlier moment: compaction or retention. */
  readonly removal: RemovalCause | null
  /** The line under the sentence. */
  readonly note: ReactNode
  /** Why not all keys are counted: a text filter (`narrowed`), a query (`partial`), or records that could not be read. */
  readonly limit: 'narrowed' | 'partial' | 'incomplete' | undefined
}

/** Summarises the keys or their changes, above a time axis with the two compared moments. */
export function KeysHead({ connection, topic, moments, onMoments, counts, removal, note, limit }: KeysHeadProps) {
  const histogram = useCall('records.histogram', { connection, topic, partitions: null, buckets }, { refreshMs }).data
  const sentence = counts === undefined ? { main: '', rest: words.reading } : summarizeKeys(counts, moments, removal)
  const hasAxis = histogram === undefined || (histogram.total > 0 && histogram.counts.length > 0)
  return (
    <div className={styles.head}>
      <PageHead
        tone="muted"
        isOneLine
        note={note}
        main={sentence.main}
        rest={`${sentence.rest} ${limit === undefined ? '' : words[limit]}`}
      />
      {hasAxis && (
        <div className={styles.axis}>
          {histogram !== undefined && <Axis histogram={histogram} moments={moments} onMoments={onMoments} />}
        </div>
      )}
    </div>
  )
}

const summarizeKeys = (counts: KeyCounts, { at, since }: KeyMoments, removal: RemovalCause | null) =>
  since === undefined ? stateSentence(counts, at === undefined) : changeSentence(counts, removal)

/** A histogram of the records over time, with a handle for each moment. Positions are fractions of its width, from 0 to 1. */
function Axis({
  histogram,
  moments,
  onMoments,
}: Pick<KeysHeadProps, 'moments' | 'onMoments'> & { readonly histogram: Histogram }) {
  const timeZone = useTimeZone()
  const nowMs = useNow(refreshMs)
  const [{ since, at }, setDraggedMoments] = useDraggedMoments(moments, onMoments)
  const { fromMs, toMs, counts } = histogram
  const toFraction = (moment: Moment | undefined, fallback: number) =>
    moment?.kind === 'time' ? (moment.timestampMs - fromMs) / Math.max(1, toMs - fromMs) : fallback
  const from = toFraction(since, 0)
  const to = toFraction(at, 1)
  const toMoment = (fraction: number): Moment => ({ kind: 'time', timestampMs: Math.round(fromMs + fraction * (toMs - fromMs)) })
  const needsDate = nowMs - fromMs > dayMs
  const formatAxisTime = (ms: number) => formatTime(ms, timeZone).slice(needsDate ? 0 : dateChars, dateAndTimeChars)
  // A handle at its end of the axis has no moment: at the left end nothing is compared, and the right end means now.
  const dragTo = (earlier: Moment | undefined, later: Moment | undefined) =>
    setDraggedMoments({ ...(earlier && { since: earlier }), ...(later && { at: later }) })
  return (
    <>
      {barHeights(counts).map((height, index) => {
        const middle = (index + 0.5) / counts.length
        return (
          <i
            key={`${index}`}
            style={{ height: `${height * 0.85}%` }}
            data-chosen={since !== undefined && middle >= from && middle <= to}
          />
        )
      })}
      {/* An offset cannot be positioned on a time axis. */}
      {(since === undefined || since.kind === 'time') && (
        <AxisHandle
          label={texts.axis.earlier}
          textAt="bottom"
          share={from}
          text={since === undefined ? texts.axis.compare : texts.axis.thenAt(formatAxisTime(since.timestampMs))}
          onMove={fraction => dragTo(fraction === 0 ? undefined : toMoment(Math.min(fraction, to)), at)}
        />
      )}
      {(at === undefined || at.kind === 'time') && (
        <AxisHandle
          label={texts.axis.now}
          textAt="bottom"
          share={to}
          text={at === undefined ? texts.axis.present : formatAxisTime(at.timestampMs)}
          onMove={fraction => dragTo(since, fraction === 1 ? undefined : toMoment(Math.max(fraction, from)))}
        />
      )}
    </>
  )
}

/** The moments while the user drags them. They are only passed on to `onMoments` once they stop changing. */
function useDraggedMoments(moments: KeyMoments, onMoments: (moments: KeyMoments) => void) {
  const [dragged, setDragged] = useState<KeyMoments | null>(null)
  const latest = useLatestValue(onMoments)
  useEffect(() => {
    if (dragged === null) return undefined
    const timer = setTimeout(() => {
      latest.current(dragged)
      setDragged(null)
    }, debounceMs)
    return () => clearTimeout(timer)
  }, [dragged, latest])
  return [dragged ?? moments, setDragged] as const
}
