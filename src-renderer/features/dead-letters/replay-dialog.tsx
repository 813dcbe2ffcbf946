// The dialog that replays dead-letter records, by default to the topics that they came from. A single record can be edited first.
// Whenever an option changes, the main process returns a plan, which says how many records go to each topic and which are skipped.
import { type ComponentType, useState, useEffect } from 'react'
import type { InputOf } from '../../../src-main/contract/contract.ts'
import type {
  LeftOut,
  ReplayPlan,
  ReplayState,
  DeadLetterDetail,
  DeadLetterRow,
} from '../../../src-main/contract/views/dead-letters.ts'
import { useCall } from '../../bridge/use-call.ts'
import { useTopicSummaries } from '../../bridge/use-topics.ts'
import type { ProduceDraft } from '../../common/records/produce-draft.ts'
import { Button } from '../../widgets/controls/button.tsx'
import { Dialog } from '../../widgets/dialogs/dialog.tsx'
import { Checkbox } from '../../widgets/controls/fields.tsx'
import { SearchSelect } from '../../widgets/controls/search-select.tsx'
import { Select } from '../../widgets/controls/select.tsx'
import { Banner, FailureText, Skeleton } from '../../widgets/display/states.tsx'
import { useAction } from '../../widgets/use-action.ts'
import styles from './dead-letters.module.css'
import { runReplay, showReplayFailure } from './replay-runs.ts'
import { texts } from './texts.ts'
import type { Failure } from '../../../src-main/contract/failure.ts'
import { bridge, failureOf } from '../../bridge/bridge.ts'
import type { RecordId } from '../../common/records/compare-pair.ts'
import { useDecoderChoices } from '../../common/decoders/decoder-choice.ts'
import { loadDraft } from '../../common/records/resend-draft.ts'
import { EncodeChoice } from '../../common/records/encode-choice.tsx'
import { useDebounced } from '../../widgets/use-debounced.ts'

const dialogTexts = texts.dialog
const planDebounceMs = 400
const unlimitedRate = '0'

type EditedRecord = NonNullable<InputOf<'deadLetters.send'>['edited']>

export type Editor = ComponentType<{
  readonly connection: string
  readonly topic: string
  readonly draft: ProduceDraft
  /** Called with null while the edited record is invalid. */
  readonly onChange: (record: EditedRecord | null) => void
}>

/** The dead-letter records that the user has selected for replay. */
export interface ReplaySelection {
  readonly recordIds: readonly string[]
  /** How many of them are replays that have failed again. */
  readonly failedAgain?: number
  /** Set if the user wants to edit the only selected record first. */
  readonly edit?: DeadLetterToEdit
}

/** A dead-letter record is a report about another record, the "original", whose processing failed. It usually has a copy of it. */
interface DeadLetterToEdit {
  readonly letter: DeadLetterRow
  readonly detail: DeadLetterDetail
}

interface ReplayDialogProps {
  readonly connection: string
  readonly topic: string
  readonly selection: ReplaySelection
  readonly Editor: Editor
  readonly onClose: () => void
}

