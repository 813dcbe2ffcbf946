// A "run" produces many records in the background, optionally in one transaction. `useProduceRun` controls it, and `RunProgress` shows it.
import { useState } from 'react'
import * as z from 'zod/mini'
import { create } from 'zustand'
import { openPage } from '../../navigation/tabs.ts'
import { Button } from '../../widgets/controls/button.tsx'
import { formatBytes, formatDuration, formatRate } from '../../../src-main/shared/text/numbers.ts'
import { Facts, Section } from '../../widgets/layout/layout.tsx'
import { Status } from '../../widgets/display/marks.tsx'
import { FailureText } from '../../widgets/display/states.tsx'
import type { ProduceProgress } from '../../../src-main/contract/views/records.ts'
import { latencyText } from './send-list.tsx'
import { texts } from './texts.ts'
import styles from './produce.module.css'
import { bridge, failureOf } from '../../bridge/bridge.ts'
import type { InputOf } from '../../../src-main/contract/contract.ts'
import type { Failure } from '../../../src-main/contract/failure.ts'
import { defineTasks, useAppTasks, useShowsTask } from '../../tasks/app-tasks.ts'
import { appendLatencySample, type LatencySample, ProduceLatencyChart } from './latency-chart.tsx'
import { savedField, useFieldHandle, useTabState } from '../../tab-state/tab-state.ts'
import { toInspectorRoute } from '../../navigation/record-route.ts'

const words = texts.progress

export type ProduceInput = InputOf<'records.produceMany'>

/** The tab's latest run. */
const taskIdField = savedField('produce.taskId', z.nullable(z.string()), null)

const noLatencies: readonly LatencySample[] = []
/** By task id. They begin when this page was loaded. */
const useLatencies = create<Readonly<Record<string, readonly LatencySample[]>>>(() => ({}))

const produceTasks = defineTasks(['records.produceMany'], {
  status: ({ progress }) => (progress === null ? { fraction: null, detail: '' } : toTaskStatus(progress)),
  onProgress({ id, progress }) {
    // A report has no latency if no record was acknowledged since the previous report.
    if (!progress?.recentLatencyMs) return
    const before = useLatencies.getState()
    const samples = appendLatencySample(before[id] ?? [], { atMs: Date.now(), ...progress.recentLatencyMs })
    const kept = Object.entries(before).filter(([taskId]) => useAppTasks.getState().tasks.some(task => task.id === taskId))
    useLatencies.setState({ ...Object.fromEntries(kept), [id]: samples }, true)
  },
})

export interface ProduceRun {
  readonly taskId: string | null
  readonly latencies: readonly LatencySample[]
  /** The latest progress report. Undefined before the first. */
  readonly progress: ProduceProgress | undefined
  readonly failure: Failure | undefined
  readonly isRunning: boolean
  readonly start: (input: ProduceInput) => void
  /** Set if the run was rejected before its first record, and the user may confirm it. */
  readonly startAnyway: (() => void) | undefined
  /** Stops producing. An open transaction is aborted. */
  readonly cancel: () => void
  readonly endTransaction: (outcome: 'commit' | 'abort') => Promise<void>
}

/** Produces many records as a background task. */
export function useProduceRun(): ProduceRun {
  const [taskId, setTaskId] = useTabState(taskIdField)
  const { get: readTaskId } = useFieldHandle(taskIdField)
  const task = useAppTasks(state => produceTasks.select(state).find(it => it.id === taskId && !it.isDismissed))
  const latencies = useLatencies(all => all[taskId ?? ''] ?? noLatencies)
  // Set if committing or aborting the transaction has failed.
  const [endFailure, setEndFailure] = useState<Failure>()
  const progress = task?.progress ?? undefined

  const start = (input: ProduceInput) => {
    // A second key press can arrive while the template is still being checked.
    if (produceTasks.select().some(it => it.id === readTaskId() && it.phase === 'running')) return
    setEndFailure(undefined)
    setTaskId(produceTasks.start({ name: 'records.produceMany', input, title: words.task(input.topic), context: null }))
  }
  const endTransaction = async (outcome: 'commit' | 'abort') => {
    if (progress === undefined) return
    await bridge
      .call('records.endProduce', { run: progress.run, outcome })
      .catch((error: unknown) => setEndFailure(failureOf(error)))
  }
  const failure = task?.failure ?? endFailure
  const canConfirm = failure?.rejection?.canConfirm === true && progress === undefined && task !== undefined
  return {
    taskId,
    progress,
    latencies,
    failure,
    isRunning: task?.phase === 'running',
    start,
    startAnyway: canConfirm ? () => start({ ...task.input, isConfirmed: true }) : undefined,
    cancel: () => task?.cancel(),
    endTransaction,
  }
}

