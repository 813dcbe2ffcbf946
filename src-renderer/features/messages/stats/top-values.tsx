import type { CSSProperties } from 'react'
import { formatFieldValue, formatShare } from '../../../../src-main/contract/text/stats-text.ts'
import type { FieldStats } from '../../../../src-main/contract/views/stats.ts'
import { statsViews } from '../../../common/records/stats-target.ts'
import { classes } from '../../../widgets/classes.ts'
import { moveFocus } from '../../../widgets/move-focus.ts'
import { type FieldFilter, withFieldFilter, withoutField } from '../scan/field-filters.ts'
import type { Searching } from '../scan/use-search.ts'
import { texts } from './texts.ts'
import styles from './stats.module.css'

interface Bar {
  /** Null for the records without the field. */
  readonly equals: FieldFilter['equals']
  readonly count: number
  readonly maxError: number
}

/** One bar for each frequent value. Clicking it filters the list to its records. */
export function TopValues({ stats, searching }: { readonly stats: FieldStats; readonly searching: Searching }) {
  const { field, top, missing, values, distinct } = stats
  const { fieldFilters, setFieldFilters } = searching
  const bars: Bar[] = top.map(({ type, value, count, maxError }) => ({ equals: { type, value }, count, maxError }))
  if (missing > 0) bars.push({ equals: null, count: missing, maxError: 0 })
  const highest = Math.max(...bars.map(({ count }) => count))
  const applied = JSON.stringify(fieldFilters.find(filter => filter.field === field)?.equals)
  const others = values - top.reduce((sum, { count }) => sum + count, 0)
  const isEstimate = stats.estimates.includes('top')
  return (
    <div className={styles.values} role="group" aria-label={statsViews.top} onKeyDown={event => moveFocus(event, 'vertical')}>
      {bars.map(({ equals, count, maxError }, index) => {
        const id = JSON.stringify(equals)
        const isApplied = id === applied
        const text = equals === null ? texts.missing : formatFieldValue(equals, stats.types)
        const toggle = () =>
          setFieldFilters(
            isApplied ? withoutField(fieldFilters, field) : withFieldFilter(fieldFilters, { kind: 'field', field, equals }),
          )
        return (
          <button
            key={id}
            type="button"
            className={styles.value}
            style={{ '--share': `${(count / highest) * 100}%` } as CSSProperties}
            tabIndex={index === 0 ? 0 : -1}
            aria-pressed={isApplied}
            data-missing={equals === null}
            title={texts.barHint(text, isApplied)}
            onClick={toggle}
          >
            <span className={classes('cut', equals === null ? 'muted' : 'mono')}>{text}</span>
            <span>{texts.count(count, maxError > 0)}</span>
            <span className="muted">{equals === null ? '' : formatShare(count, values)}</span>
          </button>
        )
      })}
      {others > 0 && (
        <div className={classes(styles.value, 'muted')}>
          <span className="cut">{texts.others(distinct - top.length, isEstimate)}</span>
          <span>{isEstimate ? '' : texts.count(others, false)}</span>
          <span>{formatShare(others, values)}</span>
        </div>
      )}
    </div>
  )
}
