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

type Mode = 'one' | 'many'

/** The number of recent records that are examined to learn the usual format of a topic. */
const usualRecords = 1_000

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
  const problems = mode === 'one' ? validateForm(form, timeZone) : {}
  const invalid = readOnlyReason ?? Object.values(problems)[0]
  const input = { ...produceInput(connection, topic, form, timeZone), ...(mode === 'many' && { fillPlaceholders: true }) }
  const { verdict, confirm, forget } = useWriteCheck(invalid === undefined ? input : null)
  const reason = invalid ?? verdict?.problem ?? undefined
  const usual = useCall('records.usualTypes', { connection, topic, records: usualRecords }).data
  const keyPartition = useKeyPartition(connection, topic, mode === 'one' && !isTemplate(form, form.key) ? form.key : undefined)
  const sentence = mode === 'many' && reason === undefined ? manySentence : recordSentence(form, reason, usual)
  const description = describeRecord(sentence, form, verdict?.warnings ?? [])
  const submit = () => {
    if (mode === 'one' && reason === undefined)
      void confirm(input).then(isConfirmed => (isConfirmed ? send(input, form) : undefined))
  }
  const start: typeof run.start = async many => {
    const isConfirmed = await confirm({ ...many, fillPlaceholders: true })
    return isConfirmed ? run.start(many) : undefined
  }
  return { readOnlyReason, problems, reason, keyPartition, description, sends, run: { ...run, start }, submit, forget }
}

function Composer({ connection, topic, mode, form, setForm, clear, isRestored, isTooLarge }: ComposerProps) {
  const { readOnlyReason, problems, reason, keyPartition, description, sends, run, submit, forget } = useSending({
    connection,
    topic,
    mode,
    form,
  })
  const { mismatch, fix, isWarned } = description
  useScreenKeys([{ key: 'Enter', mod: true, label: texts.sendKey, run: submit, inFields: true }])
  const shared = { connection, topic, form }
  return (
    <>
      <FormHead sentence={description} isRestored={isRestored}>
        <RecordButtons
          isOne={mode === 'one'}
          reason={reason}
          fix={fix}
          isWarned={isWarned}
          onClear={clear}
          onSend={submit}
          onFix={fixed => {
            forget()
            setForm(fixed)
          }}
        />
      </FormHead>
      {mode === 'many' && readOnlyReason !== undefined && <Banner tone="warn">{readOnlyReason}</Banner>}
      <div className={styles.body}>
        <RecordFields {...shared} onChange={setForm} problems={problems} mismatch={mismatch} onSubmit={submit}>
          {mode === 'many' && <RunProgress connection={connection} topic={topic} run={run} />}
          {mode === 'one' && <PlaceholderLine form={form} onChange={setForm} />}
          {isTooLarge && <p className="muted">{texts.record.draftTooLarge}</p>}
        </RecordFields>
        <div className={styles.beside}>
          <PartitionChoice
            {...shared}
            keyPartition={keyPartition}
            isMany={mode === 'many'}
            onChange={partition => setForm({ ...form, partition, copiedFrom: undefined })}
          />
          <DeliveryFields form={form} onChange={setForm} hasTimestamp={mode === 'one'} problem={problems.timestamp} />
          <SavedRecords
            connection={connection}
            topic={topic}
            form={mode === 'one' ? form : { ...form, fillPlaceholders: true }}
            onLoad={setForm}
          />
          {mode === 'one' && <SendList connection={connection} topic={topic} sends={sends} onReuse={setForm} />}
          {mode === 'many' && <BulkPanel {...shared} run={run} readOnlyReason={reason} onForm={setForm} />}
        </div>
      </div>
    </>
  )
}

interface FormHeadProps {
  readonly sentence: ProduceSentence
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
  readonly isOne: boolean
  /** Why the record cannot be sent. */
  readonly reason: string | undefined
  readonly fix: ReturnType<typeof describeRecord>['fix']
  readonly isWarned: boolean
  readonly onFix: (form: ProduceForm) => void
  readonly onClear: () => void
  readonly onSend: () => void
}

/**
 * The fix button comes first, so that when it disappears no other button moves under the pointer, where a second click would send or
 * clear the record.
 */
const RecordButtons = ({ isOne, reason, fix, isWarned, onFix, onClear, onSend }: RecordButtonsProps) => (
  <>
    {fix !== undefined && (
      <Button tone="primary" onClick={() => onFix(fix.form)}>
        {fix.label}
      </Button>
    )}
    <Button tone="quiet" onClick={onClear}>
      {texts.clear}
    </Button>
    {isOne && (
      <Button tone={fix === undefined ? 'primary' : 'plain'} disabledReason={reason} title="Ctrl+Enter" onClick={onSend}>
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
  readonly problems: ReturnType<typeof validateForm>
  readonly mismatch: TypeMismatch | undefined
  readonly onSubmit: () => void
  /** Shown below the value. */
  readonly children: ReactNode
}

function RecordFields({ connection, topic, form, onChange, problems, mismatch, onSubmit, children }: RecordFieldsProps) {
  return (
    <div className={styles.record}>
      <div className={styles.top}>
        <KeyInput
          connection={connection}
          topic={topic}
          label={texts.record.key}
          nullLabel={texts.record.nullKey}
          part={form.key}
          onChange={(key, isAutomatic) => onChange(before => ({ ...before, key }), isAutomatic)}
          problem={problems.key}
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
        onChange={(value, isAutomatic) => onChange(before => ({ ...before, value }), isAutomatic)}
        problem={problems.value}
        mismatch={mismatch}
        onSubmit={onSubmit}
      />
      {children}
    </div>
  )
}
