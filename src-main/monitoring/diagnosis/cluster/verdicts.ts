// Combines findings into the diagnosis of a cluster or a topic. Its verdict is the headline of the page.
import { formatCount, formatDuration, plural } from '../../../shared/text/numbers.ts'
import type { Diagnosis, Verdict } from '../../../contract/views/findings.ts'
import { clusterBrief } from './brief.ts'
import { type ClusterState, type GroupStatus, type TopicState, brokersWithVerb } from './cluster-state.ts'
import { checkCluster, isRunning, detectOutage } from './cluster-findings.ts'
import { findPartitionProblems } from './partitions.ts'
import { type Draft, plainVerdict, toVerdict, toFinding, rankDrafts, determineLevel, isAdvice } from '../finding.ts'
import { countWithVerb } from '../wording.ts'
import { formatList } from '../../../shared/text/lists.ts'
import { formatLag, isConsumerProtocol, knownRecords } from '../../../contract/lag.ts'

/** What the diagnoses of groups and clients have found. */
export interface OtherFindings {
  readonly groups: readonly Draft[]
  readonly clients: readonly Draft[]
  /** The groups that may have findings, but have not been examined yet. */
  readonly uncheckedGroups?: number
}

/** Most clients commit every 5 s, so younger records may well have been consumed. */
const keepsUpMs = 10_000
/** Few clients commit less often than once a minute. */
export const lateMs = 60_000
const inSync = 'All replicas are in sync.'
const noProblemsSoFar = 'No problems found so far.'

/** Ranks all findings of a cluster, and chooses the headline of its Overview page. */
export function diagnoseCluster(cluster: ClusterState, others: OtherFindings): Diagnosis {
  const isOutage = detectOutage(cluster) !== undefined
  // During an outage, findings about groups are stale, or mere consequences.
  const groups = isRunning(cluster) && !isOutage ? others.groups : []
  const diagnosis = buildDiagnosis(cluster, [...checkCluster(cluster), ...groups], others.clients)
  const transition = isOutage ? null : transitionVerdict(cluster)
  const brief = clusterBrief(cluster)
  const { uncheckedGroups = 0 } = others
  return {
    ...diagnosis,
    ...(brief && { brief }),
    ...(uncheckedGroups > 0 && { uncheckedGroups }),
    verdict: transition ?? diagnosis.verdict ?? healthyClusterVerdict(cluster, groups, uncheckedGroups),
  }
}

/** Hints and advice about settings never become the headline. */
function buildDiagnosis({ nowMs }: ClusterState, own: readonly Draft[], ofClients: readonly Draft[]): Diagnosis {
  const ranked = rankDrafts([...own, ...ofClients], nowMs)
  const findings = ranked.map(toFinding)
  const alarmCount = ranked.filter(it => determineLevel(it) !== 'hint' && !isAdvice(it)).length
  const verdict = alarmCount === 0 || findings[0] === undefined ? null : toVerdict(findings[0])
  return { asOfMs: nowMs, findings, alarmCount, adviceCount: ranked.filter(isAdvice).length, verdict }
}

/** The verdict while the local cluster is not fully running. The cluster counts as starting or stopping even if only one broker is. */
function transitionVerdict(cluster: ClusterState): Verdict | null {
  const { local } = cluster
  if (local === null || local.state === 'running') return null
  if (local.state === 'stopped') return plainVerdict('muted', 'The cluster is stopped.', 'Its data stays on disk.')
  const ids = local.brokers.filter(it => it.state === local.state).map(it => it.brokerId)
  return plainVerdict('muted', `${isRunning(cluster) ? brokersWithVerb(ids, 'is', 'are') : 'The cluster is'} ${local.state}.`)
}

function healthyClusterVerdict(
  { brokers, groups, isPartial, local }: ClusterState,
  hints: readonly Draft[],
  uncheckedGroups: number,
): Verdict | null {
  if (brokers === null) return null
  const count = local?.brokers.length ?? brokers.length
  const running = `${countWithVerb(count, 'broker', 'is', 'are')} running`
  if (groups === null) return plainVerdict('good', inSync, `${running}. The state of the groups is not known yet.`)
  if (uncheckedGroups > 0) {
    const unchecked = `${formatCount(uncheckedGroups)} of ${plural(groups.length, 'group')} ${uncheckedGroups === 1 ? 'has' : 'have'}`
    return plainVerdict('muted', noProblemsSoFar, `${running}. ${unchecked} not been checked yet.`)
  }
  const consumers = groups.filter(it => it.topics.length > 0 || isConsumerProtocol(it.protocolType))
  const consuming = describeGroups(consumers)
  const rest = `${running}${consuming === '' ? '' : `, and ${consuming}`}.`
  const doubt = reportLateGroup(consumers, hints) ?? reportUnknownAge(consumers) ?? reportUnknownLag(consumers)
  if (doubt !== undefined) return doubt
  return isPartial
    ? plainVerdict('good', 'No problems are visible to this user.', `${rest} The figures may be incomplete.`)
    : plainVerdict('good', 'All good.', rest)
}

/** A lagging group may raise no alarm, for example because it was stopped or is catching up. It still prevents "All good". */
function reportLateGroup(groups: readonly TopicGroup[], hints: readonly Draft[]): Verdict | undefined {
  const late = groups.filter(it => countLagRecords(it) > 0 && (it.lagMs ?? 0) >= lateMs)
  const names = new Set(late.map(it => it.group))
  const hint = hints.find(({ about }) => about.kind === 'group' && names.has(about.group))
  if (hint !== undefined) return toVerdict(toFinding(hint))
  return late.length === 0 ? undefined : plainVerdict('good', inSync, `${describeLag(late)}.`)
}

