// Runs the windows' tasks. It is the caller of each operation in place of a window, and reads its stream to the end, also after a stop.
import type { Timers } from '../../../broker-core/kafka/env/clock.ts'
import type { CallContext, Dispatcher } from '../../base/calls/handlers.ts'
import { parseInput } from '../../base/calls/parse-input.ts'
import { findWriteTarget } from '../../base/calls/writes.ts'
import { badInput, refused, toFailure } from '../../base/failures.ts'
import { discardPathSync } from '../../base/files/file-operations.ts'
import { watched } from '../../base/scheduling/watch.ts'
import { contract, type ParsedOf } from '../../contract/contract.ts'
import { type Failure, FailureError } from '../../contract/failure.ts'
import type { TaskReport, TaskRequest, TaskUpdate } from '../../contract/views/tasks.ts'
import {
  findCheckpoint,
  hasLeftOutRecords,
  type LastReport,
  preventsResuming,
  type TransferInput,
} from '../../shared/task-results.ts'
import { describeFailure } from '../../shared/wording/failure-text.ts'
import { streamBulkChange } from './bulk-change.ts'
import type { RunningWork, WorkHandle, WorkNotice } from './running-work.ts'
import type { StoredTransfer, StoredTransfers } from './stored-transfers.ts'
import { type TaskKind, taskKinds } from './task-kinds.ts'

/** Beyond this many, the oldest are dropped. The handlers limit the running ones. */
const endedTasksMax = 50

const startedReport: TaskReport = {
  phase: 'running',
  progress: null,
  failure: null,
  summary: null,
  write: null,
  isAcknowledged: false,
  isDismissed: false,
}

export interface TasksOptions {
  readonly dispatcher: Dispatcher
  readonly work: Pick<RunningWork, 'begin' | 'isQuitting'>
  readonly transfers?: StoredTransfers | undefined
  readonly timers: Timers
  readonly createContext: (callerId: string, signal: AbortSignal) => CallContext
  readonly reportBug: (error: unknown, where: string) => void
}

interface Task {
  readonly request: TaskRequest
  /** The request's input, validated and with its defaults. */
  readonly input: unknown
  readonly kind: TaskKind<unknown, unknown>
  readonly stop: AbortController
  /** Undefined for a task of an earlier run of the app. */
  readonly work: WorkHandle | undefined
  readonly resumePath: string | undefined
  report: TaskReport
}

type ResumeInput = TransferInput & { readonly run?: string }

export class Tasks {
  readonly #options: TasksOptions
  readonly #tasks = new Map<string, Task>()
  readonly #changes = watched(undefined)

  constructor(options: TasksOptions) {
    this.#options = options
    for (const stored of options.transfers?.unfinished ?? []) this.#tasks.set(stored.task.id, restoreTask(stored))
  }

