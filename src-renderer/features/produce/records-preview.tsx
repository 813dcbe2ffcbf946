import { useDeferredValue } from 'react'
import { Section } from '../../widgets/layout/layout.tsx'
import { toSchemaChoice, type KeyOrValue } from './many-options.ts'
import type { ProduceForm } from './produce-form.ts'
import { texts } from './texts.ts'
import styles from './produce.module.css'
import { useCall } from '../../bridge/use-call.ts'
import { FailureText } from '../../widgets/display/states.tsx'

const sampleCount = 3
const sampleCharsMax = 400

interface RecordsPreviewProps {
  readonly connection: string
  readonly topic: string
  /** The record that serves as a template. */
  readonly form: ProduceForm
  /** The parts that are generated from their schema. */
  readonly generate: readonly KeyOrValue[]
  /** Makes the random values repeatable. */
  readonly seed: number | null
}

/**
 * Previews one part (the key or the value) of the first records. The part is either generated from its schema, or its text is expanded
 * as a template. Returns undefined for a template that is null or empty.
 */
function usePartPreview(partName: KeyOrValue, { connection, topic, form, generate, seed }: RecordsPreviewProps) {
  const part = form[partName]
  const isGenerated = generate.includes(partName)
  const text = useDeferredValue(part.isNull ? '' : part.text)
  const isTemplate = !isGenerated && text !== ''
  // At most one of the two calls is made, because `useCall` skips a null input.
  const templatePreview = useCall('records.previewTemplate', isTemplate ? { text, count: sampleCount, seed } : null)
  const generatedPreview = useCall(
    'records.previewGenerated',
    isGenerated ? { connection, topic, name: partName, typed: toSchemaChoice(part), count: sampleCount, seed } : null,
  )
  if (isGenerated) return generatedPreview
  return isTemplate ? templatePreview : undefined
}

function formatSample(preview: ReturnType<typeof usePartPreview>, index: number): string {
  if (preview === undefined) return 'null'
  return preview.data?.[index] ?? '…'
}

/** When the user is about to produce many records, shows the first few without sending them. */
export function RecordsPreview(props: RecordsPreviewProps) {
  const keys = usePartPreview('key', props)
  const values = usePartPreview('value', props)
  const failure = keys?.failure ?? values?.failure
  if (keys === undefined && values === undefined) return null
  return (
    <Section title={texts.run.preview} aside={<span className="muted">{texts.run.previewNote}</span>}>
      {failure !== undefined && (
        <div className={styles.run}>
          <FailureText failure={failure} />
        </div>
      )}
      <ol className={styles.samples} aria-label={texts.run.preview}>
        {Array.from({ length: sampleCount }, (_, index) => (
          <li key={`${index}`} className="mono">
            <span className="muted">{formatSample(keys, index)} → </span>
            {formatSample(values, index).slice(0, sampleCharsMax)}
          </li>
        ))}
      </ol>
    </Section>
  )
}
