// Finds the groups that consume given topics. The *sampler* polls the cluster in the background, and in a small cluster its last poll has
// the answer. In a large cluster (`budget.isLimited`), it reads only some groups per poll, so the offsets are requested from the brokers.
import { listGroups } from '../../../broker-core/client/admin/groups.ts'
import { readOffsetsOfGroups } from '../../../broker-core/client/admin/offsets-of-groups.ts'
import { KafkaClientError } from '../../../broker-core/client/client-error.ts'
import { abortAfter } from '../../base/scheduling/abort-after.ts'
import { withSend } from '../../base/with-send.ts'
import { formatDuration, plural } from '../../shared/text/numbers.ts'
import type { CheckedConsumers } from '../../contract/views/topics.ts'
import type { ConnectionMonitor } from '../../sampling/connection-monitor.ts'
import { describeMissingGroups, isGroupRead } from './topic-consumers.ts'

/** A response has an entry for each requested partition of each group. This many are about 1 MB. */
const entriesMax = 50_000
/** For more partitions than this, it is cheaper to request all offsets of a group. */
const namedPartitionsMax = 20
const requestTimeoutMs = 10_000
/** A younger sample counts as up to date, because most consumers commit no more often than this. */
const upToDateMs = 5_000
/** The limit for reading the offsets of all groups. */
const deadlineMs = 30_000
const firstPollTimeoutMs = 5_000

type Monitor = Pick<ConnectionMonitor, 'polling' | 'sampler'>

/** Lists the groups that consume these topics, and says in `incomplete` why some may be missing. */
export async function checkConsumers(
  monitor: Monitor,
  topics: readonly string[],
  signal: AbortSignal,
): Promise<CheckedConsumers> {
  const { sampler } = monitor
  const isBeforeFirstPoll = sampler.now.value.asOfMs === 0
  if (isBeforeFirstPoll) await sampler.nextRound(firstPollTimeoutMs)
  if (sampler.budget.isLimited) return await requestConsumers(monitor, topics, signal)
  return {
    topics: topics.map(topic => ({ topic, groups: sampler.groupsOf(topic).map(it => it.group) })),
    ...describeMissingGroups(sampler),
  }
}

/** Requests the offsets of all groups if that is cheap, and otherwise of those that the sampler has not read. */
async function requestConsumers(
  { polling, sampler }: Monitor,
  topics: readonly string[],
  signal: AbortSignal,
): Promise<CheckedConsumers> {
  const { clock, timers } = polling.env
  // This is the sampler's client, but its requests use connections of their own so that they do not delay the polls.
  const client = withSend(polling, (api, body, to, options) =>
    polling.send(api, body, to, { ...options, connectionName: 'topic consumers', waitsWhileReceiving: true }),
  )
  const options = { signal, timeoutMs: requestTimeoutMs }
  const [{ groups, silentBrokers }, cluster] = await Promise.all([listGroups(client, options), client.refresh(topics, options)])
  const partitions = topics.flatMap(
    topic => cluster.topics.get(topic)?.partitions.map(({ partition }) => ({ topic, partition })) ?? [],
  )
  const canRequestAllGroups = groups.length * partitions.length <= entriesMax
  const groupsToRequest = canRequestAllGroups ? groups : groups.filter(it => !isGroupRead(sampler, it.groupId))
  const shouldListPartitions = canRequestAllGroups || partitions.length <= namedPartitionsMax
  const offsetsByGroup = await readOffsetsOfGroups(client, groupsToRequest, {
    ...(shouldListPartitions && { partitions }),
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
  const skippedGroups = groups.filter(it => !offsetsByGroup.has(it.groupId))
  // The skipped groups are known only from their last sample.
  const oldestSampleAgeMs = skippedGroups.reduce(
    (maxAgeMs, it) => Math.max(maxAgeMs, clock.nowMs() - (sampler.group(it.groupId)?.now.asOfMs ?? Infinity)),
    0,
  )
  const warnings = [
    silentBrokers.length > 0 && `Groups may be missing, because ${plural(silentBrokers.length, 'broker')} did not respond.`,
    failedGroupCount > 0 && `The offsets of ${plural(failedGroupCount, 'group')} could not be read.`,
    oldestSampleAgeMs >= upToDateMs &&
      `A group that began to consume in the last ${formatDuration(oldestSampleAgeMs)} may be missing.`,
  ].filter(warning => warning !== false)
  return {
    topics: [...groupsByTopic].map(([topic, names]) => ({ topic, groups: [...names].sort() })),
    ...(warnings.length > 0 && { incomplete: warnings.join(' ') }),
  }
}
