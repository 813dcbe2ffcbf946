// Helpers for choosing which topic details to read next in a large cluster: how old a value is, and how much traffic a read will cause.
import { listOffsetsBytesPerPartition } from '../polling/batch-builder.ts'
import { neverMs, type TopicDetailsReader, type TopicEntry } from './topic-details-reader.ts'

/** No detail is requested more often, whatever the budget allows. */
export const intervalMinMs = 10_000
/** The age of a value that was never read. It is finite, so that multiplying it by a weight still changes its rank. */
const neverReadAgeMs = 2 ** 45

/** A time in the future counts as old too, because the clock has then gone back. */
export const measureAgeMs = (nowMs: number, readAtMs: number): number => Math.min(neverReadAgeMs, Math.abs(nowMs - readAtMs))

/** Returns the oldest of the times of a topic's partitions, or `neverMs` if one of them has no time. */
export function findOldestPartitionMs(partitionCount: number, findAtMs: (partition: number) => number | undefined): number {
  let oldestMs = Number.POSITIVE_INFINITY
  for (let partition = 0; partition < partitionCount; partition++) oldestMs = Math.min(oldestMs, findAtMs(partition) ?? neverMs)
  return oldestMs
}

/** The sizes on the wire, request and response together. They only size the batches; the budget is charged with the real traffic. */
const describeLogDirsBytesPerPartition = 26
const describeConfigsBytesWithoutName = 150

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
