import { useState } from 'react'
import { TextField } from '../../../widgets/controls/fields.tsx'
import { offsetText, parseOffset, type OffsetChoice } from '../../../../src-main/shared/text/offset-text.ts'
import { texts } from '../texts.ts'
import styles from './toolbar.module.css'

const words = texts.toolbar

export interface OffsetFieldProps {
  readonly offset: OffsetChoice | null
  readonly onApply: (offset: OffsetChoice) => void
}

/** One offset for all partitions, or one for each. */
export function OffsetField({ offset, onApply }: OffsetFieldProps) {
  const applied = offset === null ? '' : offsetText(offset)
  const [text, setText] = useState(applied)
  const typed = parseOffset(text)
  return (
    <>
      <div className={styles.offsetField}>
        <TextField
          label={words.offset}
          hideLabel
          mono
          placeholder={words.offsetPlaceholder}
          title={words.offsetHint}
          value={text}
          onChange={setText}
          onKeyDown={event => {
            if (event.key !== 'Enter') return
            event.preventDefault()
            if ('choice' in typed) onApply(typed.choice)
          }}
        />
      </div>
      {'problem' in typed && text !== applied && (
        <span className={`${styles.understood} bad`} role="alert" title={typed.problem}>
          {typed.problem}
        </span>
      )}
      {'choice' in typed && offsetText(typed.choice) !== applied && <span className={styles.understood}>{words.pressEnter}</span>}
    </>
  )
}
