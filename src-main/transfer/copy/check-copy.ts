// The first pass of a copy between topics. It checks the records and their schemas against the target, and writes nothing. The preview
// shows its result, and the copy creates its topic and registers its schemas only if the result has no problem.
import { assertSameTarget, notFound } from '../../base/failures.ts'
import { type Coverage, fullCoverage } from '../../contract/coverage.ts'
import type { CopyPosition, CopyProgress } from '../../contract/views/copy.ts'
import { unlimitedRetention } from '../../local-cluster/keep-records.ts'
import { countOffsets } from '../../records/search/record-selection.ts'
import { formatDuration } from '../../shared/text/numbers.ts'
import { isPersistentLocalCluster, previewKeeping } from '../keep-transferred.ts'
import type { CopyContext, CopyRanges, CopyRequest, SourceRecord } from './copy-context.ts'
import { findGapProblem } from './copy-coverage.ts'
import { type CheckedRecords, type CopiedRecord, CopyGate } from './copy-gate.ts'
import { sumLeftOut } from './copy-position.ts'
import { readRounds, resolveCopyRanges } from './copy-source.ts'
import { codecOf, type CopyTarget, findTarget, hasExpiry, validateNewTarget, withRetention } from './copy-target.ts'
import { warnOfOlderMasking } from './masked-copy.ts'
import { hasCleanupPolicy, readLimit, usesLogAppendTime } from '../../records/produce/write-check/target-limits.ts'

/** The sample ends after this many records or after `sampleTimeoutMs`. */
const sampledRecordsMax = 50_000
const sampleTimeoutMs = 3_000
/** The preview detects the format from these records. */
const firstRecordsMax = 1_000
/** Kafka's default of seven days. */
const defaultRetentionMs = 604_800_000

export interface CopyCheck {
  /** The offset ranges to copy. */
  readonly sourceRanges: CopyRanges
  readonly target: CopyTarget
  readonly gate: CopyGate
  readonly counts: RecordTally
  /** What will differ in the target. */
  readonly warnings: readonly string[]
  /** What the copy will change so that its records do not expire. */
  readonly retentionNotes: readonly string[]
  /** The parts of the user's selection that `sourceRanges` does not cover. */
  readonly coverage: Coverage
  /** The gaps in the records that the check has read. */
  readonly readCoverage: Coverage
  /** Notes about the filter. Their counts cover only the records that were read. */
  readonly filterNotes: readonly string[]
  /** The error that prevents the copy from starting, if any. */
  readonly problem: unknown
}

interface CheckOptions {
  /** `as-needed` reads beyond the sample for as long as another record could change the result. */
  readonly extent: 'sample' | 'as-needed' | 'all'
  readonly onProgress?: (checked: Pick<CopyProgress, 'scanned' | 'recordsTotal'>) => void
}

export async function checkCopy(context: CopyContext, options: CheckOptions): Promise<CopyCheck> {
  const { request, signal } = context
  const { coverage, ...sourceRanges } = await findRangesToCopy(context)
  const problems: unknown[] = []
  const addProblem = (error: unknown): undefined => {
    signal.throwIfAborted()
    problems.push(error)
  }

  let target = await findTarget(context)
  // A resumed copy may have created the target itself.
  const reviewed = request.continueFrom === undefined ? request.reviewed : undefined
  if (reviewed !== undefined) assertSameTarget(request.to.topic, reviewed.targetId, target.id)
  const keeping = await previewRetention(context, target)
  if (!target.exists && !request.createsTopic)
    addProblem(notFound(`the target has no topic ${request.to.topic}`, undefined, 'TARGET_TOPIC_MISSING'))
  else if (!target.exists) target = (await validateNewTarget(context, target).catch(addProblem)) ?? target
  const isKeptLocally = keeping.topics.length > 0
  const gate = await CopyGate.open(context, { target, keepsOldRecords: isKeptLocally || !target.exists })

  const expiryTimeMs = target.exists || isKeptLocally ? undefined : findExpiryTimeMs(target, request)
  const counts = new RecordTally()
  const pass = { target, gate, counts, problems, addProblem, needsOldest: expiryTimeMs !== undefined }
  const { filterNotes, coverage: readCoverage } = await checkRecords(context, sourceRanges, pass, options)
  // An unread record may have the version that comes between two others.
  if (counts.hasReadAll) await gate.schemas.checkSuccessors().catch(addProblem)
  const gapProblem = findGapProblem(context, coverage.gaps, readCoverage.gaps, counts.leftOut)
  if (gapProblem !== undefined) addProblem(gapProblem)

  const hasExpired = expiryTimeMs !== undefined && counts.oldestTimeMs < expiryTimeMs
  const retentionMs = hasExpired ? await chooseLongerRetention(context, target, counts) : undefined
  const warnings = [
    ...warnOfOlderMasking(request),
    ...describeSettings(target, request),
    ...(retentionMs === undefined ? [] : [describeLongerRetention(target, retentionMs, counts)]),
    ...[gate.writeGate.validationNote].filter(it => it !== undefined),
    ...gate.schemas.notes(),
  ]
  return {
    sourceRanges,
    target: retentionMs === undefined ? target : withRetention(target, retentionMs),
    gate,
    counts,
    problem: problems[0],
    warnings,
    retentionNotes: keeping.notes,
    coverage,
    readCoverage,
    filterNotes,
  }
}

