import type { SchemaSources } from '../../../formats/decoders/decoding.ts'
import type { TopicMasker } from '../../../formats/masking/masker.ts'
import { openMasker } from '../../masking/open-masker.ts'
import { chosenRanges } from './copy-source.ts'
import type { Copying } from './copying.ts'

/** Makes a copy follow the `masking` of its request, if it has one. Refuses rules that match nothing. */
export async function withMasking(copying: Copying, schemas: SchemaSources, secret: () => string): Promise<Copying> {
  const { request, source, signal } = copying
  const { masking, topic: name } = request
  if (masking === undefined) return copying
  const { ranges } = await chosenRanges(copying)
  const starts = ranges.map(({ partition, fromOffset }) => ({ partition, offset: fromOffset }))
  const masker = await openMasker({ client: source.client, schemas, signal }, { masking, secret: secret() }, [{ name, starts }])
  const own = masker.of(name) as TopicMasker
  const { masked, warnings } = masker.ofSample
  return {
    ...copying,
    changeNotes: [...(masked.length === 0 ? [] : [`Masked: ${masked.join(', ')}.`]), ...warnings.map(it => `In a sample, ${it}`)],
    async change(records) {
      await own.parts.prepare(records.map(it => it.record))
      return records.map(({ partition, record }) => {
        const parts = own.mask(record, partition)
        return typeof parts === 'string' ? parts : { ...record, ...parts }
      })
    },
  }
}
