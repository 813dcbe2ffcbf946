// Gets the diagnoses that `lag` prints: from an app that is sampling the cluster, or else from the sampler that `doctor` and MCP would use.
import type { KafkaClient } from '../../../../broker-core/client/kafka-client.ts'
import { partitionName } from '../../../../broker-core/kafka/model/ids.ts'
import { fetchGroupDetail } from '../../../admin/groups/group-views.ts'
import { mapConcurrently } from '../../../base/scheduling/async.ts'
import { pastGroupsMax } from '../../../contract/limits.ts'
import type { GroupDiagnosis, WaitingGroup } from '../../../contract/views/findings.ts'
import type { GroupDetail } from '../../../contract/views/groups.ts'
import { diagnoseGroup } from '../../../diagnosis/groups/diagnose-group.ts'
import { silenceMinMs } from '../../../diagnosis/inputs/silence-rule.ts'
import { fallingBehindLagMs } from '../../../sampling/groups/group-lag.ts'
import { listAffectedGroups } from '../../../shared/group-findings.ts'
import type { ClusterApi } from '../../connection/command-workbench.ts'
import { ignoreUnsupportedCall } from '../../connection/control-client.ts'
import type { AppCalls } from '../../connection/running-cluster.ts'
import { lookUpOffsets } from '../../kafka/groups/read-groups.ts'
import { isExamined, type ShownState, toShownState, waitForDiagnosis } from '../group-diagnosis.ts'
import { fetchDetailFromApp, type GroupSource } from './group-source.ts'
import { explainedGroupsMax } from './lag-reasons.ts'
import type { GroupTopicLag } from './topic-lags.ts'

const concurrentDetailsMax = 8

export interface DiagnosisSources {
  readonly source: GroupSource
  /** The app that is already sampling the cluster. */
  readonly runningApp: AppCalls | undefined
  readonly openCluster: () => Promise<ClusterApi>
  readonly isClusterOpen: () => boolean
  readonly isWatching: boolean
  readonly signal: AbortSignal
}

type GroupState = ShownState & { readonly group: string }
type ReadDiagnosis = (request: { readonly group: string; readonly waitsForPast: boolean }) => Promise<GroupDiagnosis | null>

/** Leaves out the groups whose diagnosis fails. */
export async function diagnoseGroups(
  groups: readonly GroupState[],
  sources: DiagnosisSources,
): Promise<ReadonlyMap<string, GroupDiagnosis>> {
  const { runningApp: app, isWatching, signal } = sources
  const diagnoses = new Map<string, GroupDiagnosis>()
  async function collect(states: readonly GroupState[], read: ReadDiagnosis, { waitsForCommit = false } = {}) {
    const collectOne = async (shown: GroupState, waitsForPast: boolean) => {
      const { group } = shown
      const options = { waitsForCommit: waitsForCommit && waitsForPast }
      const diagnosis = await waitForDiagnosis(() => read({ group, waitsForPast }), shown, options)
      if (diagnosis !== undefined && isExamined(diagnosis)) diagnoses.set(group, diagnosis)
    }
    await Promise.all(states.slice(0, pastGroupsMax).map(it => collectOne(it, true)))
    await Promise.all(states.slice(pastGroupsMax).map(it => collectOne(it, false)))
  }
  if (app !== undefined)
    await collect(groups, it => app.call('findings.group', { ...it, connection: app.connection }, { signal }))
  // A proxy, for example, diagnoses no groups.
  const remaining = groups.filter(it => !diagnoses.has(it.group))
  // A large cluster may have thousands of abandoned groups, and sampling it for their sake would double the command's time.
  const samplesEmptyGroups = groups.length < explainedGroupsMax
  const results = await mapConcurrently(remaining, concurrentDetailsMax, it =>
    readGroup(it.group, sources, samplesEmptyGroups).catch(() => []),
  )
  const activeFirst = results.flat().sort((one, other) => other.detail.members.length - one.detail.members.length)
  const sampled = activeFirst
    .filter(it => it.needsSampler)
    .map(({ detail }) => ({ group: detail.summary.group, ...toShownState(detail) }))
  const cluster = sampled.length === 0 ? undefined : await sources.openCluster().catch(() => undefined)
  if (cluster !== undefined) await collect(sampled, it => cluster.call('findings.group', it), { waitsForCommit: !isWatching })
  if (signal.aborted) return diagnoses
  for (const { detail } of activeFirst)
    if (!diagnoses.has(detail.summary.group)) diagnoses.set(detail.summary.group, diagnoseGroup({ detail }))
  return diagnoses
}

