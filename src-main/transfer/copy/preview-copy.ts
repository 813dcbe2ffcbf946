// Presents the dry run of a copy to the user: its problem or warnings, and the first records as they would appear in the target.
import { toFailure } from '../../base/failures.ts'
import type { CopyPreview } from '../../contract/views/copy.ts'
import { countOffsets } from '../../records/search/record-selection.ts'
import { fullCoverage } from '../../contract/coverage.ts'
import { toCoverage } from '../../shared/gaps.ts'
import { encodingText, leftOutText } from '../../shared/wording/copy-text.ts'
import { type CopyCheck, checkCopy } from './check-copy.ts'
import { reportMasking } from './copy-coverage.ts'
import type { CopyContext } from './copy-context.ts'
import type { CopiedRecord } from './copy-gate.ts'
import { usesLogAppendTime } from '../../records/produce/write-check/target-limits.ts'
import { joinHint } from '../../shared/wording/failure-text.ts'

const shownRecordsMax = 20

/** Shows what a copy would do, without doing it. It checks only the first records, unless `readsAll` is set. */
export async function previewCopy(context: CopyContext, readsAll = false): Promise<CopyPreview> {
  const check = await checkCopy(context, { extent: readsAll ? 'all' : 'sample' })
  const { sourceRanges, target, counts, gate, warnings, problem } = check
  const { keepsPartitions } = gate.writeGate.placement
  const failure = problem === undefined ? undefined : toFailure(problem)
  // Expected problems are shown in the preview. An internal error is thrown instead.
  if (failure?.code === 'BUG') throw problem
  // A record that the target would reject stops the copy, unless the user has chosen to skip such records (`skipsRefused`).
  // A copy that stops skips nothing, so the preview then has no warnings about skipped records.
  const wouldStopAtRejectedRecord = counts.rejected > 0 && !context.request.skipsRefused
  const leftOut = wouldStopAtRejectedRecord || failure?.reason === 'UNMASKABLE_RECORDS' ? [] : counts.leftOut
  await context.decoding.prepare(counts.firstRecords.map(it => it.source.record))
  return {
    extent: { sourceId: sourceRanges.sourceId, targetId: target.id, ranges: [...sourceRanges.ranges] },
    records: counts.records,
    isWhole: counts.hasReadAll,
    offsetsTotal: countOffsets(sourceRanges.ranges),
    target: { exists: target.exists, partitionCount: target.partitionCount, keepsPartitions },
    problem: failure === undefined ? null : joinHint(failure),
    ...(failure && { problemCode: failure.code }),
    ...(failure?.reason && { problemReason: failure.reason }),
    ...(failure?.rejection && { rejection: failure.rejection }),
    ...(!keepsPartitions && { partitioning: gate.writeGate.partitioning }),
    refused: counts.rejected,
    coverage: failure === undefined ? toCoverage(check.coverage.gaps, check.readCoverage.gaps) : fullCoverage,
    ...(counts.encodedAs !== undefined && { encodeAs: counts.encodedAs }),
    ...reportMasking(context),
    warnings: [...warnings, ...check.retentionNotes, ...check.filterNotes, ...leftOut.map(leftOutText)],
    schemas: failure === undefined ? gate.schemas.describe() : [],
    rows: counts.firstRecords.slice(0, shownRecordsMax).map(record => toPreviewRow(context, check, record)),
  }
}

/** Says how the records differ from the source's in their placement and their format. */
export function describeWriting({ gate: { writeGate }, counts: { encodedAs } }: CopyCheck): string[] {
  return [
    ...(writeGate.placement.keepsPartitions ? [] : [writeGate.partitioning.note]),
    ...(encodedAs === undefined ? [] : [encodingText(encodedAs)]),
  ]
}

function toPreviewRow(
  { decoding }: CopyContext,
  { target, gate }: CopyCheck,
  { source: { partition, record }, record: admitted }: CopiedRecord,
): CopyPreview['rows'][number] {
  const { key, value, headers, offset } = record
  const preview = (part: 'key' | 'value' | 'header', bytes: Uint8Array | null) => bytes && decoding.preview(part, bytes, record)
  // A schema that is yet to be registered has no id, so the hash of its keys is unknown.
  const isPartitionKnown = gate.writeGate.placement.keepsPartitions || !gate.schemas.changesKeys()
  return {
    sourcePartition: partition,
    // The row type is shared with file imports. For a copy, `line` is the source offset.
    line: offset,
    partition: isPartitionKnown ? (admitted.partition ?? null) : null,
    timestampMs: usesLogAppendTime(target.settings) ? null : (admitted.timestampMs ?? null),
    key: preview('key', key),
    value: preview('value', value),
    headers: headers.map(header => ({ name: header.name, value: preview('header', header.value) })),
  }
}
