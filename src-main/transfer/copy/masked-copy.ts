import { refused } from '../../base/failures.ts'
import type { SchemaSources } from '../../formats/decoders/decoding.ts'
import { openMasker, type TopicScan } from '../masking/open-masker.ts'
import type { TopicMasker } from '../masking/topic-masker.ts'
import { readRounds, resolveCopyRanges } from './copy-source.ts'
import type { CopyContext } from './copy-context.ts'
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
  const { masking, topic, continueFrom } = request
  if (continueFrom !== undefined && (masking === undefined) !== (continueFrom.masking === undefined))
    throw refused(
      'this copy cannot be resumed, because it was started with different pseudonyms',
      'Delete its records, and start again.',
    )
  if (masking === undefined) return context
  const options = { masking, secret: secret(), earlier: continueFrom?.masking }
  // The copy must not go beyond the records that were surveyed.
  const ranges = continueFrom === undefined ? await resolveCopyRanges(context) : { ...continueFrom, coverage: fullCoverage }
  let surveyed = 0
  const scan: TopicScan = async (_, see) => {
    await readRounds(context, ranges, async ({ records }) => {
      await see(records.flatMap(({ partition, record }) => (record.damage === undefined ? [{ ...record, partition }] : [])))
      return !isPreview || (surveyed += records.length) < previewedRecordsMax
    })
  }
  const masker = await openMasker({ client: source.client, schemas, signal }, options, [topic], scan)
  const own = masker.topics.get(topic) as TopicMasker
  return {
    ...context,
    ranges,
    masker,
    async change(records) {
      await own.survey.parts.decoding.prepare(records.map(it => it.record))
      return records.map(({ partition, record }) => {
        const parts = own.mask(record, partition)
        return typeof parts === 'string' ? parts : { ...record, ...parts }
      })
    },
  }
}
