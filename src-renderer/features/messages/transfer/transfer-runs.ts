// Starts and tracks transfers: exports of a topic to a file, imports from a file, and copies to another topic. Each is a task of the
// app, so it outlives its dialog and the page. An interrupted import or copy can be resumed.
import { useMemo } from 'react'
import { useShallow } from 'zustand/react/shallow'
import type { InputOf } from '../../../../src-main/contract/contract.ts'
import type { Failure } from '../../../../src-main/contract/failure.ts'
import { leftOutText } from '../../../../src-main/shared/wording/copy-text.ts'
import type { CopyProgress } from '../../../../src-main/contract/views/copy.ts'
import type { TransferProgress } from '../../../../src-main/contract/views/transfer.ts'
import type { TaskReport, TypedTaskRequest } from '../../../../src-main/contract/views/tasks.ts'
import { type AppTask, defineTasks, dismissTask, isTaskShown, showSummary, useAppTasks } from '../../../tasks/app-tasks.ts'
import { formatBytes, formatRate } from '../../../../src-main/shared/text/numbers.ts'
import { showToast } from '../../../widgets/dialogs/toasts.ts'
import { texts } from './texts.ts'
import { fullCoverage, listGaps, toSentence } from '../../../../src-main/contract/coverage.ts'
import {
  countMissingRows,
  findCheckpoint,
  hasLeftOutRecords,
  preventsResuming,
} from '../../../../src-main/shared/task-results.ts'
import { describeFailure } from '../../../../src-main/shared/wording/failure-text.ts'
import { formatListTitle, type ListSource } from '../reading/read-context.ts'

const words = texts.transferState

export type TransferRequest =
  | ({ readonly kind: 'export' } & (InputOf<'transfer.export'> | InputOf<'topicSet.export'>))
  | ({ readonly kind: 'import' } & InputOf<'transfer.import'>)
  | ({ readonly kind: 'copy' } & InputOf<'transfer.copy'>)

/** The progress fields that all kinds of transfer report, plus those of specific kinds. */
type Progress = Omit<TransferProgress, 'path'> & Partial<TransferProgress & CopyProgress>

export interface TransferRun extends Pick<TaskReport<Progress>, 'phase' | 'progress' | 'failure' | 'summary'> {
  readonly id: string
  readonly request: TransferRequest
  /** Names the topics in titles. */
  readonly subject: string
  /** Its dialog no longer offers to resume it, because the user has discarded it or its cluster was replaced. */
  readonly isDismissed: boolean
  readonly cancel: () => void
}

const kindsByName = {
  'transfer.export': 'export',
  'topicSet.export': 'export',
  'transfer.import': 'import',
  'transfer.copy': 'copy',
} as const

type TransferName = keyof typeof kindsByName

/** The context of a task is the run's `subject`. */
const transferTasks = defineTasks<TransferName, string>(Object.keys(kindsByName) as TransferName[], {
  status({ name, progress }) {
    if (progress === null) return { fraction: null, detail: '' }
    return {
      fraction: computeFraction(progress),
      detail: name === 'transfer.copy' ? words.records(progress.records) : rateText(progress),
    }
  },
  onEnd(task) {
    const run = toRun(task)
    if (run.failure !== null) showFailure(run, run.failure)
    else if (run.phase === 'done') showResult(run)
    else showSummary(run)
  },
})

const toRun = ({ name, input, context, ...task }: AppTask<TransferName, string>): TransferRun => ({
  ...task,
  request: { kind: kindsByName[name], ...input } as TransferRequest,
  subject: context,
})

/** Newest first. */
export function useTransferRuns(): readonly TransferRun[] {
  const tasks = useAppTasks(useShallow(transferTasks.select))
  return useMemo(() => tasks.map(toRun).reverse(), [tasks])
}

export const useTransferRun = (id: string | null): TransferRun | undefined => useTransferRuns().find(run => run.id === id)

/** Names the topics of a transfer within a sentence. */
export const describeTopics = (source: ListSource): string =>
  'topics' in source && source.topics.kind === 'all' ? texts.transfer.allTopics : formatListTitle(source)

export function startTransfer(request: TransferRequest, subject = describeTopics(request)): string {
  const { kind, ...input } = request
  const name = 'topics' in input ? 'topicSet.export' : (`transfer.${kind}` as const)
  return transferTasks.start({ name, input, title: words.task[kind](subject), context: subject } as TypedTaskRequest<
    TransferName,
    string
  >)
}

