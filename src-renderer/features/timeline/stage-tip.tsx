import { useCallback, useEffect, useRef, useState } from 'react'
import { useStore } from 'zustand'
import { createStore } from 'zustand/vanilla'
import type { StoreApi } from 'zustand/vanilla'
import { useLatestValue } from '../../bridge/use-latest-value.ts'
import { useTimeZone } from '../../preferences/use-appearance.ts'
import type { AxisView } from '../../timeline/axis-view.ts'
import { markText } from '../../timeline/mark-text.ts'
import { texts as axisTexts } from '../../timeline/texts.ts'
import type { TrackMark } from '../../timeline/track-marks.ts'
import { useWithView } from '../../timeline/use-with-view.ts'
import { formatTime } from '../../widgets/time.ts'
import { classes } from '../../widgets/classes.ts'
import { Swatch } from './kind-label.tsx'
import { lagAt } from './lag-points.ts'
import type { LagPoints } from './lag-points.ts'
import { texts } from './texts.ts'
import styles from './timeline.module.css'
import type { Point } from '../../charts/axis-pointer.ts'

/** Where the pointer is. */
type Hover = StoreApi<{ readonly point: Point | null }>
export const hoverStore = (): Hover => createStore<{ readonly point: Point | null }>(() => ({ point: null }))

interface StageTipProps {
  readonly view: AxisView
  readonly hover: Hover
  readonly widthPx: number
  readonly lag: LagPoints
  /** Finds the mark that was painted at a point. */
  readonly markAt: (point: Point) => TrackMark | undefined
}

const linesMax = 6
const restMs = 80
/** The time has milliseconds if a pixel stands for fewer than this. */
const preciseMs = 100

/** The time under the pointer with its lag, and what the mark there stands for. */
export function StageTip(props: StageTipProps) {
  const point = useStore(props.hover, state => state.point)
  return point === null ? null : <Tip {...props} point={point} />
}

type TipProps = StageTipProps & { readonly point: Point }

function Tip({ view, point, widthPx, lag, markAt }: TipProps) {
  const timeZone = useTimeZone()
  const time = useRef<HTMLSpanElement>(null)
  const mark = useMarkUnder(view, point, markAt)
  const isLeft = point.x > widthPx * 0.6
  useWithView(view, ({ range: { fromMs, toMs } }) => {
    if (time.current === null) return
    const atMs = fromMs + (point.x / widthPx) * (toMs - fromMs)
    const lagNow = lagAt(lag, atMs)
    const shown = formatTime(atMs, timeZone, 'time').slice(0, (toMs - fromMs) / widthPx < preciseMs ? undefined : 8)
    time.current.textContent = lagNow === null ? shown : `${shown} · ${axisTexts.lagOf(lagNow)}`
  })
  return (
    <>
      <span className={styles.hair} style={{ left: point.x }} aria-hidden />
      <span ref={time} className={classes(styles.hairTime, isLeft && styles.toLeft)} style={{ left: point.x }} aria-hidden />
      {mark !== undefined && (
        <div className={classes(styles.tip, isLeft && styles.toLeft)} style={{ left: point.x, top: point.y + 18 }}>
          <MarkLines mark={mark} timeZone={timeZone} />
        </div>
      )}
    </>
  )
}

/** The mark under the pointer. When the axis moves it away, there is none until the axis rests. */
function useMarkUnder(view: AxisView, point: Point, markAt: StageTipProps['markAt']): TrackMark | undefined {
  const [mark, setMark] = useState(() => markAt(point))
  const latest = useLatestValue({ point, markAt })
  const look = useCallback(() => latest.current.markAt(latest.current.point), [latest])
  useEffect(() => setMark(look()), [point, look])
  useEffect(() => {
    let timer: ReturnType<typeof setTimeout> | undefined
    const stop = view.store.subscribe(() => {
      setMark(before => (before === look() ? before : undefined))
      clearTimeout(timer)
      timer = setTimeout(() => setMark(look()), restMs)
    })
    return () => {
      stop()
      clearTimeout(timer)
    }
  }, [view, look])
  return mark
}

function MarkLines({ mark, timeZone }: { readonly mark: TrackMark; readonly timeZone: string }) {
  const events = mark.items.flatMap(({ event }) => event ?? [])
  const shown = events.slice(0, linesMax)
  return (
    <>
      {events.length !== 1 && <div className={styles.tipHead}>{markText(mark)}</div>}
      {shown.map(event => (
        <div key={event.id} className={styles.tipLine}>
          <Swatch event={event} />
          <span className="mono faint">{formatTime(event.atMs, timeZone, 'time')}</span>
          <span>{event.text}</span>
        </div>
      ))}
      {events.length === 1 && shown[0]?.reason !== null && <div className="muted">{shown[0]?.reason}</div>}
      {events.length > linesMax && <div className="faint">{texts.stage.more(events.length - linesMax)}</div>}
    </>
  )
}
