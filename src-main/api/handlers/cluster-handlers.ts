// Handlers for the `cluster.*` and `topics.*` operations. Those that show live data use the connection's monitor, whose sampler polls the
// cluster in the background. A poll of a large cluster covers only some topics and groups, so handlers tell the sampler which ones are on
// screen (`sampler.show`), and it polls those first. `sampler.now` holds the result of the latest poll, and `asOfMs` is its time.
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import type { ClusterStatus, RateSample } from '../../contract/views/cluster.ts'
import { knownRecords } from '../../contract/lag.ts'
import type { ConnectionMonitor } from '../../sampling/connection-monitor.ts'
import type { ShowRequest } from '../../sampling/polling/on-screen.ts'
import type { Handlers, HandlersOf } from '../../base/calls/handlers.ts'
import { snapshotThenUpdates } from '../../base/scheduling/watch.ts'
import { fetchClusterFeatures } from '../../admin/cluster/features.ts'
import { fetchClusterOverview, computeClusterHealth } from '../../admin/cluster/overview.ts'
import { securedTarget } from '../../admin/brokers/secured-clients.ts'
import { clientSnippets } from '../../local-cluster/snippets/client-snippets.ts'
import {
  addPartitions,
  alterTopicConfig,
  createTopic,
  dropTopics,
  emptyTopic,
  planLayout,
} from '../../admin/topics/change-topics.ts'
import {
  cancelReassignment,
  electPreferred,
  planReassignment,
  reassign,
  watchReassignments,
} from '../../admin/topics/reassignments.ts'
import { listTopicSummaries, watchTopics } from '../../admin/topics/list-topics.ts'
import { configDefinitions, readTopicConfig } from '../../admin/topics/topic-config.ts'
import { fetchTopicDetail } from '../../admin/topics/topic-detail.ts'
import {
  type ConsumersSample,
  describeMissingGroups,
  listTopicConsumers,
  selectConsumers,
} from '../../admin/topics/topic-consumers.ts'
import { checkConsumers } from '../../admin/topics/check-consumers.ts'
import { TopicLagIndex } from '../../admin/topics/topic-lag-index.ts'
import { watchTopicConsumers, watchTopicLags } from '../../admin/topics/watch-consumers.ts'
import { createTimeSlicer } from '../../base/scheduling/time-slicer.ts'
import { inBackground } from '../../base/scheduling/time.ts'
import { countReplicas } from '../../sampling/topics/replica-counts.ts'
import { mayBeLarge } from '../../sampling/topics/topic-details-cache.ts'
import type { Workbench } from '../workbench.ts'

/** How long a call waits for the sampler to read every group. After that, it responds with the groups that have been read. */
const allGroupsTimeoutMs = 5_000
const firstPollTimeoutMs = 5_000
const shownConsumersMax = 50

