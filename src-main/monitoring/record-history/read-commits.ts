// Reads the committed offsets of one partition, so that a record's history can show which groups have consumed the record.
// Kafka cannot list the groups that consume a topic, so every group has to be queried. Two things make that cheaper:
// - A *survey* lists the cluster's groups, and remembers which of them turned out to consume the topic. A history is refreshed every few
//   seconds. In a large cluster, a refresh reuses the survey, and queries only the known consumers and the unchecked groups.
// - The *sampler* is the app's background polling of the cluster. It may already know which topics a group consumes.
import { readOffsetsOfGroups } from '../../../broker-core/client/admin/offsets-of-groups.ts'
import { listOffsets } from '../../../broker-core/client/admin/offsets.ts'
import { KafkaClientError } from '../../../broker-core/client/client-error.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import type { TopicPartition } from '../../../broker-core/kafka/model/ids.ts'
import type { OnBytes } from '../../../broker-core/kafka/wire/request-queue.ts'
import { reasonOf } from '../../base/failures.ts'
import { abortAfter } from '../../base/scheduling/abort-after.ts'
import { withSend } from '../../base/with-send.ts'
import { toSentence } from '../../contract/coverage.ts'
import type { ClusterSampler } from '../../sampling/cluster-sampler.ts'
import { startIdleTimeout } from '../../sampling/polling/idle-timeout.ts'
import { formatDuration, plural } from '../../shared/text/numbers.ts'
import { findReusableSurvey, type GroupSurvey, startSurvey, type SurveyedGroup } from './group-survey.ts'

export interface CommitSources {
  readonly client: KafkaClient
  readonly signal: AbortSignal
  readonly sampler?: ClusterSampler | undefined
}

export interface PartitionCommits {
  /** The offset of each group that was read: null if the partition has none, and undefined if the request failed. */
  readonly offsets: ReadonlyMap<string, number | null | undefined>
  /**
   * The groups that have committed offsets in the topic, or are assigned to it. The caller may add groups, which the next refresh
   * then reads too.
   */
  readonly consumers: Set<string>
  /** All groups of the cluster, by id. */
  readonly groups: ReadonlyMap<string, SurveyedGroup>
  /** False if `groups` may lack some: a broker did not list its groups, or the list is from an earlier survey. */
  readonly isComplete: boolean
  /** The high watermark after the offsets were read; undefined if it is unknown. */
  readonly endOffset: number | undefined
}

/** Limits the number of groups times partitions, when all partitions of the topic are queried. */
const wholeTopicOffsetsMax = 20_000
/** One stalled broker must not use up the deadline of the whole history. */
const responseTimeoutMs = 2_000
const offsetsDeadlineMs = 4_000
const endOffsetTimeoutMs = 1_000

/** Reads the committed offsets now, because the last sample may be older than the record. Warnings about missing groups go to `notes`. */
export async function readCommits(
  originalSources: CommitSources,
  topicPartition: TopicPartition,
  notes: string[],
): Promise<PartitionCommits> {
  const sources = { ...originalSources, client: withResponseTimeout(originalSources.client) }
  const { client, signal, sampler } = sources
  const { clock } = client.env

  const reusedSurvey = sampler && findReusableSurvey(sampler, topicPartition, clock.monotonicMs())
  const survey = reusedSurvey ?? (await startSurvey(client, sampler, topicPartition, { signal, timeoutMs: responseTimeoutMs }))
  if (sampler !== undefined) {
    // A reused survey lacks the groups that were created since it started.
    reusedSurvey?.updateGroups(sampler)
    survey.addSampledConsumers(sampler, topicPartition.topic)
  }

  const offsets = await readOffsets(sources, survey, topicPartition)
  const [end] = await listOffsets(client, [{ ...topicPartition, at: 'latest' }], { signal, timeoutMs: endOffsetTimeoutMs })
  signal.throwIfAborted()

  notes.push(...describeGaps(survey, sampler, topicPartition.topic))
  if (reusedSurvey !== undefined) {
    const age = formatDuration(clock.monotonicMs() - survey.startedMs)
    notes.push(`A group that began to consume ${topicPartition.topic} in the last ${age} may be missing.`)
  }
  return {
    offsets,
    consumers: survey.consumers,
    groups: survey.groups,
    isComplete: reusedSurvey === undefined && survey.silentBrokers === 0,
    endOffset: end?.error === 'NONE' ? end.offset : undefined,
  }
}

