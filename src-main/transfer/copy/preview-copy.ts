import { partitionOfKey } from '../../../broker-core/client/producer/partitioners.ts'
import type { CompressionName } from '../../../broker-core/kafka/env/codec.ts'
import { notFound, toFailure } from '../../base/failures.ts'
import { leftOutText } from '../../shared/wording/copy-text.ts'
import { formatDuration, plural } from '../../shared/text/numbers.ts'
import type { CopyPosition, CopyPreview } from '../../contract/views/copy.ts'
import { CopiedSchemas } from './copied-schemas.ts'
import { sumLeftOut } from './copy-position.ts'
import { resolveCopyRanges, readRounds } from './copy-source.ts'
import { codecOf, type CopyTarget, findTarget, hasPolicy, limitOf, usesLogAppendTime } from './copy-target.ts'
import type { CopyContext, CopyRanges, SourceRecord } from './copy-context.ts'
import { type CheckedRecords, checkCopiedRecords } from './check-records.ts'
import { countOffsets } from '../../records/search/record-selection.ts'
import { type Coverage, fullCoverage, listGaps, toSentence } from '../../contract/coverage.ts'
import { type CopyWriteCheck, openCopyWriteCheck } from './copy-write-check.ts'
import { checkedRecordsMax, summarizeWarnings } from '../../records/produce/write-check/write-check.ts'

const rowsShown = 20
/** Unless it reads everything, a check stops after this many records or after `checkTimeoutMs`. */
const checkRecordsMax = 50_000
const checkTimeoutMs = 3_000

/** The result of checking the first records of a copy. */
export interface CopyCheck {
  readonly from: CopyRanges
  readonly target: CopyTarget
  readonly keepsPartitions: boolean
  /** The codec of the first record, which is used for the whole copy. */
  readonly codec: CompressionName
  readonly schemas: CopiedSchemas
  readonly writeCheck: CopyWriteCheck
  readonly encodeAs?: string
  readonly counts: Counts
  readonly warnings: readonly string[]
  /** The selected records that are not among the offsets to copy. */
  readonly coverage: Coverage
  /** Their counts cover only the records that were read. */
  readonly filterNotes: readonly string[]
  /** The error that prevents the copy from starting, if any. */
  readonly problem: unknown
}

/** Reads the first records, or all, and checks them and their schemas against the target. Writes nothing. */
export async function checkCopy(context: CopyContext, readsAll: boolean): Promise<CopyCheck> {
  const { request, source, signal } = context
  const { coverage, ...from } =
    request.continueFrom === undefined
      ? (context.ranges ?? (await resolveCopyRanges(context)))
      : { ...request.continueFrom, coverage: fullCoverage }
  const target = await findTarget(context)
  const { partitions } = await source.client.topic(request.topic, { signal })
  const chosen = request.ranges?.map(it => it.partition) ?? request.partitions ?? partitions.map(it => it.partition)
  const keepsPartitions = request.keepPartition && chosen.every(partition => partition < target.partitionCount)
  const schemas = new CopiedSchemas(context)
  const writeCheck = await openCopyWriteCheck(context)
  const retentionMs = hasPolicy(target, 'delete') ? limitOf(target, 'retention.ms') : Number.POSITIVE_INFINITY
  const counts = new Counts(Date.now() - retentionMs)
  const problems: unknown[] = []
  if (!target.exists && !request.createsTopic)
    problems.push(notFound(`the target has no topic ${request.to.topic}`, undefined, 'TARGET_TOPIC_MISSING'))
  const untilMs = performance.now() + checkTimeoutMs
  let codec: CompressionName | undefined
  let hasSchemaProblem = false
  const noteSchemaProblem = (error: unknown) => {
    signal.throwIfAborted()
    problems.push(error)
    hasSchemaProblem = true
  }
  const { filterNotes } = await readRounds(context, from, async ({ records, ranges }) => {
    if (records.length > 0) codec ??= codecOf(records[0]?.record)
    const checked = await checkCopiedRecords(context, { target, codec: codec ?? 'none' }, records)
    if (checked.refusal !== undefined && counts.refused === 0) problems.push(checked.refusal)
    counts.add(checked, ranges.length === 0)
    if (!hasSchemaProblem) await writeCheck.admit(checked.kept.map(it => it.record)).catch(noteSchemaProblem)
    if (!hasSchemaProblem) await schemas.see(checked.kept.map(it => it.record)).catch(noteSchemaProblem)
    return readsAll || (counts.records < checkRecordsMax && performance.now() < untilMs)
  })
  await schemas.register(false).catch(noteSchemaProblem)
  const first = target.exists && request.continueFrom === undefined ? counts.first.map(it => it.record) : []
  const isRenumbered = schemas.sentences().length > 0
  const writeWarnings = await writeCheck.findWarnings(first, isRenumbered).catch(noteSchemaProblem)
  const fit = summarizeWarnings(writeWarnings ?? [])
  const found = { from, target, keepsPartitions, codec: codec ?? 'none', schemas, writeCheck, counts, problem: problems[0] }
  const differences = [...fit.warnings, ...warnOfPartitions(context, found, partitions.length), ...warnOfSettings(context, found)]
  return {
    ...found,
    ...fit,
    warnings: [...warnOfOlderMasking(request), ...differences, ...listGaps(coverage).map(toSentence), ...schemas.notes()],
    coverage,
    filterNotes,
  }
}

