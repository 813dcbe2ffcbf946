// Converts the source records of a copy between topics into the items that the writer sends. Each record gets the schema ids of the
// target's registry, is encoded if the user chose that, and is assigned its target partition.
import type { CopyPosition } from '../../contract/views/copy.ts'
import { type LogRecord, sizeOf } from '../../formats/log-record.ts'
import type { ImportedRecord } from '../imported-record.ts'
import type { CopyContext, SourceRecord } from './copy-context.ts'
import type { CopyWriteState } from './start-copy-writing.ts'

interface WriteItem {
  readonly record: ImportedRecord & { readonly partition: number }
  /** The offset in the source. The writer calls it a line, because it also imports files. */
  readonly line: number
  readonly sourcePartition: number
  readonly bytes: number
}

/** Throws if copying the records would bypass a rule of the target's schema, such as field encryption. */
export async function createWriteItems(
  { request }: CopyContext,
  { check: { writeCheck, schemas }, choosePartition }: CopyWriteState,
  sourceRecords: readonly SourceRecord[],
): Promise<WriteItem[]> {
  const records = sourceRecords.map(it => it.record)
  const getSourcePartition = (index: number) => (sourceRecords[index] as SourceRecord).partition
  await writeCheck.assertRulesApplied(records)
  const rewrittenRecords = await schemas.rewrite(records)
  const producerRecords = rewrittenRecords.map((record, index) => toProducerRecord(record, getSourcePartition(index)))
  // With `encode`, the user has chosen to convert the records to the format of the target topic.
  const finalRecords =
    request.encode === true ? await Promise.all(producerRecords.map(it => writeCheck.target.encode(it))) : producerRecords
  return rewrittenRecords.map((record, index) => {
    const finalRecord = finalRecords[index] as ImportedRecord
    return {
      record: { ...finalRecord, partition: choosePartition(finalRecord) },
      line: record.offset,
      sourcePartition: getSourcePartition(index),
      bytes: sizeOf(record),
    }
  })
}

const toProducerRecord = ({ key, value, headers, timestampMs }: LogRecord, partition: number): ImportedRecord => ({
  partition,
  key,
  value,
  headers: headers.map(header => ({ key: header.name, value: header.value })),
  timestampMs: timestampMs < 0 ? undefined : timestampMs,
})

/** Returns the entry by which the copy's checkpoint lists a record while it is in flight. */
export function toInFlightEntry({ sourcePartition, line: sourceOffset, record }: WriteItem): CopyPosition['sending'][number] {
  const targetPartition = record.partition
  return [sourcePartition, sourceOffset, targetPartition]
}
