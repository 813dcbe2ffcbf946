// Finds the groups that consume a topic, and reads their committed offsets for one partition.
import { listGroups } from '../../../broker-core/client/admin/groups.ts'
import { type LocatedGroup, readOffsetsOfGroups } from '../../../broker-core/client/admin/offsets-of-groups.ts'
import { listOffsets } from '../../../broker-core/client/admin/offsets.ts'
import { KafkaClientError } from '../../../broker-core/client/client-error.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { setNewest } from '../../../broker-core/kafka/base/newest-entries.ts'
import { partitionName, type TopicPartition } from '../../../broker-core/kafka/model/ids.ts'
import type { OnBytes } from '../../../broker-core/kafka/wire/request-queue.ts'
import { abortAfter } from '../../base/scheduling/abort-after.ts'
import { reasonOf } from '../../base/failures.ts'
import { withSend } from '../../base/with-send.ts'
import { toSentence } from '../../contract/coverage.ts'
import { formatDuration, plural } from '../../shared/text/numbers.ts'
import type { ClusterSampler } from '../../sampling/cluster-sampler.ts'
import { afterStandstill } from '../../sampling/polling/standstill.ts'

export interface CommitSources {
  readonly client: KafkaClient
  readonly signal: AbortSignal
  readonly sampler?: ClusterSampler | undefined
}

export interface PartitionCommits {
  /** The offset of each group that was read: null if the partition has none, and undefined if the request failed. */
  readonly offsets: ReadonlyMap<string, number | null | undefined>
  /** The groups that have committed offsets in the topic, or are assigned to it. The caller may add groups, which the next refresh then reads too. */
  readonly consumers: Set<string>
  readonly groups: ReadonlyMap<string, KnownGroup>
  /** False if a broker did not list its groups, or the list is an earlier one. */
  readonly isComplete: boolean
  /** The high watermark after the offsets were read; undefined if it is unknown. */
  readonly endOffset: number | undefined
}

interface KnownGroup extends LocatedGroup {
  readonly state: string
}

/** A search for the groups of a topic. Kafka cannot list them, so every group has to be queried. In a large cluster, refreshes reuse the result. */
interface Survey {
  readonly atMs: number
  readonly silentBrokers: number
  readonly groups: Map<string, KnownGroup>
  readonly consumers: Set<string>
  /** The groups that may or may not consume the topic. */
  readonly unchecked: Set<string>
  readonly errors: Map<string, KafkaClientError>
  /** Set once a group has been queried for one partition only, while its other offsets were unknown. */
  skipsPartitions: boolean
}

/** A refresh trusts a sample of this age that a group consumes only other topics. */
const recentSampleMs = 5_000
/** Up to this many groups, each refresh is a new survey. */
const cheapSurveyGroups = 500
/** A survey of 15,000 groups transfers about 3 MB, and is reused for five minutes. */
const reuseMsPerGroup = 20
/** Without samples, this many offsets may be requested to find the groups that have committed only in other partitions. */
const topicEntriesMax = 20_000
const surveysMax = 8
/** One stalled broker must not use up the deadline of the whole history. */
const responseTimeoutMs = 2_000
const offsetsDeadlineMs = 4_000
const endTimeoutMs = 1_000

/** The recent surveys by partition name. They end with their sampler, which lives as long as its cluster is the same and in use. */
const surveysBySampler = new WeakMap<ClusterSampler, Map<string, Survey>>()

/** Reads the committed offsets now, because the last sample may be older than the record. Adds what is missing to `notes`. */
export async function readCommits(given: CommitSources, at: TopicPartition, notes: string[]): Promise<PartitionCommits> {
  const sources = { ...given, client: withResponseTimeout(given.client) }
  const { client, signal, sampler } = sources
  const earlier = findRecentSurvey(sources, at)
  const survey = earlier ?? (await startSurvey(sources, at))
  if (sampler !== undefined) addSampledGroups(survey, sampler, at.topic, earlier !== undefined)
  const offsets = await readOffsets(sources, survey, at)
  const [end] = await listOffsets(client, [{ ...at, at: 'latest' }], { signal, timeoutMs: endTimeoutMs })
  signal.throwIfAborted()
  notes.push(...describeGaps(survey, sources, at.topic))
  if (earlier !== undefined) {
    const age = formatDuration(client.env.clock.monotonicMs() - survey.atMs)
    notes.push(`A group that began to consume ${at.topic} in the last ${age} may be missing.`)
  }
  const { consumers, groups, silentBrokers } = survey
  const endOffset = end?.error === 'NONE' ? end.offset : undefined
  return { offsets, consumers, groups, isComplete: earlier === undefined && silentBrokers === 0, endOffset }
}

function findRecentSurvey({ client, sampler }: CommitSources, { topic, partition }: TopicPartition): Survey | undefined {
  const survey = sampler && surveysBySampler.get(sampler)?.get(partitionName(topic, partition))
  if (survey === undefined || survey.groups.size <= cheapSurveyGroups) return undefined
  return client.env.clock.monotonicMs() - survey.atMs < survey.groups.size * reuseMsPerGroup ? survey : undefined
}