/** A group whose lag has an unknown age may be late, so the verdict cannot be "All good" yet. */
function reportUnknownAge(groups: readonly TopicGroup[]): Verdict | undefined {
  const withUnknownAge = groups.filter(it => countLagRecords(it) > 0 && it.lagMs === null)
  const [worst] = withUnknownAge.sort((a, b) => countLagRecords(b) - countLagRecords(a))
  return worst && plainVerdict('good', inSync, `${worst.group} has a lag of ${formatLag(worst.lag, 'sentence')}.`)
}

function reportUnknownLag(groups: readonly TopicGroup[]): Verdict | undefined {
  const isUnused = ({ state, topics }: TopicGroup) => state === 'Empty' && topics?.length === 0
  const inexact = groups.filter(it => it.lag.kind !== 'exact' && !isUnused(it))
  if (inexact.length === 0) return undefined
  const partly = inexact.some(it => it.lag.kind === 'at-least') ? 'partly ' : ''
  return plainVerdict('good', inSync, `The lag of ${formatList(inexact.map(it => it.group))} is ${partly}unknown.`)
}

/** Undefined if no group has significant lag. */
function describeLag(groups: readonly TopicGroup[]): string | undefined {
  const [worst] = groups.filter(it => countLagRecords(it) > 0).sort((a, b) => (b.lagMs ?? 0) - (a.lagMs ?? 0))
  return worst !== undefined && (worst.lagMs ?? 0) >= keepsUpMs
    ? `${worst.group} is ${formatDuration(worst.lagMs)} behind`
    : undefined
}

/** Empty if no group has an exact lag, or if one is somewhat behind or falling behind: that is no problem yet, but not "keeping up" either. */
function describeGroups(groups: readonly GroupStatus[]): string {
  const known = groups.filter(it => it.lag.kind === 'exact')
  if (known.length === 0 || describeLag(known) !== undefined || known.some(it => it.isLagGrowing === true)) return ''
  if (known.length === groups.length) return `${known.length === 1 ? 'the group' : 'every group'} is keeping up`
  return `${formatCount(known.length)} of ${plural(groups.length, 'group')} ${known.length === 1 ? 'is' : 'are'} keeping up`
}

type TopicGroup = Pick<GroupStatus, 'group' | 'state' | 'lag' | 'lagMs'> & Partial<Pick<GroupStatus, 'topics'>>

const countLagRecords = ({ lag }: TopicGroup): number => knownRecords(lag) ?? 0

/** What is known about a topic besides its replicas. */
export interface TopicActivity {
  readonly topic: TopicState
  /** The groups with offsets in it, and their lag there. Null while unknown. */
  readonly consumers: readonly TopicGroup[] | null
  readonly isEmpty: boolean
  /** Groups may be hidden from this user. */
  readonly mayBeLimited: boolean
  /** Some groups that consume it, or may do so, have not been checked yet. */
  readonly hasUncheckedGroups?: boolean
}

/** The findings about a topic and its groups, worded as in the cluster's diagnosis. */
export function diagnoseTopic(cluster: ClusterState, activity: TopicActivity, others: OtherFindings): Diagnosis {
  const outage = detectOutage(cluster)
  if (outage !== undefined) return buildDiagnosis(cluster, [outage], [])
  if (!isRunning(cluster)) return { ...buildDiagnosis(cluster, [], []), verdict: transitionVerdict(cluster) }
  const consumers = new Set(activity.consumers?.map(it => it.group))
  const concerns = ({ about, topics }: Draft) =>
    about.kind === 'group' ? consumers.has(about.group) : topics?.includes(activity.topic.name)
  const own = [...findPartitionProblems(cluster, activity.topic), ...others.groups.filter(concerns)]
  const diagnosis = buildDiagnosis(
    cluster,
    own,
    others.clients.filter(it => concerns(it) && !isAdvice(it)),
  )
  return { ...diagnosis, verdict: diagnosis.verdict ?? healthyTopicVerdict(activity, own) }
}

function healthyTopicVerdict(
  { isEmpty, mayBeLimited, hasUncheckedGroups, consumers, topic }: TopicActivity,
  hints: readonly Draft[],
): Verdict | null {
  if (isEmpty) return plainVerdict('muted', 'Nothing has been produced yet.')
  if (consumers === null) return null
  if (hasUncheckedGroups === true) return plainVerdict('muted', noProblemsSoFar, 'Some groups have not been checked yet.')
  if (consumers.length === 0)
    return mayBeLimited
      ? plainVerdict(
          'muted',
          'No group visible to this user consumes this topic.',
          'Listing a group requires the Describe permission on it.',
        )
      : plainVerdict('muted', 'No group consumes this topic.', 'A consumer without a group may still consume it.')
  const replicas = `All replicas of ${plural(topic.partitions.length, 'partition')} are in sync.`
  return (
    reportLateGroup(consumers, hints) ??
    reportUnknownAge(consumers) ??
    reportUnknownLag(consumers) ??
    plainVerdict('good', 'All good.', `${describeConsumers(consumers)} ${replicas}`)
  )
}

/** Only counts groups with members as consuming, and only claims a small lag if the lag of each is known. */
function describeConsumers(groups: readonly TopicGroup[]): string {
  const consuming = groups.filter(it => it.state !== 'Empty')
  if (consuming.length === 0) return `${countWithVerb(groups.length, 'group', 'has', 'have')} offsets here, but no members.`
  const close = consuming.every(it => it.lagMs !== null) ? ', less than a minute behind' : ''
  return `${countWithVerb(consuming.length, 'group', 'consumes', 'consume')} it${close}.`
}
