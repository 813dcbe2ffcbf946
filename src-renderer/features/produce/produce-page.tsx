import { useState, type ReactNode, type SetStateAction } from 'react'
import { ChevronLeft } from 'lucide-react'
import { useReadOnlyReason } from '../../common/cluster/connections.ts'
import { Headline } from '../../common/monitoring/headline.tsx'
import { openPage } from '../../navigation/tabs.ts'
import { useTimeZone } from '../../preferences/use-appearance.ts'
import { Button } from '../../widgets/controls/button.tsx'
import { useScreenKeys } from '../../widgets/input/keys.ts'
import { Bar, Page, Title } from '../../widgets/layout/layout.tsx'
import { Banner, Skeleton } from '../../widgets/display/states.tsx'
import { SubTabs } from '../../widgets/controls/tabs.tsx'
import { DeliveryFields, PartitionChoice, useKeyPartition } from './delivery-fields.tsx'
import { BulkPanel } from './bulk-panel.tsx'
import { KeyInput, ValueInput } from './part-input.tsx'
import { isTemplate, validateForm, produceInput, type ProduceForm } from './produce-form.ts'
import { PlaceholderLine } from './placeholder-help.tsx'
import { RunProgress, useProduceRun } from './run-progress.tsx'
import { SavedRecords } from './saved-records.tsx'
import { SendList, useSends } from './send-list.tsx'
import { texts } from './texts.ts'
import styles from './produce.module.css'
import { useProduceForm } from './use-produce-form.ts'
import { describeRecord, loadingSentence, manySentence, type ProduceSentence, recordSentence } from './produce-sentence.ts'
import type { TypeMismatch } from './value-warning.ts'
import { useMonaco } from '../../editor/monaco.ts'
import { HeaderFields } from './header-fields.tsx'
import { useCall } from '../../bridge/use-call.ts'
import { useWriteCheck } from './use-write-check.ts'

/**
 * The Produce page. It sends a single record (mode `one`), or uses the form as a template for many records (mode `many`). Above
 * the form, a "sentence" says whether the record is ready, or warns that it differs from the topic's usual format. A warning may
 * come with a fix: for example, it offers to convert `"12"` to a number if that field is usually numeric.
 */

type Mode = 'one' | 'many'

/** The number of recent records that are examined to learn the usual format of a topic. */
const formatSampleRecords = 1_000

interface ProducePageProps {
  readonly connection: string
  readonly topic: string
}

/** Produces a single record, or many from a template. */
export function ProducePage({ connection, topic }: ProducePageProps) {
  const { isLoading, ...formState } = useProduceForm(connection, topic)
  const [mode, setMode] = useState<Mode>('one')
  // The editor loads at the same time as the record.
  useMonaco()
  return (
    <Page label={texts.page(topic)}>
      <ProduceBar connection={connection} topic={topic} mode={mode} onMode={setMode} />
      {isLoading ? (
        <>
          <FormHead sentence={loadingSentence}>
            <Button onClick={formState.clear}>{texts.startEmpty}</Button>
          </FormHead>
          <Skeleton lines={12} />
        </>
      ) : (
        <Composer connection={connection} topic={topic} mode={mode} {...formState} />
      )}
    </Page>
  )
}

type ComposerProps = ProducePageProps & Omit<ReturnType<typeof useProduceForm>, 'isLoading'> & { readonly mode: Mode }

