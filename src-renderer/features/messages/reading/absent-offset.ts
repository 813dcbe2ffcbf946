import type { SessionPartition } from '../../../../src-main/contract/views/records.ts'
import type { StartChoice } from '../toolbar/start-choice.ts'
import type { RowWindow } from './row-window.ts'

type Jump = Pick<StartChoice, 'kind' | 'record' | 'offset'>
type RecordPosition = NonNullable<StartChoice['record']>

/**
 * If the user has jumped to a single offset that has no row in the message table, returns its partition and offset, and otherwise null.
 * An offset that just has not been loaded yet is not absent. `window` holds the loaded rows. Its `start` and `end` are the offsets at which
 * loading started and ended, in the order of `partitions`.
 */
export function findAbsentOffset(
  jump: Jump,
  partitions: readonly SessionPartition[],
  window: Pick<RowWindow, 'rows' | 'start' | 'end'>,
): RecordPosition | null {
  const target = findJumpTarget(jump, partitions)
  if (!target) return null
  const { partition, offset } = target
  const index = partitions.findIndex(it => it.partition === partition)
  const log = partitions[index]
  if (log === undefined) return null
  const hasRow = window.rows.some(row => row.partition === partition && row.offset === offset)
  if (hasRow) return null

  const isBeforeLogStart = offset < log.startOffset
  if (isBeforeLogStart) return target

  const acceptsNext = jump.kind === 'record' && jump.record?.orNext === true
  if (acceptsNext && window.rows.some(row => row.partition === partition && row.offset > offset)) return null

  const loadedFrom = window.start[index]
  const loadedUntil = window.end[index]
  const isLoadedFromEarlier = loadedFrom !== undefined && loadedFrom <= offset
  const isLoadedBeyond = loadedUntil !== undefined && offset < loadedUntil
  // For example, compaction has removed the record.
  const wasReadWithoutRow = isLoadedFromEarlier && isLoadedBeyond
  if (wasReadWithoutRow) return target

  // If loading has got beyond the offset, the log has grown since `log.endOffset` was listed.
  const isPastLogEnd = offset >= log.endOffset && !isLoadedBeyond
  // A link names a record that once existed. A user who types an offset past the end is waiting for new records instead.
  const isLinkToRecord = jump.kind === 'record'
  return isPastLogEnd && isLinkToRecord ? target : null
}

/** Returns the linked record, or the typed start offset if it applies to exactly one partition. Null for any other choice. */
function findJumpTarget(jump: Jump, partitions: readonly SessionPartition[]): RecordPosition | null {
  if (jump.kind === 'record') return jump.record
  if (jump.kind !== 'offset') return null
  const [first, ...others] = listStartOffsets(jump.offset, partitions)
  return first !== undefined && others.length === 0 ? first : null
}

/** The user types either an offset for each partition (`offsets`), or one for all of them. */
function listStartOffsets(typed: StartChoice['offset'], partitions: readonly SessionPartition[]): readonly RecordPosition[] {
  if (typed.kind === 'offsets') return typed.offsets
  return partitions.map(({ partition }) => ({ partition, offset: typed.offset }))
}
