import { groupedBy } from '../../../../broker-core/kafka/base/grouped-by.ts'
import { partitionName, type TopicPartition } from '../../../../broker-core/kafka/model/ids.ts'
import type { CommitActivity } from '../../../../broker-core/traffic/commits.ts'
import { isShareGroup, memberName } from '../../../shared/wording/member-name.ts'
import type { GroupDetail, GroupMember, GroupPartition, GroupSummary } from '../../../contract/views/groups.ts'
import type { HeldPartition } from '../../../contract/views/transactions.ts'
import { oncePer } from '../../../base/once.ts'
import { type GroupEvidence, modelApplications } from '../../applications/application-model.ts'
import { parseStreamsClientId } from '../../applications/client-ids.ts'
import { isOurOwn } from '../libraries.ts'
import { averageRates, earlierRebalances, withEarlierProgress } from './earlier-history.ts'
import type { GroupInput, Rebalance } from './group-input.ts'
import type { TrendVerdict } from './lag-trend.ts'
import { indexByPartition, type PartitionIndex } from './partition-index.ts'
import { GroupProgress, type PartitionProgress, type OffsetSample, type Wait } from './progress.ts'
import type { ObservedClient } from '../../../../broker-core/traffic/clients.ts'
import type { ObservedMember } from '../../../../broker-core/traffic/members.ts'
import type { Position } from '../../../../broker-core/traffic/positions.ts'
import type { ClientActivity } from '../../../../broker-core/traffic/client-activity.ts'

/** The activity of one member, as observed by the brokers. */
export interface MemberActivity {
  readonly member: ObservedMember
  readonly client: ObservedClient | undefined
  readonly commits: CommitActivity | undefined
  /** A Fetch request names no member, so this position may belong to another consumer with the same client id. */
  position(at: TopicPartition): (Position & { readonly isReadCommitted: boolean }) | undefined
  /** In a streams group, when the partition's task last received records to restore its state; otherwise 0. */
  restoredMs(at: TopicPartition): number
}

/** A connected consumer that uses a group's offsets without joining it, as Flink does. */
interface StandaloneConsumer {
  readonly commits: CommitActivity | undefined
}

interface ActivityIndex {
  member(group: string, memberId: string): MemberActivity | undefined
  clientId(key: string): string
  standalone(group: GroupSummary): StandaloneConsumer | undefined
}

/** Cached, because the same client activity serves thousands of groups. */
const getActivityIndex = oncePer(indexActivity)
const indexAssigned = oncePer((member: ObservedMember) => indexByPartition(member.assigned ?? []))
const indexHeld = oncePer((held: readonly HeldPartition[]) => indexByPartition(held))
const indexPositions = oncePer((consumed: ClientActivity['consumed']) =>
  indexByPartition(
    consumed.flatMap(({ topic, isReadCommitted, positions }) => positions.map(it => ({ ...it, topic, isReadCommitted }))),
  ),
)

function indexActivity(clientActivity: ClientActivity): ActivityIndex {
  const members = new Map(clientActivity.members.map(it => [`${it.memberId} ${it.groupId}`, it]))
  const commits = new Map(clientActivity.commits.map(it => [`${it.memberId} ${it.groupId}`, it]))
  const clients = new Map(clientActivity.clients.map(it => [it.key, it]))
  const consumedByClient = groupedBy(clientActivity.consumed, it => it.client)
  const findRestoredMs = indexRestores(clientActivity, clients)
  const findMember: ActivityIndex['member'] = (group, memberId) => {
    const member = members.get(`${memberId} ${group}`)
    if (member === undefined) return undefined
    const findPositions = indexPositions(consumedByClient.get(member.client) ?? [])
    return {
      member,
      client: clients.get(member.client),
      commits: commits.get(`${memberId} ${group}`),
      position: at => findPositions(at).at(-1),
      restoredMs: at => findRestoredMs(member, at),
    }
  }
  return { member: findMember, clientId: key => clients.get(key)?.clientId ?? '', standalone: indexStandalone(clientActivity) }
}

/**
 * Returns a lookup of when a Kafka Streams instance last fetched a changelog of one of its active tasks, which it does only to restore
 * that task. The changelogs of standby tasks do not count.
 */
