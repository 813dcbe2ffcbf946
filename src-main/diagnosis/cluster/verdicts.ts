// Combines findings into the diagnosis of a cluster or a topic, and chooses its verdict: the headline of the page.
// If there is an alarm, the worst finding is the verdict. Otherwise the verdict says how healthy things look, such as "All good."
import { formatCount, plural } from '../../shared/text/numbers.ts'
import { hiddenGroupsText } from '../../shared/wording/lag-text.ts'
import type { Diagnosis, Verdict } from '../../contract/views/findings.ts'
import { clusterBrief } from './brief.ts'
import { type ClusterState, type TopicState, brokersWithVerb } from './cluster-state.ts'
import { checkCluster, isRunning, detectOutage } from './cluster-findings.ts'
import {
  countLagRecords,
  describeGroupsKeepingUp,
  describeUncertainLag,
  describeWorstLag,
  type GroupLagStatus,
} from './lag-summary.ts'
import { findPartitionProblems } from './partitions.ts'
import { type Draft, plainVerdict, toVerdict, toFinding, compareWorstFirst, isAlarm, isAdvice } from '../finding.ts'
import { getRole } from '../causes-and-effects.ts'
import { countWithVerb } from '../wording.ts'
import { isConsumerProtocol, knownLagMs } from '../../contract/lag.ts'
import { type ListedDrafts, toEarlierField } from '../finding-list.ts'

/** What the diagnoses of groups and clients have found. */
export interface OtherFindings {
  readonly groups: readonly Draft[]
  readonly clients: readonly Draft[]
}

/** A group whose oldest unconsumed record is this old counts as late. Few clients commit less often than once a minute. */
export const lateMs = 60_000
const inSyncHeadline = 'All replicas are in sync.'
const noProblemsSoFar = 'No problems found so far.'

/** During an outage, findings about groups are stale, or mere consequences. */
export const canExamine = (cluster: ClusterState): boolean => isRunning(cluster) && detectOutage(cluster) === undefined

export const listAllDrafts = (cluster: ClusterState, { groups, clients }: OtherFindings): Draft[] => [
  ...checkCluster(cluster),
  ...(canExamine(cluster) ? groups : []),
  ...clients,
]

/** Chooses the headline of a cluster's Overview page. */
export function diagnoseCluster(cluster: ClusterState, { open, earlier }: ListedDrafts, uncheckedGroups = 0): Diagnosis {
  const isOutage = detectOutage(cluster) !== undefined
  const diagnosis = { ...buildDiagnosis(cluster, open), ...toEarlierField(earlier) }
  const stoppedOrChangingVerdict = isOutage ? null : judgeStoppedOrChanging(cluster)
  // The brief is a short summary of the health of the brokers and replicas.
  const brief = clusterBrief(cluster)
  return {
    ...diagnosis,
    ...(brief && { brief }),
    ...(uncheckedGroups > 0 && { uncheckedGroups }),
    verdict: stoppedOrChangingVerdict ?? diagnosis.verdict ?? judgeClusterWithoutAlarms(cluster, open, uncheckedGroups),
  }
}

/** The verdict is null if there is no alarm. */
function buildDiagnosis({ nowMs }: ClusterState, ranked: readonly Draft[]): Diagnosis {
  const findings = ranked.map(toFinding)
  const alarmCount = ranked.filter(isAlarm).length
  const [worstFinding] = findings
  const verdict = alarmCount > 0 && worstFinding !== undefined ? toVerdict(worstFinding) : null
  return { asOfMs: nowMs, findings, alarmCount, adviceCount: ranked.filter(isAdvice).length, verdict }
}

/**
 * Returns a verdict if Brokerbench's own cluster (`local`) is stopped, starting or stopping, and otherwise null. If some of its brokers
 * are running meanwhile, the verdict names the brokers that are starting or stopping.
 */
function judgeStoppedOrChanging(cluster: ClusterState): Verdict | null {
  const { local } = cluster
  if (local === null || local.state === 'running') return null
  if (local.state === 'stopped') return plainVerdict('muted', 'The cluster is stopped.', 'Its data stays on disk.')
  if (!isRunning(cluster)) return plainVerdict('muted', `The cluster is ${local.state}.`)
  const changingBrokers = local.brokers.filter(it => it.state === local.state).map(it => it.brokerId)
  return plainVerdict('muted', `${brokersWithVerb(changingBrokers, 'is', 'are')} ${local.state}.`)
}

/** Returns null while the brokers are not known yet. */
function judgeClusterWithoutAlarms(
  { brokers, groups, isPartial: isPartlyUnreadable, hidesStoppedGroups, local }: ClusterState,
  groupDrafts: readonly Draft[],
  uncheckedGroups: number,
): Verdict | null {
  if (brokers === null) return null
  const brokerCount = local?.brokers.length ?? brokers.length
  const runningText = `${countWithVerb(brokerCount, 'broker', 'is', 'are')} running`
  if (groups === null) return plainVerdict('good', inSyncHeadline, `${runningText}. The state of the groups is not known yet.`)
  if (uncheckedGroups > 0) {
    const uncheckedText = `${formatCount(uncheckedGroups)} of ${plural(groups.length, 'group')} ${uncheckedGroups === 1 ? 'has' : 'have'}`
    return plainVerdict('muted', noProblemsSoFar, `${runningText}. ${uncheckedText} not been checked yet.`)
  }
  const consumerGroups = groups.filter(it => it.topics.length > 0 || isConsumerProtocol(it.protocolType))
  const lagVerdict = judgeLag(consumerGroups, groupDrafts)
  if (lagVerdict !== undefined) return lagVerdict
  if (hidesStoppedGroups === true) return plainVerdict('muted', noProblemsSoFar, `${runningText}. ${hiddenGroupsText}`)
  const groupsText = describeGroupsKeepingUp(consumerGroups)
  const detail = groupsText === undefined ? `${runningText}.` : `${runningText}, and ${groupsText}.`
  return isPartlyUnreadable
    ? plainVerdict('good', 'No problems are visible to this user.', `${detail} The figures may be incomplete.`)
    : plainVerdict('good', 'All good.', detail)
}

