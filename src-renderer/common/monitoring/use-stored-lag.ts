import { useMemo } from 'react'
import { minuteMs } from '../../../src-main/shared/time/time-units.ts'
import { useCall } from '../../bridge/use-call.ts'
import { toStoredLagPoints } from '../../charts/lag-points.ts'
import type { ChartPoint, TimeRange } from '../../charts/series.ts'
import { useLast } from '../../widgets/use-debounced.ts'

/** Loads the stored total lag. The period is rounded to minutes, so that it isn't reloaded with every sample. */
export function useStoredTotalLag(connection: string, period: TimeRange | null): readonly ChartPoint[] {
  const rounded = (round: (value: number) => number, atMs: number) => Math.max(0, round(atMs / minuteMs) * minuteMs)
  const input = period && {
    connection,
    group: null,
    fromMs: rounded(Math.floor, period.fromMs),
    toMs: rounded(Math.ceil, period.toMs),
    max: 600,
  }
  const samples = useLast(useCall('timeline.lag', input).data)?.samples
  return useMemo(() => toStoredLagPoints(samples ?? []), [samples])
}
