import { useMemo } from 'react'
import type { SegmentState } from '../../../src-main/contract/views/storage.ts'
import { formatCount } from '../../../src-main/shared/text/numbers.ts'
import { batchKind, type BatchKind } from './batch/batch-format.ts'
import { texts } from './texts.ts'
import type { LoadedBatches } from './use-batches.ts'
import styles from './storage.module.css'

const words = texts.segments

/** The legend for segment colors, with a count for each state. */
export function StateLegend({ counts }: { readonly counts: ReadonlyMap<string, number> }) {
  const states = (Object.keys(words.states) as SegmentState[]).filter(state => (counts.get(state) ?? 0) > 0)
  return (
    <div className={styles.legend}>
      <span>{words.title}</span>
      {states.map(state => (
        <span key={state} title={words.stateHints[state]}>
          <i className={styles.swatch} data-tone={state} aria-hidden />
          {`${formatCount(counts.get(state))} ${words.states[state]}`}
        </span>
      ))}
    </div>
  )
}

const kinds = Object.keys(texts.segment.kinds) as BatchKind[]

/** The legend for the colors of the visible batches. */
export function BatchLegend({ loaded }: { readonly loaded: readonly LoadedBatches[] }) {
  const shown = useMemo(() => new Set(loaded.flatMap(({ window }) => window.batches.map(batchKind))), [loaded])
  if (shown.size === 0) return null
  return (
    <div className={styles.legend}>
      <span>{texts.map.rows.batches}</span>
      {kinds
        .filter(kind => shown.has(kind))
        .map(kind => (
          <span key={kind} title={texts.segment.kindHints[kind]}>
            <i className={styles.swatch} data-tone={kind} aria-hidden />
            {texts.segment.kinds[kind]}
          </span>
        ))}
    </div>
  )
}
