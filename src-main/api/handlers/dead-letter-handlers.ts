import type { HandlersOf } from '../../base/calls/handlers.ts'
import { deferred } from '../../base/scheduling/async.ts'
import { refused } from '../../base/failures.ts'
import { limitConcurrency, toWriteError } from '../workers/dedicated-worker.ts'
import type { Workbench } from '../workbench.ts'
import { getWorkerPool } from '../worker-pool.ts'

const jobsMax = 8

export function deadLetterHandlers(workbench: Workbench): HandlersOf<'deadLetters'> {
  const { clusters } = workbench
  const { dedicatedWorkers, sharedWorker, forwardToSharedWorker } = getWorkerPool(workbench)
  const enter = limitConcurrency(jobsMax, `${jobsMax} dead-letter topics are already being read or replayed`)
  /** Running replays, keyed only by topic name, because two connections may lead to the same cluster. */
  const runs = new Map<string, { readonly signal: AbortSignal; readonly ended: Promise<void> }>()
  /** A replay that was stopped may still be waiting for its last acknowledgements. */
  const settled = async (topic: string) => {
    const run = runs.get(topic)
    if (run?.signal.aborted === true) await run.ended
  }
  const enterIdle = (topic: string) => {
    if (runs.has(topic)) throw refused(`a replay from ${topic} is already running`, 'Wait until it has finished, or stop it.')
    return enter()
  }
  return {
    ...forwardToSharedWorker(['deadLetters.probe', 'deadLetters.detail']),
    async *'deadLetters.read'(request, { signal }) {
      const leave = enter()
      try {
        yield* dedicatedWorkers.stream('deadLetters.read', () => request, { signal })
      } finally {
        leave()
      }
    },
    async 'deadLetters.sent'(request, context) {
      await settled(request.topic)
      return await sharedWorker.call('deadLetters.sent', request, context)
    },
    async 'deadLetters.plan'(request, { signal }) {
      await settled(request.topic)
      const leave = enterIdle(request.topic)
      return await dedicatedWorkers.call('deadLetters.plan', request, signal).finally(leave)
    },
    async *'deadLetters.send'(request, context) {
      const signal = AbortSignal.any([context.signal, clusters.whileWritable(request.connection)])
      const leave = enterIdle(request.topic)
      const end = deferred<void>()
      runs.set(request.topic, { signal, ended: end.promise })
      try {
        yield* dedicatedWorkers.stream('deadLetters.send', () => request, { signal, writes: true })
      } catch (error) {
        throw toWriteError(error, 'the replay')
      } finally {
        runs.delete(request.topic)
        end.resolve()
        leave()
      }
    },
  }
}