/** Previews which records would be replayed to which topics, and asks for confirmation. */
export function ReplayDialog({ connection, topic, selection, Editor, onClose }: ReplayDialogProps) {
  const { recordIds, edit, failedAgain = 0 } = selection
  // Null replays each record to its original topic.
  const [targetTopic, setTargetTopic] = useState<string | null>(null)
  // Records whose earlier replay was acknowledged (`sent`) or got no response (`perhaps`) are skipped, unless that state is listed here.
  const [statesToResend, setStatesToResend] = useState<readonly ReplayState[]>([])
  const [rate, setRate] = useState(unlimitedRate)
  const [editedRecord, setEditedRecord] = useState<EditedRecord | null>(null)
  const [usesTargetFormat, setUsesTargetFormat] = useState(false)
  const replayOptions = {
    connection,
    topic,
    letters: recordIds,
    to: targetTopic,
    again: statesToResend,
    ...(usesTargetFormat && { encode: usesTargetFormat }),
  }
  const plan = useReplayPlan(replayOptions, editedRecord)
  const { draft, failure: draftFailure } = useReplayDraft(connection, topic, edit)
  const recordCount = plan.data?.targets.reduce((sum, target) => sum + target.letters, 0) ?? 0
  const send = useAction(async () => {
    const ratePerSecond = rate === unlimitedRate ? null : Number(rate)
    const sending = runReplay({ ...replayOptions, edited: editedRecord, ratePerSecond }, recordCount)
    // Keep the dialog open for an edited record, so that the edits are not lost if its schema rejects them.
    if (edit === undefined) sending.catch(showReplayFailure)
    else await sending
    onClose()
  })
  const failure = send.failure ?? plan.failure ?? draftFailure
  const lacksValidEdit = edit !== undefined && editedRecord === null
  const isReady = recordCount > 0 && !send.isRunning && !lacksValidEdit
  return (
    <Dialog
      title={dialogTexts.title(recordIds.length, edit !== undefined)}
      isOpen
      onClose={onClose}
      widthPx={edit === undefined ? 560 : 860}
      note={failure !== undefined && <FailureText failure={failure} />}
      actions={
        <>
          <Button onClick={onClose}>{dialogTexts.cancel}</Button>
          <Button tone="primary" disabled={!isReady} onClick={() => void send.run()}>
            {dialogTexts.replay(recordCount)}
          </Button>
        </>
      }
    >
      {draft !== undefined && (
        <Editor
          connection={connection}
          topic={targetTopic ?? edit?.letter.origin.topic ?? topic}
          draft={draft}
          onChange={setEditedRecord}
        />
      )}
      {edit !== undefined && draft === undefined && draftFailure === undefined && <Skeleton lines={8} />}
      <div className={styles.row}>
        <span className="muted">{dialogTexts.to}</span>
        <TargetChoice connection={connection} topic={topic} to={targetTopic} onChange={setTargetTopic} />
        {recordIds.length > 1 && <Select label={dialogTexts.rate} value={rate} options={dialogTexts.rates} onChange={setRate} />}
      </div>
      <div className={styles.plan} role="status">
        {failedAgain > 0 && <Banner tone="warn">{dialogTexts.failedAgain(failedAgain)}</Banner>}
        {plan.data !== undefined && <PlanText plan={plan.data} />}
        {plan.data === undefined && plan.failure === undefined && <p className="muted">{dialogTexts.checking}</p>}
      </div>
      <EncodeChoice encodeAs={plan.data?.encodeAs} checked={usesTargetFormat} onChange={setUsesTargetFormat} />
      <ResendOptions leftOut={plan.data?.leftOut ?? {}} statesToResend={statesToResend} onChange={setStatesToResend} />
    </Dialog>
  )
}

/** Requests the plan, which includes a check of the edited record. While the user is typing, no plan is requested. */
function useReplayPlan(options: InputOf<'deadLetters.plan'>, editedRecord: EditedRecord | null) {
  // This is null until the record has stopped changing.
  const settledRecord = useDebounced(editedRecord, planDebounceMs)
  const isTyping = editedRecord !== null && settledRecord === null
  const input = settledRecord === null ? options : { ...options, edited: settledRecord }
  return useCall('deadLetters.plan', isTyping ? null : input)
}

/** The option for replaying to the original topics. It is not a valid topic name. */
const originalTopicOption = '<origin>'

function TargetChoice(props: {
  readonly connection: string
  readonly topic: string
  readonly to: string | null
  readonly onChange: (to: string | null) => void
}) {
  const topics = (useTopicSummaries(props.connection) ?? []).filter(({ name, internal }) => !internal && name !== props.topic)
  return (
    <SearchSelect
      label={`${dialogTexts.to} ${props.to ?? dialogTexts.origin}`}
      value={props.to ?? originalTopicOption}
      shown={props.to ?? dialogTexts.origin}
      options={() => [
        { value: originalTopicOption, label: dialogTexts.origin },
        ...topics.map(({ name }) => ({ value: name, label: name })),
      ]}
      onChange={value => props.onChange(value === originalTopicOption ? null : value)}
      placeholder={dialogTexts.findTopic}
      nothing={dialogTexts.noTopic}
      isWide
    />
  )
}

