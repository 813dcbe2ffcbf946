// Runs the checks of client applications, and first gathers what they need besides the observed requests (`activity`): the partitions and
// retention of the topics, and the records at which consumers have stopped. The checks return drafts, which are preliminary findings.
// Example: a consumer keeps fetching offset 42. The record there is read, so that the draft can say that it is not valid JSON.
// The `scope` of the activity is either `recent`, or `all` for everything since the last reset.
import type { ClientActivity } from '../../../../broker-core/traffic/client-activity.ts'
import type { Scope } from '../../../../broker-core/traffic/tally.ts'
import { createTimeSlicer } from '../../../base/scheduling/time-slicer.ts'
import type { HostTraffic } from '../../../local-cluster/host-traffic.ts'
import { fetchAllTopics } from '../../../sampling/topics/all-topics.ts'
import type { ClientContext, TopicShape } from '../clients/client-context.ts'
import { findExits } from '../clients/consumer-exits.ts'
import { checkClients, createClientContext } from '../clients/diagnose-clients.ts'
import { listJoins } from '../clients/joined-topics.ts'
import { checkRegistry } from '../clients/registry-checks.ts'
import { findRetryLoops } from '../clients/retry-loops.ts'
import type { Draft } from '../finding.ts'
import { noOddRecords } from '../records/odd-records.ts'
import type { DiagnosisSources } from './cluster-state-collector.ts'
import { findRetentionMs } from './group-findings.ts'
import type { RecordInspector } from './record-inspector.ts'

/** `host` is Brokerbench's local cluster, and undefined for any other. `monitor` has a client and cached data of the cluster. */
interface Sources extends Pick<DiagnosisSources, 'host' | 'monitor' | 'nowMs'> {
  /** Reads records, and remembers the "odd" ones, which have an unexpected format. */
  readonly recordInspector: RecordInspector | undefined
  /** Returns the source of the activity. */
  readonly findTraffic: () => HostTraffic | undefined
}

/** How long to wait for records to be inspected. The UI gets a late result with its next refresh, but a test (`all`) calls only once. */
export const inspectionTimeoutMs: Readonly<Record<Scope, number>> = { recent: 300, all: 5_000 }
/** How long the activity since the last reset is cached. It is expensive to read, and its older part hardly changes. */
const cumulativeFreshMs = 10_000
const topicDetailsMaxAgeMs = 10_000
const topicDetailsTimeoutMs = 1_000

export class ClientChecker {
  readonly #sources: Sources
  /** The cached result of `#loadCumulative`. */
  #cumulative: ClientContext | undefined

  constructor(sources: Sources) {
    this.#sources = sources
  }

  /** Returns no drafts if the clients cannot be observed, so that there is no activity. */
  async check(scope: Scope, activity: ClientActivity | undefined): Promise<Draft[]> {
    if (activity === undefined) return []
    const { host, monitor, nowMs, recordInspector } = this.#sources
    const topics = await this.#describeTopics(activity)
    const oddRecords = recordInspector ?? noOddRecords
    const context = createClientContext(activity, { topics, seesAllClients: host !== undefined, oddRecords })

    // The positions at which consumers keep retrying or have disconnected. Their records are read, in case one is malformed.
    const stopPositions = [...findRetryLoops(context), ...findExits(context)]
    await recordInspector?.inspect(stopPositions, inspectionTimeoutMs[scope])
    const oddRecordsAtStops = stopPositions.flatMap(it => oddRecords.at(it) ?? [])

    const yieldIfBusy = createTimeSlicer(monitor.client.env)
    const schemaRegistryActivity = host?.traffic.registry.activity(scope, nowMs()) ?? []
    const draftLists = [checkRegistry(schemaRegistryActivity, topics, oddRecordsAtStops)]
    const cumulative = scope === 'recent' ? await this.#loadCumulative(context) : undefined
    for (const drafts of checkClients({ ...context, cumulative })) {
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

  /**
   * Returns a context like `recentContext`, but with all activity since the last reset. Only one check needs that: the one for
   * applications that join topics by key. Returns undefined if there is no such application.
   */
  async #loadCumulative(recentContext: ClientContext): Promise<ClientContext | undefined> {
    if (listJoins(recentContext).length === 0) {
      this.#cumulative = undefined
      return undefined
    }
    const { asOfMs, sinceMs } = recentContext.activity
    const cachedActivity = this.#cumulative?.activity
    // `sinceMs` is the time of the last reset, so a reset invalidates the cache.
    const isCacheValid = cachedActivity?.sinceMs === sinceMs && Math.abs(asOfMs - cachedActivity.asOfMs) < cumulativeFreshMs
    if (isCacheValid) return this.#cumulative
    const allActivity = await this.#sources
      .findTraffic()
      ?.activity('all')
      .catch(() => undefined)
    this.#cumulative = allActivity && createClientContext(allActivity, recentContext)
    return this.#cumulative
  }
}
