// Decides which records of a copy are written. It masks them if the copy is masked, and skips those that are damaged, cannot be masked,
// or would be rejected by the target topic. The preview and the copy both use this check, so they always agree.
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
  readonly rejectedCount: number
  /** The error for the first of those, which stops the copy. Undefined if there is none, or if the user chose to skip them. */
  readonly rejectionError: Error | undefined
}

export const damagedReason = 'the source has damaged bytes in their place'
const rejectedHint = 'Change that setting of the target, or skip such records.'

export async function checkCopiedRecords(
  { change: maskRecords, request, target: { client } }: CopyContext,
  { target, codec }: { readonly target: CopyTarget; readonly codec: CompressionName },
  records: readonly SourceRecord[],
): Promise<CheckedRecords> {
  if (request.masking !== undefined && maskRecords === undefined) throw new Error('a copy that is to be masked needs withMasking')

  // A damaged record represents a whole range of offsets that cannot be read.
  const damagedRecords = records.filter(it => it.record.damage !== undefined)
  const leftOut = damagedRecords.map(({ record }) => ({ reason: damagedReason, records: endOf(record) - record.offset }))
  const intactRecords = records.filter(it => it.record.damage === undefined)
  // Each result is the record to write, or a string that says why it could not be masked.
  const maskResults = maskRecords === undefined ? intactRecords.map(it => it.record) : await maskRecords(intactRecords)

  const { clock, compression } = client.env
  const findRejectionReason = createTargetCheck(target, {
    keepTimestamp: request.keepTimestamp,
    nowMs: clock.nowMs(),
    codec,
    compression,
  })
  const kept: SourceRecord[] = []
  const rejectionMessages: string[] = []
  for (const [index, recordOrSkipReason] of maskResults.entries()) {
    if (typeof recordOrSkipReason === 'string') {
      leftOut.push({ reason: recordOrSkipReason, records: 1 })
      continue
    }
    const { partition, record: original } = intactRecords[index] as SourceRecord
    const reason = findRejectionReason(recordOrSkipReason)
    if (reason === undefined) {
      kept.push({ partition, record: recordOrSkipReason })
    } else {
      leftOut.push({ reason, records: 1 })
      rejectionMessages.push(`the record at offset ${original.offset} of partition ${partition} cannot be copied: ${reason}`)
    }
  }

  const [firstRejection] = rejectionMessages
  const stopsCopy = firstRejection !== undefined && !request.skipsRefused
  const rejectionError = stopsCopy ? refused(firstRejection, rejectedHint, 'RECORDS_REJECTED') : undefined
  return { kept, leftOut: sumLeftOut(leftOut), rejectedCount: rejectionMessages.length, rejectionError }
}