/** Starting a sampler or waiting for a commit takes longer than the rest of the command, so records that have just arrived get neither. */
async function readGroup(
  group: string,
  { source: { client, app }, isWatching, signal }: DiagnosisSources,
  samplesEmptyGroups: boolean,
) {
  if (app !== undefined) return [{ detail: await fetchDetailFromApp(app, group, signal), needsSampler: false }]
  const detail = await fetchGroupDetail(group, { client, lagTracker: undefined, nowMs: Date.now, signal })
  const isEligible = samplesEmptyGroups || detail.members.length > 0
  return [{ detail, needsSampler: isEligible && (isWatching || (await mayHaveOldRecords(client, detail))) }]
}

async function mayHaveOldRecords(client: KafkaClient, { partitions, asOfMs }: GroupDetail): Promise<boolean> {
  const lagging = partitions.filter(it => (it.lag ?? 0) > 0)
  const timestampMs = Math.floor(asOfMs - fallingBehindLagMs)
  const recentOffsets = await lookUpOffsets(client, lagging, { timestampMs }, { timeoutMs: 5_000 })
  return lagging.some(({ topic, partition, committed }) => {
    const firstRecentOffset = recentOffsets.get(partitionName(topic, partition)) ?? -1
    return firstRecentOffset < 0 || firstRecentOffset > (committed ?? 0)
  })
}

/**
 * Lists the groups of `rows` that are waiting for their input. Without an app, that takes a sampler, which is started for it only if the
 * user has named the groups and one of their topics has no recent record.
 */
export async function listWaitingGroups(
  rows: readonly GroupTopicLag[],
  areNamed: boolean,
  { source: { client }, runningApp: app, openCluster, isClusterOpen, signal }: DiagnosisSources,
): Promise<readonly WaitingGroup[]> {
  const names = new Set(rows.map(it => it.group))
  const request = areNamed ? { groups: [...names].slice(0, explainedGroupsMax) } : {}
  async function sample() {
    const isWorthSampling = isClusterOpen() || (areNamed && client !== undefined && (await hasSilentTopic(client, rows)))
    return isWorthSampling ? await (await openCluster()).call('findings.waiting', request) : []
  }
  const fromApp = await app
    ?.call('findings.waiting', { ...request, connection: app.connection }, { signal })
    .catch(ignoreUnsupportedCall)
  // A sampler needs more permissions than the rest of the command.
  return (fromApp ?? (await sample().catch(() => []))).filter(it => names.has(it.group))
}

async function hasSilentTopic(client: KafkaClient, rows: readonly GroupTopicLag[]): Promise<boolean> {
  const listPartitions = ({ topic, partitions }: GroupTopicLag) =>
    Array.from({ length: partitions }, (_, partition) => ({ topic, partition }))
  const timestampMs = Date.now() - silenceMinMs
  const recentOffsets = await lookUpOffsets(client, rows.flatMap(listPartitions), { timestampMs }, { timeoutMs: 5_000 })
  return rows.some(row => listPartitions(row).every(it => (recentOffsets.get(partitionName(it.topic, it.partition)) ?? -1) < 0))
}

/** The groups for which the app has findings, even if they have no lag. */
export async function listGroupsWithFindings(app: AppCalls | undefined): Promise<ReadonlySet<string>> {
  const findings = (await app?.call('findings.recent', { connection: app.connection })) ?? []
  return new Set(findings.flatMap(listAffectedGroups))
}