/** Whether the sampler has read the offsets of every group. Until its first poll, the time of its latest sample is 0. */
function hasSampledAllGroups(sampler: ClusterSampler | undefined): boolean {
  const latestSample = sampler?.now.value
  const hasPolled = latestSample !== undefined && latestSample.asOfMs > 0
  return hasPolled && (latestSample.progress?.unreadGroups ?? 0) === 0
}

/** Queries the groups that consume the topic or may do so, and records the results in the survey. */
async function readOffsets(
  { client, signal, sampler }: CommitSources,
  survey: GroupSurvey,
  topicPartition: TopicPartition,
): Promise<PartitionCommits['offsets']> {
  const groups = survey.listGroupsToQuery()
  const partitions = client.cluster().topics.get(topicPartition.topic)?.partitions ?? []
  const wholeTopic = partitions.map(({ partition }) => ({ topic: topicPartition.topic, partition }))
  // A group also consumes the topic if it has offsets only in its other partitions. Unless the sampler already knows every group's
  // topics, finding such groups takes a query for all partitions.
  const needsWholeTopic = survey.hasUncheckedGroups && partitions.length > 1 && !hasSampledAllGroups(sampler)
  const isAffordable = groups.length * partitions.length <= wholeTopicOffsetsMax
  // `describeGaps` turns this flag into a warning.
  if (needsWholeTopic && !isAffordable) survey.mayLackOtherPartitions = true
  const results = await readOffsetsOfGroups(client, groups, {
    partitions: needsWholeTopic && isAffordable ? wholeTopic : [topicPartition],
    signal: abortAfter(client.env.timers, offsetsDeadlineMs, signal),
    timeoutMs: responseTimeoutMs,
  })
  const offsets = new Map<string, number | null | undefined>()
  for (const [groupId, result] of results) {
    if (result instanceof KafkaClientError) {
      offsets.set(groupId, undefined)
      survey.recordFailure(groupId, result)
      continue
    }
    const commitsInTopic = result.filter(it => it.topic === topicPartition.topic)
    offsets.set(groupId, commitsInTopic.find(it => it.partition === topicPartition.partition)?.offset ?? null)
    survey.recordResponse(groupId, { hasOffsetsInTopic: commitsInTopic.length > 0 })
  }
  return offsets
}

/** Returns a warning for each reason why the result may lack a group that consumes the topic. */
function describeGaps(survey: GroupSurvey, sampler: ClusterSampler | undefined, topic: string): string[] {
  const { silentBrokers: unresponsiveBrokerCount, errors } = survey
  const gaps: string[] = []
  const [firstError] = errors.values()
  if (unresponsiveBrokerCount > 0)
    gaps.push(`Groups may be missing, because ${plural(unresponsiveBrokerCount, 'broker')} did not respond.`)
  if (firstError !== undefined)
    gaps.push(toSentence(`The offsets of ${plural(errors.size, 'group')} could not be read: ${reasonOf(firstError)}`))
  if (survey.mayLackOtherPartitions && !hasSampledAllGroups(sampler))
    gaps.push(`Groups with offsets only in other partitions of ${topic} may be missing.`)
  return gaps
}

/** Any received byte shows that a response is still arriving, and restarts the timeout. */
const progressBytesMin = 1

/**
 * Returns a client whose requests fail once no bytes have arrived for `responseTimeoutMs`. The client's own request timeout is not used
 * for this, because it would close the connection, which other features share.
 */
function withResponseTimeout(client: KafkaClient): KafkaClient {
  let receivedBytes = 0
  const onBytes: OnBytes = (count, direction) => {
    if (direction === 'received') receivedBytes += count
  }
  const timeout = { timers: client.env.timers, timeoutMs: responseTimeoutMs, countBytes: () => receivedBytes }
  // `withSend` returns a client that sends all its requests through this function.
  return withSend(client, (api, body, to, options) => {
    const response = client.send(api, body, to, { ...options, onBytes })
    return new Promise((resolve, reject) => {
      const giveUp = () => reject(new KafkaClientError('TIMED_OUT', { api: api.name }))
      const cancelTimeout = startIdleTimeout(timeout, progressBytesMin, giveUp)
      response.then(resolve, reject).finally(cancelTimeout)
    })
  })
}
