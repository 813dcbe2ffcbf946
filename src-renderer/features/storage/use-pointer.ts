import { useState, type MouseEvent, type RefObject } from 'react'
import { pointIn, useAxisPointer, type Point } from '../../charts/axis-pointer.ts'
import { hitAt, type Drawn, type MapHit } from './map-hit.ts'
import { isInRow, mapRows } from './map-rows.ts'
import { zoomed, type StripView, panned } from './strip-layout.ts'
import type { useMapView } from './use-map-view.ts'

interface Pointed {
  readonly drawn: Drawn
  readonly whole: StripView
  readonly map: ReturnType<typeof useMapView>
  readonly onOut: () => void
}

/** A click on several items that are drawn as one shows a fifth of the visible part, which separates them. */
const clickZoom = 0.2
/** How far a tip is below its point. */
const tipGapPx = 16

/** What the pointer does on the map: describe, select, zoom and move. */
export function usePointer(box: RefObject<HTMLDivElement | null>, { drawn, whole, map, onOut }: Pointed) {
  const { view, widthPx } = drawn
  const [hovered, setHovered] = useState<(MapHit & Point) | null>(null)
  const move = (next: StripView) => {
    setHovered(null)
    map.move(next)
  }
  const handlers = useAxisPointer(box, {
    widthPx,
    range: () => view,
    pan: (from, bytes) => move(panned(from, whole, bytes)),
    // When everything is visible, the wheel scrolls the page as usual, and only a pinch zooms out further.
    zoom: (factor, around, isPinch) => {
      const isAllAndOut = view.to - view.from >= whole.to - whole.from && factor > 1
      if (!isAllAndOut) move(zoomed(view, whole, factor, around))
      else if (isPinch) onOut()
      return !isAllAndOut || isPinch
    },
    onHover: point => setHovered(point === null ? null : tipAt(drawn, point)),
    onClick: point => {
      const found = hitAt(drawn, point)
      if (found?.part !== undefined) map.select(found.part)
      else if (found !== undefined)
        map.glide(zoomed(view, whole, clickZoom, view.from + (point.x * (view.to - view.from)) / widthPx))
    },
  })
  const onDoubleClick = (event: MouseEvent) => {
    const found = hitAt(drawn, pointIn(event))
    if (found?.part !== undefined) map.zoomTo(found.part)
  }
  return { hovered, handlers: { ...handlers, onDoubleClick } }
}

function tipAt(drawn: Drawn, point: Point): (MapHit & Point) | null {
  const found = hitAt(drawn, point)
  if (found === undefined) return null
  // The text about an index entry must not cover the batch that it leads to.
  const isEntry = isInRow('offsets', point.y) || isInRow('times', point.y)
  return { ...found, x: point.x, y: isEntry ? mapRows.records.y - tipGapPx : point.y }
}
