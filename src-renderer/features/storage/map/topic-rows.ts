import type { ReplicaStorage } from '../../../../src-main/contract/views/storage.ts'
import type { StripItem } from './strip-layout.ts'

/** A partition with its replicas, leader first. */
export interface ReplicaRow {
  readonly partition: number
  readonly replicas: readonly ReplicaStorage[]
}

/** Builds one row per partition, including those that have not been read yet. */
export function buildReplicaRows(partitionCount: number, replicas: Iterable<ReplicaStorage>): ReplicaRow[] {
  const rows = Array.from({ length: partitionCount }, (_, partition) => ({ partition, replicas: [] as ReplicaStorage[] }))
  for (const replica of replicas) rows[replica.partition]?.replicas.push(replica)
  for (const row of rows)
    row.replicas.sort(
      (a, b) => Number(b.isLeader) - Number(a.isLeader) || Number(b.hasFiles) - Number(a.hasFiles) || a.brokerId - b.brokerId,
    )
  return rows
}

/** Returns the size of the largest replica, which sets the scale for all rows. */
export const largestBytes = (rows: readonly ReplicaRow[]): number =>
  rows.reduce((largest, { replicas }) => replicas.reduce((most, { sizeBytes }) => Math.max(most, sizeBytes), largest), 1)

/**
 * Lays out a replica's segments end to end, as the items of its bar in the storage map. A run is one segment, or several neighbours in
 * the same state. That state determines the colour.
 */
export function runItems({ runs }: ReplicaStorage): StripItem[] {
  let nextStart = 0
  return runs.map(({ sizeBytes, state }) => {
    const start = nextStart
    nextStart += sizeBytes
    return { start, size: sizeBytes, tone: state }
  })
}

/** Followers replicate with a slight delay, so small differences are normal. */
const differenceMin = { bytes: 1_000_000, share: 0.01 }

/** `bytes` is the replica's size minus the leader's. */
export type ReplicaDifference =
  | { readonly kind: 'missing'; readonly partition: number; readonly brokerId: number }
  | { readonly kind: 'size'; readonly partition: number; readonly brokerId: number; readonly bytes: number }

/** Finds replicas that have no files, which come first, or that differ notably in size from the leader, largest difference first. */
export function findReplicaDifferences(rows: readonly ReplicaRow[]): ReplicaDifference[] {
  const differences = rows.flatMap(({ partition, replicas }) => {
    const [leader, ...followers] = replicas
    if (leader === undefined) return []
    return followers.flatMap(({ brokerId, hasFiles, sizeBytes }): ReplicaDifference[] => {
      if (!hasFiles) return [{ kind: 'missing', partition, brokerId }]
      const bytes = sizeBytes - leader.sizeBytes
      const isNotable = Math.abs(bytes) >= Math.max(differenceMin.bytes, leader.sizeBytes * differenceMin.share)
      return isNotable ? [{ kind: 'size', partition, brokerId, bytes }] : []
    })
  })
  const weight = (one: ReplicaDifference) => (one.kind === 'missing' ? Number.POSITIVE_INFINITY : Math.abs(one.bytes))
  // Equal weights are handled separately, because Infinity - Infinity is NaN.
  return differences.toSorted((a, b) => (weight(a) === weight(b) ? 0 : weight(b) - weight(a)))
}
