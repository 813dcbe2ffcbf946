// Sends, receives and writes the snapshots of the KRaft metadata log (KIP-630). `core` is the state of this Raft node.
import { assert } from '../../kafka/base/assert.ts'
import type { RequestOf, ResponseOf } from '../../kafka/protocol/api.ts'
import type { fetchSnapshot } from '../../kafka/protocol/messages/59-fetch-snapshot.ts'
import type { Core } from './core.ts'
import { restartFetchTimeout } from './fetch-timeout.ts'
import { metadataTopic, type OffsetAndEpoch } from './ports.ts'
import { clusterMismatch, replicaKeyOf, onlyPartition, snapshotFailure, snapshotRequest, snapshotResponse } from './replies.ts'

/** Handles FetchSnapshot on the leader: returns one piece of a snapshot file to a follower whose offset is below the log start offset. */
export function answerFetchSnapshot(core: Core, request: RequestOf<typeof fetchSnapshot>): ResponseOf<typeof fetchSnapshot> {
  if (clusterMismatch(core, request.clusterId)) return snapshotFailure('INCONSISTENT_CLUSTER_ID')
  const requested = onlyPartition(request.topics)
  if (requested === undefined) return snapshotFailure('INVALID_REQUEST')
  const id = requested.snapshotId
  if (request.topics[0]?.name !== metadataTopic || requested.partition !== 0)
    return snapshotResponse(core, 'UNKNOWN_TOPIC_OR_PARTITION', id)
  if (requested.currentLeaderEpoch < core.role.epoch) return snapshotResponse(core, 'FENCED_LEADER_EPOCH', id)
  if (requested.currentLeaderEpoch > core.role.epoch) return snapshotResponse(core, 'UNKNOWN_LEADER_EPOCH', id)
  const { leading: leaderState } = core
  if (leaderState === undefined) return snapshotResponse(core, 'NOT_LEADER_OR_FOLLOWER', id)
  const piece = core.options.log.readSnapshotBytes(id, requested.position, Math.max(1, request.maxBytes))
  if (piece === undefined) return snapshotResponse(core, 'SNAPSHOT_NOT_FOUND', id)
  if (requested.position < 0 || requested.position >= piece.sizeBytes) return snapshotResponse(core, 'POSITION_OUT_OF_RANGE', id)
  leaderState.progress.recordSnapshotFetch(
    replicaKeyOf(request.replicaId, requested.replicaDirectoryId),
    core.options.clock.monotonicMs(),
  )
  return snapshotResponse(core, 'NONE', id, { ...piece, position: requested.position })
}

/** Fetches the whole snapshot, makes it the start of the log, and passes it to the listeners. */
export async function receiveSnapshot(core: Core, leaderId: number, id: OffsetAndEpoch): Promise<'progress' | 'again-later'> {
  const { roleVersion } = core
  const { log, peers, logger } = core.options
  if (id.endOffset <= core.highWatermark) return 'again-later'
  const receiver = log.receiveSnapshot(id)
  while (true) {
    const response = await peers.fetchSnapshot(leaderId, snapshotRequest(core, id, receiver.position)).catch(() => undefined)
    const partitionResponse = response === undefined ? undefined : onlyPartition(response.topics)
    const hasRoleChanged = core.roleVersion !== roleVersion
    const isExpectedPiece =
      partitionResponse !== undefined && partitionResponse.errorCode === 0 && partitionResponse.position === receiver.position
    if (hasRoleChanged || core.stopped || !isExpectedPiece) {
      receiver.abort()
      return 'again-later'
    }
    restartFetchTimeout(core)
    const piece = partitionResponse.unalignedRecords
    for (const chunk of piece?.chunks ?? []) receiver.append(chunk)
    if (receiver.position >= partitionResponse.size) break
    if ((piece?.sizeBytes ?? 0) === 0) {
      receiver.abort()
      return 'again-later'
    }
  }
  if (!receiver.complete()) {
    logger.write('error', 'raft.snapshot-damaged', {
      node: core.nodeId,
      leader: leaderId,
      endOffset: id.endOffset,
      epoch: id.epoch,
    })
    return 'again-later'
  }
  logger.write('info', 'raft.snapshot-loaded', { node: core.nodeId, endOffset: id.endOffset, epoch: id.epoch })
  core.snapshotLoaded(id)
  return 'progress'
}

/** Writes a snapshot of this node's state below `endOffset`. `values` are the encoded records that recreate that state. */
export function writeSnapshot(core: Core, endOffset: number, values: readonly Uint8Array[]): void {
  const { log, clock } = core.options
  assert(endOffset <= core.highWatermark, `raft: snapshot at ${endOffset} beyond the high watermark ${core.highWatermark}`)
  if (endOffset <= (log.latestSnapshot()?.endOffset ?? 0)) return
  // A read returns at least one batch, even with a limit of 1 byte.
  const lastBatch = log.readBatches(endOffset - 1, endOffset, 1)[0]
  assert(lastBatch !== undefined, `raft: no batch before the snapshot offset ${endOffset}`)
  const { kraftVersion, voters } = core.members.below(endOffset)
  log.writeSnapshot(
    { endOffset, epoch: lastBatch.epoch },
    {
      values,
      // With kraft.version 0, the voters come from the static config and are not stored.
      membership:
        kraftVersion === 0
          ? []
          : [
              { kind: 'kraft-version', level: kraftVersion },
              { kind: 'voters', voters },
            ],
      lastAppendTimeMs: lastBatch.appendTimeMs > 0 ? lastBatch.appendTimeMs : clock.nowMs(),
    },
  )
  core.members.onLogStartAdvanced()
}
