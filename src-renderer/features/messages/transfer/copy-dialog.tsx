import { useState } from 'react'
import { toSentence, listGaps } from '../../../../src-main/contract/coverage.ts'
import type { CopyPreview, CopyProgress } from '../../../../src-main/contract/views/copy.ts'
import { type CallState, useCall } from '../../../bridge/use-call.ts'
import { useConnections } from '../../../common/cluster/connections.ts'
import { MaskReportView } from '../../../common/masking/kept-fields.tsx'
import { selectUnreviewed } from '../../../../src-main/shared/name-choices.ts'
import { NameReviewDialog } from '../../../common/masking/name-review.tsx'
import { openPage } from '../../../navigation/tabs.ts'
import { Button } from '../../../widgets/controls/button.tsx'
import { Dialog } from '../../../widgets/dialogs/dialog.tsx'
import { FormDialog } from '../../../widgets/dialogs/form-dialog.tsx'
import { RetryableFailure, RetryButton, Skeleton } from '../../../widgets/display/states.tsx'
import { useDebounced } from '../../../widgets/use-debounced.ts'
import { buildCopyRequest, type CopyOrigin, initialCopyForm, type CopyForm } from './copy-form.ts'
import { RowTable } from './import-preview.tsx'
import { dismissTask, useShowsTask } from '../../../tasks/app-tasks.ts'
import { texts } from './texts.ts'
import { TransferActions, TransferState } from './transfer-progress.tsx'
import { continueTransfer, findUnfinishedTransfer, startTransfer, type TransferRun, useTransferRuns } from './transfer-runs.ts'
import styles from './transfer.module.css'
import { parseRecordRate } from '../../../../src-main/shared/text/typed-number.ts'
import { describeProblem } from '../../../../src-main/shared/wording/failure-text.ts'
import { CopiedRecords, CopyMasking, CopyOptions, CopyTargetFields } from './copy-fields.tsx'

const copyTexts = texts.copy
/** The debounce delay between typing and loading the preview. */
const debounceMs = 400
const ratePerSecondMax = 100_000_000

/**
 * Asks which records to copy and where, previews the result, and then shows the progress. The copy continues if the dialog is closed. If a
 * copy of this topic was interrupted, it is shown first.
 */
export function CopyDialog({ onClose, ...origin }: CopyOrigin & { readonly onClose: () => void }) {
  // `origin` is the state of the message list from which the dialog was opened: its topic, search and selection.
  const { connection, topic } = origin.context
  const writableConnections = useConnections(state => state.connections).filter(it => !it.readOnly)
  const writableConnectionIds = writableConnections.map(target => target.id)
  const [form, setForm] = useState(() => initialCopyForm(origin, writableConnectionIds))
  // A run is a copy that has been started. While there is one, the dialog shows it instead of the form.
  const [runId, setRunId] = useState<string | null>(null)
  const runs = useTransferRuns()
  // After a restart, the runs may arrive when the dialog is already open.
  const unfinished = findUnfinishedTransfer(runs, 'copy', connection, topic)
  if (runId === null && unfinished !== undefined) setRunId(unfinished.id)
  const run = runs.find(it => it.id === runId)
  useShowsTask(runId)
  const requestOrProblem = buildCopyRequest(origin, form)
  const request = 'problem' in requestOrProblem ? null : requestOrProblem
  const formProblem = 'problem' in requestOrProblem ? requestOrProblem.problem : undefined
  // No preview is loaded while this is null.
  const previewRequest = run === undefined ? request : null
  const preview = useCall('transfer.previewCopy', useDebounced(previewRequest, debounceMs))
  const ratePerSecond = parseRecordRate(form.rate).value ?? null
  // There is no preview until the names in its records have been reviewed, so the main button then opens their review.
  const unreviewedNames = preview.failure?.unreviewedNames
  const [namesInReview, setNamesInReview] = useState<typeof unreviewedNames>()
  const previewProblem = unreviewedNames === undefined ? findPreviewProblem(preview) : undefined
  const disabledReason = formProblem ?? findRateProblem(form.rate) ?? previewProblem
  const createsTopic = preview.data?.target.exists === false
  // `isWhole` means that the preview has read all records. For a large copy, it reads only the first ones, and the total is unknown.
  const exactRecordCount = preview.data?.isWhole === true ? preview.data.records : undefined
  const hasTarget = form.topic !== '' && form.connection !== undefined
  const start = () => {
    if (request === null) return
    setRunId(startTransfer({ kind: 'copy', ...request, ratePerSecond, createsTopic, reviewed: preview.data?.extent }))
  }
  const fieldProps = { form, onChange: (change: Partial<typeof form>) => setForm({ ...form, ...change }) }
  if (run !== undefined) return <RunningCopy run={run} onShowRun={setRunId} onClose={onClose} />
  return (
    <FormDialog
      title={copyTexts.title(topic)}
      isOpen
      onClose={onClose}
      widthPx={940}
      action={unreviewedNames === undefined ? copyTexts.start(exactRecordCount, createsTopic) : copyTexts.reviewNames}
      hasCancel={false}
      disabledReason={disabledReason}
      onSubmit={unreviewedNames === undefined ? start : () => setNamesInReview(unreviewedNames)}
    >
      <CopiedRecords origin={origin} {...fieldProps} />
      <CopyTargetFields writableConnections={writableConnections} {...fieldProps} />
      <CopyOptions preview={preview.data} {...fieldProps} />
      <CopyMasking origin={origin} {...fieldProps} />
      {request !== null && <CopyPreviewView preview={preview} form={form} chosenCount={request.ranges?.length} />}
      {formProblem !== undefined && hasTarget && <p className="bad">{formProblem}</p>}
      {namesInReview !== undefined && (
        <NameReviewDialog
          topics={namesInReview.map(selectUnreviewed)}
          action={copyTexts.confirmAndPreview}
          onConfirmed={() => setNamesInReview(undefined)}
          onClose={() => setNamesInReview(undefined)}
        />
      )}
    </FormDialog>
  )
}

