// Decides which consumer groups to diagnose, diagnoses them from the sampler's data, and caches the results. One round:
// 1. Lists the suspects: groups that pass a cheap filter, for example because their lag is a few seconds old.
// 2. Selects the most urgent ones. A large cluster also has a budget for requests, and selects only those that it can afford.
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
import type { PartitionLag } from '../../../sampling/groups/partition-lag.ts'
import type { SampledGroup } from '../../../sampling/polling/probe.ts'
import { foregroundOffsetsMax } from '../../../sampling/polling/schedule.ts'
import { type Draft, plainVerdict, isAdvice } from '../finding.ts'
import { examineGroup } from '../groups/diagnose-group.ts'
import { churnWindowMs } from '../groups/rebalances.ts'
import type { ShareGroupActivity } from '../groups/group-input.ts'
import { listTrendTotals } from '../groups/lag-trend.ts'
import { isRebalancing } from '../groups/progress.ts'
import { FollowedGroups, obstacleFetchesPerRound } from './followed-groups.ts'
import { mayBeStalled } from './possible-stall.ts'
import { buildSampledDetail } from './sampled-detail.ts'
import { isTroubled } from './share-group-collector.ts'
import { findGroupsWithMemberIssues, hasLostPosition, isIncomplete, mayHaveFindings } from './suspect-groups.ts'

type Sources = Pick<ConnectionMonitor, 'topicDetails' | 'polling' | 'denials' | 'sampler'>

