// A record's history shows, among other things, which groups have consumed the record. Kafka cannot list the groups that consume a
// topic, so the offsets of every group have to be queried. That search is called a survey. While a history is on screen, it is refreshed
// every few seconds. In a large cluster, the refreshes reuse the first survey, and query only the groups that turned out to consume the
// topic or could not be checked. The sampler, which polls the cluster's groups in the background, saves further queries.
import { listGroups } from '../../../broker-core/client/admin/groups.ts'
import type { LocatedGroup } from '../../../broker-core/client/admin/offsets-of-groups.ts'
import { KafkaClientError } from '../../../broker-core/client/client-error.ts'
import type { KafkaClient, RetryOptions } from '../../../broker-core/client/kafka-client.ts'
import { setNewest } from '../../../broker-core/kafka/base/newest-entries.ts'
import { partitionName, type TopicPartition } from '../../../broker-core/kafka/model/ids.ts'
import type { ClusterSampler } from '../../sampling/cluster-sampler.ts'

export interface SurveyedGroup extends LocatedGroup {
  readonly state: string
}

/** The sampler's list of a group's topics is trusted if it is at most this old. */
const recentSampleMs = 5_000
/** Up to this many groups, a survey is so cheap that each refresh starts a new one. */
const cheapSurveyGroups = 500
/** The larger a survey, the longer it is reused. One of 15,000 groups transfers about 3 MB, and is reused for five minutes. */
const reuseMsPerGroup = 20
const surveysMax = 8

/** The recent surveys of each connection, by partition name. They are dropped together with the connection's sampler. */
const surveysBySampler = new WeakMap<ClusterSampler, Map<string, GroupSurvey>>()

export class GroupSurvey {
  /** On the monotonic clock. */
  readonly startedMs: number
  /** The number of brokers that did not list their groups. */
  readonly silentBrokers: number
  /** All groups of the cluster, by id. */
  readonly groups: Map<string, SurveyedGroup>
  /** The ids of the groups that are known to consume the topic. */
  readonly consumers = new Set<string>()
  /** Why the last query failed, by group id. */
  readonly errors = new Map<string, KafkaClientError>()
  /** The caller sets this if it has queried only one partition. `consumers` may then lack groups with offsets only in other partitions. */
  mayLackOtherPartitions = false
  /** The ids of the groups for which it is still unknown whether they consume the topic. */
  readonly #unchecked: Set<string>

  constructor(startedMs: number, groups: readonly SurveyedGroup[], silentBrokers: number) {
    this.startedMs = startedMs
    this.silentBrokers = silentBrokers
    this.groups = new Map(groups.map(group => [group.groupId, group]))
    this.#unchecked = new Set(this.groups.keys())
  }

  get hasUncheckedGroups(): boolean {
    return this.#unchecked.size > 0
  }

  listGroupsToQuery(): SurveyedGroup[] {
    const ids = new Set([...this.consumers, ...this.#unchecked])
    return [...ids].flatMap(id => this.groups.get(id) ?? [])
  }

  recordResponse(groupId: string, { hasOffsetsInTopic }: { readonly hasOffsetsInTopic: boolean }): void {
    this.errors.delete(groupId)
    this.#unchecked.delete(groupId)
    if (hasOffsetsInTopic) this.consumers.add(groupId)
  }

  /** After a temporary failure the group stays unchecked, so that the next refresh queries it again. */
  recordFailure(groupId: string, error: KafkaClientError): void {
    const hasMissedDeadline = error.code === 'CANCELLED'
    this.errors.set(groupId, hasMissedDeadline ? new KafkaClientError('TIMED_OUT') : error)
    if (!error.retriable && !hasMissedDeadline) this.#unchecked.delete(groupId)
  }

  /** Marks a group as checked without a query, if both a recent sample and the previous survey say that it consumes only other topics. */
  skipUnrelatedGroups(previous: GroupSurvey, sampler: ClusterSampler, topic: string, nowMs: number): void {
    for (const id of this.#unchecked) {
      const latestSample = sampler.group(id)?.now
      if (latestSample === undefined || latestSample.isStale) continue
      const isRecent = Math.abs(nowMs - (latestSample.asOfMs ?? 0)) <= recentSampleMs
      const consumesOnlyOtherTopics = latestSample.topics.length > 0 && !latestSample.topics.includes(topic)
      if (isRecent && consumesOnlyOtherTopics && !previous.consumers.has(id)) this.#unchecked.delete(id)
    }
  }

  /** Updates a reused survey from the sampler's newer list of groups: adds the new groups, and updates the state of the others. */
  updateGroups(sampler: ClusterSampler): void {
    for (const { group: groupId, type, state, coordinatorId } of sampler.now.value.groups) {
      if (!this.groups.has(groupId)) this.#unchecked.add(groupId)
      this.groups.set(groupId, { groupId, type, state, coordinatorId })
    }
  }

  /** Adds the consumers that the sampler knows of: groups that have offsets in any partition of the topic, or are assigned one. */
  addSampledConsumers(sampler: ClusterSampler, topic: string): void {
    const isOfTopic = (assigned: TopicPartition) => assigned.topic === topic
    const isAssigned = (groupId: string) =>
      sampler.description(groupId)?.members.some(member => member.assignment.some(isOfTopic)) === true
    for (const { group: groupId, topics } of sampler.now.value.groups) {
      // A group that the sampler knows but this survey lacks was not listed by the brokers, so it is taken to be deleted.
      const wasDeleted = !this.groups.has(groupId)
      if (!wasDeleted && (topics.includes(topic) || isAssigned(groupId))) this.consumers.add(groupId)
    }
  }
}

/** Returns the last survey for the partition, if a new one would be expensive and the last one is recent enough. */
export function findReusableSurvey(sampler: ClusterSampler, at: TopicPartition, monotonicMs: number): GroupSurvey | undefined {
  const survey = surveysBySampler.get(sampler)?.get(partitionName(at.topic, at.partition))
  if (survey === undefined || survey.groups.size <= cheapSurveyGroups) return undefined
  const maxAgeMs = survey.groups.size * reuseMsPerGroup
  return monotonicMs - survey.startedMs < maxAgeMs ? survey : undefined
}

/** Lists the groups of the cluster. With a sampler, the survey is kept for later refreshes. */
export async function startSurvey(
  client: KafkaClient,
  sampler: ClusterSampler | undefined,
  { topic, partition }: TopicPartition,
  options: RetryOptions,
): Promise<GroupSurvey> {
  const { clock } = client.env
  const startedMs = clock.monotonicMs()
  const { groups, silentBrokers } = await listGroups(client, options)
  const survey = new GroupSurvey(startedMs, groups, silentBrokers.length)
  if (sampler === undefined) return survey
  const surveys = surveysBySampler.get(sampler) ?? new Map<string, GroupSurvey>()
  surveysBySampler.set(sampler, surveys)
  const previous = surveys.get(partitionName(topic, partition))
  if (previous !== undefined) survey.skipUnrelatedGroups(previous, sampler, topic, clock.nowMs())
  setNewest(surveys, partitionName(topic, partition), survey, surveysMax)
  return survey
}
