import { create } from 'zustand'
import type { Failure } from '../../../src-main/contract/failure.ts'
import { plural } from '../../../src-main/contract/text/numbers.ts'
import type { SliceProgress, SliceReport } from '../../../src-main/contract/views/slices.ts'
import { failureOf } from '../../bridge/bridge.ts'
import { routeId } from '../../navigation/route.ts'
import { openPage, useTabs } from '../../navigation/tabs.ts'
import { startTask } from '../../tasks/tasks.ts'
import { toast } from '../../widgets/toasts.ts'
import type { Side } from './record-cards.tsx'
import type { SliceForm } from './slice-form.ts'
import { texts } from './texts.ts'

const words = texts.run

/** A slice, snapshot or bundle on its way, as people see it. */
export interface SliceWish {
  /** The connection on whose page it is shown. */
  readonly page: string
  readonly source: Side
  /** Null for the local cluster. */
  readonly file: string | null
  readonly names: Readonly<Record<string, string>>
  readonly masked: readonly string[]
  /** For another attempt. */
  readonly form?: SliceForm
}

export interface SliceRun extends SliceWish {
  readonly progress: SliceProgress | null
  /** When the present phase began, on the clock of `progress.tookMs`. */
  readonly phaseFromMs: number
  /** Null while it runs. */
  readonly end: { readonly report: SliceReport } | { readonly failure: Failure } | 'stopped' | null
  readonly stop: () => void
}

/** One runs at a time. The last one stays until it is closed. */
export const useSliceRun = create<{ readonly run: SliceRun | null }>(() => ({ run: null }))

export const closeRun = (): void => useSliceRun.setState(({ run }) => ({ run: run?.end === null ? run : null }))
export const useBusyReason = (): string | undefined =>
  useSliceRun(({ run }) => (run?.end === null ? texts.problems.busy : undefined))

type Items = (signal: AbortSignal) => AsyncIterable<SliceProgress>

export function startRun(wish: SliceWish, items: Items): void {
  if (useSliceRun.getState().run?.end === null) return
  const abort = new AbortController()
  const run: SliceRun = { ...wish, progress: null, phaseFromMs: 0, end: null, stop: () => abort.abort() }
  useSliceRun.setState({ run })
  void follow(run, items, abort.signal)
}

async function follow(first: SliceRun, items: Items, signal: AbortSignal): Promise<void> {
  const task = startTask(words.task(first.source.name), first.stop)
  let run = first
  let failure = failureOf(new Error(words.endedEarly))
  try {
    for await (const progress of items(signal)) {
      const phaseFromMs = progress.phase === run.progress?.phase ? run.phaseFromMs : progress.tookMs
      run = { ...run, phaseFromMs, progress: { ...progress, recent: progress.recent ?? run.progress?.recent ?? null } }
      useSliceRun.setState({ run })
      task.update(progress.fraction, plural(progress.records, 'record'))
    }
  } catch (error) {
    failure = failureOf(error)
  }
  const report = run.progress?.report ?? null
  run = { ...run, end: report !== null ? { report } : signal.aborted ? 'stopped' : { failure } }
  useSliceRun.setState({ run })
  task.end()
  tellElsewhere(run)
}

function tellElsewhere(run: SliceRun): void {
  const route = { kind: 'snapshots', connection: run.page } as const
  if (run.end === 'stopped' || useTabs.getState().activeId === routeId(route)) return
  const { main, rest, tone } = sentenceOf(run)
  const action = { label: words.show, run: () => openPage(route) }
  toast({ level: tone === 'bad' ? 'error' : 'info', title: main, detail: rest, action })
}

const sum = (all: readonly { readonly records: number }[]): number => all.reduce((total, it) => total + it.records, 0)

export function sentenceOf({ end, source: { name: source }, file, masked, form }: SliceRun): {
  main: string
  rest: string
  tone: 'bad' | 'good'
} {
  if (end === 'stopped') return { main: words.stopped(source), rest: '', tone: 'good' }
  if (end === null) {
    const records = form?.span === 'newest' ? words.newestOf : words.records
    const what = form?.topics.length === 1 ? `${records} of ${form.topics[0]}` : records
    const rest = form === undefined ? '' : words.replaced(masked.length)
    return { main: (file === null ? words.arriving : words.leaving)(what, source), rest, tone: 'good' }
  }
  if ('failure' in end) return { main: words.failed(source), rest: '', tone: 'bad' }
  const { topics, leftOut, bundle } = end.report
  const rest = sum(leftOut) > 0 ? words.wereLeftOut(sum(leftOut)) : words.replaced(end.report.masked.length)
  return { main: (bundle === null ? words.arrived : words.written)(sum(topics), source), rest, tone: 'good' }
}

/** Of the present phase, in whole seconds. Null until a second of it has shown the pace. */
export function leftMs({ progress, phaseFromMs }: SliceRun): number | null {
  if (progress === null || !progress.fraction || progress.tookMs - phaseFromMs < 1_000) return null
  return Math.ceil(((progress.tookMs - phaseFromMs) * (1 / progress.fraction - 1)) / 1_000) * 1_000
}
