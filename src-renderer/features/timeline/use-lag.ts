import { useMemo, useState } from 'react'
import type { TimelineLag } from '../../../src-main/contract/views/timeline.ts'
import { useCall } from '../../bridge/use-call.ts'
import type { TimeRange } from '../../charts/series.ts'
import { lagParts } from './lag-points.ts'
import type { LagPoints } from './lag-points.ts'

const refreshMs = 5_000
const samplesMax = 2_000
/** More than the time between two samples, so that the line also crosses a period without any. */
const sampleMs = 30_000

export interface Lag {
  readonly points: LagPoints
  /** For drawing. */
  readonly parts: readonly LagPoints[]
}

/** The lag of one group, or of all together, for the visible period and as much again on both sides. */
export function useLag(connection: string, group: string | null, { fromMs, toMs }: TimeRange): Lag {
  const period = loadedPeriod({ fromMs: fromMs - sampleMs, toMs: toMs + sampleMs })
  const state = useCall('timeline.lag', { connection, group, ...period, max: samplesMax }, { refreshMs })
  // Stays on screen until that of another period is loaded.
  const [cached, setCached] = useState<{ readonly answer: TimelineLag; readonly asOfMs: number } | undefined>(undefined)
  if (state.data !== undefined && state.data !== cached?.answer) setCached({ answer: state.data, asOfMs: state.asOfMs })
  return useMemo(() => {
    const points = (cached?.answer.samples ?? []).map(({ atMs, totalLag }) => ({ atMs, value: totalLag }))
    return { points, parts: lagParts(points, cached?.asOfMs ?? 0) }
  }, [cached])
}

/** A period around the visible one that stays the same while the axis moves a little, so that little has to be loaded. */
export function loadedPeriod({ fromMs, toMs }: TimeRange): TimeRange {
  const stepMs = 2 ** Math.ceil(Math.log2(Math.max(1, toMs - fromMs)))
  return { fromMs: Math.max(0, (Math.floor(fromMs / stepMs) - 1) * stepMs), toMs: (Math.ceil(toMs / stepMs) + 1) * stepMs }
}
