// Decides which consumer groups to diagnose, diagnoses them, and caches the results. The data comes from the sampler, which polls the
// cluster's offsets and groups in the background. A cluster counts as large if its traffic budget does not cover all groups in each poll.
// One round of diagnosis:
// 1. Lists the suspects: groups that pass a cheap filter, for example because their lag is a few seconds old.
// 2. Selects the most urgent ones. In a large cluster, the budget must also cover their requests in step 3.
// 3. Checks for obstacles, such as open transactions, behind which a group is waiting rather than stuck.
// 4. Examines the selected groups.
// Example: of 5,000 groups, 300 are suspects. A round examines the 200 most urgent. The other 100 keep their earlier results or,
// if they have none, count as not checked yet.
// An examination gives a diagnosis for the group's page, and drafts: raw results, which the caller turns into findings for the user.
import { groupedBy } from '../../../../broker-core/kafka/base/grouped-by.ts'
import type { ClientActivity } from '../../../../broker-core/traffic/client-activity.ts'
import { takeHighest } from '../../../base/take-highest.ts'
import { createTimeSlicer } from '../../../base/scheduling/time-slicer.ts'
import { knownRecords, type Lag, unknownLag } from '../../../contract/lag.ts'
import type { GroupDiagnosis } from '../../../contract/views/findings.ts'
import type { ClusterSample, ListedSampledGroup } from '../../../sampling/cluster-sample.ts'
import type { ConnectionMonitor } from '../../../sampling/connection-monitor.ts'
import type { GroupLag } from '../../../sampling/groups/group-lag.ts'
import type { PartitionLag } from '../../../sampling/groups/partition-lag.ts'
import type { SampledGroup } from '../../../sampling/polling/probe.ts'
import { foregroundOffsetsMax } from '../../../sampling/polling/schedule.ts'
import { type Draft, plainVerdict, isAdvice } from '../finding.ts'
import { examineGroup } from '../groups/diagnose-group.ts'
import { churnWindowMs as recentRebalanceMs } from '../groups/rebalances.ts'
import type { ShareGroupActivity } from '../groups/group-input.ts'
import { listTrendTotals } from '../groups/lag-trend.ts'
import { isRebalancing } from '../groups/progress.ts'
import { FollowedGroups, obstacleFetchesPerRound } from './followed-groups.ts'
import { mayBeStalled } from './possible-stall.ts'
import { buildSampledDetail } from './sampled-detail.ts'
import { isTroubled } from './share-group-collector.ts'
import {
  findGroupsWithMemberIssues,
  hasOffsetOutOfRange,
  isIncomplete as hasUnreadOffsets,
  mayHaveFindings,
} from './suspect-groups.ts'

/**
 * `sampler.now.value` is the latest sample of the whole cluster. For one group, `sampler.listed(name)` has its state,
 * `sampler.group(name)` tracks its lag, and `sampler.description(name)` has its members. `sampler.onScreen.groups` has the groups that
 * the UI is showing, in a list or on their own page (`isOpen`). `topicDetails` caches the topic configs.
 */
type Sources = Pick<ConnectionMonitor, 'topicDetails' | 'polling' | 'denials' | 'sampler'>

/** What one round of diagnoses has in common. */
interface Round {
  readonly sample: ClusterSample
  /** The requests of the clients, if they can be observed. */
  readonly activity: ClientActivity | undefined
  readonly shareGroups: ReadonlyMap<string, ShareGroupActivity>
  /** The examinations of this round, by group. A group's page reuses them, so that it shows the same text as the list of findings. */
  readonly examined: Map<string, Examination>
  /** The caller's drafts about client applications, by the group that they concern. */
  readonly clientDrafts: ReadonlyMap<string, readonly { readonly draft: Draft }[]>
}

interface RoundPlan {
  readonly sample: ClusterSample
  readonly isLargeCluster: boolean
  readonly suspects: readonly ListedSampledGroup[]
  /** The suspects to examine in this round. */
  readonly dueGroups: ReadonlySet<ListedSampledGroup>
  /** The groups whose members look wrong to the local brokers, whatever their lag. */
  readonly withMemberIssues: ReadonlySet<string>
}

