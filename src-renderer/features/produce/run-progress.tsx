// A "run" produces many records in the background, optionally in one transaction. `useProduceRun` controls it, and `RunProgress` shows it.
import { useState } from 'react'
import { ChartLegend, noChoice } from '../../charts/chart-legend.tsx'
import { TimeChart } from '../../charts/time-chart.tsx'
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
import { runTask, type TaskState } from '../../tasks/tasks.ts'

const words = texts.progress

interface RunProgressProps {
  readonly connection: string
  readonly topic: string
  readonly run: ProduceRun
}

/** Shows the progress, the rate and the state of the transaction. */
export function RunProgress({ connection, topic, run }: RunProgressProps) {
  const { progress, failure, isRunning } = run
  if (progress === undefined && failure === undefined && !isRunning) return null
  return (
    <Section title={words.title} aside={progress !== undefined && <StateMark progress={progress} isRunning={isRunning} />}>
      <div className={styles.run}>
        {failure !== undefined && <FailureText failure={failure} />}
        {progress === undefined && isRunning && <progress aria-label={words.title} />}
        {progress !== undefined && (
          <>
            {progress.total === null && isRunning && <progress aria-label={words.title} />}
            {progress.total !== null && (
              <progress aria-label={words.title} value={progress.acked} max={Math.max(1, progress.total)} />
            )}
            <div className={styles.measured}>
              <Facts facts={listProgressFacts(progress)} />
              <LatencyChart samples={run.latencies} />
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
        {progress?.last !== undefined && progress.last !== null && (
          <Button
            onClick={() => {
              const at = { kind: 'record', ...progress.last } as { kind: 'record'; partition: number; offset: number }
              openPage({ kind: 'topic', connection, topic, view: 'messages', at })
            }}
          >
            {words.showLast}
          </Button>
        )}
      </div>
    </Section>
  )
}

const latencyLines = [
  { id: 'median', name: words.median, colour: 'var(--written)', isArea: true },
  { id: 'p99', name: words.p99, colour: 'var(--others)' },
] as const

const formatLatency = (ms: number): string => (Number.isInteger(ms) ? formatDuration(ms) : latencyText(ms))

/** How long records took from sending to acknowledgement. Not shown for a run that is too short for two samples. */
function LatencyChart({ samples }: { readonly samples: readonly LatencySample[] }) {
  // The legend lets the user hide a line.
  const [legendState, setLegendState] = useState(noChoice)
  const [fromMs = 0, toMs = 0] = [samples[0]?.atMs, samples.at(-1)?.atMs]
  if (toMs <= fromMs) return null
  const series = latencyLines.map(line => ({ ...line, points: samples.map(it => ({ atMs: it.atMs, value: it[line.id] })) }))
  return (
    <div>
      <ChartLegend
        listed={series}
        choice={legendState}
        onChoice={setLegendState}
        noun="line"
        all={() => series}
        allCount={series.length}
      />
      <TimeChart
        label={words.latencyChart}
        series={series.filter(({ id }) => !legendState.hidden.has(id))}
        range={{ fromMs, toMs }}
        unit="milliseconds"
        formatValue={formatLatency}
        heightPx={140}
      />
    </div>
  )
}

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

/** The produce latency of the records acknowledged shortly before `atMs`. */
interface LatencySample {
  readonly atMs: number
  readonly median: number
  readonly p99: number
}

/** Five minutes of samples. Older ones are dropped. */
const latenciesMax = 1_200

export interface ProduceRun {
  readonly latencies: readonly LatencySample[]
  readonly progress: ProduceProgress | undefined
  readonly failure: Failure | undefined
  readonly isRunning: boolean
  readonly start: (input: InputOf<'records.produceMany'>) => Promise<void>
  /** Stops producing. An open transaction is aborted. */
  readonly cancel: () => void
  readonly endTransaction: (outcome: 'commit' | 'abort') => Promise<void>
}

/** Produces many records as a background task. */
export function useProduceRun(): ProduceRun {
  const [task, setTask] = useState<TaskState<ProduceProgress>>()
  const [latencies, setLatencies] = useState<readonly LatencySample[]>([])
  const [endFailure, setEndFailure] = useState<Failure>()
  const progress = task?.progress ?? undefined

  const start = async (input: InputOf<'records.produceMany'>) => {
    setLatencies([])
    setEndFailure(undefined)
    await runTask({
      title: texts.progress.task(input.topic),
      run: signal => bridge.stream('records.produceMany', input, signal),
      status: toTaskStatus,
      onChange(next) {
        setTask(next)
        if (next.phase === 'running' && next.progress !== null) setLatencies(appendLatency(next.progress, Date.now()))
      },
    })
  }
  const endTransaction = async (outcome: 'commit' | 'abort') => {
    if (progress === undefined) return
    await bridge
      .call('records.endProduce', { run: progress.run, outcome })
      .catch((error: unknown) => setEndFailure(failureOf(error)))
  }
  const failure = task?.failure ?? endFailure
  return {
    progress,
    latencies,
    failure,
    isRunning: task?.phase === 'running',
    start,
    cancel: () => task?.cancel(),
    endTransaction,
  }
}

/** Returns a state updater that appends the latest latency, if there is one, and keeps at most `latenciesMax` samples. */
const appendLatency =
  ({ recentLatencyMs: latency = null }: ProduceProgress, atMs: number) =>
  (samples: readonly LatencySample[]): readonly LatencySample[] =>
    latency === null ? samples : [...samples.slice(1 - latenciesMax), { atMs, ...latency }]

const toTaskStatus = ({ acked, total, state }: ProduceProgress) => ({
  fraction: total === null || total === 0 ? null : acked / total,
  detail: state === 'waiting' ? texts.progress.open : texts.progress.taskDetail(acked),
})
