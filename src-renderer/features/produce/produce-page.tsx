// The Produce page. It sends a single record (mode `one`), or uses the form as a template for many records (mode `many`). Above the form,
// a status line says whether the record is ready, or warns that it differs from the topic's usual format. A warning may come with a fix:
// for example, it offers to convert `"12"` to a number if that field is usually numeric.
import { ChevronLeft, Columns2 } from 'lucide-react'
import * as z from 'zod/mini'
import { openBeside, openPage } from '../../navigation/tabs.ts'
import { Button, IconButton } from '../../widgets/controls/button.tsx'
import { Name } from '../../widgets/display/name.tsx'
import { useCommands } from '../../widgets/input/commands.ts'
import { Bar, Page, Title } from '../../widgets/layout/layout.tsx'
import { Banner, Skeleton } from '../../widgets/display/states.tsx'
import { SubTabs } from '../../widgets/controls/tabs.tsx'
import { DeliveryFields } from './fields/delivery-fields.tsx'
import { PartitionChoice } from './fields/partition-choice.tsx'
import { TopicChoice } from './fields/topic-choice.tsx'
import { BulkPanel } from './bulk-panel.tsx'
import { OpenDeadLetters } from './open-dead-letters.tsx'
import type { ProduceForm } from './produce-form.ts'
import { PlaceholderLine } from './placeholder-help.tsx'
import { RunProgress } from './run-progress.tsx'
import { SavedRecords } from './saved-records.tsx'
import { SendList } from './send-list.tsx'
import { SeparateRecords } from './separate-records.tsx'
import { texts } from './texts.ts'
import styles from './produce.module.css'
import { useProduceForm } from './use-produce-form.ts'
import { loadingStatus } from './form-status.ts'
import { useMonaco } from '../../editor/monaco.ts'
import { type ProduceMode, useSending } from './use-sending.ts'
import { ProduceFormHead, ProduceFormButtons } from './form-head.tsx'
import { ProduceRecordFields } from './fields/record-fields.tsx'
import { importDropProps } from '../../navigation/import-file.ts'
import { savedField, useTabState } from '../../tab-state/tab-state.ts'

const modeField = savedField('produce.mode', z.enum(['one', 'many']), 'one')

interface ProducePageProps {
  readonly connection: string
  readonly topic: string
}

/** Produces a single record, or many from a template. */
export function ProducePage({ connection, topic }: ProducePageProps) {
  const { isLoading, ...formState } = useProduceForm(connection, topic)
  const [mode, setMode] = useTabState(modeField)
  // Starts loading the Monaco editor now, while the form's initial record is still loading.
  useMonaco()
  return (
    <div className={styles.dropTarget} {...importDropProps(connection, topic)}>
      <Page label={texts.page(topic)}>
        <ProduceBar connection={connection} topic={topic} mode={mode} onMode={setMode} />
        {isLoading ? (
          <>
            <ProduceFormHead status={loadingStatus}>
              <Button onClick={formState.clear}>{texts.startEmpty}</Button>
            </ProduceFormHead>
            <Skeleton lines={12} />
          </>
        ) : (
          <Composer connection={connection} topic={topic} mode={mode} {...formState} />
        )}
      </Page>
    </div>
  )
}

type ComposerProps = ProducePageProps & Omit<ReturnType<typeof useProduceForm>, 'isLoading'> & { readonly mode: ProduceMode }

/**
 * The loaded form: its status and buttons, the record's fields, and beside them the delivery options. The form is stored as a draft for the
 * next visit, unless it `isTooLarge`. `isRestored` is true if it comes from a stored draft.
 */
function Composer({
  connection,
  topic,
  mode,
  form,
  setForm,
  clear,
  markSent,
  isRestored,
  isTooLarge: isTooLargeToStore,
}: ComposerProps) {
  const sending = useSending({ connection, topic, mode, form, onSent: markSent })
  const { readOnlyReason, fieldProblems, disabledReason, prediction, status, submit } = sending
  const { sends: sentRecords, run: bulkRun, forgetVerdict: clearOutdatedWarnings } = sending
  const { mismatch, fix, hasWarning } = status
  useCommands({ send: mode === 'one' ? submit : undefined })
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
      <ProduceFormHead status={status} isRestored={isRestored}>
        <ProduceFormButtons
          isSingleRecord={mode === 'one'}
          disabledReason={disabledReason}
          fix={fix}
          hasWarning={hasWarning}
          onClear={clear}
          onSend={submit}
          onSendUnencoded={sending.submitUnencoded}
          onFix={applyFix}
        />
      </ProduceFormHead>
      {mode === 'many' && readOnlyReason !== undefined && <Banner tone="warn">{readOnlyReason}</Banner>}
      {form.resendOf !== undefined && <OpenDeadLetters connection={connection} original={form.resendOf} sends={sentRecords} />}
      <div className={styles.body}>
        <ProduceRecordFields {...sharedProps} onChange={setForm} fieldProblems={fieldProblems} mismatch={mismatch}>
          <SeparateRecords connection={connection} topic={topic} value={form.value} disabledReason={readOnlyReason} />
          {mode === 'many' && <RunProgress connection={connection} topic={topic} run={bulkRun} />}
          {mode === 'one' && <PlaceholderLine form={form} onChange={setForm} />}
          {isTooLargeToStore && <p className="muted">{texts.record.draftTooLarge}</p>}
        </ProduceRecordFields>
        <div className={styles.beside}>
          <TopicChoice connection={connection} topic={topic} />
          <PartitionChoice {...sharedProps} {...prediction} isMany={mode === 'many'} onChange={choosePartition} />
          <DeliveryFields form={form} onChange={setForm} hasTimestamp={mode === 'one'} problem={fieldProblems.timestamp} />
          <SavedRecords connection={connection} topic={topic} form={formToSave} onLoad={setForm} />
          {mode === 'one' && <SendList connection={connection} topic={topic} sends={sentRecords} onReuse={setForm} />}
          {mode === 'many' && (
            <BulkPanel {...sharedProps} hasWarning={hasWarning} run={bulkRun} disabledReason={disabledReason} onForm={setForm} />
          )}
        </div>
      </div>
    </>
  )
}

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
      <Name name={topic} />
    </Button>
    <Title>{texts.produce}</Title>
    <div className={styles.modes}>
      <SubTabs<ProduceMode> label={texts.mode} value={mode} onChange={onMode} tabs={modes} />
    </div>
    <IconButton label={texts.messagesBeside} onClick={() => openBeside({ kind: 'topic', connection, topic, view: 'messages' })}>
      <Columns2 aria-hidden />
    </IconButton>
  </Bar>
)
