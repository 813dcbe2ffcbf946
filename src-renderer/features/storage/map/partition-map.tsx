// The storage map of a partition: its files as a zoomable strip of bytes, with a row (layer) each for segments, batches, records and
// their fields. A *part* is what can be selected: the partition, a segment, a batch or a record. A *view* is a range of bytes: `view` is
// the visible one, and `whole` covers the partition. Zooming multiplies the view's width by a factor, so a factor below 1 zooms in.
import { Maximize2, ZoomIn, ZoomOut } from 'lucide-react'
import {
  useLayoutEffect,
  useMemo,
  useRef,
  useState,
  type KeyboardEvent,
  type MouseEvent,
  type ReactNode,
  type RefObject,
} from 'react'
import type { PartitionStorage, SeekExplanation } from '../../../../src-main/contract/views/storage.ts'
import { pointIn, useAxisPointer, type Point } from '../../../charts/axis-pointer.ts'
import { useWidth } from '../../../widgets/layout/use-width.ts'
import type { StoragePart } from '../../../navigation/storage-part.ts'
import { useTheme, useTimeZone } from '../../../preferences/use-appearance.ts'
import { IconButton } from '../../../widgets/controls/button.tsx'
import { formatTime } from '../../../widgets/display/time.ts'
import { batchTexts } from '../batch/batch-texts.ts'
import { findItemOfPart, firstChildPart, adjacentPart, parentPart, pathToPart, toPartitionPart } from './map-selection.ts'
import { computeSeekPath } from './seek-path.ts'
import { drawMap, type MapPicture } from './map-drawing.ts'
import { hitTest, type RenderedMap, type MapHit } from './map-hit.ts'
import { layoutItems, type Layer, isInRow, mapHeightPx, mapRows, type MapRow } from './map-layers.ts'
import { MapTip } from './map-tip.tsx'
import { prepareCanvas } from './paint.ts'
import type { Replica } from '../use-batches.ts'
import { BatchLegend } from '../state-legend.tsx'
import styles from '../storage.module.css'
import { panView, zoomView, type StripItem, type StripView } from './strip-layout.ts'
import { texts } from '../texts.ts'
import { useMapLayers } from './use-map-layers.ts'
import { useMapView, type MapEntryPoint, useStripView } from './use-map-view.ts'

const words = texts.map

export interface PartitionMapProps {
  readonly replica: Replica
  readonly storage: PartitionStorage
  /** The selected part. */
  readonly part: StoragePart
  /** How the broker found the offset or time that the user last looked up. The map highlights the bytes that it scanned. */
  readonly seek: SeekExplanation | null
  /** Set if the user came from the map of the whole topic, so that the zoom can continue from there. */
  readonly entry: MapEntryPoint | null
  /** Selects a part. */
  readonly onPart: (part: StoragePart) => void
  /** Returns to the whole topic. */
  readonly onOut: () => void
  /** Called with the visible range once it has settled. */
  readonly onView: (view: StripView) => void
  readonly legend: ReactNode
}

/**
 * Shows a partition from its segments down to single bytes, on one scale. Zooming in reveals the contents of items that become wide
 * enough.
 */
