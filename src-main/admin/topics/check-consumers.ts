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
const currentMs = 5_000
const deadlineMs = 30_000

type Monitor = Pick<ConnectionMonitor, 'polling' | 'sampler'>

/** Lists the groups that consume these topics. The samples of a large cluster are incomplete or old, so its brokers are queried. */
export async function checkConsumers(
  monitor: Monitor,
  topics: readonly string[],
  signal: AbortSignal,
): Promise<CheckedConsumers> {
  const { sampler } = monitor
  if (sampler.now.value.asOfMs === 0) await sampler.nextRound(5_000)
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
  const client = withSend(polling, (api, body, to, options) =>
    polling.send(api, body, to, { ...options, connectionName: 'topic consumers', waitsWhileReceiving: true }),
  )
  const options = { signal, timeoutMs: requestTimeoutMs }
  const [{ groups, silentBrokers }, cluster] = await Promise.all([listGroups(client, options), client.refresh(topics, options)])
  const partitions = topics.flatMap(
    topic => cluster.topics.get(topic)?.partitions.map(({ partition }) => ({ topic, partition })) ?? [],
  )
  const isCheap = groups.length * partitions.length <= entriesMax
  const requested = isCheap ? groups : groups.filter(it => !isGroupRead(sampler, it.groupId))
  const namesPartitions = isCheap || partitions.length <= namedPartitionsMax
  const results = await readOffsetsOfGroups(client, requested, {
    ...(namesPartitions && { partitions }),
    signal: abortAfter(timers, deadlineMs, signal),
    timeoutMs: requestTimeoutMs,
  })
  signal.throwIfAborted()
  const consumers = new Map(topics.map(topic => [topic, new Set(sampler.groupsOf(topic).map(it => it.group))]))
  let failed = 0
  for (const [group, result] of results) {
    if (result instanceof KafkaClientError) failed += 1
    else for (const { topic } of result) consumers.get(topic)?.add(group)
  }
  const skipped = groups.filter(it => !results.has(it.groupId))
  // The skipped groups are known only from their last sample.
  const ageMs = skipped.reduce(
    (most, it) => Math.max(most, clock.nowMs() - (sampler.group(it.groupId)?.now.asOfMs ?? Infinity)),
    0,
  )
  const gaps = [
    silentBrokers.length > 0 && `Groups may be missing, because ${plural(silentBrokers.length, 'broker')} did not respond.`,
    failed > 0 && `The offsets of ${plural(failed, 'group')} could not be read.`,
    ageMs >= currentMs && `A group that began to consume in the last ${formatDuration(ageMs)} may be missing.`,
  ].filter(gap => gap !== false)
  return {
    topics: [...consumers].map(([topic, names]) => ({ topic, groups: [...names].sort() })),
    ...(gaps.length > 0 && { incomplete: gaps.join(' ') }),
  }
}
