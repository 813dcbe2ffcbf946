import type { CompressionName } from '../../../broker-core/kafka/env/codec.ts'
import { refused } from '../../base/failures.ts'
import type { CopyPosition } from '../../contract/views/copy.ts'
import { endOf } from '../../formats/log-record.ts'
import { sumLeftOut } from './copy-position.ts'
import { type CopyTarget, createTargetCheck } from './copy-target.ts'
import type { CopyContext, SourceRecord } from './copy-context.ts'

export interface CheckedRecords {
  /** The records to write, after masking if the copy has any. */
  readonly kept: readonly SourceRecord[]
  /** The number of skipped records, by reason. */
  readonly leftOut: CopyPosition['leftOut']
  /** How many of the skipped records the target would reject. */
  readonly refused: number
  /** The error that stops the copy, unless rejected records are skipped. */
  readonly refusal: Error | undefined
}

export const damagedReason = 'the source has damaged bytes in their place'
const rejectedHint = 'Change that setting of the target, or skip such records.'

/**
 * Masks the records of a copy with `change`, if that is set, and skips those that are damaged, cannot be masked, or would be
 * rejected by the target. The preview and the copy both use this function, so they always agree.
 */
export async function checkCopiedRecords(
  { change, request, target: { client } }: CopyContext,
  { target, codec }: { readonly target: CopyTarget; readonly codec: CompressionName },
  records: readonly SourceRecord[],
): Promise<CheckedRecords> {
  if (request.masking !== undefined && change === undefined) throw new Error('a copy that is to be masked needs withMasking')
  const damagedRecords = records.filter(it => it.record.damage !== undefined)
  const leftOut = damagedRecords.map(({ record }) => ({ reason: damagedReason, records: endOf(record) - record.offset }))
  const intactRecords = records.filter(it => it.record.damage === undefined)
  const changedRecords = change === undefined ? intactRecords.map(it => it.record) : await change(intactRecords)
  const { clock, compression } = client.env
  const findRejectionReason = createTargetCheck(target, {
    keepTimestamp: request.keepTimestamp,
    nowMs: clock.nowMs(),
    codec,
    compression,
  })
  const kept: SourceRecord[] = []
  const rejectionMessages: string[] = []
  for (const [index, record] of changedRecords.entries()) {
    const { partition, record: original } = intactRecords[index] as SourceRecord
    // For a record that cannot be masked, `change` returns the reason.
    if (typeof record === 'string') {
      leftOut.push({ reason: record, records: 1 })
      continue
    }
    const reason = findRejectionReason(record)
    if (reason === undefined) {
      kept.push({ partition, record })
    } else {
      leftOut.push({ reason, records: 1 })
      rejectionMessages.push(`the record at offset ${original.offset} of partition ${partition} cannot be copied: ${reason}`)
    }
  }
  const [firstRejection] = request.skipsRefused ? [] : rejectionMessages
  const refusal = firstRejection === undefined ? undefined : refused(firstRejection, rejectedHint, 'RECORDS_REJECTED')
  return { kept, leftOut: sumLeftOut(leftOut), refused: rejectionMessages.length, refusal }
}