const PlanText = ({ plan: { targets, leftOut, withoutHeaders, unchecked, warnings = [] } }: { readonly plan: ReplayPlan }) => (
  <>
    {targets.map(({ topic, letters: recordCount }) => (
      <b key={topic}>{dialogTexts.target(recordCount, topic)}</b>
    ))}
    {targets.length === 0 ? (
      <b>{dialogTexts.nothing}</b>
    ) : (
      <p className="warn">{dialogTexts.everyGroupReceives(targets.length)}</p>
    )}
    {withoutHeaders > 0 && <p>{dialogTexts.withoutHeaders(withoutHeaders)}</p>}
    {Object.entries(leftOut).map(([reason, count]) => (
      <p key={reason}>{dialogTexts.leftOut(count, dialogTexts.reasons[reason as LeftOut])}</p>
    ))}
    {warnings.map(warning => (
      <Banner key={warning} tone="warn">
        {warning}
      </Banner>
    ))}
    {unchecked.map(reason => (
      <Banner key={reason} tone="warn">
        {dialogTexts.duplicatesUnchecked(reason)}
      </Banner>
    ))}
  </>
)

interface ResendOptionsProps {
  readonly leftOut: ReplayPlan['leftOut']
  readonly statesToResend: readonly ReplayState[]
  readonly onChange: (statesToResend: readonly ReplayState[]) => void
}

/** Offers to include records that would be skipped because they were, or may have been, replayed before. */
function ResendOptions({ leftOut, statesToResend, onChange }: ResendOptionsProps) {
  // `leftOut` counts the skipped records by reason. `elsewhere` means that another computer has replayed them, which counts as `sent`.
  const hasSkipped = {
    perhaps: 'perhaps' in leftOut,
    sent: 'sent' in leftOut || 'elsewhere' in leftOut,
  }
  const offeredStates = (['perhaps', 'sent'] as const).filter(state => statesToResend.includes(state) || hasSkipped[state])
  return offeredStates.map(state => (
    <Checkbox
      key={state}
      label={dialogTexts.includeAgain[state]}
      checked={statesToResend.includes(state)}
      onChange={isOn => onChange(isOn ? [...statesToResend, state] : statesToResend.filter(other => other !== state))}
    />
  ))
}

/**
 * Returns the record to load into the editor. That is the dead-letter record, with two exceptions in which it is the original:
 * - The replay sends the original itself, which it does for the dead-letter records of a share group.
 * - Both have the same key and value. The original is then easier to decode, because decoders and schemas are set up for its topic.
 */
function findRecordToEdit(connection: string, topic: string, { letter, detail }: DeadLetterToEdit): RecordId {
  const replaysOriginal = detail.sends === 'original'
  const isSameAsOriginal = detail.original === 'same'
  const position = replaysOriginal || isSameAsOriginal ? letter.origin : { ...letter, topic }
  return { connection, topic: position.topic ?? topic, partition: position.partition ?? 0, offset: position.offset ?? 0 }
}

/** Loads a dead-letter record as a draft for the editor, without the error headers. */
function useReplayDraft(connection: string, topic: string, edit: DeadLetterToEdit | undefined) {
  const [state, setState] = useState<{ readonly draft?: ProduceDraft; readonly failure?: Failure }>({})
  const decodedTopic = edit === undefined ? topic : findRecordToEdit(connection, topic, edit).topic
  const [{ key: keyDecoder, value: valueDecoder }] = useDecoderChoices(connection, decodedTopic)
  useEffect(() => {
    if (edit === undefined) return
    const fetchDraft = async (record: RecordId) => {
      const detail = await bridge.call('records.detail', { ...record, keyDecoder, valueDecoder })
      return await loadDraft(record, detail, { key: keyDecoder, value: valueDecoder })
    }
    const load = async () => {
      const { letter, detail } = edit
      const draft = await fetchDraft(findRecordToEdit(connection, topic, edit))
      // In the second case of `findRecordToEdit`, the draft is the original, but the replay sends the dead-letter record's headers.
      const needsDeadLetterHeaders = detail.sends === 'letter' && detail.original === 'same'
      const deadLetter = { connection, topic, partition: letter.partition, offset: letter.offset }
      const { headers } = needsDeadLetterHeaders ? await fetchDraft(deadLetter) : draft
      return { ...draft, headers: headers.filter(({ name }) => !detail.errorHeaders.includes(name)) }
    }
    load().then(
      draft => setState({ draft }),
      (error: unknown) => setState({ failure: failureOf(error) }),
    )
  }, [connection, topic, edit, keyDecoder, valueDecoder])
  return state
}