type Examination = ReturnType<typeof examineGroup>

/** The last result for a suspect. */
interface SuspectResult extends Examination {
  readonly roundNumber: number
  /** The group's revision in that round. It increases with every change of the group, its lag or its members. */
  readonly revision: number
  /** False if nothing was found, but the samples so far could have missed a problem. */
  readonly isConclusive: boolean
}

/** An unconsumed record counts as old at this age. Only then is it worth checking whether retention will soon delete it. */
const oldRecordMs = 15_000
const topicConfigsMaxAgeMs = 60_000
/** At most this many suspects are examined in one round. The others take turns. */
const examinedPerRound = 200
/** In a large cluster, a group is described again before its examination if its description is this much older than its lag sample. */
const descriptionMaxAgeMs = 60_000
/** A group whose page is open may overdraw the budget by this much. */
const openGroupOverdraftBytes = 1_000_000
const lastDiagnosisMaxAgeMs = 30_000
/** How long a group's page waits for the sampler's next poll. */
const nextPollTimeoutMs = 3_000
const notCheckedText = 'It has not been checked yet.'

/** The scores by which suspects are selected, from the highest to the lowest. */
const urgency = {
  openOrWithMemberIssues: Number.POSITIVE_INFINITY,
  /** Never examined, and either visible in a list, without a lag sample, or with a committed offset that is out of range. */
  newAndProminent: Number.MAX_SAFE_INTEGER,
  /** Never examined. The score is at least 2, and higher with more lag. */
  newWithLag: (records: number) => 2 + records,
  /** The score is below 1, and higher for an earlier round. */
  examinedInRound: (roundNumber: number) => 1 / (1 + roundNumber),
}

/** Holds the results of the last round. Each call of `all` is one round. */
export class GroupFindings {
  readonly #sources: Sources
  /** Remembers each group's obstacles between rounds, and its progress: how its committed offsets have moved from sample to sample. */
  readonly #followed: FollowedGroups
  #lastResults = new Map<string, SuspectResult>()
  #round: Round | undefined
  #roundCount = 0
  #uncheckedCount = 0

  constructor(sources: Sources, nowMs: () => number) {
    this.#sources = sources
    this.#followed = new FollowedGroups(sources, nowMs)
  }