/** What one round of diagnoses has in common. */
interface Round {
  readonly sample: ClusterSample
  /** The requests of the clients, if they can be observed. */
  readonly activity: ClientActivity | undefined
  readonly shareGroups: ReadonlyMap<string, ShareGroupActivity>
  /** Cached so that a group's page shows exactly the same text as the list. */
  readonly examined: Map<string, Examination>
  /** What the caller has already found out about each group's clients. */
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

/** Younger records are not at risk of deletion, whatever the topic's retention. */
const oldRecordMs = 15_000
const configsFreshMs = 60_000
/** At most this many suspects are examined in one round. The others take turns. */
const examinedPerRound = 200
/** In a large cluster, a suspect waits for a description of its members that is at most this much older than its sample. */
const descriptionMaxAgeMs = 60_000
/** A group whose page is open may overdraw the budget by this much. */
const openGroupOverdraftBytes = 1_000_000
const lastDiagnosisMaxAgeMs = 30_000
/** How long a group's page waits for its first sample. */
const firstRoundMs = 3_000

/** The scores by which suspects are selected, from the highest to the lowest. */
const urgency = {
  openOrWithMemberIssues: Number.POSITIVE_INFINITY,
  /** Never examined, and visible in a list or with an offset outside its log. */
  newAndProminent: Number.MAX_SAFE_INTEGER,
  /** Never examined. The score is at least 2, and higher with more lag. */
  newWithLag: (records: number) => 2 + records,
  /** The score is below 1, and higher for an earlier round. */
  examinedInRound: (roundNumber: number) => 1 / (1 + roundNumber),
}

/** Holds the results of the last round. Each call of `all` is one round. */
export class GroupFindings {
  readonly #sources: Sources
  /** Remembers each group's progress and obstacles between rounds. */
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
      // A large cluster requests the members before the examination instead: see `#checkReadiness`.
      const needsMembers = (result?.drafts.length ?? 0) > 0 || withMemberIssues.has(name)
      if (!isLargeCluster && needsMembers) sampler.describeSoon(name)
    }
    this.#lastResults = results
    this.#uncheckedCount = this.#countUndecided(suspects) + (round.sample.progress?.unreadGroups ?? 0)
    return [...results.values()].flatMap(it => it.drafts)
  }

  /** Counts the suspects without a conclusive result. Groups whose offsets were never read are counted separately by the caller. */
  #countUndecided(suspects: readonly SampledGroup[]): number {
    const isUndecided = ({ group }: SampledGroup) =>
      this.#lastResults.get(group)?.isConclusive !== true && this.#sources.sampler.group(group)?.now.asOfMs !== null
    return suspects.filter(isUndecided).length
  }

  /**
   * Diagnoses the group whose page is open. Returns null if the cluster does not list it. `refresh` runs a round by calling `all`.
   * Unless it is forced, it may reuse a recent round instead.
   */
  async of(name: string, refresh: (isForced: boolean) => Promise<unknown>): Promise<GroupDiagnosis | null> {
    const { sampler } = this.#sources
    // In a large cluster, the last sample of a group may be minutes old when its page opens.
    const needsFreshSample = this.#isLargeCluster && !sampler.onScreen.groups.isOpen(name)
    if (!this.#hasManyPartitions(name)) sampler.describeSoon(name)
    sampler.show({ groups: [name] })
    const isNotSampledYet = sampler.now.value.asOfMs === 0 || sampler.listed(name) === undefined
    if (needsFreshSample || isNotSampledYet) await sampler.nextRound(firstRoundMs)
    await refresh(needsFreshSample)
    const round = this.#round
    const group = sampler.listed(name)
    if (round === undefined || group === undefined) return null
    // A suspect that the round could not afford is not examined now: its obstacles are unchecked, so it might wrongly seem stuck.
    const isLeftForLater = this.#isLargeCluster && !round.examined.has(name) && mayHaveFindings(sampler, group)
    if (!isLeftForLater) return this.#examine(group, round).diagnosis
    const earlierResult =
      this.#lastResults.get(name) ?? createUnknownResult(round.sample, notChecked, sampler.group(name)?.now.lag)
    return earlierResult.diagnosis
  }

  /** Starts no diagnosis. Undefined if the group was no suspect in the last round, or if that was long ago. */
  last(name: string): GroupDiagnosis | undefined {
    const ageMs = this.#sources.sampler.now.value.asOfMs - (this.#round?.sample.asOfMs ?? 0)
    return ageMs < lastDiagnosisMaxAgeMs ? this.#lastResults.get(name)?.diagnosis : undefined
  }

  /** False if the group may have findings that nobody has looked for yet. */
  isChecked(group: SampledGroup): boolean {
    const lastResult = this.#lastResults.get(group.group)
    if (lastResult !== undefined) return lastResult.isConclusive
    const sampledMs = this.#sources.sampler.group(group.group)?.now.asOfMs ?? null
    return sampledMs !== null && !mayHaveFindings(this.#sources.sampler, group)
  }

  /** Counts the groups whose offsets had not been read by the last round, and the suspects that it has left undecided. */
  countUnchecked(): number {
    return this.#uncheckedCount
  }

  /** A group with many partitions takes long to describe and to examine, so an open page does not make that happen more often. */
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
    const lag = sampler.group(group)?.now
    if (lag === undefined || sampler.onScreen.groups.has(group) || hasLostPosition(lag)) return urgency.newAndProminent
    return urgency.newWithLag(knownRecords(lag.lag) ?? 0)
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
    const { sampler } = this.#sources
    const lag = sampler.group(group)?.now
    // `asOfMs` is the time of the group's last sample, and `stepMs` the time between its last two.
    if (lag === undefined || lag.asOfMs === null) return false
    // If the offsets are unreadable, the result says just that, and needs no members.
    if (error !== null || lag.isStale) return true
    // Nearly every active group has some lag, and only a second sample shows whether it is moving. So a group waits for that.
    const hasOnlyOneSample = !Number.isFinite(lag.stepMs)
    if (hasOnlyOneSample && !hasLostPosition(lag) && !sampler.onScreen.groups.isOpen(group)) return false
    if (state === 'Empty') return true
    const describedMs = sampler.describedMs(group) ?? Number.NEGATIVE_INFINITY
    if (describedMs >= lag.asOfMs - descriptionMaxAgeMs) return true
    sampler.describeSoon(group)
    return false
  }

  /** Looks for open transactions and transaction markers ahead of stalled groups. Waiting behind those is not a stall. */
  async #checkObstacles(groups: readonly SampledGroup[]): Promise<void> {
    const { topicDetails, sampler } = this.#sources
    const { cluster, failure } = sampler.now.value
    if (failure !== null) return
    const hasOldRecords = ({ group }: SampledGroup) => {
      const lags = sampler.group(group)?.now.lags.list() ?? []
      return lags.some(it => (it.lagMs ?? 0) >= oldRecordMs)
    }
    const laggingGroups = groups.filter(hasOldRecords)
    // Old records may be near their retention time. The topic configs that tell are requested, but not awaited.
    const waitMs = 0
    topicDetails.prioritize(laggingGroups.flatMap(it => it.topics))
    if (laggingGroups.length > 0) void topicDetails.refresh(cluster.topics, configsFreshMs, waitMs)
    await this.#followed.checkObstacles(groups)
  }

  /**
   * Examines a group, and decides whether the result is conclusive. In a large cluster, finding nothing counts only if the
   * group's few samples could have shown a stall. If they could not, more samples are requested.
   */
  #examineAndAssess(group: SampledGroup, round: Round): Examination & Pick<SuspectResult, 'isConclusive'> {
    const { sampler } = this.#sources
    const examination = this.#examine(group, round)
    if (!this.#isLargeCluster || examination.drafts.length > 0) return { ...examination, isConclusive: true }
    const lag = sampler.group(group.group)?.now
    const progress = this.#followed.updateProgress(group.group)
    if (lag === undefined || progress === undefined || isIncomplete(lag)) return { ...examination, isConclusive: false }
    // The groups of a large cluster are described too rarely to see every rebalance, so two recent ones may stand for many more.
    const secondLastRebalance = sampler.recentRebalances(group.group)?.at(-2)
    const mayKeepRebalancing = secondLastRebalance !== undefined && secondLastRebalance.atMs > round.sample.asOfMs - churnWindowMs
    if (mayKeepRebalancing) sampler.describeSoon(group.group)
    const isConclusive = !mayKeepRebalancing && !mayBeStalled(group, lag, progress)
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
    const tracker = sampler.group(name)
    if (error !== null) return createUnknownResult(sample, `Its offsets could not be read: ${error}`)
    if (sample.failure !== null || tracker?.now.isStale === true)
      return createUnknownResult(sample, 'Its coordinator is not responding.')
    if (tracker === undefined || tracker.now.asOfMs === null) return createUnknownResult(sample, notChecked)
    const description = group.state === 'Empty' ? { state: 'Empty', members: [] } : sampler.description(name)
    if (description === undefined || (description.members.length === 0 && group.state === 'Stable'))
      return createUnknownResult(sample, 'Its members are not known yet.', tracker.now.lag)
    // A description from the middle of a rebalance has no assignments, so the group counts as rebalancing until it is described again.
    const state = isRebalancing(description.state) ? description.state : group.state
    const { obstacles } = this.#followed
    const { lags } = tracker.now
    return examineGroup({
      detail: buildSampledDetail(
        this.#sources,
        { group: name, state, type, protocolType, coordinatorId, topics, error },
        tracker,
        description.members,
      ),
      progress: this.#followed.updateProgress(name),
      totals: listTrendTotals(tracker),
      clientActivity: activity,
      clientDrafts: clientDrafts.get(name)?.map(it => it.draft),
      shareGroup: shareGroups.get(name),
      rebalances: sampler.recentRebalances(name),
      held: obstacles.held,
      hasRecordsFrom: at => !hasOnlyMarkers(lags.find(at)) && obstacles.hasRecordsFrom(at),
      retentionMs: topic => findRetentionMs(topicDetails, topic),
    })
  }
}

function indexByGroup(clientDrafts: readonly Draft[]): Round['clientDrafts'] {
  const relevant = clientDrafts.filter(it => !isAdvice(it))
  const entries = relevant.flatMap(draft => (draft.groups ?? []).map(group => ({ group, draft })))
  return groupedBy(entries, it => it.group)
}

const notChecked = 'It has not been checked yet.'

/** Whether a partition's lag consists only of transaction markers. */
const hasOnlyMarkers = (at: PartitionLag | undefined): boolean => at !== undefined && (at.lag ?? 0) > 0 && !at.isBehind

/** Undefined if it is unknown, or if the topic keeps its records. */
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
