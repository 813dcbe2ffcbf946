// The storage map draws a partition's files as a horizontal strip of bytes. The view is the range of bytes that is visible. A part is what
// can be selected: the partition, a segment, a batch or a record. These hooks hold the view, and keep it in sync with the selected part.
import { useEffect, useRef, useMemo, useState } from 'react'
import { useLatestValue } from '../../../bridge/use-latest-value.ts'
import type { StoragePart } from '../../../navigation/storage-part.ts'
import { useDebounced } from '../../../widgets/use-debounced.ts'
import { isSamePart, findItemOfPart, selectAfterZoom, viewOfPart } from './map-selection.ts'
import { viewOfSeek, type SeekPath } from './seek-path.ts'
import type { Layer } from './map-layers.ts'
import { revealItem, zoomView, type StripView, wholeView, type StripItem } from './strip-layout.ts'
import { AxisGlide, browserFrames } from '../../../charts/axis-glide.ts'

/** Manages a strip's visible range. Shows the whole strip, even as it grows, until the user zooms. */
export function useStripView(items: readonly StripItem[]) {
  const whole = useMemo(() => wholeView(items), [items])
  // Null means the whole strip.
  const [zoomedView, setZoomedView] = useState<StripView | null>(null)
  const view = zoomedView ?? whole
  const onFrame = useLatestValue((next: StripView, hasArrived: boolean) => {
    const endsZoomedOut = hasArrived && next.from <= whole.from && next.to >= whole.to
    setZoomedView(endsZoomedOut ? null : next)
  })
  const animation = useMemo(
    () => new AxisGlide(browserFrames, (next, hasArrived) => onFrame.current(next, hasArrived)),
    [onFrame],
  )
  useEffect(() => () => animation.stop(), [animation])
  return {
    view,
    whole,
    isZoomed: zoomedView !== null && view.to - view.from < whole.to - whole.from,
    show: (next: StripView) => {
      animation.stop()
      setZoomedView(next)
    },
    animateTo: (next: StripView, startView = view) => {
      setZoomedView(startView)
      animation.start(startView, next)
    },
  }
}

/** How the user arrived from the map of all the topic's partitions: the range that was visible there, and the byte that they zoomed to. */
export interface MapEntryPoint {
  readonly view: StripView
  readonly byte: number | undefined
}

interface MapViewOptions {
  /** The rows of the map: segments, batches, records and fields. */
  readonly layers: readonly Layer[]
  /** The bytes that the user's last lookup of an offset or a time has scanned, if any. */
  readonly path: SeekPath | undefined
  /** The selected part. */
  readonly part: StoragePart
  readonly entry: MapEntryPoint | null
  readonly onPart: (part: StoragePart) => void
  readonly onView: (view: StripView) => void
}

const debounceMs = 160
/** After zooming in from the topic map, this fraction of the partition is visible. */
const entryZoomFactor = 0.5

/**
 * Keeps the view and the selection in sync. The map zooms to a part that was selected elsewhere, such as by a link or in a table, and the
 * selection follows when the user zooms or pans.
 */
export function useMapView(
  strip: ReturnType<typeof useStripView>,
  { layers, path, part, entry, onPart, onView }: MapViewOptions,
) {
  const { view, whole, show, animateTo } = strip
  /** The part that the map is already showing. Null until the first one is shown. */
  const shownPart = useRef<StoragePart | null>(null)
  const isMovedByUser = useRef(false)
  const settledView = useDebounced(view, debounceMs)

  const select = (next: StoragePart) => {
    shownPart.current = next
    onPart(next)
  }
  /** Wraps a way to move the view, so that the selection follows the move. */
  const asUserMove = (move: (next: StripView) => void) => (next: StripView) => {
    isMovedByUser.current = true
    shownPart.current = part
    move(next)
  }
  const zoomTo = (target: StoragePart) => {
    // If the target is not loaded yet, the view is not final: it only triggers the loading, and the map zooms again afterwards.
    // If the target does not exist, the resolved part is one that encloses it.
    const { view: next, isFinal, part: resolvedPart } = viewOfSeek(path, target, whole) ?? viewOfPart(layers, target, whole)
    isMovedByUser.current = false
    if (isFinal) shownPart.current = resolvedPart
    animateTo(next)
    if (!isSamePart(resolvedPart, target)) onPart(resolvedPart)
  }
  const enterFromTopicMap = ({ view: entryView, byte }: MapEntryPoint) => {
    shownPart.current = part
    isMovedByUser.current = byte !== undefined
    const targetView = byte === undefined ? whole : zoomView(whole, whole, entryZoomFactor, Math.min(byte, whole.to))
    animateTo(targetView, entryView)
  }
  const showPart = () => {
    const isPartitionSelected = part.segment === undefined
    if (shownPart.current === null && entry !== null && isPartitionSelected) enterFromTopicMap(entry)
    else if (shownPart.current === null || !isSamePart(shownPart.current, part)) zoomTo(part)
  }
  const followView = (currentView: StripView) => {
    onView(currentView)
    const next = isMovedByUser.current ? selectAfterZoom(layers, part, currentView) : part
    if (!isSamePart(next, part)) select(next)
  }
  const latest = useLatestValue({ showPart, followView })
  useEffect(() => latest.current.showPart(), [latest, part, layers])
  useEffect(() => {
    if (settledView !== null) latest.current.followView(settledView)
  }, [latest, settledView, layers])

  return {
    select,
    zoomTo,
    /** Follows the wheel or the pointer without animation. */
    move: asUserMove(show),
    /** Like `move`, but animated. */
    glide: asUserMove(animateTo),
    /** Selects an adjacent part, and pans just far enough to show it. */
    step: (next: StoragePart | undefined) => {
      if (next === undefined) return
      const item = findItemOfPart(layers, next)
      if (item !== undefined) show(revealItem(view, whole, item))
      select(next)
    },
  }
}
