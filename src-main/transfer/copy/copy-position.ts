import { offsetRanges } from '../../../broker-core/client/admin/offsets.ts'
import { isDamaged } from '../../../broker-core/client/reading/fetched-batch.ts'
import type { FetchedChunk } from '../../../broker-core/client/reading/read-ranges.ts'
import { refused } from '../../base/failures.ts'
import type { CopyPosition } from '../../contract/views/copy.ts'
import { readRange } from '../../records/search/record-selection.ts'
import { countWrittenRecords } from '../arrived-records.ts'
import type { Round } from './copy-source.ts'
import type { CopyContext } from './copy-context.ts'
import { TopicReader } from '../../records/reading/topic-reader.ts'

/*
 * A file can be reread, but a topic may lose records in the meantime, and its partitions arrive in any order. So a copy stores the offsets
 * of each round before it sends the records. If the writer's count for a target partition grew by N, the first N of them were written.
 */

/** Updates a position, given the number of copied records that each target partition contains. */
export function withCounts(position: CopyPosition, counts: ReadonlyMap<number, number>): CopyPosition {
  const { partitions } = position.written
  const further = new Map(partitions.map(({ partition, records }) => [partition, (counts.get(partition) ?? records) - records]))
  const arrived = [...position.arrived]
  const inFlight = [] as CopyPosition['sending']
  for (const [partition, offset, target] of position.sending) {
    const left = further.get(target) ?? 0
    if (left === 0) inFlight.push([partition, offset, target])
    else arrived.push([partition, offset])
    further.set(target, Math.max(0, left - 1))
  }
  const beyond = [...further].find(([, left]) => left > 0)
  if (beyond !== undefined) throw unknownOutcome(beyond[0], 'the copy continued past this position')
  const counted = partitions.map(it => ({ ...it, records: counts.get(it.partition) ?? it.records }))
  return { ...position, arrived, sending: inFlight, written: { ...position.written, partitions: counted } }
}

/** Checks in the target which of the in-flight records were written. Throws REFUSED if that can't be determined. */
export async function resolveInFlight(context: CopyContext, position: CopyPosition): Promise<CopyPosition> {
  const { target, request, signal } = context
  const open = new Set(position.sending.map(([, , partition]) => partition))
  const counts = await countWrittenRecords({
    client: target.client,
    topic: request.to.topic,
    position: { ...position.written, partitions: position.written.partitions.filter(it => open.has(it.partition)) },
    signal,
    unknownOutcome,
    lastInLog: partition => lastInLog(context, position, partition),
  })
  const { written, ...settled } = withCounts(position, counts)
  return {
    ...settled,
    sending: [],
    written: { ...written, partitions: written.partitions.map(it => ({ ...it, unsureAfter: null })) },
  }
}

/**
 * Finds the producer's last sequence number in the log itself. A leader expires a producer within minutes if its records have old
 * timestamps, as copied records often do.
 */
async function lastInLog(
  { target: { client }, request, signal }: CopyContext,
  position: CopyPosition,
  partition: number,
): Promise<number> {
  const { topic } = request.to
  const fromOffset = position.targetEnds[partition] ?? 0
  const [bounds] = await offsetRanges(client, [{ topic, partition }], { signal })
  if (bounds === undefined || bounds.startOffset > fromOffset)
    throw unknownOutcome(partition, 'records have since been deleted there')
  let last = -1
  const onChunk = ({ batches }: FetchedChunk) => {
    for (const batch of batches)
      if (!isDamaged(batch) && batch.header.producerId === position.written.producerId)
        last = batch.header.baseSequence + batch.header.lastOffsetDelta
    return true
  }
  const ranges = [readRange({ partition, fromOffset, toOffset: bounds.endOffset })]
  await new TopicReader(client, { topic, isolation: 'read-uncommitted' }).readRanges({ ranges, signal, onChunk })
  return last
}

const unknownOutcome = (partition: number, reason = 'its leader has lost some that it had acknowledged'): Error =>
  refused(
    `cannot tell which records of the copy arrived in partition ${partition} of the target: ${reason}`,
    'Compare the end of the target with the source, and copy what is missing as a range.',
  )

export function withLastRead(position: CopyPosition, round: Pick<Round, 'lastRead'>): CopyPosition {
  const byPartition = new Map([...(position.lastRead ?? []), ...round.lastRead].map(it => [it.partition, it]))
  return { ...position, lastRead: [...byPartition.values()] }
}

/** Returns the position after a round was written. `duplicates` counts its records that an earlier run had already copied. */
export function advancePosition(
  before: CopyPosition,
  round: Pick<Round, 'ranges' | 'expired'>,
  leftOut: CopyPosition['leftOut'],
  duplicates: number,
): CopyPosition {
  const firsts = new Map(round.ranges.toReversed().map(it => [it.partition, it.fromOffset]))
  const arrived = before.arrived.filter(([partition, offset]) => offset >= (firsts.get(partition) ?? Number.POSITIVE_INFINITY))
  // Records that expired at the source after they were copied don't count as lost.
  const safe = before.arrived.length - arrived.length - duplicates
  const expired = before.expired + Math.max(0, round.expired - safe)
  return { ...before, ranges: [...round.ranges], arrived, leftOut: sumLeftOut(before.leftOut, leftOut), expired }
}

export function sumLeftOut(...lists: readonly CopyPosition['leftOut'][]): CopyPosition['leftOut'] {
  const sums = new Map<string, number>()
  for (const { reason, records } of lists.flat()) sums.set(reason, (sums.get(reason) ?? 0) + records)
  return [...sums].map(([reason, records]) => ({ reason, records }))
}
