import type { ReactNode } from 'react'
import { Pencil } from 'lucide-react'
import styles from './controls.module.css'

export interface EditableValueProps {
  /** The accessible name of the edit button, such as `Edit retention.ms`. */
  readonly label: string
  readonly onEdit: () => void
  readonly disabledReason?: string | undefined
  readonly children: ReactNode
}

/** A value with a button to edit it. */
export const EditableValue = ({ label, onEdit, disabledReason, children }: EditableValueProps) => (
  <span className={styles.editable}>
    <span className="cut">{children}</span>
    <button
      type="button"
      className={styles.pencil}
      aria-label={label}
      title={disabledReason ?? label}
      disabled={disabledReason !== undefined}
      onClick={event => {
        event.stopPropagation()
        onEdit()
      }}
    >
      <Pencil size={11} aria-hidden />
    </button>
  </span>
)
