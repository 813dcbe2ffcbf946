import { useEffect, useRef, useState, type CSSProperties, type ReactNode } from 'react'
import styles from './stable-height.module.css'

/**
 * Wraps live content above a chart, such as findings and banners. While the pointer is over an element marked `data-chart`, the
 * content keeps updating but its height is frozen, so that the chart stays under the pointer. Content that grows is clipped, and
 * content that appears in an empty wrapper floats over the page.
 */
export function StableHeight({ children }: { readonly children: ReactNode }) {
  const box = useRef<HTMLDivElement>(null)
  // Null while the height is not frozen, and 0 if the wrapper was empty when it was frozen.
  const [frozenPx, setFrozenPx] = useState<number | null>(null)
  useEffect(
    () =>
      watchChartHover(isHovered => {
        // A hidden tab has no height to keep.
        const element = isHovered && box.current?.checkVisibility() === true ? box.current : null
        setFrozenPx(element?.getBoundingClientRect().height ?? null)
      }),
    [],
  )
  const state = frozenPx === null ? 'free' : frozenPx === 0 ? 'floating' : 'clipped'
  const style = frozenPx === null ? undefined : ({ '--frozen-height': `${frozenPx}px` } as CSSProperties)
  return (
    <div ref={box} className={styles.box} data-stable-height={state} style={style}>
      <div className={styles.content}>{children}</div>
    </div>
  )
}

/** Reports when the pointer moves onto or off a chart. A chart that loads under a resting pointer does not count as hovered. */
function watchChartHover(onChange: (isHovered: boolean) => void): () => void {
  let wasHovered = false
  const update = ({ type, target }: PointerEvent) => {
    const isHovered = type === 'pointermove' && target instanceof Element && target.closest('[data-chart]') !== null
    if (isHovered !== wasHovered) onChange(isHovered)
    wasHovered = isHovered
  }
  const listening = new AbortController()
  for (const type of ['pointermove', 'pointerleave'] as const)
    document.documentElement.addEventListener(type, update, { signal: listening.signal })
  return () => listening.abort()
}
