// Gathers what is already known about a group, without sending requests, and passes that to `examineGroup`.
import { groupValues } from '../../../broker-core/kafka/base/grouped-by.ts'
import type { ClientActivity } from '../../../broker-core/traffic/client-activity.ts'
import { type Lag, unknownLag } from '../../contract/lag.ts'
import type { GroupDiagnosis } from '../../contract/views/findings.ts'
import type { GroupDetail } from '../../contract/views/groups.ts'
import type { ClusterSample } from '../../sampling/cluster-sample.ts'
import type { ConnectionMonitor } from '../../sampling/connection-monitor.ts'
import type { PartitionLag } from '../../sampling/groups/partition-lag.ts'
import type { SampledGroup } from '../../sampling/polling/probe.ts'
import { type Draft, isAdvice, plainVerdict } from '../finding.ts'
import { examineHistory } from '../groups/examine-history.ts'
import type { ShareGroupActivity } from '../groups/group-input.ts'
import { listTrendTotals } from '../groups/trend/lag-trend.ts'
import { isRebalancing } from '../../sampling/progress/progress.ts'
import { createEarlierEndLookup } from './earlier-ends.ts'
import type { FollowedGroups } from './followed-groups.ts'
import { type GroupPasts, hasNeverCommitted, hasOldRecords, settlingMs } from './group-pasts.ts'
import { mayBeStalled } from './possible-stall.ts'
import { buildSampledDetail } from './sampled-detail.ts'

export interface GroupExamination {
  /** What the group's page shows. */
  readonly diagnosis: GroupDiagnosis
  /** The group's findings, before they are ranked and merged with those of the whole cluster. */
  readonly drafts: readonly Draft[]
  /** The sample that was examined. To save memory, it is kept only for an open group. */
  readonly detail?: GroupDetail | undefined
  /** Set if the group could not be examined, so that the lack of drafts proves nothing. */
  readonly isUnknown?: true
}

interface RoundInput {
  readonly sources: Pick<ConnectionMonitor, 'topicDetails' | 'sampler'>
  readonly followed: FollowedGroups
  /** Undefined if the brokers' own observations cover the time before the first sample. */
  readonly pasts: GroupPasts | undefined
  /** The sampler's result for the whole cluster, from the start of the round. */
  readonly sample: ClusterSample
  /** The requests of the clients, if they can be observed. */
  readonly activity: ClientActivity | undefined
  readonly cumulativeActivity: ClientActivity | undefined
  readonly shareGroups: ReadonlyMap<string, ShareGroupActivity>
  /** What the checks of client applications have found. */
  readonly clientDrafts: readonly Draft[]
  readonly retentionMs: (topic: string) => number | undefined
}

const notCheckedText = 'It has not been checked yet.'

/** Examines each group at most once, so that a group's page shows the same text as the list of findings. */
export class GroupExaminer {
  readonly #input: RoundInput
  readonly #clientDraftsByGroup: ReadonlyMap<string, readonly Draft[]>
  readonly #examinations = new Map<string, GroupExamination>()

  constructor(input: RoundInput) {
    this.#input = input
    this.#clientDraftsByGroup = indexByGroup(input.clientDrafts)
  }

  get asOfMs(): number {
    return this.#input.sample.asOfMs
  }

  hasExamined(group: string): boolean {
    return this.#examinations.has(group)
  }

  examine(group: SampledGroup): GroupExamination {
    const examination = this.#examinations.get(group.group) ?? this.#examineAnew(group)
    this.#examinations.set(group.group, examination)
    return examination
  }

  /** Returns a diagnosis that only has the group's lag, and says that the group has not been checked yet. */
  describeUnchecked(group: string): GroupDiagnosis {
    const { sources, sample } = this.#input
    return createUnknownResult(sample, notCheckedText, sources.sampler.group(group)?.now.lag).diagnosis
  }

  #examineAnew(group: SampledGroup): GroupExamination {
    const { sources, followed, pasts, sample, activity, shareGroups, retentionMs } = this.#input
    const { sampler } = sources
    const { group: name, type, protocolType, coordinatorId, topics, error } = group

