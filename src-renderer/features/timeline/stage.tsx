import { useCallback, useEffect, useMemo, useRef, useState, type KeyboardEvent } from 'react'
import { useStore } from 'zustand'
import { createStore, type StoreApi } from 'zustand/vanilla'
import type { TimelineEvent, ShownKind } from '../../../src-main/contract/views/timeline.ts'
import { fromLagPoint } from '../../charts/lag-points.ts'
import { useLatestValue } from '../../bridge/use-latest-value.ts'
import { useAxisPointer, type Point } from '../../charts/axis-pointer.ts'
import { axisRangeOf, timesOf } from '../../charts/time-view.ts'
import { useWidth, useWindowHeight } from '../../widgets/layout/use-width.ts'
import { useTimeZone } from '../../preferences/use-appearance.ts'
import type { AxisState, AxisView } from '../../timeline/axis-view.ts'
import { textMeter, type TimelineBrush, paintMarks } from '../../timeline/paint.ts'
import { eventsText, markText } from '../../timeline/mark-text.ts'
import { texts as axisTexts } from '../../timeline/texts.ts'
import { boxAt, markBoxes, trackMarks, type MarkBox, type TrackMark } from '../../timeline/track-marks.ts'
import { useAxisCanvas, useWithView } from '../../timeline/use-axis-canvas.ts'
import { classes } from '../../widgets/classes.ts'
import { formatTime } from '../../widgets/display/time.ts'
import { Swatch, TrackLabel } from './kind-label.tsx'
import { lagAt, type LagPoints, type LagChart } from './lag-points.ts'
import { endPx, isOnlyTrack, layoutStage, type StageLayout, type Track } from './stage-layout.ts'
import { paintBackground, paintLag, paintPeriod, paintSelected } from './stage-paint.ts'
import { texts } from './texts.ts'
import styles from './timeline.module.css'

export interface StageProps {
  readonly view: AxisView
  readonly tracks: readonly Track[]
  readonly lag: LagChart
  /** The time of the first recorded event. */
  readonly oldestMs: number | null
  /** In time order. */
  readonly selected: readonly TimelineEvent[]
  readonly onSelect: (mark: TrackMark | null) => void
  /** Selects the next or previous event. */
  readonly onStep: (step: 1 | -1) => void
  /** The visible event kinds, or null for all. */
  readonly kinds: readonly ShownKind[] | null
  readonly onTrack: (track: Track) => void
}

/** The timeline chart: event tracks and lag on one time axis. The list below offers the same events to screen readers. */
export function TimelineStage(props: StageProps) {
  const { view, tracks, selected, onSelect } = props
  const [box, fullPx] = useWidth()
  const widthPx = Math.max(1, fullPx - endPx)
  const layout = layoutStage(tracks.length, useWindowHeight())
  const { heightPx } = layout
  const painter = useStagePainter(props, layout, widthPx)
  const canvas = useAxisCanvas(view, { widthPx: fullPx, heightPx }, painter.paint)
  const markAt = ({ x, y }: Point) => boxAt(painter.boxes.current[Math.floor(y / layout.trackPx)] ?? [], x)?.mark
  // Kept outside of React state, so that moving the pointer doesn't re-render this component.
  const [hover] = useState(hoverStore)
  const handlers = useAxisPointer(box, {
    widthPx,
    range: () => axisRangeOf(view.store.getState().range),
    pan: (from, byMs) => view.drag(timesOf(from), byMs),
    zoom: (factor, atMs) => {
      view.zoom(factor, atMs)
      return true
    },
    markerAt: ({ y }, hasShift) => (hasShift || y > layout.timesY ? part => view.mark(timesOf(part)) : undefined),
    onClick: point => onSelect(markAt(point) ?? null),
    onHover: point => hover.setState({ point }),
  })
  const onKeyDown = (event: KeyboardEvent) => {
    const step = event.key === 'ArrowRight' ? 1 : event.key === 'ArrowLeft' ? -1 : undefined
    if (step === undefined) return
    event.preventDefault()
    props.onStep(step)
  }
  return (
    <div className={styles.stage} data-chart>
      <TrackNames trackPx={layout.trackPx} tracks={tracks} kinds={props.kinds} onTrack={props.onTrack} />
      <div
        ref={box}
        className={styles.canvas}
        style={{ height: heightPx }}
        role="group"
        aria-roledescription={texts.stage.role}
        aria-label={texts.stage.name}
        tabIndex={0}
        onKeyDown={onKeyDown}
        {...handlers}
      >
        <canvas ref={canvas} aria-hidden />
        <span className="visually-hidden" role="status">
          {selected.length > 0 && eventsText(selected)}
        </span>
        <StageTip view={view} hover={hover} widthPx={widthPx} markAt={markAt} lag={props.lag.points} />
      </div>
    </div>
  )
}