  get #isLargeCluster(): boolean {
    return this.#sources.sampler.budget.isLimited
  }

  /** The group's latest lag sample. Its `asOfMs` is null until the group has been polled, and `isStale` means that the last poll failed. */
  #findLagSample(group: string): GroupLag | undefined {
    return this.#sources.sampler.group(group)?.now
  }

  /** Runs one round, and returns the drafts of all groups. */
  async all(
    activity: ClientActivity | undefined,
    shareGroups: Round['shareGroups'] = new Map(),
    clientDrafts: readonly Draft[] = [],
  ): Promise<Draft[]> {
    const withMemberIssues = findGroupsWithMemberIssues(activity)
    for (const [group, shareGroup] of shareGroups) if (isTroubled(shareGroup)) withMemberIssues.add(group)
    const plan = this.#isLargeCluster
      ? await this.#planWithinBudget(withMemberIssues)
      : await this.#planWithoutBudget(withMemberIssues)
    const { sample } = plan
    const round: Round = { sample, activity, shareGroups, clientDrafts: indexByGroup(clientDrafts), examined: new Map() }
    this.#round = round
    return await this.#runRound(round, plan)
  }

  /** Checking for obstacles, such as open transactions, costs requests. So a large cluster first selects the groups that it can afford. */
  async #planWithinBudget(withMemberIssues: ReadonlySet<string>): Promise<RoundPlan> {
    const suspects = this.#listSuspects(withMemberIssues)
    const dueGroups = this.#selectAffordable(suspects, withMemberIssues)
    await this.#checkObstacles(dueGroups)
    const sample = this.#sources.sampler.now.value
    // The time that a partition has spent behind an obstacle must not count as a stall, so its timer is restarted.
    this.#followed.restartBlockedWaits(dueGroups, sample)
    return { sample, suspects, dueGroups: new Set(dueGroups), isLargeCluster: true, withMemberIssues }
  }

  /** A small cluster checks the obstacles of all its groups, and selects afterwards. */
  async #planWithoutBudget(withMemberIssues: ReadonlySet<string>): Promise<RoundPlan> {
    const { sampler } = this.#sources
    await this.#checkObstacles(sampler.now.value.groups)
    const sample = sampler.now.value
    this.#followed.restartBlockedWaits(sample.groups, sample)
    const suspects = this.#listSuspects(withMemberIssues)
    const dueGroups = new Set(this.#takeMostUrgent(suspects, withMemberIssues))
    return { sample, suspects, dueGroups, isLargeCluster: false, withMemberIssues }
  }

  /** Examines the groups that are due, and stores the results. The other suspects keep their earlier ones. */
  async #runRound(round: Round, { suspects, dueGroups, isLargeCluster, withMemberIssues }: RoundPlan): Promise<Draft[]> {
    const { polling, sampler } = this.#sources
    this.#roundCount += 1
    const roundNumber = this.#roundCount
    const results = new Map<string, SuspectResult>()
    const pauseIfDue = createTimeSlicer(polling.env)
    for (const group of suspects) {
      const { group: name, revision } = group
      const isDue = dueGroups.has(group)
      if (isDue) await pauseIfDue()
      const result = isDue ? { ...this.#examineAndAssess(group, round), roundNumber, revision } : this.#lastResults.get(name)
      if (result !== undefined) results.set(name, result)
      // A group with issues is described again, to keep its members current. A large cluster does that in `#checkReadiness` instead.
      const needsMembers = (result?.drafts.length ?? 0) > 0 || withMemberIssues.has(name)
      if (!isLargeCluster && needsMembers) sampler.describeSoon(name)
    }
    this.#lastResults = results
    this.#uncheckedCount = this.#countUndecided(suspects) + (round.sample.progress?.unreadGroups ?? 0)
    return [...results.values()].flatMap(it => it.drafts)
  }

  /** Counts the suspects without a conclusive result. Leaves out those whose offsets were never read: they are in `unreadGroups`. */
  #countUndecided(suspects: readonly SampledGroup[]): number {
    const isUndecided = ({ group }: SampledGroup) =>
      this.#lastResults.get(group)?.isConclusive !== true && this.#findLagSample(group)?.asOfMs !== null
    return suspects.filter(isUndecided).length
  }

  /**
   * Diagnoses the group whose page is open. Returns null if the cluster does not list it.
   * `ensureRound` must run a round by calling `all`. It may skip that if there is a recent round and `isForced` is false.
   */
  async of(name: string, ensureRound: (isForced: boolean) => Promise<unknown>): Promise<GroupDiagnosis | null> {
    const { sampler } = this.#sources
    // In a large cluster, the last sample of a group may be minutes old when its page opens.
    const needsFreshSample = this.#isLargeCluster && !sampler.onScreen.groups.isOpen(name)
    if (!this.#hasManyPartitions(name)) sampler.describeSoon(name)
    // This marks the group's page as open, so that the next polls sample the group first.
    sampler.show({ groups: [name] })
    const isBeforeFirstPoll = sampler.now.value.asOfMs === 0
    const isNotListedYet = isBeforeFirstPoll || sampler.listed(name) === undefined
    if (needsFreshSample || isNotListedYet) await sampler.nextRound(nextPollTimeoutMs)
    await ensureRound(needsFreshSample)
    const round = this.#round
    const group = sampler.listed(name)
    if (round === undefined || group === undefined) return null
    // A suspect that the round could not afford is not examined now: its obstacles are unchecked, so it might wrongly seem stuck.
    const isLeftForLater = this.#isLargeCluster && !round.examined.has(name) && mayHaveFindings(sampler, group)
    if (!isLeftForLater) return this.#examine(group, round).diagnosis
    const earlierResult =
      this.#lastResults.get(name) ?? createUnknownResult(round.sample, notCheckedText, this.#findLagSample(name)?.lag)
    return earlierResult.diagnosis
  }

  /** Returns the group's cached diagnosis. Undefined if it was not a suspect in the last round, or if that round is too old. */
  last(name: string): GroupDiagnosis | undefined {
    const ageMs = this.#sources.sampler.now.value.asOfMs - (this.#round?.sample.asOfMs ?? 0)
    return ageMs < lastDiagnosisMaxAgeMs ? this.#lastResults.get(name)?.diagnosis : undefined
  }

  /** False if the group may have findings that nobody has looked for yet. */
  isChecked(group: SampledGroup): boolean {
    const lastResult = this.#lastResults.get(group.group)
    if (lastResult !== undefined) return lastResult.isConclusive
    const sampledMs = this.#findLagSample(group.group)?.asOfMs ?? null
    return sampledMs !== null && !mayHaveFindings(this.#sources.sampler, group)
  }

  /** Counts the groups whose offsets had not been read by the last round, and the suspects that it has left undecided. */
  countUnchecked(): number {
    return this.#uncheckedCount
  }

  /** A group with many partitions takes long to describe and to examine, so it gets no extra updates while its page is open. */
  #hasManyPartitions(group: string): boolean {
    return (this.#sources.sampler.group(group)?.partitionCount ?? 0) > foregroundOffsetsMax
  }

  #listSuspects(withMemberIssues: ReadonlySet<string>): ListedSampledGroup[] {
    const { sampler } = this.#sources
    return sampler.now.value.groups.filter(it => withMemberIssues.has(it.group) || mayHaveFindings(sampler, it))
  }

  #takeMostUrgent(suspects: readonly ListedSampledGroup[], withMemberIssues: ReadonlySet<string>): ListedSampledGroup[] {
    return takeHighest(suspects, examinedPerRound, ({ group }) => this.#measureUrgency(group, withMemberIssues))
  }

  #measureUrgency(group: string, withMemberIssues: ReadonlySet<string>): number {
    const { sampler } = this.#sources
    if (sampler.onScreen.groups.isOpen(group) || withMemberIssues.has(group)) return urgency.openOrWithMemberIssues
    const lastResult = this.#lastResults.get(group)
    if (lastResult !== undefined) return urgency.examinedInRound(lastResult.roundNumber)
    const lagSample = this.#findLagSample(group)
    const isProminent = lagSample === undefined || sampler.onScreen.groups.has(group) || hasOffsetOutOfRange(lagSample)
    return isProminent ? urgency.newAndProminent : urgency.newWithLag(knownRecords(lagSample.lag) ?? 0)
  }

  /** Chooses the suspects of a large cluster that need a new result, whose members are known, and whose obstacles the budget can afford. */
  #selectAffordable(suspects: readonly ListedSampledGroup[], withMemberIssues: ReadonlySet<string>): ListedSampledGroup[] {
    const { budget, onScreen } = this.#sources.sampler
    const needsNewResult = ({ group, revision }: ListedSampledGroup) =>
      withMemberIssues.has(group) ||
      (onScreen.groups.isOpen(group) && !this.#hasManyPartitions(group)) ||
      this.#lastResults.get(group)?.revision !== revision
    const readySuspects = suspects.filter(group => needsNewResult(group) && this.#checkReadiness(group))
    const selected: ListedSampledGroup[] = []
    let bytesLeft = budget.available('findings')
    let fetchesLeft = obstacleFetchesPerRound
    for (const group of this.#takeMostUrgent(readySuspects, withMemberIssues)) {
      // The obstacle check needs this much traffic to find open transactions, and this many fetches to find transaction markers.
      const { bytes, fetches } = this.#followed.estimateCheck(group)
      const overdraftBytes = onScreen.groups.isOpen(group.group) ? openGroupOverdraftBytes : 0
      // The first group that needs fetches gets them, even if it needs more than a round allows.
      const isFirstToFetch = fetchesLeft === obstacleFetchesPerRound
      const isAffordable = bytesLeft > -overdraftBytes && (fetches <= fetchesLeft || isFirstToFetch)
      const needsRequests = bytes > 0
      if (needsRequests && !isAffordable) continue
      selected.push(group)
      bytesLeft -= bytes
      fetchesLeft -= fetches
    }
    return selected
  }

  /** Returns whether enough is known to examine a group of a large cluster. If its members are missing, requests them. */
  #checkReadiness({ group, state, error }: SampledGroup): boolean {
    const lagSample = this.#findLagSample(group)
    if (lagSample === undefined || lagSample.asOfMs === null) return false
    // If the offsets are unreadable, the result says just that, and needs no members.
    if (error !== null || lagSample.isStale) return true
    if (this.#needsSecondSample(group, lagSample)) return false
    return state === 'Empty' || this.#checkMembersKnown(group, lagSample.asOfMs)
  }

  /** Nearly every active group has some lag, and only a second sample shows whether it is moving. Urgent cases do not wait for that. */
  #needsSecondSample(group: string, lagSample: GroupLag): boolean {
    // `stepMs` is the time since the previous sample.
    const hasPreviousSample = Number.isFinite(lagSample.stepMs)
    if (hasPreviousSample) return false
    const isUrgent = hasOffsetOutOfRange(lagSample) || this.#sources.sampler.onScreen.groups.isOpen(group)
    return !isUrgent
  }

  /** Returns whether the group's description is recent enough for a lag sample from `sampledMs`. If not, requests a new one. */
  #checkMembersKnown(group: string, sampledMs: number): boolean {
    const { sampler } = this.#sources
    const describedMs = sampler.describedMs(group) ?? Number.NEGATIVE_INFINITY
    const isRecent = describedMs >= sampledMs - descriptionMaxAgeMs
    if (!isRecent) sampler.describeSoon(group)
    return isRecent
  }

  /** Looks for open transactions and transaction markers ahead of stalled groups. Waiting behind those is not a stall. */
  async #checkObstacles(groups: readonly SampledGroup[]): Promise<void> {
    const { cluster, failure } = this.#sources.sampler.now.value
    if (failure !== null) return
    this.#requestRetentionConfigs(groups, cluster)
    await this.#followed.checkObstacles(groups)
  }

  /** Retention may soon delete the old records of a lagging group. This requests the topic configs that tell, without waiting for them. */
  #requestRetentionConfigs(groups: readonly SampledGroup[], cluster: ClusterSample['cluster']): void {
    const { topicDetails } = this.#sources
    const hasOldRecords = ({ group }: SampledGroup) => {
      const lags = this.#findLagSample(group)?.lags.list() ?? []
      return lags.some(it => (it.lagMs ?? 0) >= oldRecordMs)
    }
    const laggingGroups = groups.filter(hasOldRecords)
    topicDetails.prioritize(laggingGroups.flatMap(it => it.topics))
    const waitMs = 0
    if (laggingGroups.length > 0) void topicDetails.refresh(cluster.topics, topicConfigsMaxAgeMs, waitMs)
  }

  /**
   * Examines a group, and decides whether the result is conclusive. In a large cluster, finding nothing counts only if the
   * group's few samples could have shown a stall. If they could not, more samples are requested.
   */
  #examineAndAssess(group: SampledGroup, round: Round): Examination & Pick<SuspectResult, 'isConclusive'> {
    const { sampler } = this.#sources
    const examination = this.#examine(group, round)
    if (!this.#isLargeCluster || examination.drafts.length > 0) return { ...examination, isConclusive: true }
    const lagSample = this.#findLagSample(group.group)
    const progress = this.#followed.updateProgress(group.group)
    if (lagSample === undefined || progress === undefined || hasUnreadOffsets(lagSample))
      return { ...examination, isConclusive: false }
    // The groups of a large cluster are described too rarely to see every rebalance, so two recent ones may stand for many more.
    const secondLastRebalance = sampler.recentRebalances(group.group)?.at(-2)
    const mayKeepRebalancing =
      secondLastRebalance !== undefined && secondLastRebalance.atMs > round.sample.asOfMs - recentRebalanceMs
    if (mayKeepRebalancing) sampler.describeSoon(group.group)
    const isConclusive = !mayKeepRebalancing && !mayBeStalled(group, lagSample, progress)
    if (!isConclusive) sampler.sampleSoon(group.group)
    return { ...examination, isConclusive }
  }

  #examine(group: SampledGroup, round: Round): Examination {
    const examination = round.examined.get(group.group) ?? this.#examineAnew(group, round)
    round.examined.set(group.group, examination)
    return examination
  }

  #examineAnew(group: SampledGroup, { sample, activity, shareGroups, clientDrafts }: Round): Examination {
    const { topicDetails, sampler } = this.#sources
    const { group: name, type, protocolType, coordinatorId, topics, error } = group
    const lagTracker = sampler.group(name)
    if (error !== null) return createUnknownResult(sample, `Its offsets could not be read: ${error}`)
    if (sample.failure !== null || lagTracker?.now.isStale === true)
      return createUnknownResult(sample, 'Its coordinator is not responding.')
    if (lagTracker === undefined || lagTracker.now.asOfMs === null) return createUnknownResult(sample, notCheckedText)
    const description = group.state === 'Empty' ? { state: 'Empty', members: [] } : sampler.description(name)
    // A stable group always has members, so a description without any is outdated.
    if (description === undefined || (description.members.length === 0 && group.state === 'Stable'))
      return createUnknownResult(sample, 'Its members are not known yet.', lagTracker.now.lag)
    // A description from the middle of a rebalance has no assignments, so the group counts as rebalancing until it is described again.
    const state = isRebalancing(description.state) ? description.state : group.state
    const { obstacles } = this.#followed
    const { lags } = lagTracker.now
    return examineGroup({
      detail: buildSampledDetail(
        this.#sources,
        { group: name, state, type, protocolType, coordinatorId, topics, error },
        lagTracker,
        description.members,
      ),
      progress: this.#followed.updateProgress(name),
      totals: listTrendTotals(lagTracker),
      clientActivity: activity,
      clientDrafts: clientDrafts.get(name)?.map(it => it.draft),
      shareGroup: shareGroups.get(name),
      rebalances: sampler.recentRebalances(name),
      // The partitions in which an open transaction holds back read_committed consumers.
      held: obstacles.held,
      // Whether real records follow a committed offset, and not only transaction markers.
      hasRecordsFrom: committed => !hasOnlyMarkers(lags.find(committed)) && obstacles.hasRecordsFrom(committed),
      retentionMs: topic => findRetentionMs(topicDetails, topic),
    })
  }
}

