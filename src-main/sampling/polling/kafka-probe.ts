// The sampler polls a cluster's metadata, offsets and groups, and sends all its requests through this probe. The probe wraps the Kafka
// client in up to three layers:
// - A budget limits the traffic in a large cluster. The bytes of each request are charged to a purpose, such as 'listing'.
// - Separate connections keep large responses for background work from delaying the foreground, which is what the user has on screen.
// - A circuit breaker makes requests to an unresponsive broker fail at once, so that they don't delay the rest of the poll.
import { describeQuorum } from '../../../broker-core/client/admin/cluster.ts'
import { describeGroup } from '../../../broker-core/client/admin/describe-group.ts'
import { committedOffsets, committedOffsetsAt, type CommittedOffset } from '../../../broker-core/client/admin/group-offsets.ts'
import { listGroups, type GroupType } from '../../../broker-core/client/admin/groups.ts'
import { listOffsets } from '../../../broker-core/client/admin/offsets.ts'
import { shareOffsets } from '../../../broker-core/client/admin/share-offsets.ts'
import type { KafkaClient, RetryOptions } from '../../../broker-core/client/kafka-client.ts'
import { isUnsupported } from '../../../broker-core/client/unsupported-api.ts'
import { groupValues } from '../../../broker-core/kafka/base/grouped-by.ts'
import type { TopicPartition } from '../../../broker-core/kafka/model/ids.ts'
import { reasonOf } from '../../base/failures.ts'
import { mapConcurrently } from '../../base/scheduling/async.ts'
import { isDenial } from '../../base/missing-permission.ts'
import { timeOfNextRecord } from '../../records/reading/next-record-time.ts'
import { withSend } from '../../base/with-send.ts'
import { fetchAllTopics, findTopicsAsOfMs, paceAllTopics } from '../topics/all-topics.ts'
import type { PollingBudget, Purpose } from './polling-budget.ts'
import { connectionFor } from './polling-client.ts'
import type { Committed, CommittedResult, DescribedGroup, ListedGroups, OffsetProbe, Probe, ProbedGroup } from './probe.ts'
import { unknownControllerId } from './probe.ts'
import { createDenialCache, type DenialCache } from './denial-cache.ts'
import { type CircuitBreaker, createCircuitBreaker } from './circuit-breaker.ts'

/** How many requests for the offsets of a single group run at the same time. */
const concurrentGroupRequestsMax = 16
/** How many groups are in one request to their coordinator. */
const groupsPerRequest = 200
/** A broker that sends nothing for this long is skipped. In a large cluster, the sampler's other requests may be filling the link. */
const idleTimeoutMs = { smallCluster: 1_000, largeCluster: 10_000 }
/** ListOffsets may use old metadata, because it fails with an error if a leader has moved. */
const metadataMaxAgeMs = 3_600_000
/** How long each kind of request is retried. */
const retryMs = { metadata: 10_000, listGroups: 5_000, offsetFetch: 3_000, listOffsets: 1_500, describe: 1_500 } as const
/** An OffsetFetch for many groups is retried for this multiple of `idleTimeoutMs`. */
const batchRetryFactor = 3
/** Used for a group whose coordinator is unknown. No broker has this id. */
const noCoordinatorId = -1

/**
 * Uses only the Kafka protocol, so that it works with every cluster. `denials` remembers recent authorization failures, so that those
 * requests are not repeated in every poll.
 */
