import { useEffect } from 'react'
import { ChevronRight } from 'lucide-react'
import { useCall } from '../../bridge/use-call.ts'
import type { ChartPoint, TimeRange } from '../../charts/series.ts'
import { axisPx } from '../../charts/time-chart.tsx'
import { useLast } from '../../widgets/use-debounced.ts'
import styles from './findings.module.css'
import type { GroupLagLine } from '../../../src-main/contract/views/groups.ts'
import { formatLag } from '../../../src-main/contract/lag.ts'
import { fromLagPoint, toLinePoints } from '../../charts/lag-points.ts'

/** Lag forms a sawtooth between commits. A peak must stand out from the lower quartile of those teeth. */
const peakMin = { records: 100, factor: 2.5 }
const toothMs = 10_000

/** Returns the highest visible point, if it stands out. */
export function findLargestPeak(points: readonly ChartPoint[], { fromMs, toMs }: TimeRange): ChartPoint | undefined {
  const valueOf = (point: ChartPoint | undefined) => point?.value ?? 0
  const teeth = new Map<number, number>()
  let highest: ChartPoint | undefined
  for (const point of points) {
    if (point.value === null) continue
    const tooth = Math.floor(point.atMs / toothMs)
    teeth.set(tooth, Math.max(teeth.get(tooth) ?? 0, point.value))
    if (point.atMs >= fromMs && point.atMs <= toMs && point.value > valueOf(highest)) highest = point
  }
  const usual = [...teeth.values()].sort((a, b) => a - b)[teeth.size >> 2] ?? 0
  return valueOf(highest) >= Math.max(peakMin.records, usual * peakMin.factor) ? highest : undefined
}

/** Returns the group with the highest lag around that time, and that lag. */
export function findPeakGroup(lines: readonly GroupLagLine[], atMs: number, withinMs: number) {
  const near = lines.flatMap(line =>
    toLinePoints(line).flatMap(point =>
      Math.abs(point.atMs - atMs) <= withinMs && (point.value ?? 0) > 0 ? { ...point, group: line.group } : [],
    ),
  )
  const [highest] = near.sort((a, b) => (b.value ?? 0) - (a.value ?? 0))
  return highest && { group: highest.group, lag: fromLagPoint(highest) }
}

/** A growing peak moves with every sample, so its group is looked up at most once per this interval. */
const stepMs = 5_000
/** The stored lag history has one sample every 15 s. */
const storedAroundMs = 15_000
const liveMs = 840_000

interface PeakLabelProps {
  readonly connection: string
  readonly points: readonly ChartPoint[]
  readonly range: TimeRange
  readonly onOpen: (atMs: number) => void
}

/** Labels the largest lag peak with the group that caused it. Clicking the label opens its explanation. */
export function PeakLabel(props: PeakLabelProps) {
  const peak = findLargestPeak(props.points, props.range)
  return peak === undefined ? null : <Label {...props} atMs={peak.atMs} />
}

function Label({ connection, points, range, onOpen, atMs }: PeakLabelProps & { readonly atMs: number }) {
  const isLive = (points.at(-1)?.atMs ?? 0) - atMs < liveMs
  const period = isLive ? {} : { fromMs: atMs - 2 * storedAroundMs, toMs: atMs + storedAroundMs }
  const isFresh = (points.at(-1)?.atMs ?? 0) - atMs < 3 * stepMs
  const { data, reload } = useCall('groups.lagLines', { connection, ...period, max: 450 })
  const lines = useLast(data)
  const step = Math.floor((isFresh ? (points.at(-1)?.atMs ?? 0) : atMs) / stepMs)
  useEffect(() => void reload(), [step, reload])
  const most = findPeakGroup(lines ?? [], atMs, isLive ? stepMs : storedAroundMs)
  if (most === undefined) return null
  const share = (atMs - range.fromMs) / (range.toMs - range.fromMs)
  const position = share > 0.6 ? { right: `${(1 - share) * 100}%` } : { left: `${share * 100}%` }
  return (
    <div className={styles.peakPlot} style={{ right: axisPx }}>
      <button type="button" className={styles.peak} style={position} onClick={() => onOpen(atMs)}>
        <b className="cut">{most.group}</b> <b>reached a lag of {formatLag(most.lag)}.</b>{' '}
        <span className="accent">What happened</span>
        <ChevronRight size={12} className="accent" aria-hidden />
      </button>
    </div>
  )
}
