// Sets up masking for a copy. Masking needs two passes: a survey first reads the selected records to learn their fields, and
// the copy then replaces private values with pseudonyms. `withMasking` runs the survey, and returns a context that masks the records.
// If an interrupted copy is resumed, the request's `continueFrom` has its remaining offsets, and the masking state that it had saved.
import { refused } from '../../base/failures.ts'
import type { Masking } from '../../contract/masking.ts'
import type { SchemaSources } from '../../formats/decoders/decoding.ts'
import type { LogRecord } from '../../formats/log-record.ts'
import type { KeyLookahead } from '../../masking/key-lookahead.ts'
import { Unmaskable } from '../../masking/unmaskable.ts'
import { shiftMsMax } from '../../masking/pseudonyms/dates.ts'
import { openMasker, type TopicScan } from '../../masking/open-masker.ts'
import type { TopicMasker } from '../../masking/topic-masker.ts'
import type { MaskingTreatment } from '../../masking/reports/topic-report.ts'
import { readRounds, resolveCopyRanges } from './copy-source.ts'
import { type CopyTarget, findTarget, shiftsTimestamps } from './copy-target.ts'
import { hasCleanupPolicy, readLimit, usesLogAppendTime } from '../../records/produce/write-check/target-limits.ts'
import type { CopyContext, CopyRanges, CopyRequest, SourceRecord } from './copy-context.ts'
import { fullCoverage } from '../../contract/coverage.ts'

/** A preview surveys only about this many records. */
const previewedRecordsMax = 5_000

interface MaskingOptions {
  readonly secret: () => string
  readonly isPreview?: boolean
  readonly lookahead?: KeyLookahead | undefined
}

/** Adds the masking of the request, if any, to a copy. Reads the selected records once, and rejects rules that match nothing. */
export async function withMasking(
  context: CopyContext,
  schemas: SchemaSources,
  { secret, isPreview = false, lookahead }: MaskingOptions,
): Promise<CopyContext> {
  const { request, source, signal } = context
  const { topic, continueFrom } = request
  assertSameMaskingAsBefore(request)
  if (request.masking === undefined) return context
  const masking = { ...request.masking, ...chooseTreatment(request.masking, request) }
  const options = { masking, secret: secret(), earlier: continueFrom?.masking }
  // The offsets are fixed now, because the copy must not go beyond the records that were surveyed.
  const ranges = continueFrom === undefined ? await resolveCopyRanges(context) : { ...continueFrom, coverage: fullCoverage }
  const scan = createSurveyScan(context, ranges, isPreview ? previewedRecordsMax : Number.POSITIVE_INFINITY)
  // Opening the masker runs the survey, which reads the records through `scan`.
  const masker = await openMasker({ client: source.client, schemas, signal }, options, [topic], scan)
  const topicMasker = masker.topics.get(topic) as TopicMasker
  const maskedContext: CopyContext = {
    ...context,
    request: { ...request, masking },
    ranges,
    masker,
    moveTimestamp: topicMasker.moveTimestamp,
    skipsByDefault: masking.unmaskable === 'skip' && request.masking.unmaskable === undefined,
    // The copy passes all records through `change` before it produces them.
    change: records => maskRecords(topicMasker, records, lookahead),
  }
  if (shiftsTimestamps(maskedContext.request)) assertTargetAcceptsShiftedTimes(await findTarget(maskedContext), request)
  return maskedContext
}

/** A copy that was started with masking cannot be resumed without it, and vice versa. */
function assertSameMaskingAsBefore({ masking, continueFrom }: CopyRequest): void {
  if (continueFrom === undefined) return
  const isMasked = masking !== undefined
  const wasMasked = continueFrom.masking !== undefined
  if (isMasked !== wasMasked)
    throw refused(
      'this copy cannot be resumed, because it was started with different pseudonyms',
      'Delete its records, and start again.',
    )
}

/** Warns if a resumed copy will not choose the same pseudonyms as its earlier run. */
export function warnOfOlderMasking({ continueFrom }: CopyRequest): string[] {
  const maskingState = continueFrom?.masking
  // Releases up to 0.3.0 did not store the field `hexDomains`.
  if (maskingState === undefined || maskingState.hexDomains !== undefined) return []
  return [
    'An earlier release began this copy, so some values are masked differently in the rest. To avoid that, delete its records and start again.',
  ]
}

