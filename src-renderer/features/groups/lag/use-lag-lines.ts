import { useMemo, useState } from 'react'
import { minuteMs } from '../../../../src-main/shared/time/time-units.ts'
import type { GroupLagLine } from '../../../../src-main/contract/views/groups.ts'
import { toLinePoints } from '../../../charts/lag-points.ts'
import { useCall, type CallState } from '../../../bridge/use-call.ts'
import type { ChartPoint, TimeRange } from '../../../charts/series.ts'

/** A group's lag over time. */
export interface LagLine {
  readonly group: string
  readonly records: readonly ChartPoint[]
  /** The age of the oldest unconsumed record. */
  readonly ages: readonly ChartPoint[]
}

const liveRefreshMs = 2_000
const storedRefreshMs = 60_000
const liveSteps = 300

export interface LagLines {
  readonly lines: readonly LagLine[]
  /** The time of the newest sample, or 0 before the first response. */
  readonly nowMs: number
  readonly state: CallState<unknown>
}

/** Loads the lag of all groups: the stored history, plus per-second samples from memory for the last 15 minutes. */
export function useLagLines(connection: string, spanMs: number, zoom: TimeRange | null): LagLines {
  const [openedAtMs] = useState(() => Date.now())
  // Round to minutes, so that the range doesn't trigger a new call on every render.
  const fromMs = Math.max(0, Math.floor((zoom?.fromMs ?? openedAtMs - spanMs) / minuteMs) * minuteMs)
  const toMs = zoom === null ? null : Math.ceil(zoom.toMs / minuteMs) * minuteMs
  const stored = useCall('groups.lagLines', { connection, fromMs, toMs, max: 1_000 }, { refreshMs: storedRefreshMs })
  const live = useCall('groups.lagLines', { connection, max: liveSteps }, { refreshMs: liveRefreshMs })
  const lines = useMemo(() => mergeLagLines(stored.data ?? [], live.data ?? []), [stored.data, live.data])
  const nowMs = Math.max(0, ...(live.data ?? []).map(line => line.atMs.at(-1) ?? 0))
  return { lines, nowMs, state: live }
}

/** Merges each group's stored and live history. Live samples are more detailed, so they take precedence. */
export function mergeLagLines(stored: readonly GroupLagLine[], live: readonly GroupLagLine[]): readonly LagLine[] {
  const byGroup = new Map(live.map(line => [line.group, line]))
  const older = new Map(stored.map(line => [line.group, line]))
  return [...new Set([...byGroup.keys(), ...older.keys()])].sort().map(group => {
    const old = older.get(group)
    const fresh = byGroup.get(group)
    const liveFromMs = fresh?.atMs[0] ?? Number.POSITIVE_INFINITY
    const points = (key: 'lags' | 'ages'): ChartPoint[] => [
      ...pointsOf(old, key).filter(({ atMs }) => atMs < liveFromMs),
      ...pointsOf(fresh, key),
    ]
    return { group, records: points('lags'), ages: points('ages') }
  })
}

const pointsOf = (line: GroupLagLine | undefined, key: 'lags' | 'ages'): ChartPoint[] =>
  line === undefined ? [] : toLinePoints(line, key)
