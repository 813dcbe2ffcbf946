// Builds the entry for one partition in a Fetch response: either the replica's offsets, with or without records, or an error.
// Fields that don't apply have the protocol's default, which is -1 for an offset, an epoch or a broker id.

import { errorCode, type KafkaErrorName } from '../../../kafka/model/kafka-errors.ts'
import type { Records, ResponseOf } from '../../../kafka/protocol/api.ts'
import type { fetch } from '../../../kafka/protocol/messages/01-fetch.ts'
import type { Partition } from '../../replication/partition.ts'
import { leaderHint, noLeaderHint, type PartitionAddress, type PartitionDirectory } from '../partition-access.ts'

type PartitionData = ResponseOf<typeof fetch>['responses'][number]['partitions'][number]

/** FETCH-08: from this version on, an error response names the current leader (KIP-951). */
const leaderHintSinceVersion = 16

const noRecords: Records = { chunks: [], sizeBytes: 0 }
const noDivergence = { epoch: -1, endOffset: -1 }
const noSnapshot = { endOffset: -1, epoch: -1 }

/** Builds a successful entry. `abortedTransactions` is a list only if the records were read with read_committed, and otherwise null. */
export function buildFetchedPartition(
  replica: Partition,
  address: PartitionAddress,
  abortedTransactions: PartitionData['abortedTransactions'] = null,
  records: Records = noRecords,
): PartitionData {
  const { highWatermark, lastStableOffset, logStartOffset } = replica.log
  return {
    partitionIndex: address.partition,
    errorCode: 0,
    highWatermark,
    lastStableOffset,
    logStartOffset,
    divergingEpoch: noDivergence,
    currentLeader: noLeaderHint,
    snapshotId: noSnapshot,
    abortedTransactions,
    preferredReadReplica: -1,
    records,
  }
}

/** Builds an entry with an error. If the client's idea of the leader is outdated, the entry also names the current leader. */
export function buildFailedPartition(
  broker: PartitionDirectory,
  apiVersion: number,
  address: PartitionAddress,
  error: KafkaErrorName,
): PartitionData {
  const isLeaderOutdated = error === 'NOT_LEADER_OR_FOLLOWER' || error === 'FENCED_LEADER_EPOCH'
  return {
    partitionIndex: address.partition,
    errorCode: errorCode(error),
    highWatermark: -1,
    lastStableOffset: -1,
    logStartOffset: -1,
    divergingEpoch: noDivergence,
    currentLeader: isLeaderOutdated && apiVersion >= leaderHintSinceVersion ? leaderHint(broker, address) : noLeaderHint,
    snapshotId: noSnapshot,
    abortedTransactions: null,
    preferredReadReplica: -1,
    records: noRecords,
  }
}