    const lagTracker = sampler.group(name)
    if (error !== null) return createUnknownResult(sample, `Its offsets could not be read: ${error}`)
    const hasLastPollFailed = sample.failure !== null || lagTracker?.now.isStale === true
    if (hasLastPollFailed) return createUnknownResult(sample, 'Its coordinator is not responding.')
    const progress = lagTracker?.ensureProgress()
    if (lagTracker === undefined || progress === undefined) return createUnknownResult(sample, notCheckedText)

    const description = group.state === 'Empty' ? { state: 'Empty', members: [] } : sampler.description(name)
    // A stable group always has members, so a description without any is outdated.
    if (description === undefined || (description.members.length === 0 && group.state === 'Stable'))
      return createUnknownResult(sample, 'Its members are not known yet.', lagTracker.now.lag)
    // A description from the middle of a rebalance has no assignments, so the group counts as rebalancing until it is described again.
    const state = isRebalancing(description.state) ? description.state : group.state

    const summary = { group: name, state, type, protocolType, coordinatorId, topics, error }
    const { obstacles } = followed
    const { lags } = lagTracker.now
    const input: Parameters<typeof examineHistory>[0] = {
      detail: buildSampledDetail(sources, summary, lagTracker, description.members),
      progress,
      totals: listTrendTotals(lagTracker),
      clientActivity: activity,
      cumulativeActivity: this.#input.cumulativeActivity,
      clientDrafts: this.#clientDraftsByGroup.get(name),
      shareGroup: shareGroups.get(name),
      rebalances: sampler.recentRebalances(name),
      // The partitions in which an open transaction holds back read_committed consumers.
      held: obstacles.held,
      // Whether real records follow a committed offset, and not only transaction markers.
      hasRecordsFrom: committed => !hasOnlyMarkers(lags.find(committed)) && obstacles.hasRecordsFrom(committed),
      findFirstRecord: obstacles.findFirstRecord,
      findEarlierEnd: createEarlierEndLookup(sampler, progress.watchedSinceMs, pasts?.findEnds(progress)),
      retentionMs,
      cleanupPolicy: topic => sources.topicDetails.config(topic, 'cleanup.policy'),
    }
    const pastTotals = pasts?.findTotals(progress)
    const detail = sampler.onScreen.groups.isOpen(name) ? input.detail : undefined
    const examination = { ...examineHistory(input, pastTotals), detail }
    const { diagnosis } = examination
    if (pasts === undefined || diagnosis.findings.length > 0 || diagnosis.unconfirmed !== undefined) return examination
    const knownProgress = (pastTotals && progress.estimate) ?? progress
    const isSettled = pastTotals !== undefined || sample.asOfMs - progress.watchedSinceMs >= settlingMs
    const mayBeSlow =
      !isSettled && state !== 'Empty' && diagnosis.verdict.tone !== 'good' && hasOldRecords(lagTracker.now, { undated: true })
    const isUnmeasured = hasNeverCommitted(group, lagTracker.now) && input.detail.partitions.some(it => it.endOffset !== 0)
    const isUnjudged = mayBeSlow || isUnmeasured || mayBeStalled(group, lagTracker.now, knownProgress)
    return isUnjudged ? { ...examination, diagnosis: { ...diagnosis, isUnjudged } } : examination
  }
}

/** Leaves out the drafts that are only advice on how a client is configured or used. */
function indexByGroup(clientDrafts: readonly Draft[]): ReadonlyMap<string, readonly Draft[]> {
  const relevant = clientDrafts.filter(it => !isAdvice(it))
  const entries = relevant.flatMap(draft => (draft.groups ?? []).map(group => ({ group, draft })))
  return groupValues(
    entries,
    it => it.group,
    it => it.draft,
  )
}

/** Whether a partition's lag consists only of transaction markers. */
function hasOnlyMarkers(partitionLag: PartitionLag | undefined): boolean {
  if (partitionLag === undefined) return false
  const { lag, isBehind: hasWaitingRecord } = partitionLag
  return (lag ?? 0) > 0 && !hasWaitingRecord
}

const createUnknownResult = ({ asOfMs }: ClusterSample, why: string, lag: Lag = unknownLag): GroupExamination => ({
  drafts: [],
  isUnknown: true,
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
    isUnjudged: true,
  },
})
