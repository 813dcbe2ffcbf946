import type { CompressionName } from '../../../broker-core/kafka/env/codec.ts'
import { refused } from '../../base/failures.ts'
import type { CopyPosition } from '../../contract/views/copy.ts'
import { endOf } from '../../formats/log-record.ts'
import { sumLeftOut } from './copy-position.ts'
import { type CopyTarget, createTargetCheck } from './copy-target.ts'
import type { CopyContext, SourceRecord } from './copy-context.ts'

export interface CheckedRecords {
  readonly kept: readonly SourceRecord[]
  readonly leftOut: CopyPosition['leftOut']
  /** How many of the skipped records the target would reject. */
  readonly refused: number
  /** The error that stops the copy, unless rejected records are skipped. */
  readonly refusal: Error | undefined
}

export const damagedReason = 'the source has damaged bytes in their place'
const rejectedHint = 'Change that setting of the target, or skip such records.'

/** Transforms the records of a copy, and counts those that are skipped. The preview and the copy share it, so they always agree. */
export async function checkCopiedRecords(
  { change, request, target: { client } }: CopyContext,
  { target, codec }: { readonly target: CopyTarget; readonly codec: CompressionName },
  records: readonly SourceRecord[],
): Promise<CheckedRecords> {
  if (request.masking !== undefined && change === undefined) throw new Error('a copy that is to be masked needs withMasking')
  const damaged = records.filter(it => it.record.damage !== undefined)
  const leftOut = damaged.map(({ record }) => ({ reason: damagedReason, records: endOf(record) - record.offset }))
  const intact = records.filter(it => it.record.damage === undefined)
  const changed = change === undefined ? intact.map(it => it.record) : await change(intact)
  const { clock, compression } = client.env
  const rejectionReason = createTargetCheck(target, {
    keepTimestamp: request.keepTimestamp,
    nowMs: clock.nowMs(),
    codec,
    compression,
  })
  const kept: SourceRecord[] = []
  const refusals: string[] = []
  for (const [index, record] of changed.entries()) {
    const { partition, record: original } = intact[index] as SourceRecord
    // For a record that cannot be masked, `change` returns the reason.
    if (typeof record === 'string') {
      leftOut.push({ reason: record, records: 1 })
      continue
    }
    const reason = rejectionReason(record)
    if (reason === undefined) {
      kept.push({ partition, record })
    } else {
      leftOut.push({ reason, records: 1 })
      refusals.push(`the record at offset ${original.offset} of partition ${partition} cannot be copied: ${reason}`)
    }
  }
  const [first] = request.skipsRefused ? [] : refusals
  const refusal = first === undefined ? undefined : refused(first, rejectedHint, 'RECORDS_REJECTED')
  return { kept, leftOut: sumLeftOut(leftOut), refused: refusals.length, refusal }
}