/** What the status bar shows for the run. In the state `waiting`, all records are sent, and the transaction is still open. */
const toTaskStatus = ({ acked, total, state }: ProduceProgress) => ({
  fraction: total === null || total === 0 ? null : acked / total,
  detail: state === 'waiting' ? words.open : words.taskDetail(acked),
})

interface RunProgressProps {
  readonly connection: string
  readonly topic: string
  readonly run: ProduceRun
}

/** Shows the progress, the rate and the state of the transaction. */
export function RunProgress({ connection, topic, run }: RunProgressProps) {
  const { progress, failure, isRunning } = run
  useShowsTask(run.taskId)
  if (progress === undefined && failure === undefined && !isRunning) return null
  const lastAcked = progress?.last ?? null
  const openRecord = (position: { readonly partition: number; readonly offset: number }) =>
    openPage(toInspectorRoute(connection, { ...position, topic }))
  return (
    <Section title={words.title} aside={progress !== undefined && <StateMark progress={progress} isRunning={isRunning} />}>
      <div className={styles.run}>
        {failure !== undefined && <FailureText failure={failure} />}
        {run.startAnyway !== undefined && <Button onClick={run.startAnyway}>{texts.sendAnyway}</Button>}
        {progress === undefined && isRunning && <progress aria-label={words.title} />}
        {progress !== undefined && (
          <>
            {/* The total is unknown if the records come from a file. The bar then has no value. */}
            {progress.total === null && isRunning && <progress aria-label={words.title} />}
            {progress.total !== null && (
              <progress aria-label={words.title} value={progress.acked} max={Math.max(1, progress.total)} />
            )}
            <div className={styles.measured}>
              <Facts facts={listProgressFacts(progress)} />
              <ProduceLatencyChart samples={run.latencies} />
            </div>
          </>
        )}
        {/* All records are sent, and the open transaction is waiting for the user's decision. */}
        {progress?.state === 'waiting' && (
          <div className={styles.sendHead}>
            <span className="warn grow">{words.openHint}</span>
            <Button tone="primary" onClick={() => void run.endTransaction('commit')}>
              {words.commit}
            </Button>
            <Button tone="danger" onClick={() => void run.endTransaction('abort')}>
              {words.abort}
            </Button>
          </div>
        )}
        {lastAcked !== null && <Button onClick={() => openRecord(lastAcked)}>{words.showLast}</Button>}
      </div>
    </Section>
  )
}

/** Shows the outcome of the transaction once it has ended, and otherwise the state of the run. */
function StateMark({ progress, isRunning }: { readonly progress: ProduceProgress; readonly isRunning: boolean }) {
  if (progress.outcome !== null)
    return <Status tone={progress.outcome === 'committed' ? 'good' : 'bad'}>{progress.outcome}</Status>
  if (progress.state === 'waiting') return <Status tone="warn">{words.open}</Status>
  if (progress.state === 'done') return <Status tone="good">{words.done}</Status>
  return isRunning ? <Status tone="info">{words.sending}</Status> : <Status tone="warn">{words.stopped}</Status>
}

function listProgressFacts(progress: ProduceProgress): [string, string][] {
  const { latencyMs, last } = progress
  return [
    [words.acknowledged, words.ofTotal(progress.acked, progress.total)],
    [words.rate, formatRate(progress.ratePerSecond)],
    [words.size, formatBytes(progress.bytes)],
    [words.latency, latencyMs === null ? '—' : words.latencies(latencyText(latencyMs.median), latencyText(latencyMs.p99))],
    [words.last, last === null ? '—' : `${texts.sent.partition(last.partition)} · ${texts.sent.offset(last.offset)}`],
    [words.time, formatDuration(progress.tookMs)],
  ]
}
