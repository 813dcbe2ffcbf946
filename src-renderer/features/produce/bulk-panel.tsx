import { useState, useDeferredValue } from 'react'
import { FileChoice } from '../../common/files/file-choice.tsx'
import { Button } from '../../widgets/controls/button.tsx'
import { Checkbox, TextField } from '../../widgets/controls/fields.tsx'
import { Section } from '../../widgets/layout/layout.tsx'
import { Select } from '../../widgets/controls/select.tsx'
import { Labelled } from './delivery-fields.tsx'
import {
  defaultRunFields,
  generatedInput,
  listSchemaParts,
  manyInput,
  optionProblems,
  type KeyOrValue,
  type RunFields,
  type TransactionChoice,
} from './many-options.ts'
import { PlaceholderList } from './placeholder-help.tsx'
import { recordInput, withLinePlaceholder, type ProduceForm } from './produce-form.ts'
import type { ProduceRun } from './run-progress.tsx'
import { texts } from './texts.ts'
import styles from './produce.module.css'
import { useCall } from '../../bridge/use-call.ts'
import { FailureText } from '../../widgets/display/states.tsx'

const words = texts.run

export interface BulkPanelProps {
  readonly connection: string
  readonly topic: string
  /** The record that serves as a template. */
  readonly form: ProduceForm
  readonly onForm: (form: ProduceForm) => void
  readonly run: ProduceRun
  readonly readOnlyReason: string | undefined
}

const transactionOptions: readonly { readonly value: TransactionChoice; readonly label: string; readonly hint?: string }[] = [
  { value: 'none', label: words.noTransaction },
  { value: 'commit', label: words.commitAtEnd },
  { value: 'abort', label: words.abortAtEnd },
  { value: 'ask', label: words.askAtEnd, hint: words.askHint },
]

/** Produces many records from the template. The options are their number, rate, transaction and a file with values. */
export function BulkPanel({ connection, topic, form, onForm, run, readOnlyReason }: BulkPanelProps) {
  const [options, setOptions] = useState<RunFields>(defaultRunFields)
  const change = (next: RunFields) => {
    const isNewFile = options.file === '' && next.file !== ''
    // The default count would cut a new file short.
    setOptions(isNewFile && next.count === defaultRunFields.count ? { ...next, count: '' } : next)
    // The template must use the file's lines, or every record would be the same.
    if (isNewFile) onForm(withLinePlaceholder(form))
  }
  const reason = readOnlyReason ?? Object.values(optionProblems(options))[0]
  const schemaParts = listSchemaParts(form)
  const generate = schemaParts.filter(name => options.generate.includes(name))
  const start = () => {
    const generated = Object.fromEntries(generate.map(name => [name, generatedInput(form[name])]))
    void run.start({ connection, topic, ...recordInput(form), ...generated, ...manyInput(options), generate })
  }
  return (
    <>
      <Section
        title={words.title}
        aside={
          <>
            <span className="grow" />
            {run.isRunning ? (
              <Button onClick={run.cancel}>{words.stop}</Button>
            ) : (
              <Button tone="primary" disabledReason={reason} onClick={start}>
                {words.start}
              </Button>
            )}
          </>
        }
      >
        <GenerateChoice parts={schemaParts} chosen={generate} onChange={chosen => change({ ...options, generate: chosen })} />
        <RunOptionFields options={options} onChange={change} />
      </Section>
      <RecordsPreview
        connection={connection}
        topic={topic}
        form={form}
        generate={generate}
        seed={manyInput(options).seed ?? null}
      />
      <Section title={texts.placeholders.title}>
        <PlaceholderList hasFile />
      </Section>
    </>
  )
}

interface RunOptionFieldsProps {
  readonly options: RunFields
  readonly onChange: (options: RunFields) => void
}

function RunOptionFields({ options, onChange }: RunOptionFieldsProps) {
  const problems = optionProblems(options)
  const set = (change: Partial<RunFields>) => onChange({ ...options, ...change })
  return (
    <>
      <div className={styles.delivery}>
        <TextField
          label={words.records}
          value={options.count}
          onChange={count => set({ count })}
          error={problems.count}
          placeholder={options.file === '' ? '' : words.allLines}
        />
        <TextField
          label={words.rate}
          value={options.rate}
          onChange={rate => set({ rate })}
          placeholder={words.rateEmpty}
          error={problems.rate}
        />
        <Labelled label={words.transaction}>
          <Select
            label={words.transaction}
            value={options.transaction}
            options={transactionOptions}
            onChange={transaction => set({ transaction })}
          />
        </Labelled>
        <TextField
          label={words.seed}
          value={options.seed}
          onChange={seed => set({ seed })}
          placeholder={words.seedEmpty}
          error={problems.seed}
        />
      </div>
      <div className={styles.file}>
        <FileChoice onPath={file => set({ file })}>
          <TextField
            label={words.file}
            value={options.file}
            onChange={file => set({ file })}
            placeholder={words.fileEmpty}
            hint={options.file === '' ? undefined : words.fileHint}
          />
        </FileChoice>
      </div>
    </>
  )
}

interface GenerateChoiceProps {
  readonly parts: readonly KeyOrValue[]
  readonly chosen: readonly KeyOrValue[]
  readonly onChange: (chosen: readonly KeyOrValue[]) => void
}

function GenerateChoice({ parts, chosen, onChange }: GenerateChoiceProps) {
  if (parts.length === 0) return null
  return (
    <div className={styles.generate}>
      {parts.map(name => (
        <Checkbox
          key={name}
          label={words.generate[name]}
          checked={chosen.includes(name)}
          onChange={isChecked => onChange(isChecked ? [...chosen, name] : chosen.filter(it => it !== name))}
        />
      ))}
      {chosen.length > 0 && <p className="muted">{words.generateHint}</p>}
    </div>
  )
}

const samples = 3
const sampleCharsMax = 400

interface RecordsPreviewProps extends Pick<BulkPanelProps, 'connection' | 'topic' | 'form'> {
  readonly generate: readonly KeyOrValue[]
  readonly seed: number | null
}

/** The first keys or values. Undefined if the part is null or empty. */
function usePartPreview(name: KeyOrValue, { connection, topic, form, generate, seed }: RecordsPreviewProps) {
  const part = form[name]
  const isGenerated = generate.includes(name)
  const text = useDeferredValue(part.isNull ? '' : part.text)
  const filled = useCall('records.previewTemplate', isGenerated || text === '' ? null : { text, count: samples, seed })
  const generated = useCall(
    'records.previewGenerated',
    isGenerated ? { connection, topic, name, typed: generatedInput(part), count: samples, seed } : null,
  )
  if (isGenerated) return generated
  return text === '' ? undefined : filled
}

function formatSample(preview: ReturnType<typeof usePartPreview>, index: number): string {
  if (preview === undefined) return 'null'
  return preview.data?.[index] ?? '…'
}

/** Shows the first records without sending them. */
function RecordsPreview(props: RecordsPreviewProps) {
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
        {Array.from({ length: samples }, (_, index) => (
          <li key={`${index}`} className="mono">
            <span className="muted">{formatSample(keys, index)} → </span>
            {formatSample(values, index).slice(0, sampleCharsMax)}
          </li>
        ))}
      </ol>
    </Section>
  )
}