export function createKafkaProbe(
  baseClient: () => KafkaClient,
  denials: DenialCache = createDenialCache(() => baseClient().env.clock.nowMs()),
  budget?: PollingBudget,
): Probe {
  const isLargeCluster = () => budget?.isLimited === true
  const findIdleTimeoutMs = () => (isLargeCluster() ? idleTimeoutMs.largeCluster : idleTimeoutMs.smallCluster)
  const foregroundBreaker = createCircuitBreaker(findIdleTimeoutMs)
  const backgroundBreaker = createCircuitBreaker(findIdleTimeoutMs)
  const toRetryOptions = createRetryOptionsFactory(baseClient, foregroundBreaker)

  const clientChargedTo = (purpose: Purpose) => budget?.meter(baseClient(), purpose) ?? baseClient()
  // The probe doesn't know why offsets are requested, so it charges them all to one purpose. The sampler later corrects the charges.
  const offsetsClient = () => clientChargedTo('backgroundOffsets')
  const backgroundClient = () => withOwnConnections(offsetsClient(), 'background')
  // The default connection is shared with the rest of the app. In a large cluster, a long response to another feature would hold up
  // our requests there, and make the broker look unresponsive.
  const foregroundClient = () => (isLargeCluster() ? withOwnConnections(offsetsClient(), 'foreground') : offsetsClient())
  const listGroupsClient = () =>
    isLargeCluster()
      ? backgroundBreaker.wrapClient(withOwnConnections(clientChargedTo('listing'), 'background'))
      : foregroundBreaker.wrapClient(clientChargedTo('listing'))

  let quorumLeaderId = unknownControllerId
  return {
    ...createOffsetProbe(foregroundClient, foregroundBreaker, findIdleTimeoutMs),
    inBackground: createOffsetProbe(backgroundClient, backgroundBreaker, findIdleTimeoutMs),
    transferredBytes: () => baseClient().metadataBytes() + foregroundBreaker.receivedBytes + backgroundBreaker.receivedBytes,
    async metadata(signal, { isLimited, current } = { isLimited: false, current: [] }) {
      const client = baseClient()
      // With `isLimited`, most topics come from a cache that is refreshed only now and then, and `asOfMs` tells its age.
      // The topics named in `current` are always requested anew.
      paceAllTopics(client, isLimited)
      const cluster = await fetchAllTopics(client, { signal, timeoutMs: retryMs.metadata, current })
      return isLimited ? { ...cluster, asOfMs: findTopicsAsOfMs(client) } : cluster
    },
    // Fetches the timestamp of the record at a position.
    timeOfNext: (position, signal) =>
      denials.guard(`Fetch ${position.topic}`, () => timeOfNextRecord(clientChargedTo('timestamps'), position, signal)),
    async controllerId(signal) {
      try {
        const quorum = await describeQuorum(foregroundBreaker.wrapClient(baseClient()), toRetryOptions(retryMs.describe, signal))
        quorumLeaderId = quorum.leaderId
      } catch (error) {
        if (isUnsupported(error)) return undefined
        // Only an authorization failure makes the leader unknown. Other errors keep the last leader, so that a change is noticed.
        if (isDenial(error)) quorumLeaderId = unknownControllerId
      }
      return quorumLeaderId
    },
    describeGroup: (group, signal) => fetchDescription(clientChargedTo('members'), group, signal),
    groups: async signal => await fetchGroupList(listGroupsClient(), toRetryOptions(retryMs.listGroups, signal)),
  }
}

/** Returns a function that creates a request's options. The breaker shortens the usual retry time if a broker has recently timed out. */
const createRetryOptionsFactory =
  (baseClient: () => KafkaClient, breaker: CircuitBreaker) => (usualMs: number, signal: AbortSignal) => ({
    signal,
    timeoutMs: breaker.chooseRetryMs(baseClient(), usualMs),
  })

async function fetchGroupList(client: KafkaClient, options: RetryOptions): Promise<ListedGroups> {
  const { groups, silentBrokers } = await listGroups(client, options)
  return {
    groups: groups.map(({ groupId, state, type, protocolType, coordinatorId }) => ({
      group: groupId,
      state,
      type,
      protocolType,
      coordinatorId,
    })),
    unresponsiveBrokers: new Map(silentBrokers.map(it => [it.brokerId, reasonOf(it.error)])),
  }
}

/** Sends each kind of request on a connection of its own, such as "background groups" or "background offsets". */
const withOwnConnections = (client: KafkaClient, name: string): KafkaClient =>
  withSend(client, (api, body, to, options) =>
    client.send(api, body, to, { ...options, connectionName: `${name} ${connectionFor(api.name) ?? 'offsets'}` }),
  )

function createOffsetProbe(baseClient: () => KafkaClient, breaker: CircuitBreaker, findIdleTimeoutMs: () => number): OffsetProbe {
  const client = () => breaker.wrapClient(baseClient())
  const toRetryOptions = createRetryOptionsFactory(baseClient, breaker)
  return {
    ends: (partitions, signal) => fetchOffsetsAt('latest', client(), partitions, toRetryOptions(retryMs.listOffsets, signal)),
    starts: (partitions, signal) => fetchOffsetsAt('earliest', client(), partitions, toRetryOptions(retryMs.listOffsets, signal)),
    async committed(groups, signal) {
      const offsetsByGroup = await fetchOffsetsInBatches(client(), groups, {
        signal,
        timeoutMs: batchRetryFactor * findIdleTimeoutMs(),
      })
      return await mapConcurrently(groups, concurrentGroupRequestsMax, async (group): Promise<CommittedResult> => {
        const batchedOffsets = offsetsByGroup.get(group.group)
        if (batchedOffsets !== undefined) return { kind: 'offsets', committed: toCommitted(batchedOffsets) }
        // The batches did not return this group, so it is requested on its own, unless its coordinator is not responding.
        if (breaker.isCoordinatorUnresponsive(group.coordinatorId ?? noCoordinatorId)) return { kind: 'unresponsive' }
        return await fetchCommitted(client(), group, toRetryOptions(retryMs.offsetFetch, signal))
      })
    },
  }
}