function indexRestores({ consumed }: ClientActivity, clients: ReadonlyMap<string, ObservedClient>) {
  const parseId = (client: string) => parseStreamsClientId(clients.get(client)?.clientId ?? '')
  const toKey = (client: string, topic: string, partition: number): string =>
    `${partitionName(topic, partition)} ${parseId(client)?.instance ?? ''}`
  const restoredMs = new Map<string, number>()
  for (const { client, topic, positions } of consumed.filter(it => parseId(it.client)?.role === 'restore-consumer'))
    for (const { partition, deliveredMs } of positions) {
      const key = toKey(client, topic, partition)
      restoredMs.set(key, Math.max(restoredMs.get(key) ?? 0, deliveredMs ?? 0))
    }
  return (member: ObservedMember, at: TopicPartition): number => {
    const changelogs = restoredMs.size > 0 && indexAssigned(member)(at)[0]?.changelogs
    if (!changelogs) return 0
    // A table can use its source topic as its changelog.
    const topics = [at.topic, ...changelogs]
    return Math.max(0, ...topics.map(topic => restoredMs.get(toKey(member.client, topic, at.partition)) ?? 0))
  }
}

function indexStandalone(activity: ClientActivity): ActivityIndex['standalone'] {
  const { clients, commits, consumed, members } = activity
  const model = modelApplications(activity)
  // The fetches of a client that is also a member of some group prove nothing about another consumer with its id.
  const others = new Set([...members.map(it => it.client), ...clients.filter(isOurOwn).map(it => it.key)])
  const connected = consumed.filter(it => !others.has(it.client) && it.positions.some(position => position.isConnected))
  const fetching = groupedBy(connected, it => it.client)
  const commitsByGroup = groupedBy(commits, it => it.groupId)
  return ({ group, protocolType, topics }) => {
    // In a group that has had members, a client that only requested its offsets may be one that has left.
    const accepted: readonly GroupEvidence[] =
      protocolType === '' ? ['transaction', 'commit', 'lookup'] : ['transaction', 'commit']
    const ownTopics = new Set(topics)
    const found = model
      .listClients(group)
      .find(({ client, evidence }) => accepted.includes(evidence) && fetching.get(client)?.some(it => ownTopics.has(it.topic)))
    return found && { commits: commitsByGroup.get(group)?.find(it => it.client === found.client && it.memberId === '') }
  }
}

/** The inputs of a group's diagnosis, organized by partition and by member. */
export interface GroupContext extends GroupInput {
  readonly progress: GroupProgress
  readonly name: string
  readonly nowMs: number
  readonly partitions: readonly PartitionState[]
  readonly members: readonly MemberContext[]
  /** The partitions that no member owns: all of them in a share group, or in a group without members. */
  readonly unowned: Owner
  /** Whether the brokers see a consumer that uses the group's offsets without being a member. */
  readonly hasStandalone: boolean
  readonly waiting: number
  /** Records per second. */
  readonly consumeRate: number | null
  readonly produceRate: number | null
}

/** Includes the lag's trend. Every sentence about the trend uses this one, so that none contradicts the trend arrow in the UI. */
export interface JudgedContext extends GroupContext, TrendVerdict {}

export interface PartitionState extends GroupPartition {
  readonly name: string
  /** The committed offset or, before the first commit, the first offset that the member received. */
  readonly nextOffset: number
  /** The lag, or 0 if only transaction markers follow. */
  readonly waiting: number
  /** How long the current member has gone without committing the waiting records. */
  readonly stalledMs: number
  readonly progress: Readonly<PartitionProgress> | undefined
  readonly heldBy: HeldPartition | undefined
}

/** Whoever commits the offsets of some partitions: a member, or a consumer outside the group. */
export interface Owner {
  readonly partitions: readonly PartitionState[]
  /** The longest time that records have recently waited for a commit; null if no commit was seen. */
  readonly commitIntervalMs: number | null
  /** Whether enough commits were seen to tell when one is overdue. */
  readonly isCommitIntervalKnown: boolean
  /** The longest time that records waited for the last commit of their partition. */
  readonly lastWaitMs: number
}

export interface MemberContext extends Owner {
  readonly member: GroupMember
  readonly name: string
  readonly activity: MemberActivity | undefined
}

/** A commit interval counts as known after this many commits. */
const sureAfterCommits = 3
/** A commit within this time of a rebalance is probably caused by it, and says nothing about the commit interval. */
const handOverMs = 4_000
/** Until a group has been sampled for this long, its rates come from the client activity. */
const ratesKnownAfterMs = 5_000