export function PartitionMap(props: PartitionMapProps) {
  const { replica, storage, part, seek, legend } = props
  const [box, widthPx] = useWidth()
  const items = useMemo(() => layOutSegments(storage), [storage])
  const strip = useStripView(items)
  const { view, whole } = strip
  const { layers, batches, bytes } = useMapLayers({ replica, storage, items, part }, view, widthPx)
  const { partition, broker } = part
  const seekPath = useMemo(
    () => computeSeekPath(layers, toPartitionPart({ partition, broker }), seek),
    [layers, partition, broker, seek],
  )
  // `map` moves the view, with (`glide`) or without (`move`) animation, and keeps it in sync with the selection.
  const map = useMapView(strip, { layers, path: seekPath, ...props })
  const timeZone = useTimeZone()
  // Hit testing uses this to find what is under the pointer.
  const rendered = {
    layers,
    loaded: batches.loaded,
    view,
    widthPx,
    partition: toPartitionPart(part),
    timeText: (ms: number) => formatTime(ms, timeZone),
  }
  const pointer = usePointer(box, { rendered, whole, map, onOut: props.onOut })
  return (
    <div className={styles.partitionMap}>
      <RowNames />
      <div className={styles.mapFrame}>
        <div
          ref={box}
          className={styles.map}
          style={{ height: mapHeightPx }}
          role="slider"
          tabIndex={0}
          aria-label={words.name}
          aria-valuemin={0}
          aria-valuemax={storage.segments.length}
          aria-valuenow={storage.segments.findIndex(({ baseOffset }) => baseOffset === part.segment) + 1}
          aria-valuetext={pathToPart(part).map(formatStoragePart).join(', ')}
          onKeyDown={event => handleKey(event, { ...props, layers, view, whole, map })}
          {...pointer.handlers}
        >
          <Picture
            layers={layers}
            batches={batches}
            bytes={bytes}
            view={view}
            part={part}
            seek={seekPath}
            widthPx={widthPx}
            hovered={pointer.hovered}
          />
        </div>
        <MapTip tip={pointer.hovered} widthPx={widthPx} />
      </div>
      <span />
      <div className={styles.axis}>
        <span className={styles.legends}>
          {legend}
          <BatchLegend loaded={batches.loaded} />
        </span>
        <ZoomButtons
          isZoomed={strip.isZoomed}
          onZoom={factor => map.glide(zoomView(view, whole, factor))}
          onShowWhole={() => map.glide(whole)}
        />
      </div>
    </div>
  )
}

/** Places the segments side by side from byte 0, each coloured by its state. */
const layOutSegments = ({ segments }: PartitionStorage): StripItem[] =>
  layoutItems(
    0,
    segments.map(({ sizeBytes, state }) => ({ size: sizeBytes, tone: state })),
  )

interface PictureProps extends Omit<MapPicture, 'selected' | 'zero'> {
  readonly part: StoragePart
  readonly widthPx: number
}

function Picture({ layers, batches, bytes, view, part, hovered, seek, widthPx }: PictureProps) {
  const canvas = useRef<HTMLCanvasElement>(null)
  const theme = useTheme()
  const selected = useMemo(() => {
    // The path leads from the partition, which has no item, down to the selected part.
    const [, ...enclosedParts] = pathToPart(part)
    return enclosedParts.map(enclosedPart => findItemOfPart(layers, enclosedPart))
  }, [layers, part])
  useLayoutEffect(() => {
    const paint = prepareCanvas(canvas.current)
    // In a selected segment, positions are relative to its start, as they are in its file.
    const picture = { layers, batches, bytes, view, selected, hovered, seek, zero: selected[0]?.start ?? 0 }
    if (paint !== undefined) drawMap(paint, picture)
  }, [layers, batches, bytes, view, selected, hovered, seek, theme, widthPx])
  return <canvas ref={canvas} aria-hidden />
}

interface KeyContext extends Pick<PartitionMapProps, 'part' | 'onPart' | 'onOut'> {
  readonly layers: readonly Layer[]
  readonly view: StripView
  readonly whole: StripView
  readonly map: ReturnType<typeof useMapView>
}

const stepsByKey: Readonly<Record<string, number>> = {
  ArrowLeft: -1,
  ArrowRight: 1,
  PageUp: -10,
  PageDown: 10,
  Home: Number.NEGATIVE_INFINITY,
  End: Number.POSITIVE_INFINITY,
}

/** Left and right move within a level. Down and up move into and out of the selected part. */
function handleKey(event: KeyboardEvent, { layers, part, view, whole, map, onPart, onOut }: KeyContext): void {
  if (event.ctrlKey || event.metaKey || event.altKey) return
  const { key } = event
  const step = stepsByKey[key]
  if (step !== undefined) map.step(adjacentPart(layers, part, step))
  else if (key === 'Enter' || key === 'ArrowDown') onPart(firstChildPart(layers, part) ?? part)
  else if (key === 'Escape' || key === 'ArrowUp' || key === 'Backspace') {
    const parent = parentPart(part)
    if (parent === undefined) onOut()
    else onPart(parent)
  } else if (key === '+' || key === '=') map.glide(zoomView(view, whole, 0.5))
  else if (key === '-') map.glide(zoomView(view, whole, 2))
  else if (key === '0') map.glide(whole)
  else return
  event.preventDefault()
  event.stopPropagation()
}

