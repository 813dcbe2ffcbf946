// Pointer input on the storage map, which draws a partition's files as a strip of bytes. Dragging and the wheel change the *view*, which is
// the visible range of bytes. A click selects a *part* (a segment, a batch or a record), and a double click zooms to it.
import { useState, type MouseEvent, type RefObject } from 'react'
import { pointIn, useAxisPointer, type Point } from '../../../charts/axis-pointer.ts'
import type { StoragePart } from '../../../navigation/storage-part.ts'
import { hitTest, type RenderedMap, type MapHit } from './map-hit.ts'
import { isInRow, mapRows } from './map-layers.ts'
import { panView, zoomView, type StripView } from './strip-layout.ts'

interface PointerContext {
  /** What the map currently shows, including its view and its width. */
  readonly rendered: RenderedMap
  /** The view that covers the whole partition. */
  readonly whole: StripView
  readonly controls: {
    /** Changes the view at once. */
    readonly move: (view: StripView) => void
    /** Changes the view with an animation. */
    readonly glide: (view: StripView) => void
    readonly select: (part: StoragePart) => void
    readonly zoomTo: (part: StoragePart) => void
  }
  /** Leaves the partition for the map of the whole topic. */
  readonly onOut: () => void
}

/** Returns the event handlers for the map's element, and the item under the pointer with the position of its tooltip. */
export function useMapPointer(element: RefObject<HTMLDivElement | null>, context: PointerContext) {
  const { rendered, whole, controls, onOut } = context
  const { view, widthPx } = rendered
  const [hovered, setHovered] = useState<(MapHit & Point) | null>(null)
  const move = (next: StripView) => {
    setHovered(null)
    controls.move(next)
  }
  const handlers = useAxisPointer(element, {
    widthPx,
    range: () => view,
    pan: (startView, bytes) => move(panView(startView, whole, bytes)),
    // A factor above 1 zooms out. The result says whether the event was handled. If it was not, the page scrolls as usual.
    zoom: (factor, aroundByte, isPinch) => {
      const showsWholePartition = view.to - view.from >= whole.to - whole.from
      if (showsWholePartition && factor > 1) {
        // The map cannot zoom out any further. A pinch leaves the partition, and the wheel is left to the page.
        if (isPinch) onOut()
        return isPinch
      }
      move(zoomView(view, whole, factor, aroundByte))
      return true
    },
    onHover: point => setHovered(point === null ? null : findHoveredItem(rendered, point)),
    onClick: point => handleClick(point, context),
  })
  const onDoubleClick = (event: MouseEvent) => {
    const hit = hitTest(rendered, pointIn(event))
    if (hit?.part !== undefined) controls.zoomTo(hit.part)
  }
  return { hovered, handlers: { ...handlers, onDoubleClick } }
}

/** Zooms to a fifth of the visible range. */
const clickZoomFactor = 0.2

/** Selects the clicked part. Several narrow items that are drawn as one box have no part, so a click zooms in to separate them. */
function handleClick(point: Point, { rendered, whole, controls }: PointerContext): void {
  const hit = hitTest(rendered, point)
  if (hit === undefined) return
  if (hit.part !== undefined) return controls.select(hit.part)
  const { view, widthPx } = rendered
  const clickedByte = view.from + (point.x * (view.to - view.from)) / widthPx
  controls.glide(zoomView(view, whole, clickZoomFactor, clickedByte))
}

/** A tooltip is drawn this far below its point. */
const tipGapPx = 16

function findHoveredItem(rendered: RenderedMap, point: Point): (MapHit & Point) | null {
  const hit = hitTest(rendered, point)
  if (hit === undefined) return null
  // The rows of the offset index and the time index lie above the batches. The tooltip of an index entry moves down to the row of
  // records, so that it does not cover the batch that the entry points to.
  const isIndexEntry = isInRow('offsets', point.y) || isInRow('times', point.y)
  return { ...hit, x: point.x, y: isIndexEntry ? mapRows.records.y - tipGapPx : point.y }
}