export function buildGroupContext(given: GroupInput): GroupContext {
  const { detail, clientActivity } = given
  const name = detail.summary.group
  const progress = given.progress ?? buildProgress(given.earlier === undefined ? [detail] : [given.earlier, detail])
  const index = clientActivity && getActivityIndex(clientActivity)
  const activity = new Map(detail.members.map(it => [it.memberId, index?.member(name, it.memberId)]))
  const beforeMs = Math.min(progress.startedMs ?? 0, given.rebalances?.[0]?.atMs ?? Number.POSITIVE_INFINITY)
  const earlier = clientActivity && index ? earlierRebalances(name, clientActivity, beforeMs, index.clientId) : []
  const input = { ...given, rebalances: [...earlier, ...(given.rebalances ?? [])] }
  const findHeld = indexHeld(given.held ?? [])
  const partitions = detail.partitions.map(it =>
    buildPartitionState(it, input, progress, activity.get(it.memberId ?? ''), findHeld),
  )
  const standalone = detail.members.length === 0 ? index?.standalone(detail.summary) : undefined
  const byMember = groupedBy(partitions, it => it.memberId)
  return {
    ...input,
    progress,
    name,
    nowMs: detail.asOfMs,
    partitions,
    members: detail.members.map(member => ({
      ...buildOwner(byMember.get(member.memberId) ?? [], activity.get(member.memberId), input),
      member,
      name: memberName(detail.members, member.memberId),
      activity: activity.get(member.memberId),
    })),
    unowned: buildOwner(byMember.get(null) ?? [], standalone, input),
    hasStandalone: standalone !== undefined,
    waiting: waitingIn(partitions),
    ...chooseRates(input, progress),
  }
}

export const waitingIn = (partitions: readonly PartitionState[]): number => partitions.reduce((sum, it) => sum + it.waiting, 0)
export const mostWaitingFirst = (partitions: readonly PartitionState[]): PartitionState[] =>
  partitions.toSorted((one, other) => other.waiting - one.waiting)

export function findMostWaiting(partitions: readonly PartitionState[]): PartitionState | undefined {
  if (partitions.length === 0) return undefined
  return partitions.reduce((most, it) => (it.waiting > most.waiting ? it : most))
}

function buildProgress(details: readonly GroupDetail[]): GroupProgress {
  const progress = new GroupProgress()
  for (const detail of details) progress.add(toOffsetSample(detail))
  return progress
}

export function toOffsetSample({ asOfMs: atMs, summary, partitions }: GroupDetail): OffsetSample {
  const committed = partitions
    .filter(it => it.committed !== null)
    .map(it => ({ topic: it.topic, partition: it.partition, offset: it.committed ?? 0, lag: it.lag && clampLag(it) }))
  return { atMs, state: summary.state, coordinatorId: summary.coordinatorId, partitions: committed }
}

const clampLag = ({ lag }: GroupPartition): number => Math.max(0, lag ?? 0)

function buildPartitionState(
  partition: GroupPartition,
  input: GroupInput,
  all: GroupProgress,
  activity: MemberActivity | undefined,
  findHeld: PartitionIndex<HeldPartition>,
): PartitionState {
  const { detail, rebalances } = input
  const sampled = all.of(partition)
  const wasWaitingAtStart = sampled !== undefined && sampled.waitingSinceMs === all.startedMs && !sampled.wasExcused
  const progress =
    wasWaitingAtStart && input.clientActivity ? withEarlierProgress(sampled, partition, detail, input.clientActivity) : sampled
  // Before the first commit, the lag counts from the first record that the member received.
  const delivery = partition.committed === null ? activity?.position(partition)?.firstDelivery : undefined
  const offset = partition.committed ?? delivery?.offset ?? 0
  const lag = delivery ? Math.max(0, (partition.endOffset ?? 0) - offset) : clampLag(partition)
  // Undefined if it is unknown whether records follow, or only transaction markers.
  let hasRecords: boolean | undefined = lag > 0
  if (hasRecords && !delivery)
    hasRecords = input.hasRecordsFrom?.({ topic: partition.topic, partition: partition.partition, offset })
  // A single unchecked offset may be a marker, which some libraries never commit.
  const isStalled = hasRecords ?? lag > 1
  const ownedSinceMs = (activity && indexAssigned(activity.member)(partition)[0]?.sinceMs) ?? rebalances?.at(-1)?.atMs ?? 0
  const sinceMs = Math.max(
    progress?.waitingSinceMs ?? delivery?.atMs ?? detail.asOfMs,
    ownedSinceMs,
    activity?.restoredMs(partition) ?? 0,
    input.clientActivity?.resumedMs ?? 0,
  )
  const mayBeHeld = lag !== 0 && activity?.position(partition)?.isReadCommitted !== false
  const holds = (it: HeldPartition) => offset <= it.lastStableOffset && it.waitingGroups.includes(detail.summary.group)
  // Spreading the partition would take several times as long as the rest of the diagnosis.
  return {
    topic: partition.topic,
    partition: partition.partition,
    committed: partition.committed,
    startOffset: partition.startOffset,
    endOffset: partition.endOffset,
    lag: partition.lag,
    lagMs: partition.lagMs,
    memberId: partition.memberId,
    metadata: partition.metadata,
    name: partitionName(partition.topic, partition.partition),
    nextOffset: offset,
    waiting: hasRecords === false ? 0 : lag,
    stalledMs: isStalled ? Math.max(0, detail.asOfMs - sinceMs) : 0,
    progress,
    heldBy: mayBeHeld ? findHeld(partition).find(holds) : undefined,
  }
}

