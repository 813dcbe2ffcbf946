// Checks a StreamsGroupHeartbeat (KIP-1071) against the topology of its group. Each check returns undefined if the heartbeat passes.

import { encodeRecordValue } from '../../../../kafka/protocol/persisted/coordinator-record.ts'
import { streamsGroupTopologyRecord } from '../../../../kafka/protocol/persisted/group/streams-group.ts'
import { bytes } from '../../../../kafka/protocol/schema/primitives.ts'
import type { Rejection } from '../common/member-checks.ts'
import type { TaskIds } from './tasks.ts'
import { type ResolvedTopology, sortSubtopologies, type Topology } from './topology.ts'

/** An error message quotes at most this many characters of an id that the client has sent. */
const quotedIdLengthMax = 100

/** STR-02: rejects a member that sends a different topology than the group's. */
export function checkTopologyUnchanged(groupId: string, groupTopology: Topology, sentTopology: Topology): Rejection | undefined {
  // A member with an older topology epoch is accepted, and its response has the status STALE_TOPOLOGY.
  if (sentTopology.epoch < groupTopology.epoch) return undefined
  if (sentTopology === groupTopology || bytes.equals(encodeTopology(groupTopology), encodeTopology(sentTopology)))
    return undefined
  return {
    error: 'INVALID_REQUEST',
    message: `The topology differs from that of group ${groupId}, and a streams group cannot change its topology. Use a new application.id, or delete the group.`,
  }
}

/** Returns the same bytes for equal topologies, whatever the order of their subtopologies. */
function encodeTopology(topology: Topology): Uint8Array {
  return encodeRecordValue(streamsGroupTopologyRecord, { epoch: topology.epoch, subtopologies: sortSubtopologies(topology) })
}

/**
 * Rejects an invalid topology, and tasks that the topology does not have. A *resolved* topology has been matched with the cluster's topics,
 * which yields its task counts or a `problem`. `reportedTasks` are those that the member says it owns, or null if the heartbeat omits them.
 */
export function checkReportedTasks(
  { problem, subtopologies }: ResolvedTopology,
  reportedTasks: readonly TaskIds[] | null,
): Rejection | undefined {
  if (problem?.status === 'INVALID') return { error: 'STREAMS_INVALID_TOPOLOGY', message: problem.detail }
  // With any other problem, such as a missing source topic, the number of tasks is not known yet.
  if (problem !== undefined) return undefined
  for (const { subtopologyId, partitions } of reportedTasks ?? []) {
    const taskCount = subtopologies.get(subtopologyId)?.taskCount ?? 0
    const unknownPartition = partitions.find(partition => partition < 0 || partition >= taskCount)
    if (unknownPartition !== undefined)
      return {
        error: 'INVALID_REQUEST',
        message: `The topology has no task ${subtopologyId.slice(0, quotedIdLengthMax)}_${unknownPartition}.`,
      }
  }
  return undefined
}
