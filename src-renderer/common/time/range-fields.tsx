import { type ReactNode, useState } from 'react'
import { splitRange } from '../../../src-main/shared/time/pasted-time.ts'
import { minuteMs } from '../../../src-main/shared/time/time-units.ts'
import { useNow } from '../../widgets/display/states.tsx'
import { useTimeZone } from '../../preferences/use-appearance.ts'
import { setPreferences, usePreferences } from '../../preferences/preferences.ts'
import { Button } from '../../widgets/controls/button.tsx'
import { TimeZoneSelect } from '../../widgets/controls/time-zone-select.tsx'
import { parseEnds, type TypedTimes } from './range-text.ts'
import { texts } from './texts.ts'
import { TimeInput } from './time-field.tsx'
import styles from './time.module.css'

interface RangeFieldsProps {
  readonly current: TypedTimes
  /** Returns why the times are invalid, or null once they are applied. */
  readonly onApply: (times: TypedTimes) => string | null
  readonly onFromText?: (text: string) => void
  /** Shown in place of the start time, if the text in From means something else. */
  readonly fromPreview?: ReactNode
  /** Further fields of the same form. */
  readonly renderMore?: ((submit: () => void) => ReactNode) | undefined
}

const fields = ['from', 'until'] as const

/** The fields for a start time and an end time, which are applied together. */
export function RangeFields({ current, onApply, onFromText, fromPreview, renderMore }: RangeFieldsProps) {
  const chosenZone = usePreferences(state => state.preferences.timeZone)
  const [editedTexts, setEditedTexts] = useState<Partial<TypedTimes>>({})
  const [problem, setProblem] = useState<string | null>(null)
  const zone = useTimeZone()
  const nowMs = useNow(minuteMs)
  const findRange = (text: string) => splitRange(text, { timeZone: zone, nowMs })
  // A range replaces the previous end, but not an end that the user has just typed.
  const hasRange = editedTexts.from !== undefined && findRange(editedTexts.from) !== undefined
  const times = { ...current, ...(hasRange && { until: '' }), ...editedTexts }
  const apply = (nextTimes: TypedTimes): void => {
    // An unedited field must keep following `current`, which changes with the time zone.
    setEditedTexts(Object.fromEntries(fields.filter(it => nextTimes[it] !== current[it]).map(it => [it, nextTimes[it]])))
    const range = nextTimes.until === '' ? findRange(nextTimes.from) : undefined
    // Separate ends let a saved view keep those that are relative.
    setProblem(onApply(range === undefined || 'problem' in range ? nextTimes : range))
  }
  const explains = (field: keyof TypedTimes): boolean =>
    fromPreview === undefined && (times[field] !== '' || (hasRange && parseEnds(times, zone, nowMs).end !== undefined))
  return (
    <>
      {fields.map(field => (
        <div key={field} className={styles.fields}>
          <span className={styles.label}>{texts[field]}</span>
          <TimeInput
            label={texts[field]}
            text={times[field]}
            // Shows beside the field how its text was parsed.
            explains={explains(field)}
            // The end is parsed relative to the start, as in `yesterday 13:00` to `14:05`.
            parse={atMs => parseEnds(times, zone, atMs)[field === 'from' ? 'start' : 'end']}
            onText={text => {
              setProblem(null)
              setEditedTexts({ ...editedTexts, [field]: text })
              if (field === 'from') onFromText?.(text)
            }}
            onApply={text => apply({ ...times, [field]: text })}
          />
          {field === 'from' && fromPreview}
        </div>
      ))}
      {renderMore && (
        <div className={styles.fields} onChange={() => setProblem(null)}>
          {renderMore(() => apply(times))}
        </div>
      )}
      <div className={styles.fields}>
        <span className={styles.label}>{texts.zone}</span>
        <TimeZoneSelect value={chosenZone} onChange={timeZone => setPreferences({ timeZone })} className={styles.zone} />
        <Button tone="primary" onClick={() => apply(times)}>
          {texts.show}
        </Button>
        {problem !== null && (
          <span className={`${styles.understood} bad`} role="alert">
            {problem}
          </span>
        )}
      </div>
    </>
  )
}
