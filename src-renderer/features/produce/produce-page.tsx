import { useState, type ReactNode, type SetStateAction } from 'react'
import { ChevronLeft } from 'lucide-react'
import { Headline } from '../../common/monitoring/headline.tsx'
import { openPage } from '../../navigation/tabs.ts'
import { Button } from '../../widgets/controls/button.tsx'
import { useScreenKeys } from '../../widgets/input/keys.ts'
import { Bar, Page, Title } from '../../widgets/layout/layout.tsx'
import { Banner, Skeleton } from '../../widgets/display/states.tsx'
import { SubTabs } from '../../widgets/controls/tabs.tsx'
import { DeliveryFields } from './delivery-fields.tsx'
import { PartitionChoice } from './partition-choice.tsx'
import { BulkPanel } from './bulk-panel.tsx'
import { KeyInput, ValueInput } from './part-input.tsx'
import type { ProduceForm } from './produce-form.ts'
import { validateForm } from './validate-form.ts'
import { PlaceholderLine } from './placeholder-help.tsx'
import { RunProgress } from './run-progress.tsx'
import { SavedRecords } from './saved-records.tsx'
import { SendList } from './send-list.tsx'
import { texts } from './texts.ts'
import styles from './produce.module.css'
import { useProduceForm } from './use-produce-form.ts'
import { loadingStatus, type FormFix, type FormStatus } from './form-status.ts'
import type { TypeMismatch } from './value-warning.ts'
import { useMonaco } from '../../editor/monaco.ts'
import { HeaderFields } from './header-fields.tsx'
import { type ProduceMode, useSending } from './use-sending.ts'

/**
 * The Produce page. It sends a single record (mode `one`), or uses the form as a template for many records (mode `many`). Above
 * the form, a status line says whether the record is ready, or warns that it differs from the topic's usual format. A warning may
 * come with a fix: for example, it offers to convert `"12"` to a number if that field is usually numeric.
 */

interface ProducePageProps {
  readonly connection: string
  readonly topic: string
}

