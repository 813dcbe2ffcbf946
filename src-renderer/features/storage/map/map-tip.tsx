import styles from '../storage.module.css'

export interface Tip {
  readonly x: number
  readonly y: number
  readonly title: string
  readonly lines: readonly string[]
}

/** A tooltip for the item under the pointer. Screen readers get the same text from the map itself. */
export function MapTip({ tip, widthPx }: { readonly tip: Tip | null; readonly widthPx: number }) {
  if (tip === null) return null
  const isNearRightEdge = tip.x > widthPx * 0.6
  return (
    <div
      className={styles.tip}
      style={{ top: tip.y + 16, ...(isNearRightEdge ? { right: widthPx - tip.x + 6 } : { left: tip.x + 12 }) }}
      aria-hidden
    >
      <b>{tip.title}</b>
      {tip.lines.map(line => (
        <div key={line}>{line}</div>
      ))}
    </div>
  )
}
