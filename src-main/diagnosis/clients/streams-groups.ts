// Diagnoses Kafka Streams applications from the statuses in their heartbeat responses (KIP-1071), such as MISSING_SOURCE_TOPICS.
// The check returns *drafts* of findings for the user. Drafts with the same `id` and `sharedCause` are later merged into one finding.
import { groupedBy } from '../../../broker-core/kafka/base/grouped-by.ts'
import { streamsStatus } from '../../../broker-core/kafka/protocol/streams-group-parts.ts'
import type { ObservedMember } from '../../../broker-core/traffic/groups/members.ts'
import type { IdsEndedBy, IdsWithLevel } from '../../contract/finding-catalogue.ts'
import type { Draft } from '../finding.ts'
import { asSentence, formatSeconds, joinSentences } from '../wording.ts'
import { type Check, type ClientContext, clientDraft } from './client-context.ts'
import { irreversible, notRecovered } from '../lifetime.ts'

/** A status that keeps a streams group from running. */
interface BlockingStatus {
  readonly id: IdsEndedBy<'success'> & IdsWithLevel<'risk'>
  readonly reason: string
  /** Tells the user when the finding can be ignored. */
  readonly harmless: string
  /** Tells the user how to fix it. */
  readonly cure: string
  /** The status is only reported once it has lasted this long. Set for a status that also occurs during a normal start. */
  readonly persistedMinMs?: number
}

/** A group rejects a changed topology even while it is empty, so every fix that changes one needs this step. */
export const changeTopologyFix =
  'To change the topology, use a new application.id, or stop all instances and delete the group with streams-groups --delete, which loses its offsets.'

const blockingStatuses: Readonly<Record<number, BlockingStatus>> = {
  [streamsStatus.MISSING_SOURCE_TOPICS]: {
    id: 'missing-source-topic',
    reason: 'a source topic is missing',
    harmless: 'This is harmless if the topic is about to be created.',
    cure: `Create the topic and restart the application if it has stopped, or correct the name in the topology. ${changeTopologyFix}`,
  },
  [streamsStatus.INCORRECTLY_PARTITIONED_TOPICS]: {
    id: 'partition-counts-differ',
    reason: 'partition counts do not match',
    harmless: 'This is harmless if the topics are being changed right now.',
    cure: `If an internal topic differs, stop the application and reset it with streams-application-reset. Give joined topics the same number of partitions, or repartition one side. ${changeTopologyFix}`,
  },
  [streamsStatus.MISSING_INTERNAL_TOPICS]: {
    id: 'missing-internal-topic',
    reason: 'internal topics are missing',
    harmless: 'This is harmless if the cluster is just slow to create them.',
    cure: "Allow the application's user to create them, check its replication.factor and topic settings, or create them yourself.",
    persistedMinMs: 8_000,
  },
}

const getLastHeartbeatMs = ({ heartbeatMs }: ObservedMember): number => heartbeatMs ?? 0
/** Whether the member has neither left the group nor disconnected. */
const isPresent = ({ end, disconnectedMs }: ObservedMember): boolean => end === null && disconnectedMs === null

/** Statuses need a check of their own, because the heartbeats that carry them succeed. */
export const streamsStatuses: Check = context => {
  const members = context.activity.members.filter(it => it.statuses !== undefined)
  return [...groupedBy(members, it => it.groupId).values()].flatMap(group => [
    ...describeBlockingStatuses(context, group),
    ...group.filter(isPresent).flatMap(member => describeStaleTopology(context, member)),
  ])
}

/**
 * All members of a group get the same blocking statuses, so only the member with the latest heartbeat is examined. It may be gone by now,
 * because Kafka Streams shuts down on some of these statuses.
 */
function describeBlockingStatuses({ activity, clientOf }: ClientContext, members: readonly ObservedMember[]): Draft[] {
  const latest = members.reduce((one, other) => (getLastHeartbeatMs(other) > getLastHeartbeatMs(one) ? other : one))
  const lastMs = getLastHeartbeatMs(latest)
  const isRunning = members.some(isPresent)
  return (latest.statuses ?? []).flatMap(({ code, detail, sinceMs }) => {
    const blockingStatus = blockingStatuses[code]
    if (blockingStatus === undefined || lastMs - sinceMs < (blockingStatus.persistedMinMs ?? 0)) return []
    const { id, reason, harmless, cure } = blockingStatus
    const affectedMembers = isRunning ? members.filter(isPresent) : [latest]
    return clientDraft(affectedMembers.map(clientOf), {
      id,
      sharedCause: latest.groupId,
      harmless,
      sentence: `${latest.groupId} ${isRunning ? 'cannot run' : 'has stopped'}: ${reason}.`,
      evidence: joinSentences(
        `The coordinator said: ${asSentence(detail)}`,
        isRunning ? 'The group gets no tasks meanwhile.' : `That was ${formatSeconds(activity.asOfMs - lastMs)} ago.`,
      ),
      cure,
      groups: [latest.groupId],
      sinceMs,
      lastMs,
      recovery: isRunning ? notRecovered : irreversible,
    })
  })
}

function describeStaleTopology({ clientOf }: ClientContext, member: ObservedMember): Draft[] {
  const status = member.statuses?.find(it => it.code === streamsStatus.STALE_TOPOLOGY)
  if (status === undefined) return []
  return [
    clientDraft([clientOf(member)], {
      id: 'stale-topology',
      sharedCause: member.groupId,
      harmless: 'This is harmless during a deployment.',
      sentence: `An instance of ${member.groupId} is running an outdated topology.`,
      evidence: `The coordinator said: ${asSentence(status.detail)}`,
      cure: 'Upgrade or stop that instance.',
      groups: [member.groupId],
      sinceMs: status.sinceMs,
    }),
  ]
}
