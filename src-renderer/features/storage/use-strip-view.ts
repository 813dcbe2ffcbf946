import { useEffect, useMemo, useState } from 'react'
import { useLatestValue } from '../../bridge/use-latest-value.ts'
import { AxisGlide, browserFrames } from '../../charts/axis-glide.ts'
import { wholeView } from './strip-layout.ts'
import type { StripItem, StripView } from './strip-layout.ts'

/** The visible part of a strip. Shows the whole strip, even as it grows, until the user zooms. */
export function useStripView(items: readonly StripItem[]) {
  const whole = useMemo(() => wholeView(items), [items])
  const [chosen, setChosen] = useState<StripView | null>(null)
  const view = chosen ?? whole
  const step = useLatestValue((next: StripView, hasArrived: boolean) =>
    setChosen(hasArrived && next.from <= whole.from && next.to >= whole.to ? null : next),
  )
  const glide = useMemo(() => new AxisGlide(browserFrames, (next, hasArrived) => step.current(next, hasArrived)), [step])
  useEffect(() => () => glide.stop(), [glide])
  return {
    view,
    whole,
    isZoomed: chosen !== null && view.to - view.from < whole.to - whole.from,
    show: (next: StripView) => {
      glide.stop()
      setChosen(next)
    },
    animateTo: (next: StripView, first = view) => {
      setChosen(first)
      glide.start(first, next)
    },
  }
}
