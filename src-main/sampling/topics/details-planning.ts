// Helpers for choosing which topic details to read next in a large cluster: how old a value is, and how much traffic a read will cause.
// A topic's details are its configs, start offsets and sizes on disk. They are read in batches, within a budget of network traffic.
import { listOffsetsBytesPerPartition } from '../polling/batch-builder.ts'
import { neverMs, type TopicDetailsReader, type TopicEntry } from './topic-details-reader.ts'

/** The shortest interval between two reads of a detail, even if the budget allows more. */
export const intervalMinMs = 10_000
/** The age of a value that was never read. It is finite, because topics are ranked by age times a weight, and Infinity would always tie. */
const neverReadAgeMs = 2 ** 45

/** If the clock has been set back, `readAtMs` may be in the future. Its distance from now then counts as the age. */
export const measureAgeMs = (nowMs: number, readAtMs: number): number => Math.min(neverReadAgeMs, Math.abs(nowMs - readAtMs))

/** Returns the earliest time at which one of a topic's partitions was last read, or `neverMs` if one has never been read. */
export function findOldestPartitionMs(partitionCount: number, findReadAtMs: (partition: number) => number | undefined): number {
  let oldestMs = Number.POSITIVE_INFINITY
  for (let partition = 0; partition < partitionCount; partition++)
    oldestMs = Math.min(oldestMs, findReadAtMs(partition) ?? neverMs)
  return oldestMs
}

// The estimates below cover request and response together. They only decide how many topics a batch gets.
// The budget is charged with the real traffic afterwards.
const describeLogDirsBytesPerPartition = 26
const describeConfigsBytesWithoutName = 150

/** The topic's name appears twice: in the request and in the response. */
export const estimateConfigBytes = ({ metadata }: TopicEntry): number =>
  describeConfigsBytesWithoutName + 2 * metadata.name.length

export const estimateStartOffsetBytes = (entry: TopicEntry, reader: TopicDetailsReader): number =>
  reader.estimateNameBytes(entry) + entry.metadata.partitions.length * listOffsetsBytesPerPartition

export function estimateAllDetailsBytes(entry: TopicEntry, reader: TopicDetailsReader): number {
  const logDirsBytes = reader.estimateNameBytes(entry) + entry.metadata.partitions.length * describeLogDirsBytesPerPartition
  return estimateStartOffsetBytes(entry, reader) + logDirsBytes + estimateConfigBytes(entry)
}

/** Takes entries until their traffic reaches `bytesMax`. The last one may exceed it. */
export function takeUpTo(bytesMax: number, candidates: readonly TopicEntry[], estimateBytes: (entry: TopicEntry) => number) {
  const entries: TopicEntry[] = []
  let bytes = 0
  for (const entry of candidates) {
    if (bytes >= bytesMax) break
    entries.push(entry)
    bytes += estimateBytes(entry)
  }
  return { entries, bytes }
}
