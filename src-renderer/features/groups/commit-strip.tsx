import type { ReactNode } from 'react'
import type { CommitPeriod } from '../../../src-main/contract/views/past-lag.ts'
import { commitKindNames, describeCommitPeriod, describeSkips } from '../../../src-main/shared/wording/past-lag-text.ts'
import type { TimeRange } from '../../charts/series.ts'
import { axisPx } from '../../charts/time-chart.tsx'
import type { RebuiltLag } from '../../common/monitoring/use-past-lag.ts'
import { Banner } from '../../widgets/display/states.tsx'
import styles from './commit-strip.module.css'
import { listStripPeriods } from './past-lag.ts'
import { texts } from './texts.ts'

interface PastProps {
  readonly pasts: readonly RebuiltLag[]
  readonly range: TimeRange
}

interface CommitStripProps extends PastProps {
  /** Labels the rows, on a page that has several groups. */
  readonly renderLabel?: (group: string) => ReactNode
}

/** A row for each group on the chart's time axis, which shows what its commits did. */
export function CommitStrip({ pasts, range, renderLabel }: CommitStripProps) {
  const rows = pasts.map(past => ({ ...past, periods: listStripPeriods(past, range) })).filter(it => it.periods.length > 0)
  if (rows.length === 0) return null
  const kinds = (Object.keys(commitKindNames) as CommitPeriod['kind'][]).filter(kind =>
    rows.some(({ periods }) => periods.some(it => it.kind === kind)),
  )
  const toPercent = (durationMs: number) => `${(100 * durationMs) / Math.max(1, range.toMs - range.fromMs)}%`
  return (
    <div className={styles.strip} style={{ marginRight: axisPx }}>
      {rows.map(({ group, stalls, periods }) => (
        <div key={group} role="group" aria-label={texts.lag.commitsOf(group)}>
          {renderLabel !== undefined && <div className={styles.name}>{renderLabel(group)}</div>}
          <div className={styles.row}>
            {periods.map(({ shown, events, ...period }) => (
              <span
                key={`${period.kind} ${period.fromMs}`}
                role="img"
                data-kind={period.kind}
                title={[describeCommitPeriod(period, stalls), ...events].join('\n')}
                style={{ left: toPercent(shown.fromMs - range.fromMs), width: toPercent(shown.toMs - shown.fromMs) }}
              />
            ))}
          </div>
        </div>
      ))}
      <div className={styles.key}>
        {texts.lag.commits}
        {kinds.map(kind => (
          <span key={kind}>
            <span data-kind={kind} aria-hidden />
            {commitKindNames[kind]}
          </span>
        ))}
      </div>
    </div>
  )
}

/** Lost records matter more than anything else in the chart, so they are named without a zoom. */
export function SkipBanners({ pasts, range }: PastProps) {
  return pasts.map(({ group, skips }) => {
    const shown = skips.filter(it => it.atMs >= range.fromMs && it.atMs <= range.toMs)
    const text = describeSkips(group, shown)
    return (
      text !== undefined && (
        <Banner key={group} tone="bad">
          {text}.
        </Banner>
      )
    )
  })
}