function previewRetention({ target: { client }, request: { to } }: CopyContext, { exists, inherited }: CopyTarget) {
  if (exists) return previewKeeping(client, 'copied', [to.topic])
  const isLeftToBrokers = inherited === null || (hasCleanupPolicy(inherited, 'delete') && !('retention.ms' in inherited))
  return previewKeeping(client, 'copied', [], isLeftToBrokers ? [to.topic] : [])
}

async function findRangesToCopy(context: CopyContext): Promise<CopyRanges & { readonly coverage: Coverage }> {
  const { continueFrom } = context.request
  // A resumed copy reads what is left of its ranges.
  if (continueFrom !== undefined) return { ...continueFrom, coverage: fullCoverage }
  // `context.ranges` is set for a copy that masks private data, which has already read the records once to learn their fields.
  return context.ranges ?? (await resolveCopyRanges(context))
}

/** Returns the time before which a new topic would delete records, if any. An unknown retention may delete any record. */
function findExpiryTimeMs(newTarget: CopyTarget, request: CopyRequest): number | undefined {
  if (request.keepTimestamp && newTarget.settings?.['retention.ms'] === undefined) return Number.POSITIVE_INFINITY
  return hasExpiry(newTarget, request) ? Date.now() - readLimit(newTarget.settings, 'retention.ms') : undefined
}

/** Other people share any cluster but the local one, so its topic must still expire. The oldest record gets one more retention period. */
async function chooseLongerRetention(
  { target }: CopyContext,
  { settings }: CopyTarget,
  { oldestTimeMs }: RecordTally,
): Promise<string> {
  if (await isPersistentLocalCluster(target.client)) return unlimitedRetention.value
  const retentionMs = readLimit(settings, 'retention.ms')
  return String(Math.max(0, Date.now() - oldestTimeMs) + (Number.isFinite(retentionMs) ? retentionMs : defaultRetentionMs))
}

function describeLongerRetention({ settings }: CopyTarget, newRetentionMs: string, { hasReadAll }: RecordTally): string {
  const retentionMs = readLimit(settings, 'retention.ms')
  const reason = Number.isFinite(retentionMs)
    ? `some records are older than ${formatDuration(retentionMs)}`
    : 'its default retention is unknown'
  const duration =
    newRetentionMs === unlimitedRetention.value
      ? ''
      : ` (${formatDuration(Number(newRetentionMs))})${hasReadAll ? '' : ' or more'}`
  return `The new topic gets retention.ms=${newRetentionMs}${duration}, because ${reason}.`
}

function describeSettings({ exists, settings, inherited }: CopyTarget, { keepTimestamp }: CopyRequest): string[] {
  if (!exists && inherited === null)
    return ['This user may not read the settings of the source, so the target gets its cluster’s defaults.']
  if (settings === null)
    return ['This user may not read the settings of the target, so the records were not checked against them.']
  return keepTimestamp && usesLogAppendTime(settings)
    ? ['The target has LogAppendTime, so the records get the time of the copy instead of their own timestamps.']
    : []
}

