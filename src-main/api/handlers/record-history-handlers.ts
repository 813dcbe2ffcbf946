import type { Handlers } from '../../base/calls/handlers.ts'
import { collectEvidence } from '../../monitoring/record-history/collect-evidence.ts'
import { buildRecordHistory } from '../../monitoring/record-history/build-history.ts'
import { findStoredCopies } from '../../records/messages/find-stored-copies.ts'
import { localReplicas } from '../../records/messages/replica-files.ts'
import { fetchAllTopics } from '../../sampling/topics/all-topics.ts'
import { findDeadLetters } from '../../transfer/dead-letters/find-dead-letters.ts'
import type { Workbench } from '../workbench.ts'
import { getDiagnoses } from './finding-handlers.ts'
import { getProxies } from './proxy-handlers.ts'

/** Records are searched and decoded by `scan`, in a worker process. */
export function recordHistoryHandlers(workbench: Workbench, scan: Handlers['records.scan']): Pick<Handlers, 'records.explain'> {
  const { clusters, hostOf, monitors, nowMs, timelines } = workbench
  return {
    async 'records.explain'(request, context) {
      const { connection } = request
      // A history must not mix evidence from before and after a restore.
      const signal = AbortSignal.any([context.signal, clusters.untilReplaced(connection)])
      const { client, sampler } = monitors.of(connection)
      const host = hostOf(connection)
      const traffic = (host ?? getProxies(workbench).of(connection))?.traffic
      const evidence = await collectEvidence(request, {
        client,
        signal,
        sampler,
        nowMs,
        timeline: timelines.of(connection),
        traffic: traffic && { source: host ? 'requests' : 'proxy', history: (...query) => traffic.history(...query) },
        scan: (input, stop) => scan(input, { ...context, signal: stop }),
        diagnose: group => getDiagnoses(workbench)(connection).ofGroup(group),
        listFindings: async () => (await getDiagnoses(workbench)(connection).now()).findings,
        findDeadLetters: async (record, stop) =>
          findDeadLetters(client, await fetchAllTopics(client, { signal: stop }), record, stop),
      })
      signal.throwIfAborted()
      const history = buildRecordHistory(evidence)
      if (host === undefined) return history
      const { topic, position } = history
      const partition = position === null ? undefined : client.cluster().topics.get(topic)?.partitions[position.partition]
      const replicas = partition?.replicas ?? []
      return { ...history, storedCopies: findStoredCopies(history, replicas, localReplicas(host.shape.dataDirectory)) }
    },
  }
}