/** Memoizes the merged marks, recomputing them only when the scale changes. */
function marksByScale(tracks: readonly Track[]): (msPerPx: number) => readonly (readonly TrackMark[])[] {
  let known = { msPerPx: 0, marks: [] as readonly (readonly TrackMark[])[] }
  return msPerPx => {
    if (Math.abs(known.msPerPx / msPerPx - 1) > 1e-9)
      known = { msPerPx, marks: tracks.map(({ items }) => trackMarks(items, msPerPx)) }
    return known.marks
  }
}

/** Returns the paint function, and the boxes of the most recently painted marks. */
function useStagePainter({ tracks, lag, oldestMs, selected }: StageProps, layout: StageLayout, widthPx: number) {
  const timeZone = useTimeZone()
  const boxes = useRef<readonly (readonly MarkBox[])[]>([])
  const marksAt = useMemo(() => marksByScale(tracks), [tracks])
  const widthOf = useMemo(() => textMeter(), [])
  const selectedIds = useMemo(() => new Set(selected.map(({ id }) => id)), [selected])
  const selectedMs = selected[0]?.atMs
  const paint = (brush: TimelineBrush, { range, marked }: AxisState) => {
    const scale = { range, widthPx, nowMs: Date.now() }
    const frame = { scale, ...layout }
    paintBackground(brush, frame, { oldestMs, timeZone })
    paintLag(brush, frame, lag.parts)
    const labels = { textOf: markText, widthOf: (text: string) => widthOf(brush.context, text) }
    boxes.current = marksAt((range.toMs - range.fromMs) / widthPx).map(marks => markBoxes(marks, scale, labels))
    for (const [track, own] of boxes.current.entries())
      paintMarks(brush, own, { y: track * layout.trackPx, heightPx: layout.trackPx }, selectedIds)
    // Paint these last, because the labels have an opaque background.
    if (marked !== null) paintPeriod(brush, frame, marked)
    if (selectedMs !== undefined) paintSelected(brush, frame, selectedMs)
  }
  return { paint, boxes }
}

interface TrackNamesProps {
  readonly trackPx: number
  readonly tracks: readonly Track[]
  readonly kinds: readonly ShownKind[] | null
  readonly onTrack: (track: Track) => void
}

/** The track names. Clicking one shows only that track, and clicking it again shows all of them. */
const TrackNames = ({ trackPx, tracks, kinds, onTrack }: TrackNamesProps) => (
  <div>
    {tracks.map(track => {
      const isOnly = isOnlyTrack(track, kinds)
      return (
        <button
          key={track.name}
          type="button"
          className={styles.name}
          style={{ height: trackPx }}
          aria-pressed={isOnly}
          title={isOnly ? texts.stage.allKinds : texts.stage.onlyKind(axisTexts.tracks[track.name])}
          onClick={() => onTrack(track)}
        >
          <TrackLabel name={track.name} />
        </button>
      )
    })}
    <div className={styles.lagName}>{axisTexts.lag}</div>
  </div>
)

/** The pointer position. */
type Hover = StoreApi<{ readonly point: Point | null }>
const hoverStore = (): Hover => createStore<{ readonly point: Point | null }>(() => ({ point: null }))

interface StageTipProps {
  readonly view: AxisView
  readonly hover: Hover
  readonly widthPx: number
  readonly lag: LagPoints
  /** Finds the mark that was painted at a point. */
  readonly markAt: (point: Point) => TrackMark | undefined
}

const linesMax = 6
const settleMs = 80
/** The tooltip shows milliseconds if a pixel covers fewer of them than this. */
const preciseMs = 100

/** A tooltip with the time and lag under the pointer, and the events of the mark there. */
function StageTip(props: StageTipProps) {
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
    time.current.textContent = lagNow === undefined ? shown : `${shown} · ${axisTexts.lagOf(fromLagPoint(lagNow))}`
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

/** Returns the mark under the pointer. If the moving axis carries it away, returns undefined until the axis stops. */
function useMarkUnder(view: AxisView, point: Point, markAt: StageTipProps['markAt']): TrackMark | undefined {
  const [mark, setMark] = useState(() => markAt(point))
  const latest = useLatestValue({ point, markAt })
  const findMark = useCallback(() => latest.current.markAt(latest.current.point), [latest])
  useEffect(() => setMark(findMark()), [point, findMark])
  useEffect(() => {
    let timer: ReturnType<typeof setTimeout> | undefined
    const stop = view.store.subscribe(() => {
      setMark(before => (before === findMark() ? before : undefined))
      clearTimeout(timer)
      timer = setTimeout(() => setMark(findMark()), settleMs)
    })
    return () => {
      stop()
      clearTimeout(timer)
    }
  }, [view, findMark])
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