class Counts {
  records = 0
  refused = 0
  tombstones = 0
  /** Records that the target's retention would delete. */
  old = 0
  isWhole = false
  leftOut: CopyPosition['leftOut'] = []
  readonly first: SourceRecord[] = []
  readonly #keptFromMs: number

  constructor(keptFromMs: number) {
    this.#keptFromMs = keptFromMs
  }

  add({ kept, refused, leftOut }: CheckedRecords, isLast: boolean): void {
    this.records += kept.length
    this.refused += refused
    this.tombstones += kept.filter(({ record }) => record.value === null).length
    this.old += kept.filter(({ record }) => record.timestampMs >= 0 && record.timestampMs < this.#keptFromMs).length
    this.isWhole = isLast
    this.leftOut = sumLeftOut(this.leftOut, leftOut)
    this.first.push(...kept.slice(0, checkedRecordsMax - this.first.length))
  }
}

/** Releases up to 0.3.0 stored no `hexDomains`. */
const warnOfOlderMasking = ({ continueFrom }: CopyContext['request']): string[] =>
  continueFrom?.masking === undefined || continueFrom.masking.hexDomains !== undefined
    ? []
    : [
        'An earlier release began this copy, so some values are masked differently in the rest. To avoid that, delete its records and start again.',
      ]

type Found = Omit<CopyCheck, 'warnings' | 'coverage' | 'filterNotes'>

function warnOfPartitions({ request }: CopyContext, { target, keepsPartitions, schemas }: Found, sourceCount: number): string[] {
  const counts = `The target has ${plural(target.partitionCount, 'partition')} and the source ${sourceCount}`
  const elsewhere = 'so producers may send a key to a different partition than its copied records.'
  if (!keepsPartitions) return request.keepPartition ? [`${counts}, so the key decides where each record goes.`] : []
  if (target.partitionCount === 1) return []
  if (target.partitionCount !== sourceCount) return [`${counts}, ${elsewhere}`]
  return schemas.changesKeys() ? [`Keys may get another schema id, ${elsewhere}`] : []
}

function warnOfSettings({ request }: CopyContext, { target, counts }: Found): string[] {
  if (target.settings === null)
    return [
      target.exists
        ? 'This user may not read the settings of the target, so the records were not checked against them.'
        : 'This user may not read the settings of the source, so the target gets its cluster’s defaults.',
    ]
  const describeCount = (count: number, one: string, many: string) =>
    `${counts.isWhole ? '' : 'At least '}${plural(count, one, many)}`
  const retention = formatDuration(limitOf(target, 'retention.ms'))
  const warnings: string[] = []
  if (request.keepTimestamp && usesLogAppendTime(target))
    warnings.push('The target has LogAppendTime, so the records get the time of the copy instead of their own timestamps.')
  else if (request.keepTimestamp && counts.old > 0)
    warnings.push(
      `${describeCount(counts.old, 'record is', 'records are')} older than the target’s retention of ${retention}, and may be deleted there immediately. Raise retention.ms, or do not keep the timestamps.`,
    )
  if (target.exists && hasPolicy(target, 'compact') && counts.tombstones > 0)
    warnings.push(
      `${describeCount(counts.tombstones, 'value is', 'values are')} null. The target is compacted, so a null value deletes its key.`,
    )
  return warnings
}

/** Shows what a copy would do, without doing it. */
export async function previewCopy(context: CopyContext, readsAll = false): Promise<CopyPreview> {
  const check = await checkCopy(context, readsAll)
  const { from, target, keepsPartitions, counts, schemas, warnings, problem } = check
  const failure = problem === undefined ? undefined : toFailure(problem)
  if (failure?.code === 'BUG') throw problem
  const leftOut = context.request.skipsRefused || counts.refused === 0 ? counts.leftOut : []
  const shown = counts.first.slice(0, rowsShown)
  await context.decoding.prepare(shown.map(it => it.record))
  return {
    records: counts.records,
    isWhole: counts.isWhole,
    offsetsTotal: countOffsets(from.ranges),
    target: { exists: target.exists, partitionCount: target.partitionCount, keepsPartitions },
    problem: failure === undefined ? null : [`${failure.message}.`, failure.hint].filter(Boolean).join(' '),
    ...(failure?.reason && { problemReason: failure.reason }),
    refused: counts.refused,
    ...(check.encodeAs !== undefined && { encodeAs: check.encodeAs }),
    ...(context.masker && { masking: context.masker.summarize().reports[0] }),
    warnings: [...warnings, ...check.filterNotes, ...leftOut.map(leftOutText)],
    schemas: failure === undefined ? schemas.sentences() : [],
    rows: shown.map(one => toPreviewRow(context, check, one)),
  }
}

function toPreviewRow(
  { decoding, request }: CopyContext,
  check: CopyCheck,
  { partition, record }: SourceRecord,
): CopyPreview['rows'][number] {
  const { target, keepsPartitions, schemas } = check
  const { key, value, headers, offset, timestampMs } = record
  const preview = (part: 'key' | 'value' | 'header', bytes: Uint8Array | null) => bytes && decoding.preview(part, bytes, record)
  const byKey = key === null || schemas.changesKeys() ? null : partitionOfKey(key, target.partitionCount)
  return {
    sourcePartition: partition,
    line: offset,
    partition: keepsPartitions ? partition : byKey,
    timestampMs: request.keepTimestamp && !usesLogAppendTime(target) && timestampMs >= 0 ? timestampMs : null,
    key: preview('key', key),
    value: preview('value', value),
    headers: headers.map(header => ({ name: header.name, value: preview('header', header.value) })),
  }
}
