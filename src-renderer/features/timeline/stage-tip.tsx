// What follows the pointer on the Timeline page's chart: a vertical hairline, a label with the time and the lag at that position, and a
// tooltip with the events of the *mark* there. A mark is a dot or bar that stands for one event, or for several that would overlap.
import { useCallback, useEffect, useRef, useState } from 'react'
import { useStore } from 'zustand'
import { createStore, type StoreApi } from 'zustand/vanilla'
import { fromLagPoint } from '../../charts/lag-points.ts'
import { useLatestValue } from '../../bridge/use-latest-value.ts'
import type { Point } from '../../charts/axis-pointer.ts'
import { useTimeZone } from '../../preferences/use-appearance.ts'
import type { AxisView } from '../../timeline/axis-view.ts'
import { markText } from '../../timeline/mark-text.ts'
import { texts as axisTexts } from '../../timeline/texts.ts'
import type { TrackMark } from '../../timeline/track-marks.ts'
import { useWithView } from '../../timeline/use-axis-canvas.ts'
import { classes } from '../../widgets/classes.ts'
import { formatTime } from '../../widgets/display/time.ts'
import { Swatch } from './kind-label.tsx'
import { lagAt, type LagPoints } from './lag-points.ts'
import { texts } from './texts.ts'
import styles from './timeline.module.css'

interface HoverState {
  /** The pointer's position in the chart, or null if it is elsewhere or dragging. */
  readonly point: Point | null
}

/** The chart writes the pointer's position to this store, so that only the tooltip re-renders when it changes. */
export const createHoverStore = (): StoreApi<HoverState> => createStore<HoverState>(() => ({ point: null }))

interface StageTipProps {
  /** The visible time range. It changes on every frame while the user pans or zooms. */
  readonly view: AxisView
  readonly hover: StoreApi<HoverState>
  /** The width of the time axis. */
  readonly widthPx: number
  readonly lag: LagPoints
  /** Finds the mark that was painted at a point. */
  readonly markAt: (point: Point) => TrackMark | undefined
}

export function StageTip(props: StageTipProps) {
  const point = useStore(props.hover, state => state.point)
  return point === null ? null : <Tip {...props} point={point} />
}

type TipProps = StageTipProps & { readonly point: Point }

/** The time label shows milliseconds if a pixel covers fewer of them than this. */
const preciseBelowMsPerPx = 100

function Tip({ view, point, widthPx, lag, markAt }: TipProps) {
  const timeZone = useTimeZone()
  const timeLabel = useRef<HTMLSpanElement>(null)
  const mark = useMarkUnder(view, point, markAt)
  const opensToLeft = point.x > widthPx * 0.6
  // The label is updated directly whenever the axis moves, because re-rendering it in each frame would be too slow.
  useWithView(view, ({ range: { fromMs, toMs } }) => {
    if (timeLabel.current === null) return
    const atMs = fromMs + (point.x / widthPx) * (toMs - fromMs)
    const lagAtPointer = lagAt(lag, atMs)
    const showsMilliseconds = (toMs - fromMs) / widthPx < preciseBelowMsPerPx
    const preciseTime = formatTime(atMs, timeZone, 'time')
    const timeText = showsMilliseconds ? preciseTime : preciseTime.slice(0, 'HH:mm:ss'.length)
    timeLabel.current.textContent =
      lagAtPointer === undefined ? timeText : `${timeText} · ${axisTexts.lagOf(fromLagPoint(lagAtPointer))}`
  })
  return (
    <>
      <span className={styles.hair} style={{ left: point.x }} aria-hidden />
      <span
        ref={timeLabel}
        className={classes(styles.hairTime, opensToLeft && styles.toLeft)}
        style={{ left: point.x }}
        aria-hidden
      />
      {mark !== undefined && (
        <div className={classes(styles.tip, opensToLeft && styles.toLeft)} style={{ left: point.x, top: point.y + 18 }}>
          <MarkLines mark={mark} timeZone={timeZone} />
        </div>
      )}
    </>
  )
}

/** The axis counts as stopped when it has not moved for this long. */
const settleMs = 80

/**
 * Returns the mark under the pointer. When the axis moves under a resting pointer, the tooltip must not flicker through all the marks that
 * pass by. So once the current mark has moved away, this returns undefined until the axis stops.
 */
function useMarkUnder(view: AxisView, point: Point, markAt: StageTipProps['markAt']): TrackMark | undefined {
  const [mark, setMark] = useState(() => markAt(point))
  const latest = useLatestValue({ point, markAt })
  const findMark = useCallback(() => latest.current.markAt(latest.current.point), [latest])
  useEffect(() => setMark(findMark()), [point, findMark])
  useEffect(() => {
    let timer: ReturnType<typeof setTimeout> | undefined
    const unsubscribe = view.store.subscribe(() => {
      setMark(shownMark => (shownMark === findMark() ? shownMark : undefined))
      clearTimeout(timer)
      timer = setTimeout(() => setMark(findMark()), settleMs)
    })
    return () => {
      unsubscribe()
      clearTimeout(timer)
    }
  }, [view, findMark])
  return mark
}

const tooltipEventsMax = 6

/** Lists the events of a mark in the tooltip. A single event is shown with its reason, and any other mark with a heading. */
function MarkLines({ mark, timeZone }: { readonly mark: TrackMark; readonly timeZone: string }) {
  // An item has no `event` if it only counts events that are not loaded.
  const events = mark.items.flatMap(({ event }) => event ?? [])
  const onlyEvent = events.length === 1 ? events[0] : undefined
  return (
    <>
      {onlyEvent === undefined && <div className={styles.tipHead}>{markText(mark)}</div>}
      {events.slice(0, tooltipEventsMax).map(event => (
        <div key={event.id} className={styles.tipLine}>
          <Swatch event={event} />
          <span className="mono faint">{formatTime(event.atMs, timeZone, 'time')}</span>
          <span>{event.text}</span>
        </div>
      ))}
      {onlyEvent !== undefined && onlyEvent.reason !== null && <div className="muted">{onlyEvent.reason}</div>}
      {events.length > tooltipEventsMax && <div className="faint">{texts.stage.more(events.length - tooltipEventsMax)}</div>}
    </>
  )
}
