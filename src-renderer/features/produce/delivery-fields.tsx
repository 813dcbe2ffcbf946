import type { ReactNode } from 'react'
import { useCall } from '../../bridge/use-call.ts'
import { useTimeZone } from '../../preferences/use-appearance.ts'
import { TextField } from '../../widgets/fields.tsx'
import { Section } from '../../widgets/layout.tsx'
import { Select } from '../../widgets/select.tsx'
import { formatTime } from '../../widgets/time.ts'
import type { Acks, CompressionChoice, ProduceForm } from './produce-form.ts'
import { timestampOf } from './timestamp-text.ts'
import { texts } from './texts.ts'
import styles from './produce.module.css'

const words = texts.delivery

export interface DeliveryFieldsProps {
  readonly connection: string
  readonly topic: string
  readonly form: ProduceForm
  readonly onChange: (form: ProduceForm) => void
  /** False for many records, which always get the time of sending. */
  readonly hasTimestamp: boolean
  readonly problem: string | undefined
}

const acksOptions = [
  { value: 'all', label: 'all', hint: words.allHint },
  { value: '1', label: '1', hint: words.leaderHint },
  { value: '0', label: '0', hint: words.noneHint },
] as const
const compressionOptions = (['none', 'gzip', 'snappy', 'lz4', 'zstd'] as const).map(value => ({ value, label: value }))
/** The most partitions listed in the menu. */
const listedPartitionsMax = 1_000

/** The partition, timestamp, acks and compression. */
export function DeliveryFields({ connection, topic, form, onChange, hasTimestamp, problem }: DeliveryFieldsProps) {
  const { data } = useCall('topics.detail', { connection, topic }, { refreshMs: 10_000 })
  const count = Math.min(listedPartitionsMax, data?.partitionCount ?? 0)
  const chosen = form.partition === 'auto' ? [] : [Number(form.partition)]
  const numbers = [...new Set([...Array.from({ length: count }, (_, index) => index), ...chosen])]
  const partitions = numbers.map(index => ({ value: String(index), label: words.partitionNumber(index) }))
  return (
    <Section title={words.title}>
      <div className={styles.delivery}>
        <Labelled label={words.partition}>
          <Select
            label={words.partition}
            value={form.partition}
            options={[{ value: 'auto', label: words.automatic, hint: words.automaticHint }, ...partitions]}
            onChange={partition => onChange({ ...form, partition })}
          />
        </Labelled>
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
  const understoodMs = timestampOf(form.timestamp, timeZone)
  return (
    <TextField
      label={words.timestamp}
      placeholder={words.now}
      mono
      value={form.timestamp}
      onChange={timestamp => onChange({ ...form, timestamp })}
      error={problem}
      hint={typeof understoodMs === 'number' ? `${formatTime(understoodMs, timeZone)} ${timeZone}` : undefined}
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