interface FirstPass extends Pick<CopyCheck, 'target' | 'gate' | 'counts'> {
  /** Whether the new topic's retention depends on the oldest record. */
  readonly needsOldest: boolean
  readonly problems: readonly unknown[]
  readonly addProblem: (error: unknown) => undefined
}

async function checkRecords(
  context: CopyContext,
  sourceRanges: CopyRanges,
  { target, gate, counts, needsOldest, problems, addProblem }: FirstPass,
  { extent, onProgress }: CheckOptions,
) {
  const deadlineMs = performance.now() + sampleTimeoutMs
  const recordsTotal = countOffsets(sourceRanges.ranges)
  let hasCodec = false
  let isSampling = true
  let mayReject: boolean | undefined
  const mustReadOn = async () => {
    if (problems.length > 0) return false
    if (needsOldest || gate.mayFindSchemas) return true
    mayReject ??= !context.request.skipsRefused && (await gate.mayReject(target))
    return mayReject
  }
  return await readRounds(context, sourceRanges, async ({ records, ranges: remainingRanges }) => {
    if (!hasCodec && records.length > 0) {
      hasCodec = true
      await gate.reopen(codecOf(records[0]?.record))
    }
    const checked = await checkRound(context, gate, records, { isExact: isSampling || extent === 'all' }).catch(addProblem)
    if (checked === undefined) return false
    if (checked.rejectionError !== undefined && counts.rejected === 0) addProblem(checked.rejectionError)
    counts.add(checked, { isLastRound: remainingRanges.length === 0 })
    onProgress?.({ scanned: recordsTotal - countOffsets(remainingRanges), recordsTotal })
    isSampling &&= counts.records < sampledRecordsMax && performance.now() < deadlineMs
    return extent === 'all' || isSampling || (extent === 'as-needed' && (await mustReadOn()))
  })
}

interface CheckedRound extends CheckedRecords {
  /** Set if masking has yet to be applied to the timestamps. */
  readonly moveTimestamp?: CopyContext['moveTimestamp']
}

/** Masking takes most of a masked copy's time. So unless the result must be exact, a round is masked only if its contents matter. */
async function checkRound(
  { masker, moveTimestamp }: CopyContext,
  gate: CopyGate,
  records: readonly SourceRecord[],
  { isExact }: { readonly isExact: boolean },
): Promise<CheckedRound> {
  if (masker !== undefined && !isExact) {
    const unmasked = await gate.check(records, { isDryRun: true, isMasked: false })
    if (unmasked.rejectedCount === 0 && unmasked.kept.every(it => it.record.encodedAs === undefined))
      return { ...unmasked, moveTimestamp }
  }
  return await gate.check(records, { isDryRun: true })
}

/** What the check has found in the records that it has read. */
class RecordTally {
  /** Records that would be copied. */
  records = 0
  rejected = 0
  /** The format in which the gate encodes some of the records, such as Avro. */
  encodedAs: string | undefined
  /** The lowest timestamp that would be written. */
  oldestTimeMs = Number.POSITIVE_INFINITY
  hasReadAll = false
  /** The number of skipped records, by reason. */
  leftOut: CopyPosition['leftOut'] = []
  readonly firstRecords: CopiedRecord[] = []

  add({ kept, rejectedCount, leftOut, moveTimestamp }: CheckedRound, { isLastRound }: { readonly isLastRound: boolean }): void {
    this.records += kept.length
    this.rejected += rejectedCount
    this.encodedAs ??= kept.find(it => it.record.encodedAs !== undefined)?.record.encodedAs
    for (const {
      record: { timestampMs },
    } of kept)
      if (timestampMs !== undefined) this.oldestTimeMs = Math.min(this.oldestTimeMs, moveTimestamp?.(timestampMs) ?? timestampMs)
    this.hasReadAll = isLastRound
    this.leftOut = sumLeftOut(this.leftOut, leftOut)
    this.firstRecords.push(...kept.slice(0, firstRecordsMax - this.firstRecords.length))
  }
}
