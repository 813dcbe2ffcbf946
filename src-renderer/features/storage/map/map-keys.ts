// Keyboard input on the storage map, which draws a partition's files as a strip of bytes. The arrow keys change the selected *part*: the
// partition, a segment, a batch or a record. `+`, `-` and `0` change the *view*, which is the visible range of bytes.
import type { KeyboardEvent } from 'react'
import type { StoragePart } from '../../../navigation/storage-part.ts'
import { firstChildPart, adjacentPart, parentPart } from './map-selection.ts'
import type { Layer } from './map-layers.ts'
import { zoomView, type StripView } from './strip-layout.ts'

interface KeyContext {
  /** The map's rows of segments, batches, records and fields. */
  readonly layers: readonly Layer[]
  /** The selected part. */
  readonly part: StoragePart
  readonly view: StripView
  /** The view that covers the whole partition. */
  readonly whole: StripView
  readonly controls: {
    /** Selects a neighbouring part, if there is one, and pans just far enough to show it. */
    readonly step: (part: StoragePart | undefined) => void
    /** Changes the view with an animation. */
    readonly glide: (view: StripView) => void
  }
  /** Selects a part. */
  readonly onPart: (part: StoragePart) => void
  /** Leaves the partition for the map of the whole topic. */
  readonly onOut: () => void
}

/** How far each key moves the selection among the parts of the same level. */
const stepsByKey: Readonly<Record<string, number>> = {
  ArrowLeft: -1,
  ArrowRight: 1,
  PageUp: -10,
  PageDown: 10,
  Home: Number.NEGATIVE_INFINITY,
  End: Number.POSITIVE_INFINITY,
}

/** A zoom factor multiplies the width of the view. */
const zoomInFactor = 0.5
const zoomOutFactor = 2

/** Left and right move within a level. Down and up move into and out of the selected part. */
export function handleMapKey(event: KeyboardEvent, context: KeyContext): void {
  if (event.ctrlKey || event.metaKey || event.altKey) return
  const { layers, part, view, whole, controls, onPart } = context
  const { key } = event
  const step = stepsByKey[key]
  if (step !== undefined) controls.step(adjacentPart(layers, part, step))
  else if (key === 'Enter' || key === 'ArrowDown') onPart(firstChildPart(layers, part) ?? part)
  else if (key === 'Escape' || key === 'ArrowUp' || key === 'Backspace') moveUpOneLevel(context)
  else if (key === '+' || key === '=') controls.glide(zoomView(view, whole, zoomInFactor))
  else if (key === '-') controls.glide(zoomView(view, whole, zoomOutFactor))
  else if (key === '0') controls.glide(whole)
  else return
  event.preventDefault()
  event.stopPropagation()
}

function moveUpOneLevel({ part, onPart, onOut }: KeyContext): void {
  const parent = parentPart(part)
  if (parent === undefined) onOut()
  else onPart(parent)
}
