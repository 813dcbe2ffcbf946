// The storage map of a partition: its files as a zoomable strip of bytes, with a row (layer) each for segments, batches, records and
// their fields. A *part* is what can be selected: the partition, a segment, a batch or a record. A *view* is a range of bytes: `view` is
// the visible one, and `whole` covers the partition. Zooming multiplies the view's width by a factor, so a factor below 1 zooms in.
import { Maximize2, ZoomIn, ZoomOut } from 'lucide-react'
import { useLayoutEffect, useMemo, useRef, type ReactNode } from 'react'
import type { PartitionStorage, SeekExplanation } from '../../../../src-main/contract/views/storage.ts'
import { useWidth } from '../../../widgets/layout/use-width.ts'
import type { StoragePart } from '../../../navigation/storage-part.ts'
import { useTheme, useTimeZone } from '../../../preferences/use-appearance.ts'
import { IconButton } from '../../../widgets/controls/button.tsx'
import { formatTime } from '../../../widgets/display/time.ts'
import { batchTexts } from '../batch/batch-texts.ts'
import { findItemOfPart, pathToPart, toPartitionPart } from './map-selection.ts'
import { computeSeekPath } from './seek-path.ts'
import { drawMap, type MapPicture } from './map-drawing.ts'
import { layoutItems, mapHeightPx, mapRows, type MapRow } from './map-layers.ts'
import { MapTip } from './map-tip.tsx'
import { prepareCanvas } from './paint.ts'
import type { Replica } from '../use-batches.ts'
import { BatchLegend } from '../state-legend.tsx'
import { handleMapKey } from './map-keys.ts'
import { useMapPointer } from './use-map-pointer.ts'
import styles from '../storage.module.css'
import { zoomView, type StripItem, type StripView } from './strip-layout.ts'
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
  const segmentItems = useMemo(() => layOutSegments(storage), [storage])
  const strip = useStripView(segmentItems)
  const { view, whole } = strip
  // Loads what is visible at this zoom level. `bytes` is the content of the record or batch header whose fields are shown.
  const { layers, batches, bytes } = useMapLayers({ replica, storage, items: segmentItems, part }, view, widthPx)
  const { partition, broker } = part
  // The bytes to highlight for `seek`.
  const seekPath = useMemo(
    () => computeSeekPath(layers, toPartitionPart({ partition, broker }), seek),
    [layers, partition, broker, seek],
  )
  // The controls change the view, and keep it in sync with the selection. `glide` does so with an animation.
  const controls = useMapView(strip, { layers, path: seekPath, ...props })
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
  const pointer = useMapPointer(box, { rendered, whole, controls, onOut: props.onOut })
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
          onKeyDown={event => handleMapKey(event, { ...props, layers, view, whole, controls })}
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
      {/* The empty grid cell below the row names. */}
      <span />
      <div className={styles.axis}>
        <span className={styles.legends}>
          {legend}
          <BatchLegend loaded={batches.loaded} />
        </span>
        <ZoomButtons
          isZoomed={strip.isZoomed}
          onZoom={factor => controls.glide(zoomView(view, whole, factor))}
          onShowWhole={() => controls.glide(whole)}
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

/** Draws the map on a canvas. It is also redrawn when the theme or the width changes. */
function Picture({ layers, batches, bytes, view, part, hovered, seek, widthPx }: PictureProps) {
  const canvas = useRef<HTMLCanvasElement>(null)
  const theme = useTheme()
  const selected = useMemo(() => {
    // The path leads from the partition down to the selected part. The partition is skipped, because it has no item to highlight.
    const [, ...enclosedParts] = pathToPart(part)
    return enclosedParts.map(enclosedPart => findItemOfPart(layers, enclosedPart))
  }, [layers, part])
  useLayoutEffect(() => {
    const paint = prepareCanvas(canvas.current)
    // The scale counts from the start of the selected segment (`zero`), so that it shows positions in that segment's file.
    const [selectedSegment] = selected
    const picture = { layers, batches, bytes, view, selected, hovered, seek, zero: selectedSegment?.start ?? 0 }
    if (paint !== undefined) drawMap(paint, picture)
  }, [layers, batches, bytes, view, selected, hovered, seek, theme, widthPx])
  return <canvas ref={canvas} aria-hidden />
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
