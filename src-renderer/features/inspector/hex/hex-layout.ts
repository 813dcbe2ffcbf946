// The layout, scrolling and keyboard navigation of the hex view, which draws only the rows that are visible.
/** A row of 16 bytes needs this width. Narrower panes have 8. */
const wideRowPx = 620
export const bytesPerRowIn = (widthPx: number): number => (widthPx < wideRowPx ? 8 : 16)
export const rowPx = 18
/** Browsers limit an element's height to about 30 million pixels. This limit stays well below that. */
const contentPxMax = 12_000_000

/** Limits a value to the range from 0 to `max`. Returns 0 if `max` is negative. */
const clampUpTo = (value: number, max: number): number => Math.max(0, Math.min(max, value))

export interface HexWindow {
  /** The height of the scrollable content. */
  readonly contentPx: number
  readonly firstRow: number
  readonly rowCount: number
  /** The position of the first row in the content. */
  readonly topPx: number
}

/**
 * Returns the rows to draw. If all rows fit into `contentPxMax`, each has a fixed position. Otherwise the scroll position is mapped
 * proportionally to a row, which is drawn at the top of the viewport.
 */
export function hexWindow(totalBytes: number, scrollTop: number, viewportPx: number, bytesPerRow = 16): HexWindow {
  const totalRows = Math.ceil(totalBytes / bytesPerRow)
  const allRowsPx = totalRows * rowPx
  // One more row covers the bottom of the viewport while the first one is partly scrolled out.
  const rowsOnScreen = Math.ceil(viewportPx / rowPx) + 1
  const countRowsFrom = (row: number) => Math.min(rowsOnScreen, totalRows - row)
  const hasFixedPositions = allRowsPx <= contentPxMax
  if (hasFixedPositions) {
    const firstRow = clampUpTo(Math.floor(scrollTop / rowPx), totalRows - 1)
    return { contentPx: allRowsPx, firstRow, rowCount: Math.max(0, countRowsFrom(firstRow)), topPx: firstRow * rowPx }
  }
  // For example, with the scrollbar halfway down 2,000,030 rows, of which 30 fit into the viewport, the first row is 1,000,000.
  const scrollTopMax = Math.max(1, contentPxMax - viewportPx)
  const scrolledFraction = clampUpTo(scrollTop / scrollTopMax, 1)
  const firstRowMax = totalRows - Math.floor(viewportPx / rowPx)
  const firstRow = Math.round(scrolledFraction * firstRowMax)
  return { contentPx: contentPxMax, firstRow, rowCount: countRowsFrom(firstRow), topPx: scrollTop }
}

/** The scroll position that shows a byte, or undefined if it is already visible. */
export function scrollTopFor(
  position: number,
  totalBytes: number,
  scrollTop: number,
  viewportPx: number,
  bytesPerRow = 16,
): number | undefined {
  const totalRows = Math.ceil(totalBytes / bytesPerRow)
  const row = Math.floor(position / bytesPerRow)
  const fullyVisibleRows = Math.max(1, Math.floor(viewportPx / rowPx))
  const { contentPx, firstRow } = hexWindow(totalBytes, scrollTop, viewportPx, bytesPerRow)
  if (row >= firstRow && row < firstRow + fullyVisibleRows) return undefined
  // Scroll as little as possible: a row above the viewport becomes its first row, and a row below it becomes its last.
  const newFirstRow = row < firstRow ? row : row - fullyVisibleRows + 1
  const hasFixedPositions = contentPx === totalRows * rowPx
  if (hasFixedPositions) return newFirstRow * rowPx
  // This reverses the proportional mapping of `hexWindow`.
  const firstRowMax = Math.max(1, totalRows - fullyVisibleRows)
  const scrollTopMax = contentPx - viewportPx
  return (newFirstRow / firstRowMax) * scrollTopMax
}

const hexByByte = Array.from({ length: 256 }, (_, byte) => byte.toString(16).padStart(2, '0'))

export const byteHex = (byte: number): string => hexByByte[byte] ?? '??'
export const byteCharacter = (byte: number): string => (byte >= 0x20 && byte < 0x7f ? String.fromCharCode(byte) : '·')
export const hexPositionText = (position: number): string => position.toString(16).padStart(8, '0')

/** Returns the position to which a pressed key moves the cursor, or undefined if it is not a navigation key. */
export function byteTarget(
  key: string,
  hasModifier: boolean,
  position: number,
  pageRows: number,
  totalBytes: number,
  bytesPerRow = 16,
): number | undefined {
  const lastPosition = totalBytes - 1
  const clamp = (target: number) => clampUpTo(target, lastPosition)
  const rowStart = position - (position % bytesPerRow)
  switch (key) {
    case 'ArrowRight':
      return clamp(position + 1)
    case 'ArrowLeft':
      return clamp(position - 1)
    case 'ArrowDown':
      return position + bytesPerRow > lastPosition ? position : position + bytesPerRow
    case 'ArrowUp':
      return position < bytesPerRow ? position : position - bytesPerRow
    case 'PageDown':
      return clamp(position + pageRows * bytesPerRow)
    case 'PageUp':
      return clamp(position - pageRows * bytesPerRow)
    case 'Home':
      return hasModifier ? 0 : rowStart
    case 'End':
      return clamp(hasModifier ? lastPosition : rowStart + bytesPerRow - 1)
    default:
      return undefined
  }
}
