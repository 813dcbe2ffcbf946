import { createHash } from 'node:crypto'
import type { DesktopStateStore, WindowPosition } from './desktop-state.ts'

/** In screen pixels, in one coordinate system for all displays. */
interface Area {
  readonly x: number
  readonly y: number
  readonly width: number
  readonly height: number
}

export const minimumSize = { width: 720, height: 480 }
const defaultSize = { width: 1440, height: 900 }
/** How much of the title bar must be visible so that the user can drag the window. */
const dragHandle = { width: 120, height: 32 }

/**
 * Returns the bounds with which a window opens. It keeps its previous position if its title bar is still on a display. Otherwise, as at
 * the first start, only a size is returned, and the system chooses the position.
 * `displays` are the usable areas, the main display first.
 */
export function openingArea(previous: Area | null, displays: readonly Area[]): Partial<Area> & Pick<Area, 'width' | 'height'> {
  const display = previous === null ? undefined : displays.find(area => canBeDragged(previous, area))
  const availableArea = display ?? displays[0] ?? { x: 0, y: 0, ...defaultSize }
  const { width, height } = previous ?? defaultSize
  const size = {
    width: clamp(width, minimumSize.width, availableArea.width),
    height: clamp(height, minimumSize.height, availableArea.height),
  }
  return previous === null || display === undefined ? size : { x: previous.x, y: previous.y, ...size }
}

function canBeDragged(window: Area, display: Area): boolean {
  const visibleWidth = Math.min(window.x + window.width, display.x + display.width) - Math.max(window.x, display.x)
  const isBelowTopEdge = window.y >= display.y - dragHandle.height / 2
  const isAboveBottomEdge = window.y + dragHandle.height <= display.y + display.height
  return visibleWidth >= dragHandle.width && isBelowTopEdge && isAboveBottomEdge
}

const clamp = (value: number, min: number, max: number): number => Math.max(min, Math.min(value, max))

/** The saved position of one window, in the state that all running instances of the app share. */
export interface PositionStore {
  /** The position at which the window should open, if there is one. */
  readonly before: WindowPosition | null
  remember(position: WindowPosition): void
}

export interface WindowName {
  /** Identifies the app instance by what it has opened. Empty for the default instance, which runs the cluster in the default directory. */
  readonly instanceName: string
  /** The first window is 1. */
  readonly number: number
  /** The bounds of the most recently used window, if there is one. */
  readonly open?: Area | undefined
}

const cascadeStepPx = 32
const positionsMax = 50
/** A new window avoids this many of the latest positions, where other windows may be open. Avoiding all would lead off the screen. */
const recentPositionsMax = 8

/**
 * The position of the main window (the first one of the default instance) is stored in `window`.
 * All others are stored in `places`, oldest first. A window without a stored position cascades from another one, so as not to cover it.
 */
export function openPositionStore(
  stateStore: DesktopStateStore,
  { instanceName, number, open: lastUsedBounds }: WindowName,
): PositionStore {
  stateStore.refresh?.()
  const { window: mainPosition, places: positionsByKey } = stateStore.value
  const isMainWindow = instanceName === '' && number === 1
  if (isMainWindow)
    return {
      before: mainPosition,
      remember(position) {
        if (!isSamePosition(position, stateStore.value.window)) stateStore.change({ window: position })
      },
    }
  const key = `${createHash('sha256').update(instanceName).digest('hex').slice(0, 16)}-${number}`
  const origin = lastUsedBounds ?? mainPosition
  const cascadedPosition = origin && {
    ...findFreeCorner(origin, [mainPosition, ...Object.values(positionsByKey).slice(-recentPositionsMax)]),
    width: origin.width,
    height: origin.height,
    isMaximized: false,
    isFullScreen: false,
  }
  return {
    before: positionsByKey[key] ?? cascadedPosition,
    remember(position) {
      const { [key]: storedPosition, ...others } = stateStore.value.places
      if (isSamePosition(position, storedPosition ?? null)) return
      const oldestFirst = [...Object.entries(others), [key, position] as const]
      stateStore.change({ places: Object.fromEntries(oldestFirst.slice(-positionsMax)) })
    },
  }
}

/** Steps down and to the right until no other window has its corner there. */
function findFreeCorner(from: Pick<Area, 'x' | 'y'>, others: readonly (Area | null)[]): Pick<Area, 'x' | 'y'> {
  const next = { x: from.x + cascadeStepPx, y: from.y + cascadeStepPx }
  const isTaken = others.some(other => other !== null && Math.hypot(other.x - next.x, other.y - next.y) < cascadeStepPx / 2)
  return isTaken ? findFreeCorner(next, others) : next
}

const isSamePosition = (one: WindowPosition, other: WindowPosition | null): boolean =>
  JSON.stringify(one) === JSON.stringify(other)