/** Produces a single record, or many from a template. */
export function ProducePage({ connection, topic }: ProducePageProps) {
  const { isLoading, ...formState } = useProduceForm(connection, topic)
  const [mode, setMode] = useState<ProduceMode>('one')
  // Starts loading the Monaco editor now, while the form's initial record is still loading.
  useMonaco()
  return (
    <Page label={texts.page(topic)}>
      <ProduceBar connection={connection} topic={topic} mode={mode} onMode={setMode} />
      {isLoading ? (
        <>
          <FormHead status={loadingStatus}>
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

type ComposerProps = ProducePageProps & Omit<ReturnType<typeof useProduceForm>, 'isLoading'> & { readonly mode: ProduceMode }

/** The loaded form: its status and buttons, the record's fields, and beside them the delivery options. */
function Composer({ connection, topic, mode, form, setForm, clear, isRestored, isTooLarge: isTooLargeToStore }: ComposerProps) {
  const sending = useSending({ connection, topic, mode, form })
  const { readOnlyReason, fieldProblems, disabledReason, keyPartition, status, submit } = sending
  const { sends: sentRecords, run: bulkRun, forgetVerdict: clearOutdatedWarnings } = sending
  const { mismatch, fix, hasWarning } = status
  useScreenKeys([{ key: 'Enter', mod: true, label: texts.sendKey, run: submit, inFields: true }])
  const applyFix = (fixedForm: ProduceForm) => {
    clearOutdatedWarnings()
    setForm(fixedForm)
  }
  // A record that is being resent goes to the partition that it was copied from, unless the user makes a choice here.
  const choosePartition = (partition: string) => setForm({ ...form, partition, copiedFrom: undefined })
  // A template for many records always has its placeholders, such as `{{uuid}}`, filled in. For a single record, that is optional.
  const formToSave = mode === 'one' ? form : { ...form, fillPlaceholders: true }
  const sharedProps = { connection, topic, form }
  return (
    <>
      <FormHead status={status} isRestored={isRestored}>
        <RecordButtons
          isSingleRecord={mode === 'one'}
          disabledReason={disabledReason}
          fix={fix}
          hasWarning={hasWarning}
          onClear={clear}
          onSend={submit}
          onFix={applyFix}
        />
      </FormHead>
      {mode === 'many' && readOnlyReason !== undefined && <Banner tone="warn">{readOnlyReason}</Banner>}
      <div className={styles.body}>
        <RecordFields {...sharedProps} onChange={setForm} fieldProblems={fieldProblems} mismatch={mismatch} onSubmit={submit}>
          {mode === 'many' && <RunProgress connection={connection} topic={topic} run={bulkRun} />}
          {mode === 'one' && <PlaceholderLine form={form} onChange={setForm} />}
          {isTooLargeToStore && <p className="muted">{texts.record.draftTooLarge}</p>}
        </RecordFields>
        <div className={styles.beside}>
          <PartitionChoice {...sharedProps} keyPartition={keyPartition} isMany={mode === 'many'} onChange={choosePartition} />
          <DeliveryFields form={form} onChange={setForm} hasTimestamp={mode === 'one'} problem={fieldProblems.timestamp} />
          <SavedRecords connection={connection} topic={topic} form={formToSave} onLoad={setForm} />
          {mode === 'one' && <SendList connection={connection} topic={topic} sends={sentRecords} onReuse={setForm} />}
          {mode === 'many' && <BulkPanel {...sharedProps} run={bulkRun} disabledReason={disabledReason} onForm={setForm} />}
        </div>
      </div>
    </>
  )
}

interface FormHeadProps {
  readonly status: FormStatus
  /** True if the form shows a draft from an earlier visit. */
  readonly isRestored?: boolean
  /** The buttons. */
  readonly children: ReactNode
}

/** The status line and buttons above the form. It always has room for a warning, so that the form does not move while the user types. */
const FormHead = ({ status, isRestored = false, children }: FormHeadProps) => (
  <div className={styles.head}>
    <div className="grow" role="status">
      {status.tone === 'warn' && <Headline tone="warn" main={status.main} rest={status.rest} isSmall isOneLine isLive={false} />}
      <p className="muted">
        {isRestored && status.tone === 'good' && `${texts.status.restored} `}
        {status.note}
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
  readonly fix: FormFix | undefined
  /** Turns "Send" into "Send anyway". */
  readonly hasWarning: boolean
  readonly onFix: (form: ProduceForm) => void
  readonly onClear: () => void
  readonly onSend: () => void
}

/**
 * The fix button disappears when it is clicked. It comes first, so that no other button then moves into its place. Otherwise a double
 * click could send or clear the record.
 */
const RecordButtons = ({ isSingleRecord, disabledReason, fix, hasWarning, onFix, onClear, onSend }: RecordButtonsProps) => (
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
        {hasWarning ? texts.sendAnyway : texts.send}
      </Button>
    )}
  </>
)

interface ProduceBarProps {
  readonly connection: string
  readonly topic: string
  readonly mode: ProduceMode
  readonly onMode: (mode: ProduceMode) => void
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
      <SubTabs<ProduceMode> label={texts.mode} value={mode} onChange={onMode} tabs={modes} />
    </div>
  </Bar>
)

interface RecordFieldsProps {
  readonly connection: string
  readonly topic: string
  readonly form: ProduceForm
  /**
   * `isAutomatic` is true if an input has filled in a default by itself, such as example data for its schema. The key and the value
   * may do that at the same time, so they pass an updater function, which keeps the other one's change.
   */
  readonly onChange: (change: SetStateAction<ProduceForm>, isAutomatic?: boolean) => void
  readonly fieldProblems: ReturnType<typeof validateForm>
  /** A field of the value whose type differs from the usual one in this topic. */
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