/** Checks the form's record, and sends it only after the user has seen the warnings. */
function useSending({ connection, topic, mode, form }: Pick<ComposerProps, 'connection' | 'topic' | 'mode' | 'form'>) {
  const readOnlyReason = useReadOnlyReason(connection)
  const timeZone = useTimeZone()
  const { sends, send } = useSends()
  const run = useProduceRun()
  const fieldProblems = mode === 'one' ? validateForm(form, timeZone) : {}
  const disabledReasonBeforeCheck = readOnlyReason ?? Object.values(fieldProblems)[0]
  const input = { ...produceInput(connection, topic, form, timeZone), ...(mode === 'many' && { fillPlaceholders: true }) }
  // The main process checks the record too. `confirm` repeats that check, and is false if it finds anything that is not yet shown.
  const { verdict, confirm, forget: forgetVerdict } = useWriteCheck(disabledReasonBeforeCheck === undefined ? input : null)
  const disabledReason = disabledReasonBeforeCheck ?? verdict?.problem ?? undefined
  const usualTypes = useCall('records.usualTypes', { connection, topic, records: formatSampleRecords }).data
  // A key with placeholders is only known once it is sent, so its partition cannot be predicted.
  const isKeyKnown = mode === 'one' && !isTemplate(form, form.key)
  const keyPartition = useKeyPartition(connection, topic, isKeyKnown ? form.key : undefined)
  const sentenceWithoutWarnings =
    mode === 'many' && disabledReason === undefined ? manySentence : recordSentence(form, disabledReason, usualTypes)
  const sentence = describeRecord(sentenceWithoutWarnings, form, verdict?.warnings ?? [])
  const submit = () => {
    if (mode === 'one' && disabledReason === undefined)
      void confirm(input).then(isConfirmed => (isConfirmed ? send(input, form) : undefined))
  }
  const startRun: typeof run.start = async bulkInput => {
    const isConfirmed = await confirm({ ...bulkInput, fillPlaceholders: true })
    return isConfirmed ? run.start(bulkInput) : undefined
  }
  return {
    readOnlyReason,
    fieldProblems,
    disabledReason,
    keyPartition,
    sentence,
    sends,
    run: { ...run, start: startRun },
    submit,
    forgetVerdict,
  }
}

function Composer({ connection, topic, mode, form, setForm, clear, isRestored, isTooLarge }: ComposerProps) {
  const { readOnlyReason, fieldProblems, disabledReason, keyPartition, sentence, sends, run, submit, forgetVerdict } = useSending(
    {
      connection,
      topic,
      mode,
      form,
    },
  )
  const { mismatch, fix, isWarned } = sentence
  useScreenKeys([{ key: 'Enter', mod: true, label: texts.sendKey, run: submit, inFields: true }])
  const sharedProps = { connection, topic, form }
  return (
    <>
      <FormHead sentence={sentence} isRestored={isRestored}>
        <RecordButtons
          isSingleRecord={mode === 'one'}
          disabledReason={disabledReason}
          fix={fix}
          isWarned={isWarned}
          onClear={clear}
          onSend={submit}
          onFix={fixedForm => {
            forgetVerdict()
            setForm(fixedForm)
          }}
        />
      </FormHead>
      {mode === 'many' && readOnlyReason !== undefined && <Banner tone="warn">{readOnlyReason}</Banner>}
      <div className={styles.body}>
        <RecordFields {...sharedProps} onChange={setForm} fieldProblems={fieldProblems} mismatch={mismatch} onSubmit={submit}>
          {mode === 'many' && <RunProgress connection={connection} topic={topic} run={run} />}
          {mode === 'one' && <PlaceholderLine form={form} onChange={setForm} />}
          {isTooLarge && <p className="muted">{texts.record.draftTooLarge}</p>}
        </RecordFields>
        <div className={styles.beside}>
          <PartitionChoice
            {...sharedProps}
            keyPartition={keyPartition}
            isMany={mode === 'many'}
            onChange={partition => setForm({ ...form, partition, copiedFrom: undefined })}
          />
          <DeliveryFields form={form} onChange={setForm} hasTimestamp={mode === 'one'} problem={fieldProblems.timestamp} />
          <SavedRecords
            connection={connection}
            topic={topic}
            form={mode === 'one' ? form : { ...form, fillPlaceholders: true }}
            onLoad={setForm}
          />
          {mode === 'one' && <SendList connection={connection} topic={topic} sends={sends} onReuse={setForm} />}
          {mode === 'many' && <BulkPanel {...sharedProps} run={run} readOnlyReason={disabledReason} onForm={setForm} />}
        </div>
      </div>
    </>
  )
}

interface FormHeadProps {
  readonly sentence: ProduceSentence
  /** True if the form shows a draft from an earlier visit. */
  readonly isRestored?: boolean
  /** The buttons. */
  readonly children: ReactNode
}