async function startSurvey({ client, signal, sampler }: CommitSources, { topic, partition }: TopicPartition): Promise<Survey> {
  const atMs = client.env.clock.monotonicMs()
  const { groups, silentBrokers } = await listGroups(client, { signal, timeoutMs: responseTimeoutMs })
  const survey: Survey = {
    atMs,
    silentBrokers: silentBrokers.length,
    groups: new Map(groups.map(it => [it.groupId, it])),
    consumers: new Set(),
    unchecked: new Set(groups.map(it => it.groupId)),
    errors: new Map(),
    skipsPartitions: false,
  }
  if (sampler !== undefined) {
    const surveys = surveysBySampler.get(sampler) ?? new Map<string, Survey>()
    surveysBySampler.set(sampler, surveys)
    const previous = surveys.get(partitionName(topic, partition))
    if (previous !== undefined) skipUnrelatedGroups(survey, previous, sampler, { topic, nowMs: client.env.clock.nowMs() })
    setNewest(surveys, partitionName(topic, partition), survey, surveysMax)
  }
  return survey
}

/** A group need not be queried if a recent sample shows that it consumes only other topics. */
function skipUnrelatedGroups(
  { unchecked }: Survey,
  previous: Survey,
  sampler: ClusterSampler,
  { topic, nowMs }: { readonly topic: string; readonly nowMs: number },
): void {
  for (const id of unchecked) {
    const sample = sampler.group(id)?.now
    if (sample === undefined || sample.isStale || Math.abs(nowMs - (sample.asOfMs ?? 0)) > recentSampleMs) continue
    if (sample.topics.length > 0 && !sample.topics.includes(topic) && !previous.consumers.has(id)) unchecked.delete(id)
  }
}

/** The sampler knows the other partitions and the assignments. Its list of groups may be newer than that of a reused survey. */
function addSampledGroups(survey: Survey, sampler: ClusterSampler, topic: string, isReused: boolean): void {
  const isOfTopic = (it: TopicPartition) => it.topic === topic
  for (const { group: groupId, type, state, coordinatorId, topics } of sampler.now.value.groups) {
    if (!survey.groups.has(groupId)) {
      // A new survey's list is the newer one, so the group has been deleted.
      if (!isReused) continue
      survey.unchecked.add(groupId)
    }
    if (isReused) survey.groups.set(groupId, { groupId, type, state, coordinatorId })
    const isAssigned = () => sampler.description(groupId)?.members.some(it => it.assignment.some(isOfTopic)) === true
    if (topics.includes(topic) || isAssigned()) survey.consumers.add(groupId)
  }
}

function hasSampledAll(sampler: ClusterSampler | undefined): boolean {
  const sample = sampler?.now.value
  return sample !== undefined && sample.asOfMs > 0 && (sample.progress?.unreadGroups ?? 0) === 0
}

/** Queries the consumers and the unchecked groups, and updates the survey. A group that misses the deadline stays unchecked. */
async function readOffsets({ client, signal, sampler }: CommitSources, survey: Survey, at: TopicPartition) {
  const { consumers, unchecked, errors } = survey
  const partitions = client.cluster().topics.get(at.topic)?.partitions ?? []
  const wholeTopic = partitions.map(({ partition }) => ({ topic: at.topic, partition }))
  const groups = [...new Set([...consumers, ...unchecked])].flatMap(id => survey.groups.get(id) ?? [])
  const needsWholeTopic = unchecked.size > 0 && partitions.length > 1 && !hasSampledAll(sampler)
  const readsWholeTopic = needsWholeTopic && groups.length * partitions.length <= topicEntriesMax
  if (needsWholeTopic && !readsWholeTopic) survey.skipsPartitions = true
  const results = await readOffsetsOfGroups(client, groups, {
    partitions: readsWholeTopic ? wholeTopic : [at],
    signal: abortAfter(client.env.timers, offsetsDeadlineMs, signal),
    timeoutMs: responseTimeoutMs,
  })
  const offsets = new Map<string, number | null | undefined>()
  for (const [id, result] of results) {
    if (result instanceof KafkaClientError) {
      offsets.set(id, undefined)
      errors.set(id, result.code === 'CANCELLED' ? new KafkaClientError('TIMED_OUT') : result)
      if (!result.retriable && result.code !== 'CANCELLED') unchecked.delete(id)
      continue
    }
    const commits = result.filter(it => it.topic === at.topic)
    offsets.set(id, commits.find(it => it.partition === at.partition)?.offset ?? null)
    errors.delete(id)
    unchecked.delete(id)
    if (commits.length > 0) consumers.add(id)
  }
  return offsets
}

function describeGaps({ silentBrokers, errors, skipsPartitions }: Survey, { sampler }: CommitSources, topic: string): string[] {
  const gaps: string[] = []
  const [error] = errors.values()
  if (silentBrokers > 0) gaps.push(`Groups may be missing, because ${plural(silentBrokers, 'broker')} did not respond.`)
  if (error !== undefined)
    gaps.push(toSentence(`The offsets of ${plural(errors.size, 'group')} could not be read: ${reasonOf(error)}`))
  if (skipsPartitions && !hasSampledAll(sampler))
    gaps.push(`Groups with offsets only in other partitions of ${topic} may be missing.`)
  return gaps
}

/** Abandons a request once nothing is arriving any more. Its own timeout would close the connection, which other requests share. */
function withResponseTimeout(client: KafkaClient): KafkaClient {
  let bytes = 0
  const onBytes: OnBytes = (count, direction) => {
    if (direction === 'received') bytes += count
  }
  const timeout = { timers: client.env.timers, timeoutMs: responseTimeoutMs, countBytes: () => bytes }
  return withSend(client, (api, body, to, options) => {
    const response = client.send(api, body, to, { ...options, onBytes })
    return new Promise((resolve, reject) => {
      const giveUp = () => reject(new KafkaClientError('TIMED_OUT', { api: api.name }))
      const cancel = afterStandstill(timeout, 1, giveUp)
      response.then(resolve, reject).finally(cancel)
    })
  })
}
