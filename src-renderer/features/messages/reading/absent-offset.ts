import type { SessionPartition } from '../../../../src-main/contract/views/records.ts'
import type { StartChoice } from '../toolbar/start-choice.ts'
import type { RowWindow } from './row-window.ts'

/**
 * If the user has jumped to a single offset that has no row in the message table, returns its partition and offset, and otherwise null.
 * Either the offset is outside the log, or it was read without yielding a row, as after compaction. `window` holds the loaded rows, and
 * the offsets at which loading started and ended, in the order of `partitions`.
 */
export function findAbsentOffset(
  { kind, record, offset: offsetChoice }: Pick<StartChoice, 'kind' | 'record' | 'offset'>,
  partitions: readonly SessionPartition[],
  window: Pick<RowWindow, 'rows' | 'start' | 'end'>,
): StartChoice['record'] {
  // The user enters either an offset for each partition, or one for all of them.
  const startOffsets =
    offsetChoice.kind === 'offsets'
      ? offsetChoice.offsets
      : partitions.map(({ partition }) => ({ partition, offset: offsetChoice.offset }))
  const onlyStartOffset = kind === 'offset' && startOffsets.length === 1 ? startOffsets[0] : null
  const requested = kind === 'record' ? record : onlyStartOffset
  const index = partitions.findIndex(it => it.partition === requested?.partition)
  const log = partitions[index]
  if (!requested || log === undefined) return null
  const { partition, offset } = requested
  if (window.rows.some(row => row.partition === partition && row.offset === offset)) return null
  const loadedFrom = window.start[index] ?? Infinity
  const loadedUntil = window.end[index] ?? 0
  const wasRead = loadedFrom <= offset && offset < loadedUntil
  const isPastEnd = offset >= log.endOffset && offset >= loadedUntil
  // An offset past the end counts only in a link to a record, which once existed. A user who types one is waiting for new records.
  const isGone = offset < log.startOffset || (kind === 'record' && isPastEnd)
  return wasRead || isGone ? requested : null
}
