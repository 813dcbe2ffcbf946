// Finds the groups that consume given topics. The "sampler" polls the groups' offsets in the background, and keeps a sample of each.
// In a large cluster, it reads only some groups per poll, so committed offsets are also requested from the brokers.
import { describeGroup, describeListedGroups, type GroupDetails } from '../../../broker-core/client/admin/describe-group.ts'
import { listGroups } from '../../../broker-core/client/admin/groups.ts'
import { readOffsetsOfGroups } from '../../../broker-core/client/admin/offsets-of-groups.ts'
import { KafkaClientError } from '../../../broker-core/client/client-error.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { abortAfter } from '../../base/scheduling/abort-after.ts'
import { mapConcurrently } from '../../base/scheduling/async.ts'
import { withSend } from '../../base/with-send.ts'
import { formatList } from '../../shared/text/lists.ts'
import { formatDuration, plural } from '../../shared/text/numbers.ts'
import { hiddenGroupsText } from '../../shared/wording/lag-text.ts'
import type { CheckedConsumers } from '../../contract/views/topics.ts'
import type { ConnectionMonitor } from '../../sampling/connection-monitor.ts'
import { findOfflineCoordinators, offsetsTopic } from '../../sampling/groups/offline-coordinators.ts'
import { isGroupRead } from './topic-consumers.ts'

/** An OffsetFetch response has an entry for each requested partition of each group. This many are about 1 MB. */
const responseEntriesMax = 50_000
/** A request either names partitions, or gets all offsets of its groups. For more partitions than this, the second is cheaper. */
const namedPartitionsMax = 20
const requestTimeoutMs = 10_000
/** A younger sample counts as up to date, because most consumers commit no more often than this. */
const upToDateMs = 5_000
/** The limit for reading the offsets of all groups. */
const deadlineMs = 30_000
const groupsPerDescribe = 200
const singleDescribesAtOnce = 8

type Monitor = Pick<ConnectionMonitor, 'polling' | 'sampler'>

/** Requests the offsets of all groups if that is cheap, and otherwise of those that the sampler has not read. */
export async function requestConsumers(
  { polling: samplerClient, sampler }: Monitor,
  topics: readonly string[],
  signal: AbortSignal,
): Promise<CheckedConsumers> {
  const { clock, timers } = samplerClient.env
  const client = withSeparateConnections(samplerClient)
  const options = { signal, timeoutMs: requestTimeoutMs }
  const lastPoll = sampler.now.value
  const mayHaveOffsetsTopic = lastPoll.asOfMs === 0 || lastPoll.cluster.topics.has(offsetsTopic)
  const refreshed = mayHaveOffsetsTopic ? [...new Set([...topics, offsetsTopic])] : topics
  const [{ groups, silentBrokers }, cluster] = await Promise.all([
    listGroups(client, options),
    client.refresh(refreshed, options),
  ])
  const partitions = topics.flatMap(
    topic => cluster.topics.get(topic)?.partitions.map(({ partition }) => ({ topic, partition })) ?? [],
  )
  const canRequestAllGroups = groups.length * partitions.length <= responseEntriesMax
  const groupsToRequest = canRequestAllGroups ? groups : groups.filter(it => !isGroupRead(sampler, it.groupId))
  const shouldNamePartitions = canRequestAllGroups || partitions.length <= namedPartitionsMax
  const offsetsByGroup = await readOffsetsOfGroups(client, groupsToRequest, {
    ...(shouldNamePartitions && { partitions }),
    signal: abortAfter(timers, deadlineMs, signal),
    timeoutMs: requestTimeoutMs,
  })
  signal.throwIfAborted()
  const groupsByTopic = new Map(topics.map(topic => [topic, new Set(sampler.groupsOf(topic).map(it => it.group))]))
  let failedGroupCount = 0
  for (const [group, offsetsOrError] of offsetsByGroup) {
    if (offsetsOrError instanceof KafkaClientError) failedGroupCount += 1
    else for (const { topic } of offsetsOrError) groupsByTopic.get(topic)?.add(group)
  }
  // For the groups that were not requested, the result relies on their last sample, which may be outdated.
  const skippedGroups = groups.filter(it => !offsetsByGroup.has(it.groupId))
  const sampleTimesMs = skippedGroups.flatMap(it => sampler.group(it.groupId)?.now.asOfMs ?? [])
  const oldestSampleAgeMs = sampleTimesMs.reduce((maxAgeMs, asOfMs) => Math.max(maxAgeMs, clock.nowMs() - asOfMs), 0)
  const warnings = listWarnings({ silentBrokerCount: silentBrokers.length, failedGroupCount, oldestSampleAgeMs })
  // A coordinator that is offline is not among the silent brokers, because the cluster no longer lists it.
  const offline = [...findOfflineCoordinators(cluster)].map(([brokerId, problem]) => `broker ${brokerId} ${problem}`)
  if (offline.length > 0) warnings.push(`Groups may be missing, because ${formatList(offline)}.`)
  if (sampler.now.value.hidesStoppedGroups === true) warnings.push(hiddenGroupsText)
  return {
    topics: toSortedGroups(groupsByTopic),
    ...(warnings.length > 0 && { incomplete: warnings.join(' ') }),
  }
}