export function clusterHandlers(workbench: Workbench): HandlersOf<'cluster' | 'topics'> {
  const { clusters, connections, monitors, nowMs, memoryBytes = () => process.memoryUsage.rss() } = workbench
  return {
    async 'cluster.overview'({ connection }, { signal }) {
      const { polling: pollingClient, topicDetails } = monitors.of(connection)
      const sources = { connection: connections.get(connection), client: pollingClient, topicDetails }
      return await fetchClusterOverview({ ...sources, nowMs, signal })
    },
    'cluster.features': ({ connection }, { signal }) =>
      fetchClusterFeatures({ client: monitors.of(connection).client, nowMs, signal }),
    // Example code with which the user's own clients can connect.
    'cluster.snippets'({ connection }) {
      const { bootstrap, kind, security } = connections.get(connection)
      const localSetup = kind === 'local' ? workbench.host?.shape : undefined
      // If the local cluster has closed its plaintext listener to applications, they must connect to the secured one.
      const isAuthenticationRequired = localSetup?.security?.isPlainClosed === true
      if (isAuthenticationRequired) return Promise.resolve(clientSnippets(securedTarget(localSetup)))
      return Promise.resolve(clientSnippets({ bootstrap: bootstrap.join(','), security }))
    },
    'cluster.status': ({ connection }, { signal }) =>
      watchUntilClosed(monitors.of(connection), signal, (monitor, streamSignal) =>
        watchStatus(connection, monitor, memoryBytes, streamSignal),
      ),
    'cluster.show': async ({ connection, ...names }) => showListed(monitors.of(connection), names),
    'cluster.quotaWait': ({ connection }, { signal }) => clusters.quotaWaits.watch(connections.get(connection).id, signal),
    'cluster.rates': ({ connection }, { signal }) => watchUntilClosed(monitors.of(connection), signal, watchRates),
    'cluster.events': ({ connection }, { signal }) =>
      watchUntilClosed(monitors.of(connection), signal, (monitor, streamSignal) =>
        snapshotThenUpdates(monitor.sampler.events, streamSignal),
      ),
    async 'topics.list'({ connection, includeInternal }, { signal }) {
      const list = await listTopicSummaries(monitors.of(connection), { includeInternal, signal })
      return { asOfMs: nowMs(), ...list }
    },
    'topics.names': async ({ connection }, { signal }) => await fetchTopicNames(clusters.client(connection), signal),
    'topics.watch': ({ connection }, { signal }) => watchUntilClosed(monitors.of(connection), signal, watchTopics),
    ...consumerHandlers(workbench),
    'topics.planLayout': (request, { signal }) => planLayout(clusters.client(request.connection), request, signal),
    'topics.detail'({ connection, topic }, { signal }) {
      // Unlike `monitors.of`, this does not start a monitor if the connection has none.
      const monitor = monitors.find(connection)
      monitor?.sampler.show({ topics: [topic] })
      const client = monitor?.polling ?? clusters.client(connection)
      return fetchTopicDetail(client, topic, { nowMs, signal })
    },
    'topics.create': (request, { signal }) =>
      request.validateOnly
        ? createTopic(clusters.client(request.connection), request, signal)
        : changeTopics(monitors.of(request.connection), [request.topic], client => createTopic(client, request, signal)),
    'topics.delete': ({ connection, topics }, { signal }) =>
      changeTopics(monitors.of(connection), topics, client => dropTopics(client, topics, signal)),
    'topics.addPartitions': (request, { signal }) =>
      changeTopics(monitors.of(request.connection), [request.topic], client => addPartitions(client, request, signal)),
    'topics.empty': ({ connection, topic }, { signal }) =>
      changeTopics(monitors.of(connection), [topic], client => emptyTopic(client, topic, signal)),
    'topics.config': ({ connection, topic }, { signal }) => readTopicConfig(clusters.client(connection), topic, signal),
    'topics.alterConfig': (request, { signal }) => alterTopicConfig(clusters.client(request.connection), request, signal),
    'topics.configDefinitions': () => Promise.resolve(configDefinitions()),
    'topics.electLeaders': (request, { signal }) => electPreferred(clusters.client(request.connection), request, signal),
    'topics.planReassignment': (request, { signal }) => planReassignment(clusters.client(request.connection), request, signal),
    'topics.reassign': (request, { signal }) =>
      reassign(clusters.client(request.connection), request, workbench.throttles, signal),
    'topics.cancelReassignment': (request, { signal }) =>
      cancelReassignment(clusters.client(request.connection), request, signal),
    'topics.reassignments': ({ connection }, { signal }) => watchReassignments(clusters.client(connection), signal),
  }
}

/** Tells the sampler which topics and groups are visible as rows of a list. */
function showListed({ sampler }: ConnectionMonitor, names: ShowRequest): null {
  sampler.show({ ...names, isListed: true })
  return null
}

async function fetchTopicNames(client: KafkaClient, signal: AbortSignal): Promise<string[]> {
  const allTopics = null
  const metadata = await client.refresh(allTopics, { signal, timeoutMs: 10_000 })
  return [...metadata.topics.keys()]
}

/** Makes a change, and then triggers a poll, so that the change is visible soon. */
async function changeTopics<T>(
  monitor: ConnectionMonitor,
  topics: readonly string[],
  change: (client: KafkaClient) => Promise<T>,
): Promise<T> {
  const { client, sampler, topicDetails } = monitor
  const result = await change(client)
  // The polls of a large cluster have a traffic budget, and rarely fetch all topics. They could miss the change for a long time.
  const isLargeCluster = sampler.budget.isLimited || mayBeLarge(client.cluster().topics)
  if (isLargeCluster) await refreshTopicMetadata(monitor, topics)
  sampler.show({ topics, isListed: true })
  topicDetails.expire()
  sampler.sampleNow()
  return result
}

const recheckDelaysMs = [1_000, 3_000, 10_000]

/**
 * Refreshes the topics' metadata now, and again after each of the delays. Once is not enough: the broker that responds may not know of
 * the change yet, or a slow response from before the change may overwrite the new metadata.
 */
async function refreshTopicMetadata({ client, sampler }: ConnectionMonitor, topics: readonly string[]): Promise<void> {
  const refresh = () => client.refresh(topics, { signal: sampler.stopped, timeoutMs: 3_000 }).catch(() => undefined)
  await refresh()
  const recheck = () => {
    if (!sampler.stopped.aborted) void refresh()
  }
  for (const delayMs of recheckDelaysMs) client.env.timers.after(delayMs, recheck, inBackground)
}

/** Returns the groups and their lag from the latest poll. Waits for the first poll if necessary. */
export async function loadConsumersSample({ sampler }: ConnectionMonitor): Promise<{ asOfMs: number; sample: ConsumersSample }> {
  const isBeforeFirstPoll = sampler.now.value.asOfMs === 0
  if (isBeforeFirstPoll) await sampler.nextRound(firstPollTimeoutMs)
  return { asOfMs: sampler.now.value.asOfMs, sample: selectConsumers(sampler) }
}

