// Sends all requests of the sampler to a Kafka cluster. Their traffic is charged to the budget, and a circuit breaker keeps an
// unresponsive broker from delaying the others. A large cluster (`budget.isLimited`) gets separate connections for what is on
// screen and for the background work.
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
import type { Committed, CommittedResult, DescribedGroup, ProbedGroup, OffsetProbe, Probe } from './probe.ts'
import { createDenialCache, type DenialCache } from './denial-cache.ts'
import { type CircuitBreaker, createCircuitBreaker } from './circuit-breaker.ts'

/** How many groups are requested at the same time. */
const groupsAtOnce = 16
/** How many groups are in one request to their coordinator. */
const groupsPerRequest = 200
/** A broker that sends nothing for this long is skipped. In a large cluster, the sampler's other requests may be filling the link. */
const idleTimeoutMs = { small: 1_000, large: 10_000 }
/** Errors reveal a leader that has moved, so its metadata need not be requested again before each ListOffsets. */
const metadataMaxAgeMs = 3_600_000
/** How long each kind of request is retried. */
const retryMs = { metadata: 10_000, listGroups: 5_000, offsetFetch: 3_000, listOffsets: 1_500, describe: 1_500 } as const
/** An OffsetFetch for many groups is retried for this many times the `idleTimeoutMs`. */
const batchRetryFactor = 3
const unknownLeaderId = -1

/** Uses only the Kafka protocol, so that it works with every cluster. The traffic is charged to the budget. */
export function createKafkaProbe(
  baseClient: () => KafkaClient,
  denials: DenialCache = createDenialCache(() => baseClient().env.clock.nowMs()),
  budget?: PollingBudget,
): Probe {
  const findIdleTimeoutMs = () => (budget?.isLimited === true ? idleTimeoutMs.large : idleTimeoutMs.small)
  const breaker = createCircuitBreaker(findIdleTimeoutMs)
  const backgroundBreaker = createCircuitBreaker(findIdleTimeoutMs)
  const chargedTo = (purpose: Purpose) => budget?.meter(baseClient(), purpose) ?? baseClient()
  const toRetryOptions = (usualMs: number, signal: AbortSignal) => ({
    signal,
    timeoutMs: breaker.chooseRetryMs(baseClient(), usualMs),
  })
  // One offset request may serve several purposes, so all of them are charged to 'turn', the budget for the background work.
  const backgroundClient = () => withOwnConnections(chargedTo('turn'), 'background')
  // On the shared connection, a large response to another part of the app would make a broker look unresponsive.
  const foregroundClient = () =>
    budget?.isLimited === true ? withOwnConnections(chargedTo('turn'), 'foreground') : chargedTo('turn')
  let quorumLeaderId = unknownLeaderId
  return {
    ...createOffsetProbe(foregroundClient, breaker, findIdleTimeoutMs),
    inBackground: createOffsetProbe(backgroundClient, backgroundBreaker, findIdleTimeoutMs),
    transferredBytes: () => baseClient().metadataBytes() + breaker.receivedBytes + backgroundBreaker.receivedBytes,
    async metadata(signal, { isLimited, current } = { isLimited: false, current: [] }) {
      const client = baseClient()
      paceAllTopics(client, isLimited)
      const cluster = await fetchAllTopics(client, { signal, timeoutMs: retryMs.metadata, current })
      return isLimited ? { ...cluster, asOfMs: findTopicsAsOfMs(client) } : cluster
    },
    timeOfNext: (position, signal) =>
      denials.guard(`Fetch ${position.topic}`, () => timeOfNextRecord(chargedTo('ages'), position, signal)),
    async controllerId(signal) {
      try {
        const quorum = await describeQuorum(breaker.failingFast(baseClient()), toRetryOptions(retryMs.describe, signal))
        quorumLeaderId = quorum.leaderId
      } catch (error) {
        if (isUnsupported(error)) return undefined
        // After other errors, keep the last leader so that the next response can be compared with it.
        if (isDenial(error)) quorumLeaderId = unknownLeaderId
      }
      return quorumLeaderId
    },
    describeGroup: (group, signal) => fetchDescription(chargedTo('members'), group, signal),
    async groups(signal) {
      const client =
        budget?.isLimited === true
          ? backgroundBreaker.failingFast(withOwnConnections(chargedTo('listing'), 'background'))
          : breaker.failingFast(chargedTo('listing'))
      const { groups, silentBrokers } = await listGroups(client, toRetryOptions(retryMs.listGroups, signal))
      return {
        groups: groups.map(({ groupId, state, type, protocolType, coordinatorId }) => ({
          group: groupId,
          state,
          type,
          protocolType,
          coordinatorId,
        })),
        silent: new Map(silentBrokers.map(it => [it.brokerId, reasonOf(it.error)])),
      }
    },
  }
}

/** Sends requests on connections with this name: one for each kind of request, as the polling client does. */
const withOwnConnections = (client: KafkaClient, name: string): KafkaClient =>
  withSend(client, (api, body, to, options) =>
    client.send(api, body, to, { ...options, connectionName: `${name} ${connectionFor(api.name) ?? 'offsets'}` }),
  )

function createOffsetProbe(baseClient: () => KafkaClient, breaker: CircuitBreaker, findIdleTimeoutMs: () => number): OffsetProbe {
  const client = () => breaker.failingFast(baseClient())
  const toRetryOptions = (usualMs: number, signal: AbortSignal) => ({
    signal,
    timeoutMs: breaker.chooseRetryMs(baseClient(), usualMs),
  })
  return {
    ends: (partitions, signal) => fetchOffsetsAt('latest', client(), partitions, toRetryOptions(retryMs.listOffsets, signal)),
    starts: (partitions, signal) => fetchOffsetsAt('earliest', client(), partitions, toRetryOptions(retryMs.listOffsets, signal)),
    async committed(groups, signal) {
      const offsetsByGroup = await fetchOffsetsInBatches(client(), groups, {
        signal,
        timeoutMs: batchRetryFactor * findIdleTimeoutMs(),
      })
      return await mapConcurrently(groups, groupsAtOnce, async (group): Promise<CommittedResult> => {
        const batchedOffsets = offsetsByGroup.get(group.group)
        if (batchedOffsets !== undefined) return { kind: 'offsets', committed: toCommitted(batchedOffsets) }
        // The batches did not return this group, so it is requested on its own, unless its coordinator is not responding.
        if (breaker.isCoordinatorUnresponsive(group.coordinatorId ?? -1)) return { kind: 'silent' }
        return await fetchCommitted(client(), group, toRetryOptions(retryMs.offsetFetch, signal))
      })
    },
  }
}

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
  const nonShareGroups = groups.filter(it => it.type !== 'share')
  const byCoordinator = groupValues(
    nonShareGroups,
    it => it.coordinatorId ?? -1,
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