/** Leaves out the drafts that are only advice on how a client is configured or used. */
function indexByGroup(clientDrafts: readonly Draft[]): Round['clientDrafts'] {
  const relevant = clientDrafts.filter(it => !isAdvice(it))
  const entries = relevant.flatMap(draft => (draft.groups ?? []).map(group => ({ group, draft })))
  return groupedBy(entries, it => it.group)
}

/** Whether a partition's lag consists only of transaction markers. */
function hasOnlyMarkers(partitionLag: PartitionLag | undefined): boolean {
  if (partitionLag === undefined) return false
  const { lag, isBehind: hasWaitingRecord } = partitionLag
  return (lag ?? 0) > 0 && !hasWaitingRecord
}

/** Returns the topic's `retention.ms`. Undefined if that is unknown, or if the topic does not delete records by age. */
export function findRetentionMs(details: Pick<Sources['topicDetails'], 'config'>, topic: string): number | undefined {
  const limitMs = Number.parseInt(details.config(topic, 'retention.ms') ?? '', 10)
  return details.config(topic, 'cleanup.policy')?.includes('delete') === true && limitMs >= 0 ? limitMs : undefined
}

const createUnknownResult = ({ asOfMs }: ClusterSample, why: string, lag: Lag = unknownLag): Examination => ({
  drafts: [],
  diagnosis: {
    asOfMs,
    verdict: plainVerdict('muted', 'The state of the group is unknown.', why),
    findings: [],
    members: [],
    lag,
    trend: 'unknown',
    keepingUp: [],
    held: [],
    standing: [],
    readPerSecond: null,
    writtenPerSecond: null,
  },
})
