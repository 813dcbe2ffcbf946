// Plans a reset to the offsets that a group had committed at some time. A partition for which that offset is unknown does not change.
import { partitionName } from '../../../broker-core/kafka/model/ids.ts'
import type { ResetPlan, ResetRow } from '../../contract/views/resets.ts'
import type { PastOffsets } from '../../sampling/past-lag/commits/commit-log.ts'
import { plural } from '../../shared/text/numbers.ts'
import { planResetRow, type ResetPartition } from './reset-plan.ts'

export function planPastReset(
  partitions: readonly ResetPartition[],
  past: PastOffsets,
): Pick<ResetPlan, 'rows' | 'warning' | 'remainingBytes'> {
  const offsets = new Map(past.offsets.map(it => [partitionName(it.topic, it.partition), it.offset]))
  const rows: ResetRow[] = []
  let skippedCount = 0
  for (const partition of partitions) {
    const offset = offsets.get(partitionName(partition.topic, partition.partition)) ?? 'unknown'
    if (typeof offset === 'number' && fitsLog(offset, partition)) {
      rows.push(planResetRow(partition, { kind: 'offset', offset }) as ResetRow)
    } else {
      skippedCount++
      rows.push(...keepOffset(partition, notes[typeof offset === 'number' ? 'recreated' : offset]))
    }
  }
  if (skippedCount === 0) return { rows }
  const summary = `${plural(skippedCount, 'partition')} will not change, because no valid offset is known for that time.`
  const { remainingBytes } = past
  return { rows, warning: [summary, ...past.reasons].join(' '), ...(remainingBytes === null ? {} : { remainingBytes }) }
}

const notes = {
  none: 'no commit at that time',
  unknown: 'unknown at that time',
  recreated: 'the topic may have been recreated',
}

/** Older brokers store no topic id with a commit. But a group cannot have consumed records that are missing, or all newer than the time. */
const fitsLog = (offset: number, { startOffset, endOffset, atTime }: ResetPartition): boolean =>
  offset <= endOffset && (offset <= startOffset || atTime !== startOffset)

function keepOffset({ topic, partition, committed, startOffset, endOffset }: ResetPartition, note: string): ResetRow[] {
  if (committed === null) return []
  const lagAfter = Math.max(0, endOffset - Math.max(committed, startOffset))
  return [
    {
      topic,
      partition,
      from: committed,
      to: committed,
      delta: 0,
      startOffset,
      endOffset,
      lagAfter,
      targetTimestampMs: null,
      note,
    },
  ]
}
