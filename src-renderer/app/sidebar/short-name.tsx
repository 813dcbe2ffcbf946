import { useCallback, useMemo, useState } from 'react'
import { flushSync } from 'react-dom'
import { classes } from '../../widgets/classes.ts'
import { type NameParts, shortenToFit } from '../../widgets/display/short-names.ts'
import styles from './tree.module.css'

interface ShortNameProps {
  /** The full name, which screen readers get. */
  readonly label: string
  /** The same name, split into the parts by which it can be shortened. */
  readonly name: NameParts
}

/** Fills the rest of its row with as much of a name as fits. */
export function ShortName({ label, name }: ShortNameProps) {
  const [boxRef, widthPx] = useObservedWidth()
  // While the width is unknown (0), any text counts as fitting.
  const shortenedName = useMemo(() => shortenToFit(name, text => widthPx === 0 || measureText(text) < widthPx), [name, widthPx])
  return (
    <div ref={boxRef} className={classes('cut', styles.name)}>
      {shortenedName === label ? (
        label
      ) : (
        <>
          <span aria-hidden>{shortenedName}</span>
          <span className="visually-hidden">{label}</span>
        </>
      )}
    </div>
  )
}

/**
 * Returns a ref and the width of its element. It never forces a layout, so the browser can skip rows that are out of view. Their width is 0
 * until they are scrolled near.
 */
function useObservedWidth() {
  const [widthPx, setWidthPx] = useState(0)
  const boxRef = useCallback((element: HTMLDivElement) => {
    // Synchronous, so that the name is shortened before it is painted.
    const observer = new ResizeObserver(([entry]) => flushSync(() => setWidthPx(Math.floor(entry?.contentRect.width ?? 0))))
    observer.observe(element)
    return () => observer.disconnect()
  }, [])
  return [boxRef, widthPx] as const
}

const characterWidths = new Map<string, number>()

/** Adds up cached character widths, since hundreds of names are measured at once. */
function measureText(text: string): number {
  let widthPx = 0
  for (const character of text) widthPx += characterWidths.get(character) ?? measureCharacter(character)
  return widthPx
}

let canvasContext: CanvasRenderingContext2D | null = null

function measureCharacter(character: string): number {
  canvasContext ??= document.createElement('canvas').getContext('2d')
  if (canvasContext === null) return 0
  const { fontSize, fontFamily } = getComputedStyle(document.body)
  canvasContext.font = `${fontSize} ${fontFamily}`
  const { width } = canvasContext.measureText(character)
  // The width is cached only once the font has loaded. Until then, it is that of a fallback font.
  if (document.fonts.check(canvasContext.font, character)) characterWidths.set(character, width)
  return width
}
