import { commitsOfRecord } from '../../admin/topics/topic-consumers.ts'
import type { Handlers } from '../../base/calls/handlers.ts'
import { followDownstream } from '../../records/trace/follow-downstream.ts'
import { mayHaveRemovedRecords } from '../../records/trace/removed-records.ts'
import type { Workbench } from '../workbench.ts'
import { loadConsumersSample } from './cluster-handlers.ts'
import { loadApplicationMap } from './monitoring-handlers.ts'

/** Handles the call that follows one record downstream: through the applications that consume it, to the topics that they produce to. */
export function downstreamHandlers(workbench: Workbench, scan: Handlers['records.scan']): Pick<Handlers, 'trace.downstream'> {
  const { clusters, monitors } = workbench
  return {
    async 'trace.downstream'(request, context) {
      const { connection } = request
      const signal = AbortSignal.any([context.signal, clusters.untilReplaced(connection)])
      // The application map lists the producers and consumers of one topic, or of all topics if `topic` is undefined. Producers are only
      // known if the brokers run in this app. On any other cluster the trace ends with the first consumers, so one topic is enough.
      const isExternalCluster = workbench.hostOf(connection) === undefined
      const topic = isExternalCluster ? request.topic : undefined
      const applicationMap = await loadApplicationMap(workbench, { connection, topic })
      const { sample: groupsSample } = await loadConsumersSample(monitors.of(connection))
      return await followDownstream(request, {
        map: applicationMap,
        listCommits: record => commitsOfRecord(record, groupsSample),
        scan: input => scan(input, { ...context, signal }),
        mayHaveRemoved: (scannedTopic, ranges) =>
          mayHaveRemovedRecords(clusters.client(connection), scannedTopic, ranges, signal),
      })
    },
  }
}