/** Lists the groups whose members consume these topics, even if they never commit. */
export async function requestMembers(
  { polling }: Monitor,
  topics: readonly string[],
  signal: AbortSignal,
): Promise<CheckedConsumers> {
  const client = withSeparateConnections(polling)
  const options = { signal: abortAfter(client.env.timers, deadlineMs, signal), timeoutMs: requestTimeoutMs }
  const { groups, silentBrokers } = await listGroups(client, options)
  const groupsByTopic = new Map(topics.map(topic => [topic, new Set<string>()]))
  const addMembers = ({ groupId, members }: GroupDetails) => {
    for (const { subscribedTopics, assignment } of members)
      for (const topic of [...subscribedTopics, ...assignment.map(it => it.topic)]) groupsByTopic.get(topic)?.add(groupId)
  }
  const active = groups.filter(it => it.state !== 'Empty' && it.state !== 'Dead')
  let failedCount = 0
  for (let start = 0; start < active.length; start += groupsPerDescribe) {
    const batch = active.slice(start, start + groupsPerDescribe)
    const described = options.signal.aborted ? undefined : await describeListedGroups(client, batch)
    await mapConcurrently(batch, singleDescribesAtOnce, async ({ groupId, type }) => {
      try {
        addMembers(described?.get(groupId) ?? (await describeGroup(client, groupId, { ...options, type })))
      } catch (error) {
        if (!(error instanceof KafkaClientError) || error.code !== 'GROUP_ID_NOT_FOUND') failedCount += 1
      }
    })
  }
  const unread = failedCount > 0 && `The members of ${plural(failedCount, 'group')} could not be read.`
  const incomplete = unread || (silentBrokers.length > 0 && describeSilentBrokers(silentBrokers.length))
  return { topics: toSortedGroups(groupsByTopic), ...(incomplete !== false && { incomplete }) }
}

const toSortedGroups = (groupsByTopic: ReadonlyMap<string, ReadonlySet<string>>): CheckedConsumers['topics'] =>
  [...groupsByTopic].map(([topic, names]) => ({ topic, groups: [...names].sort() }))

const describeSilentBrokers = (count: number): string =>
  `Groups may be missing, because ${plural(count, 'broker')} did not respond.`

/** Returns a view of the client that sends its requests over separate connections, so that large responses do not delay the polls. */
const withSeparateConnections = (client: KafkaClient): KafkaClient =>
  withSend(client, (api, body, to, options) =>
    client.send(api, body, to, { ...options, connectionName: 'topic consumers', waitsWhileReceiving: true }),
  )

interface Gaps {
  readonly silentBrokerCount: number
  readonly failedGroupCount: number
  readonly oldestSampleAgeMs: number
}

function listWarnings({ silentBrokerCount, failedGroupCount, oldestSampleAgeMs }: Gaps): string[] {
  return [
    silentBrokerCount > 0 && describeSilentBrokers(silentBrokerCount),
    failedGroupCount > 0 && `The offsets of ${plural(failedGroupCount, 'group')} could not be read.`,
    oldestSampleAgeMs >= upToDateMs &&
      `A group that began to consume in the last ${formatDuration(oldestSampleAgeMs)} may be missing.`,
  ].filter(warning => warning !== false)
}
