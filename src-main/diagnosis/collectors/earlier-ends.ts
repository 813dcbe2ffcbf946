// Finds a partition's earlier end offset in the samples or, if those began too late, in the group's rebuilt past.
import { partitionName } from '../../../broker-core/kafka/model/ids.ts'
import type { ClusterSampler } from '../../sampling/cluster-sampler.ts'
import type { CheckedPeriod } from '../../sampling/past-lag/compute-samples.ts'
import type { EarlierEnd, GroupInput } from '../groups/group-input.ts'

/** By partition name. */
export type PastEnds = ReadonlyMap<string, EarlierEnd>

/** Keeps one end offset of each partition: the last that is known up to `atMs`, or else the first. */
export function selectPastEnds({ partitions }: CheckedPeriod, atMs: number): PastEnds {
  const ends = new Map<string, EarlierEnd>()
  for (const { log, points } of partitions) {
    const known = points.flatMap(it => (typeof it.end === 'number' ? [{ atMs: it.atMs, offset: it.end }] : []))
    const end = known.findLast(it => it.atMs <= atMs) ?? known[0]
    if (end !== undefined) ends.set(partitionName(log.topic, log.partition), end)
  }
  return ends
}

export const createEarlierEndLookup =
  (sampler: ClusterSampler, watchedSinceMs: number, past: PastEnds | undefined): NonNullable<GroupInput['findEarlierEnd']> =>
  ({ topic, partition }, sinceMs) => {
    const pastEnd = sinceMs < watchedSinceMs ? past?.get(partitionName(topic, partition)) : undefined
    if (pastEnd !== undefined) return pastEnd
    const sample = sampler.topic(topic)?.history.findEndsSince(sinceMs)
    const offset = sample?.ends[partition] ?? Number.NaN
    return sample === undefined || Number.isNaN(offset) ? undefined : { atMs: sample.atMs, offset }
  }
