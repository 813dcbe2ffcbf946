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

interface KeysHeadProps {
  readonly connection: string
  readonly topic: string
  readonly moments: KeyMoments
  readonly onMoments: (moments: KeyMoments) => void
  /** Undefined until the topic is read. */
  readonly counts: KeyCounts | undefined
  readonly removal: RemovalCause | null
  /** The line under the sentence. */
  readonly note: ReactNode
  /** Why the counts are not those of the whole topic. */
  readonly limit: 'narrowed' | 'partial' | 'incomplete' | undefined
}

/** Summarises the keys or their changes, above a time axis with the two compared moments. */
export function KeysHead({ connection, topic, moments, onMoments, counts, removal, note, limit }: KeysHeadProps) {
  const written = useCall('records.histogram', { connection, topic, partitions: null, buckets }, { refreshMs }).data
  const sentence = counts === undefined ? { main: '', rest: words.reading } : keysSentence(counts, moments, removal)
  const hasAxis = written === undefined || (written.total > 0 && written.counts.length > 0)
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
          {written !== undefined && <Axis written={written} moments={moments} onMoments={onMoments} />}
        </div>
      )}
    </div>
  )
}

const keysSentence = (counts: KeyCounts, { at, since }: KeyMoments, removal: RemovalCause | null) =>
  since === undefined ? stateSentence(counts, at === undefined) : changeSentence(counts, removal)

function Axis({ written, moments, onMoments }: Pick<KeysHeadProps, 'moments' | 'onMoments'> & { readonly written: Histogram }) {
  const timeZone = useTimeZone()
  const nowMs = useNow(refreshMs)
  const [{ since, at }, drag] = useDragged(moments, onMoments)
  const { fromMs, toMs, counts } = written
  const toShare = (moment: Moment | undefined, otherwise: number) =>
    moment?.kind === 'time' ? (moment.timestampMs - fromMs) / Math.max(1, toMs - fromMs) : otherwise
  const from = toShare(since, 0)
  const to = toShare(at, 1)
  const momentAt = (share: number): Moment => ({ kind: 'time', timestampMs: Math.round(fromMs + share * (toMs - fromMs)) })
  const timeText = (ms: number) => formatTime(ms, timeZone).slice(nowMs - fromMs > dayMs ? 0 : 11, 19)
  const both = (earlier: Moment | undefined, later: Moment | undefined) =>
    drag({ ...(earlier && { since: earlier }), ...(later && { at: later }) })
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
          text={since === undefined ? texts.axis.compare : texts.axis.thenAt(timeText(since.timestampMs))}
          onMove={share => both(share === 0 ? undefined : momentAt(Math.min(share, to)), at)}
        />
      )}
      {(at === undefined || at.kind === 'time') && (
        <AxisHandle
          label={texts.axis.now}
          textAt="bottom"
          share={to}
          text={at === undefined ? texts.axis.present : timeText(at.timestampMs)}
          onMove={share => both(since, share === 1 ? undefined : momentAt(Math.max(share, from)))}
        />
      )}
    </>
  )
}

/** The moments while the user drags them. They are only passed on to `onMoments` once they stop changing. */
function useDragged(moments: KeyMoments, onMoments: (moments: KeyMoments) => void) {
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
