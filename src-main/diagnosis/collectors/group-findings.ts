// Diagnoses the consumer groups of a cluster in rounds, and keeps the results. A round:
// 1. Lists the *suspects*: groups that pass a cheap filter, for example because their lag is a few seconds old.
// 2. Selects the most urgent suspects.
// 3. Looks for *obstacles*, such as open transactions. A group behind an obstacle is waiting, and must not be reported as stuck.
// 4. Examines the selected groups. That gives a diagnosis for each group's page, and drafts, which the caller turns into findings.
// Example: of 5,000 groups, 300 are suspects. A round examines the 200 most urgent. The other 100 keep their earlier results or,
// if they have none, count as not checked yet.
import { knownLagMs } from '../../contract/lag.ts'
import type { ClientActivity } from '../../../broker-core/traffic/client-activity.ts'
import { createTimeSlicer } from '../../base/scheduling/time-slicer.ts'
import type { GroupDiagnosis } from '../../contract/views/findings.ts'
import type { ClusterSample, ListedSampledGroup } from '../../sampling/cluster-sample.ts'
import type { ConnectionMonitor } from '../../sampling/connection-monitor.ts'
import type { PartitionLag } from '../../sampling/groups/partition-lag.ts'
import type { GroupSample } from '../episodes.ts'
import type { Draft } from '../finding.ts'
import type { ShareGroupActivity } from '../groups/group-input.ts'
import { FollowedGroups } from './followed-groups.ts'
import { type GroupExamination, GroupExaminer } from './group-examiner.ts'
import type { GroupPasts } from './group-pasts.ts'
import { selectWithinBudget } from './obstacle-budget.ts'
import { isTroubled } from './share-group-collector.ts'
import { findGroupsWithMemberIssues, mayHaveFindings } from './suspect-groups.ts'
import { hasManyPartitions, selectMostUrgentSuspects, triageSuspects } from './suspect-selection.ts'
import { findUnprovenProblem, requestProof } from './unproven-problems.ts'

type Sources = Pick<ConnectionMonitor, 'topicDetails' | 'polling' | 'denials' | 'sampler'>

/** The outcome of steps 1 to 3. */
interface RoundPlan {
  readonly sample: ClusterSample
  readonly suspects: readonly ListedSampledGroup[]
  readonly selected: ReadonlySet<ListedSampledGroup>
  /** Whether to request the members of each group that has drafts or member issues, to keep them current. */
  readonly refreshesMembers: boolean
}

/** The last result for a suspect. */
interface SuspectResult extends GroupExamination {
  readonly roundNumber: number
  /** The group's revision in that round. It increases with every change of the group, its lag or its members. */
  readonly revision: number
  /** False if nothing was found, but the samples so far could have missed a problem. */
  readonly isChecked: boolean
}

/** An unconsumed record counts as old at this age. Only then is it worth checking whether retention will soon delete it. */
const oldRecordMs = 15_000
const topicConfigsMaxAgeMs = 60_000
const lastDiagnosisMaxAgeMs = 30_000
/** How long a group's page waits for the sampler's next poll. */
const nextPollTimeoutMs = 3_000

export class GroupFindings {
  readonly #sources: Sources
  readonly #followed: FollowedGroups
  readonly #pasts: GroupPasts | undefined
  #lastResults = new Map<string, SuspectResult>()
  /** The examiner of the latest round. */
  #examiner: GroupExaminer | undefined
  #roundCount = 0
  #uncheckedCount = 0

  constructor(sources: Sources, nowMs: () => number, pasts?: GroupPasts) {
    this.#pasts = pasts
    this.#sources = sources
    this.#followed = new FollowedGroups(sources, nowMs)
  }