/** Tells the sampler that a topic and its first consumer groups are on screen, so that it samples them before the others. */
export function markConsumersOnScreen(
  { sampler }: ConnectionMonitor,
  topic: string,
  groups: readonly { readonly group: string }[],
): void {
  sampler.show({ topics: [topic] })
  sampler.show({ groups: groups.slice(0, shownConsumersMax).map(it => it.group), isListed: true })
}

type ConsumerHandlers = Pick<Handlers, `topics.${'lags' | 'watchLags' | 'consumers' | 'watchConsumers' | 'checkConsumers'}`>

/**
 * Handlers for the groups that consume topics, and their lag. There may be thousands of groups, so a "time slicer" pauses the
 * computation regularly to let other work run.
 */
function consumerHandlers({ monitors }: Workbench): ConsumerHandlers {
  return {
    async 'topics.lags'({ connection }) {
      const { sampler, client } = monitors.of(connection)
      await sampler.untilRead(allGroupsTimeoutMs)
      const sampleInfo = { asOfMs: sampler.now.value.asOfMs, ...describeMissingGroups(sampler) }
      // `update` returns the topics whose lag has changed, which for a new index are all of them.
      const { changed: topicLags } = await new TopicLagIndex().update(selectConsumers(sampler), createTimeSlicer(client.env))
      return { ...sampleInfo, topics: topicLags, rates: sampler.topicRates() }
    },
    'topics.watchLags': ({ connection }, { signal }) =>
      watchUntilClosed(monitors.of(connection), signal, ({ sampler, client }, streamSignal) =>
        watchTopicLags(sampler, client.env, streamSignal),
      ),
    async 'topics.consumers'({ connection, topic }) {
      const monitor = monitors.of(connection)
      const { sampler } = monitor
      await sampler.untilRead(allGroupsTimeoutMs)
      const sampleInfo = { asOfMs: sampler.now.value.asOfMs, ...describeMissingGroups(sampler) }
      const groups = await listTopicConsumers(topic, selectConsumers(sampler, topic), createTimeSlicer(monitor.client.env))
      markConsumersOnScreen(monitor, topic, groups)
      return { topic, ...sampleInfo, groups }
    },
    'topics.watchConsumers': ({ connection, topic }, { signal }) =>
      watchUntilClosed(monitors.of(connection), signal, ({ sampler, client }, streamSignal) =>
        watchTopicConsumers(sampler, topic, client.env, streamSignal),
      ),
    'topics.checkConsumers': ({ connection, topics }, { signal }) => checkConsumers(monitors.of(connection), topics, signal),
  }
}

/** Ends a stream when its connection is removed or changed. The UI then opens it again. */
function watchUntilClosed<T>(
  monitor: ConnectionMonitor,
  signal: AbortSignal,
  watch: (monitor: ConnectionMonitor, signal: AbortSignal) => AsyncGenerator<T, void>,
): AsyncGenerator<T, void> {
  return watch(monitor, AbortSignal.any([signal, monitor.sampler.stopped]))
}

async function* watchStatus(
  connection: string,
  monitor: ConnectionMonitor,
  memoryBytes: () => number,
  signal: AbortSignal,
): AsyncGenerator<ClusterStatus, void> {
  // A broker that is down is missing from the metadata, so the total counts every broker that was ever listed or had replicas.
  const seenBrokerIds = new Set<number>()
  for await (const sample of monitor.sampler.now.read(signal)) {
    const { cluster, failure, asOfMs, progress } = sample
    const isBeforeFirstPoll = asOfMs === 0 && failure === null
    if (isBeforeFirstPoll) continue
    for (const brokerId of cluster.brokers.keys()) seenBrokerIds.add(brokerId)
    for (const brokerId of countReplicas(cluster.topics).brokers.keys()) seenBrokerIds.add(brokerId)
    yield {
      connection,
      asOfMs,
      reachable: failure === null,
      failure,
      brokersUp: failure === null ? cluster.brokers.size : 0,
      brokersTotal: seenBrokerIds.size,
      health: computeClusterHealth(cluster.topics, monitor.topicDetails),
      controllerId: sample.controllerId,
      recordsInPerSecond: sample.recordsInPerSecond,
      recordsOutPerSecond: sample.recordsOutPerSecond,
      recordsReadPerSecond: sample.recordsReadPerSecond,
      ...(progress !== null && { progress }),
      lag: sample.lag,
      lagTotal: knownRecords(sample.lag),
      memoryBytes: memoryBytes(),
    }
  }
}

/** Yields the rate samples so far as one item, and then each new sample. */
async function* watchRates(monitor: ConnectionMonitor, signal: AbortSignal): AsyncGenerator<readonly RateSample[], void> {
  const pastSamples = monitor.sampler.rates.items
  yield pastSamples
  let lastMs = pastSamples.at(-1)?.atMs ?? 0
  for await (const sample of monitor.sampler.rates.read(signal)) {
    if (sample.atMs <= lastMs) continue
    lastMs = sample.atMs
    yield [sample]
  }
}
