// Sets up masking for a copy. Masking needs two passes: a survey first reads the selected records to learn their fields, and
// the copy then replaces private values with pseudonyms. The treatment says what happens to records that cannot be masked (skip
// them, or write placeholders), and whether all times are shifted into the past by a secret amount.
import { refused } from '../../base/failures.ts'
import type { Masking } from '../../contract/masking.ts'
import type { SchemaSources } from '../../formats/decoders/decoding.ts'
import { Unmaskable } from '../masking/unmaskable.ts'
import { shiftMsMax } from '../masking/pseudonyms/dates.ts'
import { openMasker, type TopicScan } from '../masking/open-masker.ts'
import type { TopicMasker } from '../masking/topic-masker.ts'
import type { MaskingTreatment } from '../masking/topic-report.ts'
import { readRounds, resolveCopyRanges } from './copy-source.ts'
import { type CopyTarget, findTarget, hasPolicy, limitOf, shiftsTimestamps, usesLogAppendTime } from './copy-target.ts'
import type { CopyContext, CopyRequest } from './copy-context.ts'
import { fullCoverage } from '../../contract/coverage.ts'

/** A preview surveys only about this many records. */
const previewedRecordsMax = 5_000

/** Adds the masking of the request, if any, to a copy. Reads the selected records once, and rejects rules that match nothing. */
export async function withMasking(
  context: CopyContext,
  schemas: SchemaSources,
  { secret, isPreview = false }: { readonly secret: () => string; readonly isPreview?: boolean },
): Promise<CopyContext> {
  const { request, source, signal } = context
  const { topic, continueFrom } = request
  const isMasked = request.masking !== undefined
  const wasMasked = continueFrom?.masking !== undefined
  if (continueFrom !== undefined && isMasked !== wasMasked)
    throw refused(
      'this copy cannot be resumed, because it was started with different pseudonyms',
      'Delete its records, and start again.',
    )
  if (request.masking === undefined) return context
  const masking = { ...request.masking, ...chooseTreatment(request.masking, request) }
  const options = { masking, secret: secret(), earlier: continueFrom?.masking }
  // The copy must not go beyond the records that were surveyed.
  const ranges = continueFrom === undefined ? await resolveCopyRanges(context) : { ...continueFrom, coverage: fullCoverage }
  let surveyedCount = 0
  const scan: TopicScan = async (_, addToSurvey) => {
    await readRounds(context, ranges, async ({ records }) => {
      await addToSurvey(
        records.flatMap(({ partition, record }) => (record.damage === undefined ? [{ ...record, partition }] : [])),
      )
      surveyedCount += records.length
      return !isPreview || surveyedCount < previewedRecordsMax
    })
  }
  const masker = await openMasker({ client: source.client, schemas, signal }, options, [topic], scan)
  const topicMasker = masker.topics.get(topic) as TopicMasker
  const maskedContext: CopyContext = {
    ...context,
    request: { ...request, masking },
    ranges,
    masker,
    async change(records) {
      await topicMasker.survey.parts.decoding.prepare(records.map(it => it.record))
      return records.map(({ partition, record }) => {
        const parts = topicMasker.mask(record, partition)
        if (parts instanceof Unmaskable) return parts.message
        return { ...record, ...parts, timestampMs: topicMasker.moveTimestamp(record.timestampMs) }
      })
    },
  }
  if (shiftsTimestamps(maskedContext.request)) assertTargetAcceptsShiftedTimes(await findTarget(maskedContext))
  return maskedContext
}

/** Applications consume a copy, so by default it has no placeholder records, and timestamps that are copied are not shifted. */
function chooseTreatment(masking: Masking, { keepTimestamp, continueFrom }: CopyRequest): MaskingTreatment {
  const isAnonymized = masking.anonymize === true
  const earlierState = continueFrom?.masking
  // A resumed copy keeps its treatment, because real timestamps after shifted ones would reveal the shift.
  if (earlierState?.unmaskable !== undefined && earlierState.times !== undefined)
    return { unmaskable: earlierState.unmaskable, times: earlierState.times }
  // Release 0.3.0 stored no treatment, and always used these values.
  if (earlierState?.fields !== undefined) return { unmaskable: 'placeholder', times: isAnonymized ? 'shift' : 'keep' }
  // If the copy gets new timestamps, the times inside the records can be shifted, because no original timestamp reveals the shift.
  const { unmaskable = 'skip', times = isAnonymized && !keepTimestamp ? 'shift' : 'keep' } = masking
  return { unmaskable, times }
}

function assertTargetAcceptsShiftedTimes(target: CopyTarget): void {
  const limits = ['message.timestamp.before.max.ms', 'message.timestamp.difference.max.ms']
  if (hasPolicy(target, 'delete')) limits.push('retention.ms')
  const exceededLimit = limits.find(name => limitOf(target, name) < shiftMsMax)
  if (exceededLimit !== undefined && !usesLogAppendTime(target))
    throw refused(
      `shifted timestamps are up to 3 years old, which is more than the target's ${exceededLimit} allows`,
      'Raise that setting, copy to a new topic, or do not shift the times.',
    )
}