/** Returns the offsets in the order of the partitions, with NaN for each one that has failed. */
async function fetchOffsetsAt(
  at: 'earliest' | 'latest',
  client: KafkaClient,
  partitions: readonly TopicPartition[],
  options: RetryOptions,
): Promise<readonly number[]> {
  if (partitions.length === 0) return []
  const queries = partitions.map(({ topic, partition }) => ({ topic, partition, at }))
  const results = await listOffsets(client, queries, { ...options, metadataMaxAgeMs })
  return results.map(result => (result.error === 'NONE' ? result.offset : Number.NaN))
}

async function fetchDescription(
  client: KafkaClient,
  group: ProbedGroup,
  signal: AbortSignal,
): Promise<DescribedGroup | undefined> {
  if (group.state === 'Empty') return { state: group.state, epoch: null, members: [] }
  const description = await describeGroup(client, group.group, {
    type: group.type as GroupType,
    signal,
    timeoutMs: retryMs.describe,
  }).catch(() => undefined)
  if (description === undefined) return undefined
  return {
    state: description.state,
    epoch: description.groupEpoch < 0 ? null : description.groupEpoch,
    members: description.members.map(({ memberId, instanceId, clientId, host, assignment, restoring }) => ({
      memberId,
      instanceId,
      clientId,
      // Brokers report a host as "/10.0.0.7".
      host: host.replace(/^\//, ''),
      assignment,
      ...(restoring && { restoring }),
    })),
  }
}

/**
 * Reads the committed offsets of many groups with one request, because thousands of groups would otherwise need thousands of
 * requests each second. Groups without a response are missing from the result.
 */
async function fetchOffsetsInBatches(
  client: KafkaClient,
  groups: readonly ProbedGroup[],
  options: RetryOptions & { readonly signal: AbortSignal },
): Promise<ReadonlyMap<string, readonly CommittedOffset[]>> {
  // The offsets of share groups need a different request.
  const nonShareGroups = groups.filter(it => it.type !== 'share')
  const byCoordinator = groupValues(
    nonShareGroups,
    it => it.coordinatorId ?? noCoordinatorId,
    it => it.group,
  )
  const offsetsByGroup = new Map<string, readonly CommittedOffset[]>()
  const fetchFromCoordinator = async ([coordinatorId, ids]: [number, string[]]) => {
    for (let start = 0; start < ids.length; start += groupsPerRequest) {
      const requestIds = ids.slice(start, start + groupsPerRequest)
      const response = await committedOffsetsAt(client, coordinatorId, requestIds, options).catch(() => undefined)
      options.signal.throwIfAborted()
      // The broker is too old for such requests, or gone. Its groups are then requested one by one.
      if (response === undefined) return
      for (const [groupId, offsets] of response) offsetsByGroup.set(groupId, offsets)
    }
  }
  await Promise.all([...byCoordinator].map(fetchFromCoordinator))
  return offsetsByGroup
}

/** Fetches a share group's start offsets in the shape of committed offsets. Partitions without an acknowledged record are omitted. */
export async function fetchShareOffsets(
  client: KafkaClient,
  group: string,
  options: RetryOptions,
): Promise<readonly Committed[]> {
  const offsets = await shareOffsets(client, group, options)
  return offsets
    .filter(it => it.startOffset >= 0)
    .map(({ topic, partition, startOffset: offset, lag }) => ({
      topic,
      partition,
      offset,
      metadata: null,
      ...(lag < 0 ? {} : { shareLag: lag }),
    }))
}

async function fetchCommitted(
  client: KafkaClient,
  { group, type }: ProbedGroup,
  options: RetryOptions & { readonly signal: AbortSignal },
): Promise<CommittedResult> {
  try {
    const committed =
      type === 'share'
        ? await fetchShareOffsets(client, group, options)
        : toCommitted(await committedOffsets(client, group, options))
    return { kind: 'offsets', committed }
  } catch (error) {
    options.signal.throwIfAborted()
    return { kind: 'error', reason: reasonOf(error) }
  }
}

const toCommitted = (offsets: readonly CommittedOffset[]): readonly Committed[] =>
  offsets.filter(it => it.error === 'NONE' && it.offset >= 0)