/** Returns a part's display name, for example `Segment 88,000`. */
export function formatStoragePart({ partition, segment, batch, record }: StoragePart): string {
  if (record !== undefined) return words.recordIndex(record)
  if (batch !== undefined) return batchTexts.batch.title(batch)
  return segment === undefined ? texts.view.partitionShown(partition) : texts.segment.title(segment)
}

const RowNames = () => (
  <div className={styles.rowNames} style={{ height: mapHeightPx }}>
    {(Object.keys(words.rows) as (keyof typeof words.rows & MapRow)[]).map(row => (
      <span key={row} style={{ top: mapRows[row].y, height: mapRows[row].height }} title={words.rowHints[row]}>
        {words.rows[row]}
      </span>
    ))}
  </div>
)

interface ZoomButtonsProps {
  readonly isZoomed: boolean
  readonly onZoom: (factor: number) => void
  readonly onShowWhole: () => void
}

const ZoomButtons = ({ isZoomed, onZoom, onShowWhole }: ZoomButtonsProps) => (
  <span className={styles.zoom}>
    <IconButton label={texts.strip.zoomOut} disabled={!isZoomed} onClick={() => onZoom(2)}>
      <ZoomOut aria-hidden />
    </IconButton>
    <IconButton label={texts.strip.zoomIn} onClick={() => onZoom(0.5)}>
      <ZoomIn aria-hidden />
    </IconButton>
    <IconButton label={texts.strip.all} disabled={!isZoomed} onClick={() => onShowWhole()}>
      <Maximize2 aria-hidden />
    </IconButton>
  </span>
)

interface PointerContext {
  readonly rendered: RenderedMap
  readonly whole: StripView
  readonly map: ReturnType<typeof useMapView>
  readonly onOut: () => void
}

/** Clicking several items that are drawn as one zooms to a fifth of the visible range, which separates them. */
const clickZoom = 0.2
/** The vertical offset of a tooltip from its point. */
const tipGapPx = 16

/** Handles pointer input on the map: hover, select, zoom and pan. */
function usePointer(box: RefObject<HTMLDivElement | null>, { rendered, whole, map, onOut }: PointerContext) {
  const { view, widthPx } = rendered
  const [hovered, setHovered] = useState<(MapHit & Point) | null>(null)
  const move = (next: StripView) => {
    setHovered(null)
    map.move(next)
  }
  const handlers = useAxisPointer(box, {
    widthPx,
    range: () => view,
    pan: (from, bytes) => move(panView(from, whole, bytes)),
    // When fully zoomed out, only a pinch leaves the partition. For the wheel, this returns false, so that the page scrolls as usual.
    zoom: (factor, around, isPinch) => {
      const zoomsOutOfWhole = view.to - view.from >= whole.to - whole.from && factor > 1
      if (!zoomsOutOfWhole) move(zoomView(view, whole, factor, around))
      else if (isPinch) onOut()
      return !zoomsOutOfWhole || isPinch
    },
    onHover: point => setHovered(point === null ? null : findHoveredItem(rendered, point)),
    onClick: point => {
      const hit = hitTest(rendered, point)
      if (hit?.part !== undefined) map.select(hit.part)
      else if (hit !== undefined)
        map.glide(zoomView(view, whole, clickZoom, view.from + (point.x * (view.to - view.from)) / widthPx))
    },
  })
  const onDoubleClick = (event: MouseEvent) => {
    const hit = hitTest(rendered, pointIn(event))
    if (hit?.part !== undefined) map.zoomTo(hit.part)
  }
  return { hovered, handlers: { ...handlers, onDoubleClick } }
}

function findHoveredItem(rendered: RenderedMap, point: Point): (MapHit & Point) | null {
  const hit = hitTest(rendered, point)
  if (hit === undefined) return null
  // An index entry's tooltip must not cover the batch that it points to.
  const isIndexEntry = isInRow('offsets', point.y) || isInRow('times', point.y)
  return { ...hit, x: point.x, y: isIndexEntry ? mapRows.records.y - tipGapPx : point.y }
}
