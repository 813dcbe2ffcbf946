import { TextArea, TextField } from '../../../widgets/controls/fields.tsx'
import type { SecretDraft } from './secret-draft.ts'
import styles from '../connections.module.css'
import { texts } from '../texts.ts'

const words = texts.secrets

export interface SecretFieldProps {
  readonly label: string
  readonly value: SecretDraft
  /** Whether a secret is already stored. It can be replaced or deleted, but not displayed. */
  readonly isStored: boolean
  readonly onChange: (value: SecretDraft) => void
  readonly error?: string | undefined
  /** Makes the field multi-line, for example for PEM. */
  readonly rows?: number
}

export function SecretField({ label, value, isStored, onChange, error, rows }: SecretFieldProps) {
  const shared = {
    label,
    value: value.text,
    onChange: (text: string) => onChange({ text, isForgotten: value.isForgotten }),
    placeholder: isStored && !value.isForgotten ? words.saved : '',
    error,
    hint: isStored ? <DeleteSecretToggle value={value} label={label} onChange={onChange} /> : undefined,
  }
  return rows === undefined ? (
    <TextField {...shared} type="password" autoComplete="new-password" />
  ) : (
    <TextArea {...shared} rows={rows} autoComplete="off" />
  )
}

const DeleteSecretToggle = ({ value, label, onChange }: Pick<SecretFieldProps, 'value' | 'label' | 'onChange'>) => (
  <button
    type="button"
    className={styles.forget}
    aria-pressed={value.isForgotten}
    onClick={() => onChange({ text: '', isForgotten: !value.isForgotten })}
  >
    {value.isForgotten ? words.keep(label.toLowerCase()) : words.forget(label.toLowerCase())}
  </button>
)