/**
 * Makes the two choices that the masking rules leave open:
 * - `unmaskable`: whether a record that cannot be masked is skipped, or replaced with a placeholder.
 * - `times`: whether times are kept, or all shifted into the past by the same secret amount.
 */
function chooseTreatment(masking: Masking, { keepTimestamp, continueFrom }: CopyRequest): MaskingTreatment {
  // Anonymizing masks every field, instead of only those that the rules name.
  const isAnonymized = masking.anonymize === true
  const earlierState = continueFrom?.masking

  // A resumed copy keeps its earlier choices, because real timestamps after shifted ones would reveal the shift.
  if (earlierState?.unmaskable !== undefined && earlierState.times !== undefined)
    return { unmaskable: earlierState.unmaskable, times: earlierState.times }
  // The state that release 0.3.0 saved has `fields`, but not these choices. That release always used the following values.
  const wasStartedByOldRelease = earlierState?.fields !== undefined
  if (wasStartedByOldRelease) return { unmaskable: 'placeholder', times: isAnonymized ? 'shift' : 'keep' }

  // A new copy uses the user's choices, or else these defaults.
  // Anonymizing shifts the times by default only if the copy gets new timestamps. Original ones would reveal the shift.
  const defaultTimes = isAnonymized && !keepTimestamp ? 'shift' : 'keep'
  // Applications consume a copy and could fail on a placeholder, so the default is to skip.
  return { unmaskable: masking.unmaskable ?? 'skip', times: masking.times ?? defaultTimes }
}

/** Returns the function through which the survey reads the source. It stops after about `recordsMax` records. */
function createSurveyScan(context: CopyContext, ranges: CopyRanges, recordsMax: number): TopicScan {
  let surveyedCount = 0
  return async (_topic, addToSurvey) => {
    await readRounds(context, ranges, async ({ records }) => {
      const intactRecords = records.filter(it => it.record.damage === undefined)
      await addToSurvey(intactRecords.map(({ partition, record }) => ({ ...record, partition })))
      surveyedCount += records.length
      const shouldContinue = surveyedCount < recordsMax
      return shouldContinue
    })
  }
}

/** Returns, for each record, either its masked version or the reason why it cannot be masked. */
async function maskRecords(
  masker: TopicMasker,
  records: readonly SourceRecord[],
  lookahead: KeyLookahead | undefined,
): Promise<(LogRecord | string)[]> {
  // The masker decodes records like the survey did, and needs the schemas that they refer to loaded first.
  const { decoding } = masker.survey.parts
  const logRecords = records.map(it => it.record)
  await decoding.prepare(logRecords)
  const mask = ({ partition, record }: SourceRecord) => {
    const maskedParts = masker.mask(record, partition)
    if (maskedParts instanceof Unmaskable) return maskedParts.message
    return { ...record, ...maskedParts, timestampMs: masker.moveTimestamp(record.timestampMs) }
  }
  return lookahead === undefined
    ? records.map(mask)
    : await lookahead.map(masker, logRecords, at => mask(records[at] as SourceRecord))
}

/**
 * Shifted timestamps are up to `shiftMsMax` old. The target topic must neither reject such records, nor delete them at once through
 * retention. The worst case is checked, because a rejection of single records would reveal the shift.
 */
function assertTargetAcceptsShiftedTimes({ exists, settings }: CopyTarget, { continueFrom }: CopyRequest): void {
  const limits = ['message.timestamp.before.max.ms', 'message.timestamp.difference.max.ms']
  // A topic that the copy creates, possibly in an earlier run, gets a retention that covers the records.
  if (exists && continueFrom === undefined && hasCleanupPolicy(settings, 'delete')) limits.push('retention.ms')
  const exceededLimit = limits.find(name => readLimit(settings, name) < shiftMsMax)
  if (exceededLimit !== undefined && !usesLogAppendTime(settings))
    throw refused(
      `shifted timestamps are up to 3 years old, which is more than the target's ${exceededLimit} allows`,
      'Raise that setting, copy to a new topic, or do not shift the times.',
    )
}
