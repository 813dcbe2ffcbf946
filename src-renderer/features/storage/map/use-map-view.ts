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
  const [chosen, setChosen] = useState<StripView | null>(null)
  const view = chosen ?? whole
  const step = useLatestValue((next: StripView, hasArrived: boolean) =>
    setChosen(hasArrived && next.from <= whole.from && next.to >= whole.to ? null : next),
  )
  const glide = useMemo(() => new AxisGlide(browserFrames, (next, hasArrived) => step.current(next, hasArrived)), [step])
  useEffect(() => () => glide.stop(), [glide])
  return {
    view,
    whole,
    isZoomed: chosen !== null && view.to - view.from < whole.to - whole.from,
    show: (next: StripView) => {
      glide.stop()
      setChosen(next)
    },
    animateTo: (next: StripView, first = view) => {
      setChosen(first)
      glide.start(first, next)
    },
  }
}

/** How the user arrived from the topic map: the range that was visible there, and the byte that they zoomed to. */
export interface MapEntryPoint {
  readonly view: StripView
  readonly byte: number | undefined
}

interface MapViewOptions {
  readonly layers: readonly Layer[]
  readonly path: SeekPath | undefined
  readonly part: StoragePart
  readonly entry: MapEntryPoint | null
  readonly onPart: (part: StoragePart) => void
  readonly onView: (view: StripView) => void
}

const debounceMs = 160

/**
 * Keeps the view and the selection in sync. The map zooms to a part that was selected elsewhere, such as by a link or in a table, and the
 * selection follows when the user zooms or pans.
 */
export function useMapView(
  strip: ReturnType<typeof useStripView>,
  { layers, path, part, entry, onPart, onView }: MapViewOptions,
) {
  const { view, whole, show, animateTo } = strip
  /** The part that the map is already showing. */
  const shown = useRef<StoragePart | null>(null)
  const isMovedByHand = useRef(false)
  const settled = useDebounced(view, debounceMs)

  const select = (next: StoragePart) => {
    shown.current = next
    onPart(next)
  }
  const byHand = (move: (next: StripView) => void) => (next: StripView) => {
    isMovedByHand.current = true
    shown.current = part
    move(next)
  }
  const zoomTo = (target: StoragePart) => {
    const { view: next, isFinal, part: found } = viewOfSeek(path, target, whole) ?? viewOfPart(layers, target, whole)
    isMovedByHand.current = false
    if (isFinal) shown.current = found
    animateTo(next)
    if (!isSamePart(found, target)) onPart(found)
  }
  const enter = ({ view: first, byte }: MapEntryPoint) => {
    shown.current = part
    isMovedByHand.current = byte !== undefined
    animateTo(byte === undefined ? whole : zoomView(whole, whole, 0.5, Math.min(byte, whole.to)), first)
  }
  const showPart = () => {
    if (shown.current === null && entry !== null && part.segment === undefined) enter(entry)
    else if (shown.current === null || !isSamePart(shown.current, part)) zoomTo(part)
  }
  const followView = (now: StripView) => {
    onView(now)
    const next = isMovedByHand.current ? selectAfterZoom(layers, part, now) : part
    if (!isSamePart(next, part)) select(next)
  }
  const latest = useLatestValue({ showPart, followView })
  useEffect(() => latest.current.showPart(), [latest, part, layers])
  useEffect(() => {
    if (settled !== null) latest.current.followView(settled)
  }, [latest, settled, layers])

  return {
    select,
    zoomTo,
    /** Follows the wheel or the pointer without animation. */
    move: byHand(show),
    glide: byHand(animateTo),
    /** Selects an adjacent part, and pans just far enough to show it. */
    step: (next: StoragePart | undefined) => {
      if (next === undefined) return
      const item = findItemOfPart(layers, next)
      if (item !== undefined) show(revealItem(view, whole, item))
      select(next)
    },
  }
}
