import type { ReactNode } from 'react'
import { useTimeZone } from '../../../preferences/use-appearance.ts'
import { TextField } from '../../../widgets/controls/fields.tsx'
import { Section } from '../../../widgets/layout/layout.tsx'
import { Select } from '../../../widgets/controls/select.tsx'
import { formatTime } from '../../../widgets/display/time.ts'
import { type Acks, type CompressionChoice, type ProduceForm, parseTimestampMs } from '../produce-form.ts'
import { texts } from '../texts.ts'
import styles from '../produce.module.css'

const words = texts.delivery

export interface DeliveryFieldsProps {
  readonly form: ProduceForm
  readonly onChange: (form: ProduceForm) => void
  /** False in bulk mode, where records always get the time of sending. */
  readonly hasTimestamp: boolean
  /** Why the timestamp is invalid. */
  readonly problem: string | undefined
}

const acksOptions = [
  { value: 'all', label: 'all', hint: words.allHint },
  { value: '1', label: '1', hint: words.leaderHint },
  { value: '0', label: '0', hint: words.noneHint },
] as const
const compressionOptions = (['none', 'gzip', 'snappy', 'lz4', 'zstd'] as const).map(value => ({ value, label: value }))

/** The timestamp, acks and compression. */
export function DeliveryFields({ form, onChange, hasTimestamp, problem }: DeliveryFieldsProps) {
  return (
    <Section title={words.title}>
      <div className={styles.delivery}>
        {hasTimestamp && <TimestampField form={form} onChange={onChange} problem={problem} />}
        <Labelled label={words.acks}>
          <Select
            label={words.acks}
            value={String(form.acks)}
            options={acksOptions}
            onChange={acks => onChange({ ...form, acks: (acks === 'all' ? 'all' : Number(acks)) as Acks })}
          />
        </Labelled>
        <Labelled label={words.compression}>
          <Select<CompressionChoice>
            label={words.compression}
            value={form.compression}
            options={compressionOptions}
            onChange={compression => onChange({ ...form, compression })}
          />
        </Labelled>
      </div>
    </Section>
  )
}

function TimestampField({ form, onChange, problem }: Pick<DeliveryFieldsProps, 'form' | 'onChange' | 'problem'>) {
  const timeZone = useTimeZone()
  const parsedMs = parseTimestampMs(form.timestamp, timeZone)
  return (
    <TextField
      label={words.timestamp}
      placeholder={words.now}
      mono
      value={form.timestamp}
      onChange={timestamp => onChange({ ...form, timestamp })}
      error={problem}
      hint={typeof parsedMs === 'number' ? `${formatTime(parsedMs, timeZone)} ${timeZone}` : undefined}
    />
  )
}

export const Labelled = ({ label, children }: { readonly label: string; readonly children: ReactNode }) => (
  <div>
    <span className="muted" aria-hidden>
      {label}
    </span>
    {children}
  </div>
)
