import type { TopicPartition } from '../../../broker-core/kafka/model/ids.ts'
import { resultWithin } from '../../base/scheduling/time.ts'
import { plural } from '../../shared/text/numbers.ts'
import type { Finding, GroupDiagnosis, PartitionPosition } from '../../contract/views/findings.ts'
import type { ObservedHistory } from '../../local-cluster/host-traffic.ts'
import type { CommitSources, PartitionCommits } from './read-commits.ts'
import { readEarlierRecords } from './read-log-state.ts'
import type { GroupState } from './record-evidence.ts'
import { isSamePartition, listNamedRecords, selectGroupFindings } from './related-findings.ts'

export interface GroupStateSources extends CommitSources {
  readonly diagnose?: (group: string) => Promise<GroupDiagnosis | null>
}

interface KnownSoFar {
  readonly commits: PartitionCommits | null
  readonly observed: ObservedHistory
  readonly findings: readonly Finding[]
}

export const diagnosisTimeoutMs = 700
const readTimeoutMs = 1_000
const diagnosesMax = 32
const stallFindings = new Set(['member-stuck', 'record-not-accepted', 'record-comes-back', 'poison-record'])

/** Selects the groups that have committed offsets in the topic, or whose members are known to consume it. Adds gaps to `notes`. */
export async function listGroupStates(
  sources: GroupStateSources,
  at: PartitionPosition,
  { commits, observed, findings }: KnownSoFar,
  notes: string[],
): Promise<GroupState[]> {
  const { client, signal, sampler, diagnose } = sources
  const isHere = (it: TopicPartition) => isSamePartition(it, at)
  const consumers = commits?.consumers ?? new Set()
  for (const { groupId, topics, ownerships } of observed.brokers.flatMap(it => it.members)) {
    const mayExist = commits?.isComplete !== true || commits.groups.has(groupId)
    if (mayExist && (topics?.length || ownerships.length)) consumers.add(groupId)
  }
  let diagnoses = 0
  let undiagnosed = 0
  const examine = async (group: string): Promise<GroupDiagnosis | null> => {
    if (diagnose === undefined) return null
    const diagnosis =
      ++diagnoses <= diagnosesMax ? await resultWithin(client.env.timers, diagnosisTimeoutMs, diagnose(group)) : undefined
    if (diagnosis === undefined) undiagnosed += 1
    return diagnosis ?? null
  }
  const toState = async (group: string): Promise<GroupState> => {
    const offset = commits?.offsets.get(group)
    // An offset past the end belongs to records that were truncated, or to an earlier topic of this name.
    const endOffset = commits?.endOffset ?? Infinity
    const pastEnd = typeof offset === 'number' && offset > endOffset ? { committedOffset: offset, endOffset } : undefined
    const committedOffset = pastEnd === undefined ? offset : undefined
    const tracker = sampler?.group(group)
    const perSecond = tracker?.now.topicRates[tracker.now.topics.indexOf(at.topic)] ?? undefined
    const countLagging = () => tracker?.now.lags.listTopic(at.topic).filter(it => it.isBehind).length ?? 0
    const isWaiting = committedOffset !== undefined && (committedOffset ?? -1) <= at.offset
    const diagnosis = isWaiting ? await examine(group) : null
    const stall = diagnosis && findStall(diagnosis, at, committedOffset ?? null)
    const readOptions = { signal, timeoutMs: readTimeoutMs }
    return {
      group,
      committedOffset,
      pastEnd,
      hasMembers: commits?.groups.get(group)?.state !== 'Empty',
      offsetsPerSecond: perSecond === undefined ? null : perSecond / Math.max(1, countLagging()),
      stall: stall && { ...stall, earlier: await readEarlierRecords(client, at, stall.offset, readOptions) },
      findings: selectGroupFindings(diagnosis?.findings ?? findings, group, at),
      jumps: tracker?.jumps.filter(isHere) ?? [],
    }
  }
  const states = await Promise.all([...consumers].sort().map(toState))
  // Their rates and stalls come from the samples.
  const waiting = states.filter(it => typeof it.committedOffset === 'number' && it.committedOffset <= at.offset)
  sampler?.show({ groups: waiting.slice(0, diagnosesMax).map(it => it.group), isListed: true })
  if (undiagnosed > 0) notes.push(`The check for stuck consumers has skipped ${plural(undiagnosed, 'group')}.`)
  return states
}

/** Without a committed offset, the diagnosis names the first offset that the group received. */
function findStall({ standing, findings }: GroupDiagnosis, at: PartitionPosition, committedOffset: number | null) {
  const isUpToRecord = (it: PartitionPosition) => isSamePartition(it, at) && it.offset <= at.offset
  const isNext = (it: PartitionPosition) => isUpToRecord(it) && it.offset === (committedOffset ?? it.offset)
  const finding = findings.find(it => stallFindings.has(it.id) && listNamedRecords(it).some(isNext))
  const stalled = standing.find(isNext)
  const offset = (stalled ?? (finding && listNamedRecords(finding).find(isNext)))?.offset
  if (offset === undefined) return null
  // A consumer can begin to refetch a record before it has committed the earlier ones.
  const findingSinceMs = finding?.about.kind === 'group' ? finding.sinceMs : null
  return { offset, sinceMs: stalled?.sinceMs ?? findingSinceMs, fix: finding?.cure ?? null }
}
