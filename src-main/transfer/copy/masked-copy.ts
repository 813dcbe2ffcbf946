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
  if (continueFrom !== undefined && (request.masking === undefined) !== (continueFrom.masking === undefined))
    throw refused(
      'this copy cannot be resumed, because it was started with different pseudonyms',
      'Delete its records, and start again.',
    )
  if (request.masking === undefined) return context
  const masking = { ...request.masking, ...chooseTreatment(request.masking, request) }
  const options = { masking, secret: secret(), earlier: continueFrom?.masking }
  // The copy must not go beyond the records that were surveyed.
  const ranges = continueFrom === undefined ? await resolveCopyRanges(context) : { ...continueFrom, coverage: fullCoverage }
  let surveyed = 0
  const scan: TopicScan = async (_, see) => {
    await readRounds(context, ranges, async ({ records }) => {
      await see(records.flatMap(({ partition, record }) => (record.damage === undefined ? [{ ...record, partition }] : [])))
      surveyed += records.length
      return !isPreview || surveyed < previewedRecordsMax
    })
  }
  const masker = await openMasker({ client: source.client, schemas, signal }, options, [topic], scan)
  const topicMasker = masker.topics.get(topic) as TopicMasker
  const masked: CopyContext = {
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
  if (shiftsTimestamps(masked.request)) assertKeepsShiftedRecords(await findTarget(masked))
  return masked
}

/** Applications consume a copy, so by default it has no invented records, and can be found by time. */
function chooseTreatment(masking: Masking, { keepTimestamp, continueFrom }: CopyRequest): MaskingTreatment {
  const isAnonymized = masking.anonymize === true
  const earlier = continueFrom?.masking
  // Real timestamps after shifted ones would reveal the shift, so a copy ends as it began.
  if (earlier?.unmaskable !== undefined && earlier.times !== undefined)
    return { unmaskable: earlier.unmaskable, times: earlier.times }
  // 0.3.0, which stored only the names, had the defaults of a slice.
  if (earlier?.fields !== undefined) return { unmaskable: 'placeholder', times: isAnonymized ? 'shift' : 'keep' }
  // Without the source's timestamps, nothing reveals a shift, and event times can keep their order.
  const { unmaskable = 'skip', times = isAnonymized && !keepTimestamp ? 'shift' : 'keep' } = masking
  return { unmaskable, times }
}

function assertKeepsShiftedRecords(target: CopyTarget): void {
  const limits = ['message.timestamp.before.max.ms', 'message.timestamp.difference.max.ms']
  if (hasPolicy(target, 'delete')) limits.push('retention.ms')
  const tooShort = limits.find(name => limitOf(target, name) < shiftMsMax)
  if (tooShort !== undefined && !usesLogAppendTime(target))
    throw refused(
      `shifted timestamps are up to 3 years old, which is more than the target's ${tooShort} allows`,
      'Raise that setting, copy to a new topic, or do not shift the times.',
    )
}