/** Always has room for a warning, so that the form does not move while the user types. */
const FormHead = ({ sentence, isRestored = false, children }: FormHeadProps) => (
  <div className={styles.head}>
    <div className="grow" role="status">
      {sentence.tone === 'warn' && (
        <Headline tone="warn" main={sentence.main} rest={sentence.rest} isSmall isOneLine isLive={false} />
      )}
      <p className="muted">
        {isRestored && sentence.tone === 'good' && `${texts.sentence.restored} `}
        {sentence.note}
      </p>
    </div>
    {children}
  </div>
)

interface RecordButtonsProps {
  /** False in bulk mode, which has its own send button. */
  readonly isSingleRecord: boolean
  /** Why the record cannot be sent. */
  readonly disabledReason: string | undefined
  readonly fix: ReturnType<typeof describeRecord>['fix']
  /** Turns "Send" into "Send anyway". */
  readonly isWarned: boolean
  readonly onFix: (form: ProduceForm) => void
  readonly onClear: () => void
  readonly onSend: () => void
}

/**
 * The fix button comes first, so that when it disappears no other button moves under the pointer, where a second click would send or
 * clear the record.
 */
const RecordButtons = ({ isSingleRecord, disabledReason, fix, isWarned, onFix, onClear, onSend }: RecordButtonsProps) => (
  <>
    {fix !== undefined && (
      <Button tone="primary" onClick={() => onFix(fix.form)}>
        {fix.label}
      </Button>
    )}
    <Button tone="quiet" onClick={onClear}>
      {texts.clear}
    </Button>
    {isSingleRecord && (
      <Button tone={fix === undefined ? 'primary' : 'plain'} disabledReason={disabledReason} title="Ctrl+Enter" onClick={onSend}>
        {isWarned ? texts.sendAnyway : texts.send}
      </Button>
    )}
  </>
)

interface ProduceBarProps {
  readonly connection: string
  readonly topic: string
  readonly mode: Mode
  readonly onMode: (mode: Mode) => void
}

const modes = [
  { value: 'one', label: texts.one },
  { value: 'many', label: texts.many },
] as const

const ProduceBar = ({ connection, topic, mode, onMode }: ProduceBarProps) => (
  <Bar isOpen>
    <Button
      tone="quiet"
      className={styles.back}
      aria-label={texts.messages(topic)}
      title={texts.messages(topic)}
      onClick={() => openPage({ kind: 'topic', connection, topic, view: 'messages' })}
    >
      <ChevronLeft aria-hidden />
      <span className="cut">{topic}</span>
    </Button>
    <Title>{texts.produce}</Title>
    <div className={styles.modes}>
      <SubTabs<Mode> label={texts.mode} value={mode} onChange={onMode} tabs={modes} />
    </div>
  </Bar>
)

interface RecordFieldsProps {
  readonly connection: string
  readonly topic: string
  readonly form: ProduceForm
  /** Takes a function, because samples for key and value can arrive at the same time. */
  readonly onChange: (change: SetStateAction<ProduceForm>, isAutomatic?: boolean) => void
  readonly fieldProblems: ReturnType<typeof validateForm>
  readonly mismatch: TypeMismatch | undefined
  readonly onSubmit: () => void
  /** Shown below the value. */
  readonly children: ReactNode
}

function RecordFields({ connection, topic, form, onChange, fieldProblems, mismatch, onSubmit, children }: RecordFieldsProps) {
  return (
    <div className={styles.record}>
      <div className={styles.top}>
        <KeyInput
          connection={connection}
          topic={topic}
          label={texts.record.key}
          nullLabel={texts.record.nullKey}
          part={form.key}
          onChange={(key, isAutomatic) => onChange(previous => ({ ...previous, key }), isAutomatic)}
          problem={fieldProblems.key}
          onSubmit={onSubmit}
        />
        <HeaderFields form={form} onChange={onChange} />
      </div>
      <ValueInput
        connection={connection}
        topic={topic}
        label={texts.record.value}
        nullLabel={texts.record.tombstone}
        part={form.value}
        onChange={(value, isAutomatic) => onChange(previous => ({ ...previous, value }), isAutomatic)}
        problem={fieldProblems.value}
        mismatch={mismatch}
        onSubmit={onSubmit}
      />
      {children}
    </div>
  )
}
