import type { Clock, Timers } from '../../kafka/env/clock.ts'
import type { KafkaErrorName } from '../../kafka/model/kafka-errors.ts'
import type { BatchCodecs } from '../../kafka/records/batch-writer.ts'
import { encodeTransactionMarker } from '../../kafka/records/control-records.ts'
import { waitForPartitions } from '../replication/delayed/wait-for.ts'
import type { PartitionMarker } from './handlers/27-write-txn-markers.ts'
import { findReplica, type PartitionDirectory } from './partition-access.ts'

interface MarkerWriterDeps extends PartitionDirectory {
  readonly clock: Clock
  readonly timers: Timers
  readonly codecs: BatchCodecs
  /** How long to wait for replication. After REQUEST_TIMED_OUT the coordinator tries again. */
  readonly timeoutMs: number
}

/** Returns a function that appends a commit or abort marker at a partition's leader, and waits until it is replicated (TXN-12). */
export function markerWriter(deps: MarkerWriterDeps) {
  return async (topic: string, partition: number, marker: PartitionMarker): Promise<KafkaErrorName> => {
    const replica = findReplica(deps, { topic, topicId: '', partition, byId: false })
    // A string is the name of the error that says why this broker has no replica.
    if (typeof replica === 'string') return replica
    const batch = encodeTransactionMarker({ ...marker, timestampMs: deps.clock.nowMs() }, deps.codecs)
    const outcome = replica.append(batch, {
      origin: 'coordinator',
      requiresIsr: true,
      transactionVersion: marker.transactionVersion,
    })
    if (!outcome.ok) return outcome.error
    const { leaderEpoch } = replica
    // Returns `waiting` until the high watermark has passed the marker, and then `NONE`. A loss of leadership yields an error instead.
    const checkReplication = () => replica.acknowledgement(outcome.lastOffset, leaderEpoch)
    await waitForPartitions(() => checkReplication() !== 'waiting', [replica.watermarkMoved], deps.timeoutMs, deps.timers)
    const state = checkReplication()
    return state === 'waiting' ? 'REQUEST_TIMED_OUT' : state
  }
}
