import { useCallback, useRef, useState } from 'react'
import { bridge, failureOf } from '../../bridge/bridge.ts'
import type { InputOf } from '../../../src-main/contract/contract.ts'
import type { Failure } from '../../../src-main/contract/failure.ts'
import type { ProduceProgress } from '../../../src-main/contract/views/records.ts'
import { startTask } from '../../tasks/tasks.ts'
import { texts } from './texts.ts'

/** The latency of the records that were acknowledged shortly before a time. */
export interface LatencySample {
  readonly atMs: number
  readonly median: number
  readonly p99: number
}

/** Five minutes. Older ones are dropped. */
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

/** Produces many records. This continues in another tab, and the status bar shows it. */
export function useProduceRun(): ProduceRun {
  const [progress, setProgress] = useState<ProduceProgress | undefined>(undefined)
  const [latencies, setLatencies] = useState<readonly LatencySample[]>([])
  const [failure, setFailure] = useState<Failure | undefined>(undefined)
  const [isRunning, setRunning] = useState(false)
  const abort = useRef<AbortController | undefined>(undefined)

  const start = useCallback(async (input: InputOf<'records.produceMany'>) => {
    const own = new AbortController()
    abort.current = own
    const task = startTask(texts.progress.task(input.topic), () => own.abort())
    setProgress(undefined)
    setLatencies([])
    setFailure(undefined)
    setRunning(true)
    try {
      for await (const item of bridge.stream('records.produceMany', input, own.signal)) {
        setProgress(item)
        setLatencies(withLatency(item, Date.now()))
        task.update(item.total === null || item.total === 0 ? null : item.acked / item.total, taskDetail(item))
      }
    } catch (error) {
      if (!own.signal.aborted) setFailure(failureOf(error))
    } finally {
      task.end()
      setRunning(false)
    }
  }, [])
  const cancel = useCallback(() => abort.current?.abort(), [])
  const endTransaction = useCallback(
    async (outcome: 'commit' | 'abort') => {
      if (progress === undefined) return
      try {
        await bridge.call('records.endProduce', { run: progress.run, outcome })
      } catch (error) {
        setFailure(failureOf(error))
      }
    },
    [progress],
  )
  return { progress, latencies, failure, isRunning, start, cancel, endTransaction }
}

const withLatency =
  ({ recentLatencyMs: latency = null }: ProduceProgress, atMs: number) =>
  (before: readonly LatencySample[]): readonly LatencySample[] =>
    latency === null ? before : [...before.slice(1 - latenciesMax), { atMs, ...latency }]

const taskDetail = ({ acked, state }: ProduceProgress): string =>
  state === 'waiting' ? texts.progress.open : texts.progress.taskDetail(acked)
