// Tells a consumer that processes its records without committing them from one that is stuck. Their offsets look the same.
import { groupedBy } from '../../../broker-core/kafka/base/grouped-by.ts'
import type { Draft } from '../finding.ts'
import { identifyLibrary } from '../libraries.ts'
import { markProcessed } from '../library-settings.ts'
import { clientDraft } from '../clients/client-context.ts'
import { distinct, formatSeconds, nameOrCount } from '../wording.ts'
import type { GroupDiagnosisContext, MemberActivity, MemberContext } from './group-context.ts'
import { formatWaiting } from './group-draft.ts'
import { findLastCommitMs, findLongestStallMs, type PartitionState } from './partition-state.ts'
import { describeStalls } from './stalled-partitions.ts'
import { minStallThresholdMs } from '../../sampling/progress/stall-rule.ts'

/** These libraries fetch a partition again only when the application has taken its previous records. */
const fetchesOnDemand = new Set<string | undefined>(['Java', 'kafkajs', 'kafka-python'])

/** Reports stalls as `never-commits` if the application has provably consumed past all of them, and otherwise as `member-stuck`. */
export function explainStalls(context: GroupDiagnosisContext, stalls: readonly PartitionState[]): Draft[] {
  if (stalls.length === 0) return []
  const { name, nowMs } = context
  const stallsByOwner = groupedBy(stalls, it => it.memberId)
  const owners = context.members.filter(it => stallsByOwner.has(it.member.memberId))
  const isConsuming = (owner: MemberContext) => keepsConsuming(owner, stallsByOwner.get(owner.member.memberId) ?? [], nowMs)
  if (owners.length < stallsByOwner.size || !owners.every(isConsuming)) return describeStalls(context, stalls)
  const stalledMs = findLongestStallMs(stalls)
  const partitions = nameOrCount(
    stalls.map(it => it.name),
    'partition',
  )
  return [
    clientDraft([...new Set(owners.flatMap(it => it.activity?.client ?? []))], {
      id: 'never-commits',
      sharedCause: name,
      harmless: 'This is harmless if it commits rarely, or stores its offsets elsewhere.',
      sentence: `${name} consumes ${partitions} but does not commit.`,
      evidence: `It has kept polling for ${formatSeconds(stalledMs)} without advancing its offsets, and ${formatWaiting(stalls, 'not committed')}. After a restart or rebalance, they are processed again.`,
      cure: 'Commit or acknowledge each record after processing it, or enable automatic commits. If the application does that, check which offset it commits, and whether work on other threads finishes.',
      settings: markProcessed,
      groups: [name],
      topics: distinct(stalls.map(it => it.topic)),
      sinceMs: nowMs - stalledMs,
    }),
  ]
}

function keepsConsuming(
  { activity, commitIntervalMs, partitions }: MemberContext,
  stalls: readonly PartitionState[],
  nowMs: number,
): boolean {
  if (activity?.client === undefined || !stalls.every(it => keepsFetchingPast(it, activity, nowMs))) return false
  const library = identifyLibrary(activity.client)?.library
  if (library !== 'librdkafka') return fetchesOnDemand.has(library)
  // librdkafka fetches in the background. But an application that had stopped polling before its next commit would have been evicted.
  const { firstMs, lastMs, rebalanceTimeoutMs: pollIntervalMs } = activity.member
  const uncommittedSinceMs = Math.max(firstMs, nowMs - findLongestStallMs(stalls), findLastCommitMs(partitions))
  return lastMs - uncommittedSinceMs > (pollIntervalMs ?? Infinity) + (commitIntervalMs ?? minStallThresholdMs)
}

function keepsFetchingPast(stall: PartitionState, owner: MemberActivity, nowMs: number): boolean {
  const position = owner.position(stall)
  const stalledSinceMs = nowMs - stall.stalledMs
  if (position === undefined || position.offset <= stall.nextOffset || owner.sharesFetches(stall.topic, stalledSinceMs))
    return false
  // A rewind is a retry, and a fetch soon after a delivery is only a prefetch.
  const uncommittedMs = nowMs - Math.max(stalledSinceMs, position.receivingSinceMs, position.repeat?.lastMs ?? 0)
  return uncommittedMs >= minStallThresholdMs && nowMs - position.requestedMs < minStallThresholdMs / 2
}
