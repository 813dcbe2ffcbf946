// Draws a replica's compacted log as a bar with three parts, to scale: `clean` has been compacted, `dirty` has not, and `waiting` cannot be
// compacted yet, such as the active segment. A mark shows the dirty ratio that triggers the next compaction.
import type { ReplicaForecast } from '../../../../src-main/contract/views/forecast.ts'
import { formatBytes } from '../../../../src-main/shared/text/numbers.ts'
import styles from './forecast.module.css'
import { computeGaugeShares } from './compaction-outlook.ts'
import { texts } from './texts.ts'

const words = texts.compaction

/** A part with a smaller share of the bar has no room for a label. */
const labelledShareMin = 0.06

const parts = ['clean', 'dirty', 'waiting'] as const

interface CompactionGaugeProps {
  /** The forecast under the topic's current settings. */
  readonly current: ReplicaForecast
  /** The forecast under the what-if settings that the user has typed, which gets a second bar. Null without what-if settings. */
  readonly whatIf: ReplicaForecast | null
}

/** Renders nothing unless one of the forecasts has compaction. */
export function CompactionGauge({ current, whatIf }: CompactionGaugeProps) {
  const isCompacted = current.compaction !== null || (whatIf !== null && whatIf.compaction !== null)
  if (!isCompacted) return null
  return (
    <section className={styles.lanes} data-compares={whatIf !== null} aria-label={words.title}>
      {/* The grid has a name and a bar in each row. The legend has no name. */}
      <div />
      <div className={styles.gaugeLegend}>
        {parts.map(part => (
          <span key={part} title={words.partHints[part]}>
            <i data-part={part} />
            {words.parts[part]}
          </span>
        ))}
        <span>
          <u />
          {words.limit}
        </span>
      </div>
      <div className={styles.laneName}>{whatIf !== null && texts.lanes.now}</div>
      <GaugeBar forecast={current} />
      {whatIf !== null && (
        <>
          <div className={styles.laneName}>{texts.lanes.tried}</div>
          <GaugeBar forecast={whatIf} />
        </>
      )}
    </section>
  )
}

function GaugeBar({ forecast: { compaction, segments } }: { readonly forecast: ReplicaForecast }) {
  if (compaction === null) return <div className={styles.gaugeBar}>{texts.maintenance.notCompacted}</div>
  const sizeBytes = segments.reduce((sum, it) => sum + it.sizeBytes, 0)
  // Each share is a fraction of the bar's width.
  const shares = computeGaugeShares(compaction, sizeBytes)
  const nonEmptyParts = parts.filter(part => shares[part] > 0)
  const bytes = { clean: compaction.cleanBytes, dirty: compaction.dirtyBytes, waiting: shares.waiting * sizeBytes }
  return (
    <div className={styles.gaugeBar} role="img" aria-label={words.ratio(compaction.dirtyRatio, compaction.dirtyRatioMin)}>
      {nonEmptyParts.map(part => (
        <span key={part} data-part={part} style={{ width: `${shares[part] * 100}%` }}>
          {shares[part] >= labelledShareMin && formatBytes(Math.round(bytes[part]))}
        </span>
      ))}
      {/* The mark for `min.cleanable.dirty.ratio`. */}
      <u style={{ left: `${shares.limit * 100}%` }} />
    </div>
  )
}
