import { useState } from 'react'
import { groupDigits } from '../../../../src-main/shared/wording/stats-text.ts'
import type { FieldStats, TimeBucket } from '../../../../src-main/contract/views/stats.ts'
import { useTimeZone } from '../../../preferences/use-appearance.ts'
import { moveFocus } from '../../../widgets/input/move-focus.ts'
import { Segmented } from '../../../widgets/controls/segmented.tsx'
import { useNow } from '../../../widgets/display/states.tsx'
import { stepText } from '../histogram/histogram-scale.ts'
import { formatRange } from '../toolbar/start-choice.ts'
import { texts } from './texts.ts'
import styles from './stats.module.css'

type Measure = keyof typeof texts.measures

const measures = (['mean', 'sum', 'count'] as const).map(value => ({ value, label: texts.measures[value] }))

interface OverTimeProps {
  readonly stats: FieldStats
  readonly onChoose: (fromMs: number, untilMs: number) => void
}

/** A bar chart by record timestamp. Clicking a bar narrows the range to its records. */
export function OverTime({ stats: { overTime, numbers }, onChoose }: OverTimeProps) {
  const { buckets, bucketMs } = overTime
  const zone = useTimeZone()
  const nowMs = useNow(60_000)
  const [chosen, setChosen] = useState<Measure>('mean')
  const [pointedMs, setPointed] = useState<number | null>(null)
  const [first] = buckets
  if (first === undefined) return null
  const measure = numbers === null ? 'count' : chosen
  const readAmount = (bucket: TimeBucket) => Number(bucket[measure])
  const formatAmount = (bucket: TimeBucket) =>
    measure === 'count' ? texts.bucketCount(bucket.count) : groupDigits(bucket[measure] ?? '—')
  const formatBucketRange = (fromMs: number, count = 1) => formatRange(fromMs, fromMs + count * bucketMs, zone, nowMs)
  const filled = buckets.filter(({ count }) => count > 0)
  const peak = filled.reduce((a, b) => (b[measure] !== null && (a[measure] === null || readAmount(b) > readAmount(a)) ? b : a))
  const pointed = buckets.find(({ fromMs }) => fromMs === pointedMs)
  // The axis always includes zero, and negative bars hang below it.
  const low = Math.min(0, ...buckets.map(readAmount))
  const percent = (amount: number) => `${(amount / (Math.max(0, readAmount(peak)) - low || 1)) * 100}%`
  return (
    <section className={styles.overTime} aria-label={texts.overTime}>
      <div className={styles.line}>
        <h3>{texts.overTime}</h3>
        <span className="muted grow">{stepText(bucketMs)}</span>
        {numbers !== null && <Segmented label={texts.measure} value={measure} options={measures} onChange={setChosen} />}
      </div>
      <div className={styles.chart} onKeyDown={event => moveFocus(event, 'horizontal')} onPointerLeave={() => setPointed(null)}>
        {filled.map(bucket => (
          <button
            key={bucket.fromMs}
            type="button"
            tabIndex={bucket === filled[0] ? 0 : -1}
            style={{
              left: `${((bucket.fromMs - first.fromMs) / bucketMs / buckets.length) * 100}%`,
              width: `${100 / buckets.length}%`,
            }}
            aria-label={`${formatBucketRange(bucket.fromMs)}: ${formatAmount(bucket)}`}
            onPointerEnter={() => setPointed(bucket.fromMs)}
            onFocus={() => setPointed(bucket.fromMs)}
            onBlur={() => setPointed(null)}
            onClick={() => onChoose(bucket.fromMs, bucket.fromMs + bucketMs)}
          >
            {bucket[measure] !== null && (
              <i
                style={{ bottom: percent(Math.min(0, readAmount(bucket)) - low), height: percent(Math.abs(readAmount(bucket))) }}
              />
            )}
          </button>
        ))}
      </div>
      <div className={styles.caption}>
        <span>{pointed === undefined ? formatBucketRange(first.fromMs, buckets.length) : formatBucketRange(pointed.fromMs)}</span>
        <span>{pointed === undefined ? texts.peak(texts.measures[measure], formatAmount(peak)) : formatAmount(pointed)}</span>
      </div>
    </section>
  )
}
