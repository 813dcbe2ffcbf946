import type { KeyboardEvent, PointerEvent } from 'react'
import { followDrag } from '../widgets/input/follow-drag.ts'
import styles from './charts.module.css'

interface AxisHandleProps {
  readonly label: string
  /** What the handle's position means, such as `20 min`. */
  readonly text: string
  /** The position, as a fraction of the parent's width: 0 is the left edge, and 1 the right. */
  readonly share: number
  readonly textAt?: 'top' | 'bottom'
  readonly onMove: (share: number) => void
}

const stepFractionByKey: Readonly<Record<string, number>> = {
  ArrowLeft: -0.02,
  ArrowRight: 0.02,
  ArrowDown: -0.02,
  ArrowUp: 0.02,
  PageDown: -0.1,
  PageUp: 0.1,
  Home: -1,
  End: 1,
}
const clampFraction = (share: number): number => Math.min(1, Math.max(0, share))

/** A vertical line across a chart that can be dragged, or moved with the arrow keys. */
export function AxisHandle({ label, text, textAt = 'top', onMove, ...props }: AxisHandleProps) {
  const share = clampFraction(props.share)
  const onPointerDown = (event: PointerEvent<HTMLElement>) => {
    const widthPx = event.currentTarget.parentElement?.clientWidth ?? 1
    followDrag(event, ({ x: movedPx }) => onMove(clampFraction(share + movedPx / widthPx)))
  }
  const onKeyDown = (event: KeyboardEvent) => {
    const step = stepFractionByKey[event.key]
    if (step === undefined) return
    event.preventDefault()
    onMove(clampFraction(share + step))
  }
  return (
    <div
      className={styles.handle}
      data-text={textAt}
      style={{ left: `${share * 100}%` }}
      role="slider"
      tabIndex={0}
      aria-label={label}
      aria-valuenow={Math.round(share * 100)}
      aria-valuetext={text}
      onPointerDown={onPointerDown}
      onKeyDown={onKeyDown}
    >
      {/* The offset keeps the label inside the chart at both ends. */}
      <span style={{ translate: `${-share * 100}%` }}>{text}</span>
    </div>
  )
}
