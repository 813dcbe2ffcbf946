import { decodeMetadataRecord } from '../../broker-core/broker/controller/metadata-record-codec.ts'
import { leaderUnchanged, type MetadataRecord } from '../../broker-core/broker/controller/metadata-records.ts'
import { nodeCompression } from '../../broker-core/kafka/env/node/codecs/compression.ts'
import {
  batchBaseOffset,
  batchIsControl,
  batchLastOffset,
  batchLeaderEpoch,
} from '../../broker-core/kafka/records/batch-header.ts'
import { batchesIn } from '../../broker-core/kafka/records/batch-iterator.ts'
import { recordsOf } from '../../broker-core/kafka/records/record-reader.ts'
import type { SimCluster } from '../helpers/simulation/sim-cluster.ts'

/** Checks that the disks of all brokers hold the same bytes, and describes the differences. */
export function compareReplicas(cluster: SimCluster, topic: string, partitions: number): string[] {
  const differences: string[] = []
  for (let partition = 0; partition < partitions; partition++) {
    const logs = cluster.ids.map(id => ({ id, bytes: logBytes(cluster, id, `${topic}-${partition}`) }))
    const [first, ...others] = logs
    for (const { id, bytes } of logs) {
      const hole = firstHole(bytes)
      if (hole !== undefined) differences.push(`partition ${partition}: on broker ${id} ${hole}`)
    }
    for (const other of others) {
      const difference = first === undefined ? undefined : firstDifference(first.bytes, other.bytes)
      if (difference !== undefined)
        differences.push(`partition ${partition}: brokers ${first?.id} and ${other.id} differ ${difference}`)
    }
  }
  return differences
}

/** Checks that two brokers have the same batch at the same offset of the metadata log, and describes the differences. */
export function compareMetadataLogs(cluster: SimCluster): string[] {
  const first = new Map<number, { readonly id: number; readonly batch: Uint8Array }>()
  const differences: string[] = []
  for (const id of cluster.ids) {
    for (const batch of batchesIn(logBytes(cluster, id, '__cluster_metadata-0'))) {
      const offset = batchBaseOffset(batch, 0)
      const known = first.get(offset)
      if (known === undefined) first.set(offset, { id, batch })
      else if (Buffer.compare(known.batch, batch) !== 0) {
        differences.push(
          `metadata: brokers ${known.id} and ${id} differ at offset ${offset}: ${text(known.batch)} and ${text(batch)}`,
        )
      }
    }
  }
  return differences
}

/**
 * REPL-20: the batch of metadata that fences a broker must also end its leaderships. The clients cannot notice a breach, because the
 * partitions recover once the broker is back.
 */
export function findFencedLeaders(cluster: SimCluster, id: number): string[] {
  const leaders = new Map<string, number>()
  const violations: string[] = []
  for (const batch of batchesIn(logBytes(cluster, id, '__cluster_metadata-0'))) {
    const fencedIds: number[] = []
    for (const record of decodeMetadataBatch(batch)) {
      if (record.type === 'BrokerRegistrationChangeRecord' && record.fenced === 1) fencedIds.push(record.brokerId)
      else trackLeader(leaders, record)
    }
    for (const [partition, leaderId] of leaders)
      if (fencedIds.includes(leaderId))
        violations.push(
          `metadata: broker ${leaderId} was fenced at offset ${batchBaseOffset(batch, 0)}, but still leads ${partition}`,
        )
  }
  return violations
}

function decodeMetadataBatch(batch: Uint8Array): MetadataRecord[] {
  if (batchIsControl(batch, 0)) return []
  const values = [...recordsOf(batch, nodeCompression)].map(record => record.value)
  return values.filter(value => value !== null).map(value => decodeMetadataRecord(Uint8Array.from(value)))
}

function trackLeader(leaders: Map<string, number>, record: MetadataRecord): void {
  if (record.type === 'RemoveTopicRecord') {
    for (const partition of leaders.keys()) if (partition.startsWith(record.topicId)) leaders.delete(partition)
  } else if (record.type === 'PartitionRecord' || record.type === 'PartitionChangeRecord') {
    if (record.leader !== leaderUnchanged) leaders.set(`${record.topicId}-${record.partitionId}`, record.leader)
  }
}

function logBytes(cluster: SimCluster, id: number, folder: string): Uint8Array {
  const disk = cluster.diskOf(id)
  const segments = disk.paths().filter(path => path.includes(`/${folder}/`) && path.endsWith('.log'))
  return Buffer.concat(segments.map(path => disk.bytesOf(path)))
}

function firstHole(bytes: Uint8Array): string | undefined {
  let next = 0
  for (const batch of batchesIn(bytes)) {
    if (batchBaseOffset(batch, 0) !== next) return `offset ${batchBaseOffset(batch, 0)} is where ${next} should be`
    next = batchLastOffset(batch, 0) + 1
  }
  return undefined
}

function firstDifference(left: Uint8Array, right: Uint8Array): string | undefined {
  if (Buffer.compare(left, right) === 0) return undefined
  const ours = [...batchesIn(left)]
  const theirs = [...batchesIn(right)]
  const index = ours.findIndex((batch, at) => Buffer.compare(batch, theirs[at] ?? new Uint8Array(0)) !== 0)
  const batch = ours[index]
  const other = theirs[index]
  if (batch !== undefined && other !== undefined)
    return `at offset ${batchBaseOffset(batch, 0)}: ${text(batch)} and ${text(other)}`
  return batch === undefined ? `in length: ${left.length} and ${right.length} bytes` : `at offset ${batchBaseOffset(batch, 0)}`
}

/** The offsets, leader epoch and end of the content of a batch, for error messages. */
const text = (batch: Uint8Array): string =>
  `[${batchBaseOffset(batch, 0)}-${batchLastOffset(batch, 0)} epoch ${batchLeaderEpoch(batch, 0)} ${new TextDecoder().decode(batch.subarray(61)).replaceAll(/[^ -~]/g, '·')}]`
