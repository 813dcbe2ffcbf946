// Set operations on periods. Both ends of a period are included, and results are sorted and disjoint.
import type { TimeRange } from '../../contract/views/past-lag.ts'

export function unitePeriods(periods: readonly TimeRange[]): TimeRange[] {
  const united: { readonly fromMs: number; toMs: number }[] = []
  for (const { fromMs, toMs } of periods.filter(it => it.fromMs <= it.toMs).sort((a, b) => a.fromMs - b.fromMs)) {
    const last = united.at(-1)
    if (last !== undefined && fromMs <= last.toMs + 1) last.toMs = Math.max(last.toMs, toMs)
    else united.push({ fromMs, toMs })
  }
  return united
}

export function subtractPeriods(periods: readonly TimeRange[], removed: readonly TimeRange[]): TimeRange[] {
  const holes = unitePeriods(removed)
  return unitePeriods(periods).flatMap(period => {
    const parts: TimeRange[] = []
    let { fromMs } = period
    for (const hole of holes) {
      if (hole.toMs < fromMs || hole.fromMs > period.toMs) continue
      parts.push({ fromMs, toMs: hole.fromMs - 1 })
      fromMs = hole.toMs + 1
    }
    return [...parts, { fromMs, toMs: period.toMs }].filter(it => it.fromMs <= it.toMs)
  })
}

export const intersectPeriods = (a: readonly TimeRange[], b: readonly TimeRange[]): TimeRange[] =>
  subtractPeriods(a, subtractPeriods(a, b))

export const widenPeriod = ({ fromMs, toMs }: TimeRange, beforeMs: number, afterMs = beforeMs): TimeRange => ({
  fromMs: Math.max(0, fromMs - beforeMs),
  toMs: toMs + afterMs,
})