  start({ id, ...request }: ParsedOf<'tasks.start'>): void {
    if (this.#tasks.has(id)) throw badInput(`the id ${id} is already in use by another task`)
    const input: unknown = parseInput(contract[request.name].input, request.input)
    this.#requireLatestCheckpoint(request)
    const kind: TaskKind<unknown, unknown> = taskKinds[request.name]
    const stop = new AbortController()
    const work = this.#options.work.begin({ title: request.title, advice: kind.advice, stop: () => abort(stop) })
    const resumeFile = this.#options.transfers?.planFile({ id, ...request })
    const task: Task = { request, input, kind, stop, work, resumePath: resumeFile?.path, report: startedReport }
    this.#tasks.set(id, task)
    this.#changes.set(undefined)
    void this.#run(task, work, resumeFile === undefined ? request.input : { ...(request.input as object), resumeFile })
  }

  stop(id: string): void {
    abort(this.#tasks.get(id)?.stop)
  }

  acknowledge(id: string): void {
    const task = this.#findEnded(id)
    if (task === undefined) return
    task.work?.forget()
    this.#update(task, { isAcknowledged: true })
  }

  dismiss(id: string): void {
    const task = this.#findEnded(id)
    if (task === undefined) return
    this.#update(task, { isDismissed: true })
    this.#discardResumeFile(task)
  }

  /** For a cluster that was replaced: results are about records that are gone, and resuming a transfer would skip them. */
  dismissAllOf(connection: string): void {
    for (const [id, { request, input }] of this.#tasks) {
      const source = (input as { readonly connection?: string }).connection
      if (source === connection || findWriteTarget(contract[request.name], input) === connection) this.dismiss(id)
    }
  }

  async *watch(signal: AbortSignal): AsyncGenerator<readonly TaskUpdate[], void> {
    const sentReports = new WeakMap<Task, TaskReport>()
    for await (const _ of this.#changes.read(signal))
      yield [...this.#tasks].map(([id, task]) => {
        const { request, report } = task
        const sentReport = sentReports.get(task)
        sentReports.set(task, report)
        return { id, ...(sentReport === undefined && { request }), ...(sentReport !== report && { report }) }
      })
  }

  /** Another window may have resumed the transfer meanwhile. Resuming from an older checkpoint would duplicate records. */
  #requireLatestCheckpoint({ name, input }: TaskRequest): void {
    const { run, continueFrom } = input as ResumeInput
    if (continueFrom === undefined) return
    const kind = name === 'transfer.copy' ? 'copy' : 'import'
    const [, latest] = [...this.#tasks].findLast(([id, task]) => ((task.input as ResumeInput).run ?? id) === run) ?? []
    const checkpoint =
      latest !== undefined && latest.report.phase !== 'running' && isResumable(latest)
        ? findCheckpoint(kind, latest.request.input as ResumeInput, latest.report.progress as LastReport | null)
        : undefined
    if (JSON.stringify(checkpoint) !== JSON.stringify(continueFrom))
      throw refused(
        `this ${kind} was resumed or discarded elsewhere`,
        'Check the target topic before you start over.',
        'OUTDATED_CHECKPOINT',
      )
  }

  async #run(task: Task, work: WorkHandle, callInput: unknown): Promise<void> {
    let write: TaskReport['write'] = null
    let failure: Failure | null = null
    const context: CallContext = {
      ...this.#options.createContext('task', task.stop.signal),
      onWriteFinished: it => void (write = it),
      task: {
        describeStop: () => (task.stop.signal.aborted ? task.kind.describe(task.report.progress, task.input) : undefined),
        auditIfKilled: work.auditIfKilled,
      },
    }
    try {
      for await (const progress of this.#open(task, callInput, context)) this.#update(task, { progress })
    } catch (error) {
      failure = toFailure(error)
      if (failure.code === 'BUG') this.#options.reportBug(error, task.request.name)
    }
    const ending = concludeTask(task, failure)
    work.end(createNotice(task, ending, this.#options.work.isQuitting))
    this.#update(task, { ...ending, write })
    if (!needsResumeFile(task) && task.resumePath !== undefined) discardPathSync(task.resumePath)
    this.#dropOldest()
  }

  #open({ request, input }: Task, callInput: unknown, context: CallContext): AsyncIterable<unknown> {
    const { dispatcher, timers } = this.#options
    return request.name === 'changes.apply'
      ? streamBulkChange(dispatcher, input as ParsedOf<'changes.apply'>, context, timers)
      : dispatcher.stream(request.name, callInput, context)
  }

  /** A later attempt may have taken the file over. */
  #discardResumeFile({ resumePath }: Task): void {
    const isNeeded = [...this.#tasks.values()].some(it => it.resumePath === resumePath && needsResumeFile(it))
    if (resumePath !== undefined && !isNeeded) discardPathSync(resumePath)
  }

  #findEnded(id: string): Task | undefined {
    const task = this.#tasks.get(id)
    return task?.report.phase === 'running' ? undefined : task
  }

  #update(task: Task, change: Partial<TaskReport>): void {
    task.report = { ...task.report, ...change }
    this.#changes.set(undefined)
  }

  #dropOldest(): void {
    const ended = [...this.#tasks].filter(([, { report }]) => report.phase !== 'running')
    // A task stays until a window has reported its end, and while it may be resumed.
    const dispensable = ended.filter(([, task]) => task.report.isAcknowledged && !needsResumeFile(task))
    for (const [id] of dispensable.slice(0, Math.max(0, ended.length - endedTasksMax))) this.#tasks.delete(id)
  }
}

const needsResumeFile = (task: Task): boolean => task.resumePath !== undefined && isResumable(task)

const isResumable = ({ report: { phase, failure, isDismissed } }: Task): boolean =>
  phase !== 'done' && !preventsResuming(failure) && !isDismissed

/** It returns as a failed task, which its dialog offers to resume. `RunningWork` tells the user of its end. */
function restoreTask({ task, position, path }: StoredTransfer): Task {
  const { id: _, ...request } = task
  const isCopy = request.name === 'transfer.copy'
  const message = `the app ended before the ${isCopy ? 'copy' : `import of ${String(request.input.path)}`} was complete`
  const failure: Failure = { code: 'CANCELLED', message }
  const counts = { records: 0, scanned: 0, bytes: 0, recordsTotal: null, tookMs: 0, done: false }
  const report: TaskReport = {
    ...startedReport,
    phase: 'failed',
    progress: { ...counts, ...(isCopy ? { rest: position } : { position }) },
    failure,
    summary: { title: `${request.title} was interrupted`, detail: describeFailure(failure) },
    isAcknowledged: true,
  }
  const kind: TaskKind<unknown, unknown> = taskKinds[request.name]
  return { request, input: request.input, kind, stop: new AbortController(), work: undefined, resumePath: path, report }
}

const abort = (stop: AbortController | undefined): void =>
  stop?.abort(new FailureError({ code: 'CANCELLED', message: 'stopped' }))

type Ending = Pick<TaskReport, 'phase' | 'failure'> & { readonly summary: NonNullable<TaskReport['summary']> }

function concludeTask({ request: { title }, input, kind, stop, report: { progress } }: Task, failure: Failure | null): Ending {
  const isStopped = stop.signal.aborted && (failure === null || failure.code === 'CANCELLED')
  if (failure !== null && !isStopped) {
    const detail = describeFailure(failure)
    return { phase: 'failed', failure, summary: { title: `${title} failed`, detail } }
  }
  const isDone = !isStopped || (progress !== null && kind.isComplete(progress, input))
  const summary = { title: `${title} ${isDone ? 'has finished' : 'was stopped'}`, detail: kind.describe(progress, input) }
  return { phase: isDone ? 'done' : 'cancelled', failure: null, summary }
}

/** A notice is stored and logged, so it leaves out the failure's message, which can quote a record. */
function createNotice({ request, kind, report, resumePath }: Task, { phase, summary }: Ending, isQuitting: boolean): WorkNotice {
  if (phase === 'done' && hasLeftOutRecords(request.input as TransferInput, report.progress ?? {}))
    return { level: 'warning', title: `${request.title} has left out selected records`, detail: summary.detail }
  if (phase === 'done') return { level: 'info', ...summary }
  if (phase === 'failed')
    return { level: 'warning', title: summary.title, detail: `It is unknown how far it got. ${kind.advice}` }
  const title = isQuitting ? `${request.title} was stopped when the app quit` : summary.title
  return { level: 'warning', title, detail: resumePath === undefined ? summary.detail : `${summary.detail} ${kind.advice}` }
}
