import { TextArea, TextField } from '../../../widgets/controls/fields.tsx'
import type { SecretDraft } from './secret-draft.ts'
import styles from '../connections.module.css'
import { texts } from '../texts.ts'

const secretTexts = texts.secrets

export interface SecretFieldProps {
  readonly label: string
  /** What the user has entered. An empty `text` keeps the stored secret, unless `isForgotten` marks it for deletion. */
  readonly value: SecretDraft
  /** Whether a secret is already stored. It can be replaced or deleted, but not displayed. */
  readonly isStored: boolean
  readonly onChange: (value: SecretDraft) => void
  readonly error?: string | undefined
  /** Makes the field multi-line, for example for PEM. */
  readonly rows?: number
}

/** An input for a password or private key in the connection dialog. If one is stored, it also has a button to delete that. */
export function SecretField({ label, value, isStored, onChange, error, rows }: SecretFieldProps) {
  const fieldProps = {
    label,
    value: value.text,
    onChange: (text: string) => onChange({ text, isForgotten: value.isForgotten }),
    placeholder: isStored && !value.isForgotten ? secretTexts.saved : '',
    error,
    hint: isStored ? <DeleteSecretToggle value={value} label={label} onChange={onChange} /> : undefined,
  }
  return rows === undefined ? (
    <TextField {...fieldProps} type="password" autoComplete="new-password" />
  ) : (
    <TextArea {...fieldProps} rows={rows} autoComplete="off" />
  )
}

const DeleteSecretToggle = ({ value, label, onChange }: Pick<SecretFieldProps, 'value' | 'label' | 'onChange'>) => (
  <button
    type="button"
    className={styles.forget}
    aria-pressed={value.isForgotten}
    onClick={() => onChange({ text: '', isForgotten: !value.isForgotten })}
  >
    {value.isForgotten ? secretTexts.keep(label.toLowerCase()) : secretTexts.forget(label.toLowerCase())}
  </button>
)