/**
 * Returns a verdict if the lag of some group is too high or too uncertain for "All good". A late group may raise no alarm, for example
 * because it was stopped or is catching up. If there is a hint about such a group, the hint becomes the verdict.
 */
function judgeLag(groups: readonly GroupLagStatus[], groupDrafts: readonly Draft[]): Verdict | undefined {
  const lateGroups = groups.filter(it => countLagRecords(it) > 0 && (knownLagMs(it) ?? 0) >= lateMs)
  const lateGroupIds = new Set(lateGroups.map(it => it.group))
  const hint = groupDrafts.find(({ about }) => about.kind === 'group' && lateGroupIds.has(about.group))
  if (hint !== undefined) return toVerdict(toFinding(hint))
  const lagText = lateGroups.length > 0 ? `${describeWorstLag(lateGroups)}.` : describeUncertainLag(groups)
  return lagText === undefined ? undefined : plainVerdict('good', inSyncHeadline, lagText)
}

/** What is known about a topic besides its replicas. */
export interface TopicActivity {
  readonly topic: TopicState
  /** The groups with offsets in it, and their lag there. Null while unknown. */
  readonly consumers: readonly GroupLagStatus[] | null
  readonly isEmpty: boolean
  /** Groups may be hidden from this user. */
  readonly mayBeLimited: boolean
  /** Some groups that may be consuming the topic have not been checked yet. */
  readonly hasUncheckedGroups?: boolean
}

/** The findings about a topic and its groups, worded as in the cluster's diagnosis. */
export function diagnoseTopic(cluster: ClusterState, activity: TopicActivity, { open, earlier }: ListedDrafts): Diagnosis {
  const outage = detectOutage(cluster)
  if (outage !== undefined) return buildDiagnosis(cluster, [outage])
  if (!isRunning(cluster)) return { ...buildDiagnosis(cluster, []), verdict: judgeStoppedOrChanging(cluster) }
  const consumerGroupIds = new Set(activity.consumers?.map(it => it.group))
  const concernsTopic = (draft: Draft) => {
    const { about, groups = [], topics = [] } = draft
    if (isAdvice(draft)) return false
    if (about.kind === 'group') return consumerGroupIds.has(about.group)
    // A cause that names no topic, such as an eviction, affects all topics of its group.
    return topics.length === 0 ? groups.some(it => consumerGroupIds.has(it)) : topics.includes(activity.topic.name)
  }
  // Unavailable replicas are described for this topic alone.
  const topicDrafts = [
    ...findPartitionProblems(cluster, activity.topic),
    ...open.filter(it => getRole(it) !== 'outage' && concernsTopic(it)),
  ]
  const diagnosis = {
    ...buildDiagnosis(cluster, topicDrafts.sort(compareWorstFirst)),
    ...toEarlierField(earlier.filter(concernsTopic)),
  }
  return { ...diagnosis, verdict: diagnosis.verdict ?? judgeTopicWithoutAlarms(cluster, activity, topicDrafts) }
}

/** Returns null while the partitions or the consumers of the topic are unknown. */
function judgeTopicWithoutAlarms(
  { hidesStoppedGroups }: ClusterState,
  { isEmpty, mayBeLimited, hasUncheckedGroups, consumers, topic }: TopicActivity,
  groupDrafts: readonly Draft[],
): Verdict | null {
  // The metadata lists a deleted or unauthorized topic without partitions once a page has requested it.
  if (topic.partitions.length === 0) return null
  if (isEmpty) return plainVerdict('muted', 'Nothing has been produced yet.')
  if (consumers === null) return null
  if (hasUncheckedGroups === true) return plainVerdict('muted', noProblemsSoFar, 'Some groups have not been checked yet.')
  if (hidesStoppedGroups === true)
    return judgeLag(consumers, groupDrafts) ?? plainVerdict('muted', noProblemsSoFar, hiddenGroupsText)
  if (consumers.length === 0)
    return mayBeLimited
      ? plainVerdict(
          'muted',
          'No group visible to this user consumes this topic.',
          'Listing a group requires the Describe permission on it.',
        )
      : plainVerdict('muted', 'No group consumes this topic.', 'A consumer without a group may still consume it.')
  const replicas = `All replicas of ${plural(topic.partitions.length, 'partition')} are in sync.`
  return judgeLag(consumers, groupDrafts) ?? plainVerdict('good', 'All good.', `${describeConsumers(consumers)} ${replicas}`)
}

/** Says how many groups with members consume the topic. The caller has ruled out late groups, so a known lag is below a minute. */
function describeConsumers(groups: readonly GroupLagStatus[]): string {
  const activeGroups = groups.filter(it => it.state !== 'Empty')
  if (activeGroups.length === 0) return `${countWithVerb(groups.length, 'group', 'has', 'have')} offsets here, but no members.`
  const lagNote = activeGroups.every(it => it.lagMs !== null) ? ', less than a minute behind' : ''
  return `${countWithVerb(activeGroups.length, 'group', 'consumes', 'consume')} it${lagNote}.`
}