  get #isLargeCluster(): boolean {
    return this.#sources.sampler.budget.isLimited
  }

  /** Runs one round, and returns the drafts of all groups. The arguments are what the caller knows about the clients of the cluster. */
  async runRound(
    activity: ClientActivity | undefined,
    shareGroups: ReadonlyMap<string, ShareGroupActivity> = new Map(),
    clientDrafts: readonly Draft[] = [],
    cumulativeActivity = activity,
  ): Promise<Draft[]> {
    // A group with member issues, such as a member that has stopped sending requests, is a suspect whatever its lag.
    const withMemberIssues = findGroupsWithMemberIssues(activity)
    for (const [group, shareGroup] of shareGroups) if (isTroubled(shareGroup)) withMemberIssues.add(group)
    const plan = this.#isLargeCluster
      ? await this.#planForLargeCluster(withMemberIssues)
      : await this.#planForSmallCluster(withMemberIssues)
    // A large cluster has no budget for this, except for the groups whose page is open.
    const { onScreen } = this.#sources.sampler
    this.#pasts?.readInBackground(
      this.#isLargeCluster ? plan.suspects.filter(it => onScreen.groups.isOpen(it.group)) : plan.suspects,
    )
    this.#examiner = new GroupExaminer({
      sources: this.#sources,
      followed: this.#followed,
      pasts: this.#pasts,
      sample: plan.sample,
      activity,
      cumulativeActivity,
      shareGroups,
      clientDrafts,
      retentionMs: topic => findRetentionMs(this.#sources.topicDetails, topic),
    })
    return await this.#examineSelected(plan, this.#examiner, withMemberIssues)
  }

  /** A small cluster can afford to look for the obstacles of all its groups, so it starts with step 3. */
  async #planForSmallCluster(withMemberIssues: ReadonlySet<string>): Promise<RoundPlan> {
    const { sampler } = this.#sources
    await this.#lookForObstacles(sampler.now.value.groups)
    const sample = sampler.now.value
    // The time that a partition has spent behind an obstacle must not count as a stall, so its stall timer is restarted.
    this.#followed.restartBlockedWaits(sample.groups, sample)
    const suspects = this.#listSuspects(withMemberIssues)
    const selected = selectMostUrgentSuspects(suspects, { sampler, withMemberIssues, lastResults: this.#lastResults })
    return { sample, suspects, selected: new Set(selected), refreshesMembers: true }
  }

  /** A large cluster selects only suspects for which it has enough data, and for which the budget covers the requests of step 3. */
  async #planForLargeCluster(withMemberIssues: ReadonlySet<string>): Promise<RoundPlan> {
    const { sampler } = this.#sources
    const suspects = this.#listSuspects(withMemberIssues)
    const selectionInput = { sampler, withMemberIssues, lastResults: this.#lastResults }
    const { examinable, lackingMembers } = triageSuspects(suspects, selectionInput)
    for (const { group } of lackingMembers) sampler.describeSoon(group)
    const availableBytes = sampler.budget.available('findings')
    const mostUrgent = selectMostUrgentSuspects(examinable, selectionInput)
    const selected = selectWithinBudget(mostUrgent, availableBytes, group => ({
      cost: this.#followed.estimateCheck(group),
      isPageOpen: sampler.onScreen.groups.isOpen(group.group),
    }))
    await this.#lookForObstacles(selected)
    const sample = sampler.now.value
    this.#followed.restartBlockedWaits(selected, sample)
    return { sample, suspects, selected: new Set(selected), refreshesMembers: false }
  }

  #listSuspects(withMemberIssues: ReadonlySet<string>): ListedSampledGroup[] {
    const { sampler } = this.#sources
    return sampler.now.value.groups.filter(it => withMemberIssues.has(it.group) || mayHaveFindings(sampler, it))
  }

  async #lookForObstacles(groups: readonly ListedSampledGroup[]): Promise<void> {
    const { cluster, failure } = this.#sources.sampler.now.value
    if (failure !== null) return
    this.#requestRetentionConfigs(groups, cluster)
    await this.#followed.checkObstacles(groups)
  }

  /** Retention may soon delete the old records of a lagging group. This requests the configs of its topics, without waiting. */
  #requestRetentionConfigs(groups: readonly ListedSampledGroup[], cluster: ClusterSample['cluster']): void {
    const { topicDetails } = this.#sources
    const hasOldRecords = ({ lag }: ListedSampledGroup) => {
      const lags = lag.now.lags.list()
      return lags.some(it => (knownLagMs(it) ?? 0) >= oldRecordMs)
    }
    const laggingGroups = groups.filter(hasOldRecords)
    topicDetails.prioritize(laggingGroups.flatMap(it => it.topics))
    if (laggingGroups.length > 0) void topicDetails.refresh(cluster.topics, topicConfigsMaxAgeMs)
  }

  /** Examines the selected suspects, and stores the results. The other suspects keep their earlier ones. */
  async #examineSelected(plan: RoundPlan, examiner: GroupExaminer, withMemberIssues: ReadonlySet<string>): Promise<Draft[]> {
    const { polling, sampler } = this.#sources
    this.#roundCount += 1
    const roundNumber = this.#roundCount
    const results = new Map<string, SuspectResult>()
    const yieldIfBusy = createTimeSlicer(polling.env)
    for (const suspect of plan.suspects) {
      const { group: name, revision } = suspect
      const isSelected = plan.selected.has(suspect)
      if (isSelected) await yieldIfBusy()
      const result = isSelected
        ? { ...this.#examineSuspect(suspect, examiner), roundNumber, revision }
        : this.#lastResults.get(name)
      if (result !== undefined) results.set(name, result)
      const hasDrafts = result !== undefined && result.drafts.length > 0
      if (plan.refreshesMembers && (hasDrafts || withMemberIssues.has(name))) sampler.describeSoon(name)
    }
    this.#lastResults = results
    this.#uncheckedCount = this.#countUncheckedSuspects(plan.suspects) + (plan.sample.progress?.unreadGroups ?? 0)
    return [...results.values()].flatMap(it => it.drafts)
  }

  /** A large cluster has few samples of each group. If they show nothing, but cannot rule out a problem, this requests more. */
  #examineSuspect(suspect: ListedSampledGroup, examiner: GroupExaminer): GroupExamination & Pick<SuspectResult, 'isChecked'> {
    const { sampler } = this.#sources
    const result = examiner.examine(suspect)
    const examination = result.isUnknown ? { ...result, drafts: this.#lastResults.get(suspect.group)?.drafts ?? [] } : result
    if (!this.#isLargeCluster || examination.drafts.length > 0) return { ...examination, isChecked: true }
    const progress = sampler.group(suspect.group)?.ensureProgress()
    const unprovenProblem = findUnprovenProblem(sampler, suspect, { progress, asOfMs: examiner.asOfMs })
    if (unprovenProblem !== undefined) requestProof(sampler, suspect.group, unprovenProblem)
    return { ...examination, isChecked: unprovenProblem === undefined }
  }

  /** Leaves out the suspects whose offsets have not been read yet, so that they are not counted twice. */
  #countUncheckedSuspects(suspects: readonly ListedSampledGroup[]): number {
    return suspects.filter(it => it.lag.now.asOfMs !== null && this.#lastResults.get(it.group)?.isChecked !== true).length
  }

  /** Has the sampler poll a group first while its page is open, and waits for a sample if there is no current one. */
  async openGroup(name: string): Promise<{ readonly needsNewRound: boolean }> {
    const { sampler } = this.#sources
    // In a large cluster, the last sample of a group may be minutes old when its page opens.
    const needsFreshSample = this.#isLargeCluster && !sampler.onScreen.groups.isOpen(name)
    if (!hasManyPartitions(sampler, name)) sampler.describeSoon(name)
    sampler.show({ groups: [name] })
    const isBeforeFirstPoll = sampler.now.value.asOfMs === 0
    const isNotListedYet = isBeforeFirstPoll || sampler.listed(name) === undefined
    if (needsFreshSample || isNotListedYet) await sampler.nextRound(nextPollTimeoutMs)
    return { needsNewRound: needsFreshSample }
  }

  /** Diagnoses an open group as of the latest round. Returns null if the cluster does not list it. */
  diagnose(name: string, { includesDetail = false } = {}): GroupDiagnosis | null {
    const { sampler } = this.#sources
    const examiner = this.#examiner
    const group = sampler.listed(name)
    if (examiner === undefined || group === undefined) return null
    // A large cluster knows the obstacles of the selected suspects only. Any other suspect might wrongly seem stuck if it were examined.
    const isUnselectedSuspect = this.#isLargeCluster && !examiner.hasExamined(name) && mayHaveFindings(sampler, group)
    const examination = isUnselectedSuspect ? this.#lastResults.get(name) : examiner.examine(group)
    if (examination === undefined) return examiner.describeUnchecked(name)
    const { diagnosis, detail } = examination
    return includesDetail ? { ...diagnosis, detail } : diagnosis
  }

  /** Returns the group's cached diagnosis. Undefined if it was not a suspect in the last round, or if that round is too old. */
  findCachedDiagnosis(name: string): GroupDiagnosis | undefined {
    const ageMs = this.#sources.sampler.now.value.asOfMs - (this.#examiner?.asOfMs ?? 0)
    return ageMs < lastDiagnosisMaxAgeMs ? this.#lastResults.get(name)?.diagnosis : undefined
  }

  /** Undefined if the cluster does not list the group, or its offsets have not been read yet. */
  findSample(name: string): GroupSample | undefined {
    const group = this.#sources.sampler.listed(name)
    if (group === undefined || group.lag.now.asOfMs === null) return undefined
    const tracker = this.#sources.sampler.group(name)
    // Many consumers never commit past aborted records, so their age says nothing about the group.
    const omitAborted = (lag: PartitionLag): PartitionLag =>
      lag.isBehind && this.#followed.obstacles.hasRecordsFrom(lag) === false ? { ...lag, isBehind: false, lagMs: 0 } : lag
    return {
      asOfMs: group.lag.now.asOfMs,
      partitions: group.lag.now.lags.list().map(omitAborted),
      history: tracker?.listTotals() ?? [],
      resetMs: tracker?.jumps.findLast(it => it.cause !== 'deletion' && it.to < it.from)?.sinceMs ?? 0,
      isEmpty: group.state === 'Empty',
      isKeepingUp: this.findCachedDiagnosis(name)?.trend === 'keeping-up',
    }
  }

  /** False if the group may have findings that nobody has looked for yet. */
  isChecked(group: ListedSampledGroup): boolean {
    const lastResult = this.#lastResults.get(group.group)
    if (lastResult !== undefined) return lastResult.isChecked
    return group.lag.now.asOfMs !== null && !mayHaveFindings(this.#sources.sampler, group)
  }

  /** Counts the groups that were not checked yet at the end of the last round. */
  countUnchecked(): number {
    return this.#uncheckedCount
  }
}

/** Returns the topic's `retention.ms`. Undefined if that is unknown, or if the topic does not delete records by age. */
export function findRetentionMs(details: Pick<Sources['topicDetails'], 'config'>, topic: string): number | undefined {
  const limitMs = Number.parseInt(details.config(topic, 'retention.ms') ?? '', 10)
  return details.config(topic, 'cleanup.policy')?.includes('delete') === true && limitMs >= 0 ? limitMs : undefined
}