/**
 * Some libraries only commit when offsets have changed, so the intervals between their requests are only used while few waits are known.
 */
function buildOwner(
  partitions: readonly PartitionState[],
  activity: Pick<MemberActivity, 'commits'> | undefined,
  { rebalances = [] }: GroupInput,
): Owner {
  let count = 0
  let longestMs = 0
  let lastWaitMs = 0
  for (const { progress } of partitions) {
    if (progress === undefined || progress.waits.length === 0) continue
    const waits = summarizeWaits(progress.waits, rebalances)
    count = Math.max(count, waits.count)
    longestMs = Math.max(longestMs, waits.longestMs)
    lastWaitMs = Math.max(lastWaitMs, waits.lastMs)
  }
  const commits = count >= sureAfterCommits ? undefined : activity?.commits
  const pauses = summarizeWaits(commits === undefined ? [] : listCommitPauses(commits), rebalances)
  return {
    partitions,
    commitIntervalMs: count + pauses.count === 0 ? null : Math.max(longestMs, pauses.longestMs),
    isCommitIntervalKnown: Math.max(count, pauses.count) >= sureAfterCommits,
    lastWaitMs,
  }
}

function listCommitPauses({ lastMs, pausesMs }: CommitActivity): Wait[] {
  let untilMs = lastMs - pausesMs.reduce((sum, ms) => sum + ms, 0)
  return pausesMs.map(pauseMs => {
    const fromMs = untilMs
    untilMs += pauseMs
    return { fromMs, untilMs }
  })
}

/** Ignores the extra commits around a rebalance, and the part of a wait that belonged to the previous owner. */
function summarizeWaits(waits: readonly Wait[], rebalances: readonly Rebalance[]) {
  const summary = { count: 0, longestMs: 0, lastMs: 0 }
  for (const { fromMs, untilMs } of waits) {
    const rebalancedMs = findLastRebalanceMs(rebalances, untilMs + handOverMs)
    if (rebalancedMs >= untilMs - handOverMs) continue
    summary.count += 1
    summary.lastMs = untilMs - Math.max(fromMs, rebalancedMs)
    summary.longestMs = Math.max(summary.longestMs, summary.lastMs)
  }
  return summary
}

/** A binary search for the last rebalance up to `untilMs`. */
function findLastRebalanceMs(rebalances: readonly Rebalance[], untilMs: number): number {
  let low = 0
  let high = rebalances.length
  while (low < high) {
    const middle = (low + high) >>> 1
    if ((rebalances[middle] as Rebalance).atMs <= untilMs) low = middle + 1
    else high = middle
  }
  return low === 0 ? Number.NEGATIVE_INFINITY : (rebalances[low - 1] as Rebalance).atMs
}

/** Prefers the sampler's produce rate, which notices the end of a burst sooner. A share group keeps consuming past its start offset. */
function chooseRates(
  { detail, clientActivity }: GroupInput,
  progress: GroupProgress,
): Pick<GroupContext, 'consumeRate' | 'produceRate'> {
  const { summary } = detail
  const rounded = (rate: number | null) => (rate === null ? null : Math.max(0, Math.round(rate * 10) / 10))
  const { committedPerSecond = null, lagGrowthPerSecond } = summary
  const produced = committedPerSecond === null || lagGrowthPerSecond === null ? null : committedPerSecond + lagGrowthPerSecond
  const isJustSampled = detail.asOfMs - (progress.startedMs ?? 0) < ratesKnownAfterMs
  const average = isJustSampled && clientActivity ? averageRates(detail, clientActivity) : undefined
  if (average !== undefined) return { consumeRate: rounded(average.consumed), produceRate: rounded(average.produced) }
  const measured = progress.rates()
  const consumed = isShareGroup(summary) ? (committedPerSecond ?? measured?.consumed) : measured?.consumed
  return { consumeRate: rounded(consumed ?? null), produceRate: rounded(produced ?? measured?.produced ?? null) }
}