/** Returns the request that resumes an interrupted import or copy, if it had started writing. */
function buildResumeRequest({
  request,
  phase,
  progress,
  failure,
}: TransferRun): Exclude<TransferRequest, { kind: 'export' }> | undefined {
  if (phase === 'running' || phase === 'done' || request.kind === 'export') return undefined
  if (preventsResuming(failure)) return undefined
  const continueFrom = findCheckpoint(request.kind, request, progress)
  return continueFrom && ({ ...request, continueFrom } as typeof request)
}

export const canContinue = (run: TransferRun): boolean => buildResumeRequest(run) !== undefined

export function continueTransfer(run: TransferRun): string {
  const request = buildResumeRequest(run)
  // The new attempt takes the resume file over through `run`. Dismissing the old one first would delete that file.
  const id = startTransfer(request === undefined ? run.request : { run: run.id, ...request }, run.subject)
  dismissTask(run.id)
  return id
}

/** Returns the latest import into the topic, or copy from it, that can be resumed or is waiting for a review. */
export const findUnfinishedTransfer = (
  runs: readonly TransferRun[],
  kind: 'import' | 'copy',
  connection: string,
  topic: string,
): TransferRun | undefined =>
  runs
    .filter(run => !run.isDismissed && (canContinue(run) || run.failure?.reason === 'UNREVIEWED_NAMES'))
    .find(
      ({ request }) =>
        request.kind === kind && request.connection === connection && 'topic' in request && request.topic === topic,
    )

function showResult(run: TransferRun): void {
  const { id, request, subject, progress: last } = run
  const records = last?.records ?? 0
  const title =
    request.kind === 'copy'
      ? words.copied(records, request.to.topic)
      : (request.kind === 'export' ? words.exported : words.imported)(records, subject)
  const file = last?.path === undefined ? [] : [`${formatBytes(last.bytes)} · ${last.path}`]
  const gaps = listGaps(last?.coverage ?? fullCoverage).map(toSentence)
  const detail = [...gaps, ...(request.kind === 'copy' ? describeOmissions(last) : file)].join(' ')
  if (describeShortfall(run) === undefined) showToast({ level: 'info', title, detail })
  else if (!isTaskShown(id))
    showToast({
      level: 'warning',
      title: words.incompleteTitle(words.names[request.kind], subject),
      detail: `${title}. ${detail}`,
    })
}

/** Returns the headline for an export or a copy that has finished without some of its selected records. */
export function describeShortfall({ phase, request, progress }: TransferRun): string | undefined {
  if (phase !== 'done' || progress === null || request.kind === 'import') return undefined
  const missingCount = countMissingRows(request, progress)
  if (missingCount > 0) return words.missingRows(missingCount, missingCount + progress.records)
  return hasLeftOutRecords(request, progress) ? words.incomplete(words.names[request.kind]) : undefined
}

export const describeOmissions = (progress: Progress | null | undefined): string[] => progress?.leftOut?.map(leftOutText) ?? []

export const isFileExistsError = (failure: Failure | null): boolean => failure?.reason === 'FILE_EXISTS'

function showFailure({ id, request, subject }: TransferRun, failure: Failure): void {
  // The dialog asks whether to replace the file.
  if (isFileExistsError(failure)) return
  if (failure.reason === 'UNREVIEWED_NAMES') {
    if (!isTaskShown(id)) showToast({ level: 'error', title: words.needsReview(subject), detail: words.howToReview })
    return
  }
  const title = words.failedTitle[request.kind](subject)
  showToast({ level: 'error', title, detail: describeFailure(failure) })
}

/** From 0 to 1, or null while the total is unknown. */
export function computeFraction(progress: Progress | null): number | null {
  if (progress === null || progress.recordsTotal === null) return null
  if (progress.done || progress.recordsTotal === 0) return 1
  // A sorted export first reads all records. While it is writing them, `sorted` is the number written so far.
  if (progress.sorted !== undefined) return progress.sorted / Math.max(1, progress.records)
  return Math.min(1, progress.scanned / progress.recordsTotal)
}

/** Empty during the first moments, when the rate would be meaningless. */
export const rateText = (progress: Progress): string =>
  progress.tookMs < 50 ? '' : formatRate((progress.scanned * 1_000) / progress.tookMs)
