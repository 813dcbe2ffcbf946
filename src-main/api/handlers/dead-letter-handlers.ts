// Handles the calls that read dead-letter topics and replay their records. `plan` is the dry run of a replay, `send` the replay itself, and
// `sent` lists what has been replayed. Short calls go to a shared worker process, and each long job gets a dedicated one.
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
  /** Throws if too many jobs are running. Otherwise returns a function that releases the slot. */
  const acquireSlot = limitConcurrency(jobsMax, `${jobsMax} dead-letter topics are already being read or replayed`)
  /** Running replays, keyed only by topic name, because two connections may lead to the same cluster. */
  const replaysByTopic = new Map<string, { readonly signal: AbortSignal; readonly ended: Promise<void> }>()
  /** A replay that was stopped may still be waiting for its last acknowledgements. */
  const waitForStoppedReplay = async (topic: string) => {
    const replay = replaysByTopic.get(topic)
    if (replay?.signal.aborted === true) await replay.ended
  }
  const acquireSlotUnlessReplaying = (topic: string) => {
    if (replaysByTopic.has(topic))
      throw refused(`a replay from ${topic} is already running`, 'Wait until it has finished, or stop it.')
    return acquireSlot()
  }
  return {
    ...forwardToSharedWorker([
      'deadLetters.probe',
      'deadLetters.detail',
      'deadLetters.headers',
      'deadLetters.setHeaders',
      'deadLetters.findOpen',
      'deadLetters.close',
    ]),
    async *'deadLetters.read'(request, { signal }) {
      const releaseSlot = acquireSlot()
      try {
        yield* dedicatedWorkers.stream('deadLetters.read', () => request, { signal })
      } finally {
        releaseSlot()
      }
    },
    async 'deadLetters.sent'(request, context) {
      await waitForStoppedReplay(request.topic)
      return await sharedWorker.call('deadLetters.sent', request, context)
    },
    async 'deadLetters.plan'(request, { signal }) {
      await waitForStoppedReplay(request.topic)
      const releaseSlot = acquireSlotUnlessReplaying(request.topic)
      return await dedicatedWorkers.call('deadLetters.plan', request, signal).finally(releaseSlot)
    },
    async *'deadLetters.send'(request, context) {
      // The replay also stops if the connection is made read-only.
      const signal = AbortSignal.any([context.signal, clusters.whileWritable(request.connection)])
      const releaseSlot = acquireSlotUnlessReplaying(request.topic)
      const replayEnd = deferred<void>()
      replaysByTopic.set(request.topic, { signal, ended: replayEnd.promise })
      try {
        yield* dedicatedWorkers.stream('deadLetters.send', () => request, { signal, writes: true })
      } catch (error) {
        throw toWriteError(error, 'the replay')
      } finally {
        replaysByTopic.delete(request.topic)
        replayEnd.resolve()
        releaseSlot()
      }
    },
  }
}
