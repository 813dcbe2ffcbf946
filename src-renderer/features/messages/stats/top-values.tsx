import type { CSSProperties, ReactNode } from 'react'
import { formatFieldValue, formatShare } from '../../../../src-main/shared/wording/stats-text.ts'
import type { FieldStats } from '../../../../src-main/contract/views/stats.ts'
import { statsViews } from '../../../common/records/stats-target.ts'
import { classes } from '../../../widgets/classes.ts'
import { moveFocus } from '../../../widgets/input/move-focus.ts'
import { type FieldValueFilter, withFieldFilter, withoutField } from '../scan/field-filters.ts'
import type { Searching } from '../scan/use-search.ts'
import { texts } from './texts.ts'
import styles from './stats.module.css'

interface Bar {
  /** Null for the records without the field. */
  readonly equals: FieldValueFilter['equals']
  readonly text: string
  readonly size: number
  readonly figure: string
  readonly detail: string
}

/** One bar for each frequent value. */
export function TopValues({ stats, searching }: { readonly stats: FieldStats; readonly searching: Searching }) {
  const { field, top, missing, values, distinct } = stats
  const bars: Bar[] = top.map(({ count, maxError, ...equals }) => ({
    equals,
    text: formatFieldValue(equals, stats.types),
    size: count,
    figure: texts.count(count, maxError > 0),
    detail: formatShare(count, values),
  }))
  if (missing > 0)
    bars.push({ equals: null, text: texts.missing, size: missing, figure: texts.count(missing, false), detail: '' })
  const others = values - top.reduce((sum, { count }) => sum + count, 0)
  const isEstimate = stats.estimates.includes('top')
  return (
    <Bars label={statsViews.top} field={field} bars={bars} searching={searching}>
      {others > 0 && (
        <div className={classes(styles.value, 'muted')}>
          <span className="cut">{texts.others(distinct - top.length, isEstimate)}</span>
          <span>{isEstimate ? '' : texts.count(others, false)}</span>
          <span>{formatShare(others, values)}</span>
        </div>
      )}
    </Bars>
  )
}

interface BarsProps {
  readonly label: string
  readonly field: string
  readonly bars: readonly Bar[]
  readonly searching: Searching
  readonly children?: ReactNode
}

/** Clicking a bar filters the list to the records in which the field has its value. */
export function Bars({ label, field, bars, searching: { fieldFilters, setFieldFilters }, children }: BarsProps) {
  const highest = Math.max(...bars.map(({ size }) => size)) || 1
  const applied = JSON.stringify(fieldFilters.find(filter => filter.field === field)?.equals)
  return (
    <div className={styles.values} role="group" aria-label={label} onKeyDown={event => moveFocus(event, 'vertical')}>
      {bars.map(({ equals, text, size, figure, detail }, index) => {
        const id = JSON.stringify(equals)
        const isApplied = id === applied
        const toggle = () =>
          setFieldFilters(
            isApplied ? withoutField(fieldFilters, field) : withFieldFilter(fieldFilters, { kind: 'field', field, equals }),
          )
        return (
          <button
            key={id}
            type="button"
            className={styles.value}
            style={{ '--share': `${(size / highest) * 100}%` } as CSSProperties}
            tabIndex={index === 0 ? 0 : -1}
            aria-pressed={isApplied}
            data-missing={equals === null}
            title={texts.barHint(text, isApplied)}
            onClick={toggle}
          >
            <span className={classes('cut', equals === null ? 'muted' : 'mono')}>{text}</span>
            <span>{figure}</span>
            <span className="muted">{detail}</span>
          </button>
        )
      })}
      {children}
    </div>
  )
}