function findRateProblem(text: string): string | undefined {
  if (text.trim() === '') return undefined
  const { value, ambiguity: ambiguousNumberMessage } = parseRecordRate(text)
  const isValid = value !== undefined && Number.isInteger(value) && value > 0 && value <= ratePerSecondMax
  return isValid ? undefined : (ambiguousNumberMessage ?? copyTexts.badRate)
}

function findPreviewProblem({ data, failure }: CallState<CopyPreview>): string | undefined {
  if (failure !== undefined) return failure.message
  if (data === undefined) return copyTexts.reading
  if (data.problem !== null) return describeProblem({ message: data.problem })
  return data.isWhole && data.records === 0 ? copyTexts.noRecords : undefined
}

interface CopyPreviewViewProps {
  readonly preview: CallState<CopyPreview>
  readonly form: CopyForm
  /** The number of rows, if the copy is of rows and not of a range. */
  readonly chosenCount: number | undefined
}

function CopyPreviewView({ preview: { data, failure, reload }, form, chosenCount = 0 }: CopyPreviewViewProps) {
  if (failure?.reason === 'UNREVIEWED_NAMES') return <p role="status">{copyTexts.needsReview}</p>
  if (failure !== undefined) return <RetryableFailure failure={failure} onRetry={() => void reload()} />
  if (data === undefined) return <Skeleton lines={5} />
  return (
    <section className={styles.preview} aria-label={texts.import.preview}>
      {data.problem === null ? (
        <p role="status">
          {data.isWhole && data.records === 0 ? copyTexts.noRecords : copyTexts.summary(data, form.topic.trim())}
        </p>
      ) : (
        <p>
          <span className="bad" role="alert">
            {describeProblem({ message: data.problem })}
          </span>{' '}
          <RetryButton
            failure={data.problemCode && { code: data.problemCode, ...(data.problemReason && { reason: data.problemReason }) }}
            onRetry={() => void reload()}
          />
        </p>
      )}
      {data.problem === null && data.isWhole && data.records < chosenCount && (
        <p className="warn">{copyTexts.fewerThanChosen(data.records, chosenCount)}</p>
      )}
      {[...listGaps(data.coverage).map(toSentence), ...data.warnings].map(warning => (
        <p key={warning} className="warn">
          {warning}
        </p>
      ))}
      {data.partitioning !== undefined && <p className={styles.note}>{data.partitioning.note}</p>}
      {data.masking !== undefined && <MaskReportView report={data.masking} />}
      {data.schemas.length > 0 && <p className={styles.note}>{data.schemas.join(' ')}</p>}
      {data.rows.length > 0 && <RowTable rows={data.rows} />}
    </section>
  )
}

interface RunningCopyProps {
  readonly run: TransferRun
  /** Null returns to the form. */
  readonly onShowRun: (id: string | null) => void
  readonly onClose: () => void
}

/** Shows the progress or the result of a copy. Continuing an interrupted copy starts a new run, which is then shown. */
function RunningCopy({ run, onShowRun, onClose }: RunningCopyProps) {
  const { request } = run
  // The run is always a copy, but its type also covers imports and exports.
  const connections = useConnections(state => state.connections)
  if (request.kind !== 'copy') return null
  if (run.failure?.unreviewedNames !== undefined)
    return (
      <NameReviewDialog
        topics={run.failure.unreviewedNames.map(selectUnreviewed)}
        action={copyTexts.confirmNames}
        onConfirmed={() => onShowRun(continueTransfer(run))}
        onClose={() => {
          dismissTask(run.id)
          onShowRun(null)
        }}
      />
    )
  const target = request.to
  const targetConnectionName = connections.find(it => it.id === target.connection)?.name
  const maskingReport = (run.progress as CopyProgress | null)?.masking
  // The rejected record may be beyond those that the preview has read.
  const rejection = run.failure?.rejection
  const retry = (choice: { skipsRefused: true } | { isConfirmed: true }) =>
    onShowRun(continueTransfer({ ...run, request: { ...request, ...choice } }))
  // The title names the target's connection only if it differs from the source's.
  const otherConnectionName = target.connection === request.connection ? undefined : targetConnectionName
  const openTarget = () => {
    onClose()
    openPage({ kind: 'topic', connection: target.connection, topic: target.topic, view: 'messages' })
  }
  const actions = (
    <>
      {rejection !== undefined && <Button onClick={() => retry({ skipsRefused: true })}>{copyTexts.skipRefused}</Button>}
      {rejection?.canConfirm === true && <Button onClick={() => retry({ isConfirmed: true })}>{copyTexts.confirm}</Button>}
      {run.phase === 'done' && <Button onClick={openTarget}>{copyTexts.open}</Button>}
      <TransferActions
        run={run}
        onAgain={() => onShowRun(null)}
        onContinue={() => onShowRun(continueTransfer(run))}
        onClose={onClose}
      />
    </>
  )
  return (
    <Dialog
      title={copyTexts.runTitle(request.topic, target.topic, otherConnectionName)}
      isOpen
      onClose={onClose}
      widthPx={600}
      actions={actions}
    >
      <TransferState run={run} />
      {maskingReport !== undefined && <MaskReportView report={maskingReport} />}
    </Dialog>
  )
}
