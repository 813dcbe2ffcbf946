import { useId } from 'react'
import styles from './segmented.module.css'

interface SegmentedProps<T extends string> {
  /** The accessible name, which is not shown. */
  readonly label: string
  /** Undefined if none of the options applies. */
  readonly value: T | undefined
  readonly options: readonly { readonly value: T; readonly label: string; readonly hint?: string }[]
  readonly onChange: (value: T) => void
  readonly disabled?: boolean
}

/** A segmented control for a few short options. They are radio buttons, so the arrow keys move the selection. */
export function Segmented<T extends string>({ label, value, options, onChange, disabled = false }: SegmentedProps<T>) {
  const name = useId()
  return (
    <div className={styles.segmented} role="radiogroup" aria-label={label}>
      {options.map(option => (
        <label key={option.value} title={option.hint}>
          <input
            type="radio"
            name={name}
            disabled={disabled}
            checked={option.value === value}
            onChange={() => onChange(option.value)}
          />
          <span>{option.label}</span>
        </label>
      ))}
    </div>
  )
}
