// The state of the one slice that is running or has just finished. A slice takes records, with their offsets and schemas, from a
// source to the local cluster or to a file, which is called a bundle.
import { create } from 'zustand'
import { plural } from '../../../src-main/shared/text/numbers.ts'
import type { SliceProgress } from '../../../src-main/contract/views/slices.ts'
import { failureOf } from '../../bridge/bridge.ts'
import { routeId } from '../../navigation/route.ts'
import { openPage, useTabs } from '../../navigation/tabs.ts'
import { runTask, type TaskState } from '../../tasks/tasks.ts'
import { toast } from '../../widgets/dialogs/toasts.ts'
import type { SliceSide } from './record-cards.tsx'
import type { SliceForm } from './slice-form.ts'
import { texts } from './texts.ts'
import type { ConnectionView } from '../../../src-main/contract/views/app.ts'
import { connectionColour, useConnections } from '../../common/cluster/connections.ts'
import { onLocalReplaced } from '../../common/cluster/local-cluster.ts'

const runTexts = texts.run

/** What the UI shows about a running slice, snapshot export or bundle import. */
export interface SliceDescription {
  /** The connection whose page shows the progress. */
  readonly page: string
  readonly source: SliceSide
  /** The target bundle, or null if the target is the local cluster. */
  readonly file: string | null
  /** The local name of each renamed topic, by its name in the source. */
  readonly names: Readonly<Record<string, string>>
  /** The submitted form, so that the user can change it and retry. */
  readonly form?: SliceForm
}

export interface SliceRun extends SliceDescription, TaskState<SliceProgress> {
  /** When `progress.phase` began, on the same clock as `progress.tookMs`. */
  readonly phaseFromMs: number
}

/** Only one slice runs at a time. Its result stays until the user closes it. */
export const useSliceRun = create<{ readonly run: SliceRun | null }>(() => ({ run: null }))

export const closeSliceRun = (): void => useSliceRun.setState(({ run }) => ({ run: run?.phase === 'running' ? run : null }))
export const useBusyReason = (): string | undefined =>
  useSliceRun(({ run }) => (run?.phase === 'running' ? texts.problems.busy : undefined))

// The report of a finished slice would link to topics that no longer exist. A failure stays, because it says why the slice stopped.
onLocalReplaced(() => {
  if (useSliceRun.getState().run?.phase === 'done') closeSliceRun()
})

export function startSlice(description: SliceDescription, open: (signal: AbortSignal) => AsyncIterable<SliceProgress>): void {
  if (useSliceRun.getState().run?.phase === 'running') return
  let run: SliceRun | undefined
  void runTask({
    title: runTexts.task(description.source.name),
    run: open,
    status: ({ fraction, records }) => ({ fraction, detail: plural(records, 'record') }),
    onChange(task) {
      // `run` still has the previous state here. An update without `recent` records keeps the previous ones.
      const progress = task.progress && { ...task.progress, recent: task.progress.recent ?? run?.progress?.recent ?? null }
      const isSamePhase = progress?.phase === run?.progress?.phase
      const phaseFromMs = isSamePhase ? run?.phaseFromMs : progress?.tookMs
      run = { ...description, ...checkOutcome(task), progress, phaseFromMs: phaseFromMs ?? 0 }
      useSliceRun.setState({ run })
      if (run.phase === 'done' || run.phase === 'failed') notifyIfHidden(run)
    },
  })
}

/** A slice has succeeded if and only if its report arrived, however its stream ended. */
function checkOutcome(task: TaskState<SliceProgress>): TaskState<SliceProgress> {
  if (task.phase === 'running') return task
  if (task.progress?.report) return { ...task, phase: 'done', failure: null }
  return task.phase === 'done' ? { ...task, phase: 'failed', failure: failureOf(new Error(runTexts.endedEarly)) } : task
}

/** The export of a snapshot, which has a file but no form, is shown on the Snapshots page, where it was started. */
export const routeOfRun = ({ page, form, file }: SliceDescription) =>
  ({ kind: form === undefined && file !== null ? 'snapshots' : 'slices', connection: page }) as const

/** Shows the result in a toast, unless its page is the active one. */
function notifyIfHidden(run: SliceRun): void {
  const route = routeOfRun(run)
  if (useTabs.getState().activeId === routeId(route)) return
  const { main, rest, tone } = summarizeRun(run)
  const action = { label: runTexts.show, run: () => openPage(route) }
  toast({ level: tone === 'bad' ? 'error' : 'info', title: main, detail: run.failure?.message ?? rest, action })
}

const sumRecords = (all: readonly { readonly records: number }[]): number => all.reduce((total, it) => total + it.records, 0)

/** Returns a headline (`main`) and the sentence that follows it (`rest`). */
export function summarizeRun({ phase, progress, source: { name: source }, file, form }: SliceRun): {
  main: string
  rest: string
  tone: 'bad' | 'good'
} {
  if (phase === 'cancelled') return { main: runTexts.stopped(source), rest: '', tone: 'good' }
  if (phase === 'running') {
    const records = form?.span === 'newest' ? runTexts.newestOf : runTexts.records
    const subject = form?.topics.length === 1 ? `${records} of ${form.topics[0]}` : records
    const main = file === null ? runTexts.arriving(subject, source) : runTexts.leaving(subject, source)
    if (form === undefined) return { main, rest: '', tone: 'good' }
    return { main, rest: form.isMasked ? runTexts.anonymizing : runTexts.notMasked, tone: 'good' }
  }
  const report = progress?.report
  if (!report) return { main: runTexts.failed(source), rest: '', tone: 'bad' }
  const recordCount = sumRecords(report.topics)
  const main = report.bundle === null ? runTexts.arrived(recordCount, source) : runTexts.written(recordCount, source)
  return { main, rest: describeCaveat(report), tone: 'good' }
}

/** Returns the most important note about a finished slice: records that were left out, or else how it was masked. */
function describeCaveat({ leftOut, masking, masked }: NonNullable<SliceProgress['report']>): string {
  const leftOutCount = sumRecords(leftOut)
  if (leftOutCount > 0) return runTexts.wereLeftOut(leftOutCount)
  const unmaskedPrivateFields = masking?.flatMap(it => it.looksPrivate) ?? []
  if (unmaskedPrivateFields.length > 0) return runTexts.keptPrivate(unmaskedPrivateFields.length)
  return masked.length === 0 ? runTexts.notMasked : runTexts.masked(masked.length)
}

/** Estimates the time left in the current phase, rounded up to seconds. Null during its first second. */
export function estimateRemainingMs({ progress, phaseFromMs }: SliceRun): number | null {
  if (progress === null || !progress.fraction || progress.tookMs - phaseFromMs < 1_000) return null
  return Math.ceil(((progress.tookMs - phaseFromMs) * (1 / progress.fraction - 1)) / 1_000) * 1_000
}

/** Undefined if the app is running without a local cluster. */
export const useLocalConnection = (): ConnectionView | undefined =>
  useConnections(state => state.connections.find(it => it.kind === 'local'))

/** Describes the target of a topic's records: a bundle file or a local topic. */
export function targetSide(
  { file, names }: Pick<SliceDescription, 'file' | 'names'>,
  local: ConnectionView | undefined,
  topic: string,
): SliceSide {
  if (file !== null || local === undefined) return { name: texts.file.label, note: file ?? '' }
  return { name: local.name, note: new Map(Object.entries(names)).get(topic) ?? topic, colour: connectionColour(local) }
}
