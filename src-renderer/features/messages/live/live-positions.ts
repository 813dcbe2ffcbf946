// Where a list's open end starts and continues. Scans have such offsets as `LogEnds`, and the tail as a `TopicPosition` for each topic.
import { toPartitionId } from '../../../../src-main/contract/topic-set.ts'
import type { RecordRow } from '../../../../src-main/contract/views/records.ts'
import type { LogEnds, TopicPosition } from '../../../../src-main/contract/views/search.ts'
import { groupedBy } from '../../../common/grouped-by.ts'

/** Undefined for a topic set, whose offsets name their own topics. */
type ListTopic = string | undefined

export function toPositions(ends: LogEnds, listTopic: ListTopic): TopicPosition[] {
  return [...groupedBy(ends.offsets, it => listTopic ?? it.topic ?? '')].map(([topic, entries]) => {
    const offsets: (number | null)[] = []
    for (const { partition, offset } of entries) offsets[partition] = offset
    return { topic, topicId: entries[0]?.topicId ?? ends.topicId, offsets: Array.from(offsets, offset => offset ?? null) }
  })
}

export function toLogEnds(positions: readonly TopicPosition[], listTopic: ListTopic): LogEnds {
  const isSet = listTopic === undefined
  const offsets = positions.flatMap(({ topic, topicId, offsets: byPartition }) =>
    (byPartition ?? []).flatMap((offset, partition) =>
      offset === null ? [] : [{ ...(isSet && { topic, topicId }), partition, offset }],
    ),
  )
  return { topicId: isSet ? null : (positions[0]?.topicId ?? null), offsets }
}

/** The tail's positions say nothing about the topics and partitions that it leaves out, so those still have to be looked up. */
export function findClearedStart(tailEnds: LogEnds | null, muted: readonly string[], partitions: readonly number[] | null) {
  if (tailEnds === null) return {}
  if (muted.length === 0 && partitions === null) return { liveStart: tailEnds }
  const offsets = tailEnds.offsets.filter(it => !muted.includes(it.topic ?? '') && (partitions?.includes(it.partition) ?? true))
  return { clearedAt: { ...tailEnds, offsets } }
}

/** Moves the end offsets back to where the tail was at Clear. */
export function rewindTo(ends: LogEnds, clearedAt: LogEnds | undefined): LogEnds {
  const known = new Map(clearedAt?.offsets.map(it => [toPartitionId(it), it.offset]))
  const offsets = ends.offsets.map(it => ({ ...it, offset: Math.min(it.offset, known.get(toPartitionId(it)) ?? Infinity) }))
  return { ...ends, offsets }
}

/** Returns a test for the rows that precede these offsets. A partition without an offset is newer than they are. */
export function createIsBefore(ends: LogEnds): (row: Pick<RecordRow, 'topic' | 'partition' | 'offset'>) => boolean {
  const offsets = new Map(ends.offsets.map(it => [toPartitionId(it), it.offset]))
  return row => row.offset < (offsets.get(toPartitionId(row)) ?? 0)
}

/** Whether the topic has been recreated or truncated between two positions, so that its offsets now belong to other records. */
export function isLogReplaced(earlier: TopicPosition | undefined, later: TopicPosition): boolean {
  if (earlier === undefined) return false
  if (earlier.topicId !== null && later.topicId !== null && earlier.topicId !== later.topicId) return true
  return (later.offsets ?? []).some((offset, partition) => offset !== null && offset < (earlier.offsets?.[partition] ?? 0))
}
