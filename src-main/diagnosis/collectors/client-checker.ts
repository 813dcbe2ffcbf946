// Runs the checks of client applications, and first gathers what they need besides the observed requests (`activity`): the partitions and
// retention of the topics, and the records at which consumers have stopped.
// Example: a consumer keeps fetching offset 42. The record there is read, so that the draft can say that it is not valid JSON.
import type { ClientActivity } from '../../../broker-core/traffic/client-activity.ts'
import { recentMs, type Scope } from '../../../broker-core/traffic/tally.ts'
import { createTimeSlicer } from '../../base/scheduling/time-slicer.ts'
import { fetchAllTopics } from '../../sampling/topics/all-topics.ts'
import type { TopicShape } from '../clients/client-context.ts'
import { findExits } from '../clients/consumer-exits.ts'
import { checkClients, closeEnded, createClientContext } from '../clients/diagnose-clients.ts'
import { checkRegistry } from '../clients/registry-checks.ts'
import { findRetryLoops } from '../clients/retry-loops.ts'
import type { Draft } from '../finding.ts'
import { noOddRecords } from '../records/odd-records.ts'
import type { DiagnosisSources } from './cluster-state-collector.ts'
import { findRetentionMs } from './group-findings.ts'
import type { RecordInspector } from './record-inspector.ts'
import { findEndOfFaults } from '../clients/injected-faults.ts'

/** `host` is Brokerbench's local cluster, and undefined for any other. `monitor` has a client and cached data of the cluster. */
interface Sources extends Pick<DiagnosisSources, 'host' | 'monitor' | 'nowMs'> {
  /** Reads records, and remembers the "odd" ones, which have an unexpected format. */
  readonly recordInspector: RecordInspector | undefined
}

/** How long to wait for records to be inspected. The UI gets a late result with its next refresh, but a test (`all`) calls only once. */
export const inspectionTimeoutMs: Readonly<Record<Scope, number>> = { recent: 300, all: 5_000 }
const topicDetailsMaxAgeMs = 10_000
const topicDetailsTimeoutMs = 1_000

export class ClientChecker {
  readonly #sources: Sources
  #lastRecentCheckMs = -Infinity

  constructor(sources: Sources) {
    this.#sources = sources
  }

  async check(scope: Scope, activity: Readonly<Record<Scope, ClientActivity>>): Promise<Draft[]> {
    const { host, monitor, nowMs, recordInspector } = this.#sources
    // Rates and habits that have ended while nobody was watching show only in the older activity.
    const checkedScope = nowMs() - this.#lastRecentCheckMs > recentMs / 2 ? 'all' : scope
    if (scope === 'recent') this.#lastRecentCheckMs = nowMs()
    const topics = await this.#describeTopics(checkedScope === 'all' ? activity.all : activity.recent)
    const oddRecords = recordInspector ?? noOddRecords
    const findFaultEndMs = (description: string) => findEndOfFaults(host?.faults.list() ?? [], description)
    const cumulative = createClientContext(activity.all, {
      topics,
      seesAllClients: host !== undefined,
      oddRecords,
      findFaultEndMs,
    })
    const recent = createClientContext(activity.recent, { ...cumulative, cumulative })

    // The positions at which consumers keep retrying or have disconnected. Their records are read, in case one is malformed.
    const stopPositions = [...findRetryLoops(cumulative), ...findExits(checkedScope === 'all' ? cumulative : recent)]
    await recordInspector?.inspect(stopPositions, inspectionTimeoutMs[scope])
    const oddRecordsAtStops = stopPositions.flatMap(it => oddRecords.at(it) ?? [])

    const yieldIfBusy = createTimeSlicer(monitor.client.env)
    const schemaRegistryActivity = host?.traffic.registry.activity('all', nowMs()) ?? []
    const draftLists = [closeEnded(checkRegistry(schemaRegistryActivity, topics, oddRecordsAtStops), cumulative)]
    for (const drafts of checkClients(recent, checkedScope)) {
      draftLists.push(drafts)
      await yieldIfBusy()
    }
    return draftLists.flat()
  }

  /** Describes the topics from the last sample of the cluster. Fetches new metadata if that lacks a topic that is being produced to. */
  async #describeTopics({ produced, consumed }: ClientActivity): Promise<ReadonlyMap<string, TopicShape>> {
    const { client, topicDetails: details, sampler } = this.#sources.monitor
    const sampledCluster = sampler.now.value.cluster
    const unsampledTopics = [...new Set(produced.map(it => it.topic))].filter(topic => !sampledCluster.topics.has(topic))
    const fetchTopics = () => fetchAllTopics(client, { current: unsampledTopics, timeoutMs: 1_000 }).catch(() => sampledCluster)
    const { topics } = unsampledTopics.length === 0 ? sampledCluster : await fetchTopics()
    const hasStartAtEnd = consumed.some(it => it.positions.some(position => position.startAtEnd !== null))
    const hasOldBatches = produced.some(it => it.oldestBatch !== null)
    // Start offsets and retention times are needed only if a consumer has started at the end of a partition, or if a producer has sent
    // records with old timestamps.
    if (hasStartAtEnd || hasOldBatches) await details.refresh(topics, topicDetailsMaxAgeMs, topicDetailsTimeoutMs)
    const toShape = (name: string, partitions: readonly { readonly replicas: readonly number[] }[]): TopicShape => ({
      partitions: partitions.length,
      replicas: partitions[0]?.replicas.length ?? 1,
      retentionMs: findRetentionMs(details, name),
      startOffset: partition => details.startOffset(name, partition),
    })
    return new Map([...topics].map(([name, { partitions }]) => [name, toShape(name, partitions)]))
  }
}
