// Masks the records of a slice (an extract of a cluster), which is stored as whole record batches. Masking needs two passes: a survey
// first reads all selected records to learn their fields, and each batch is then rewritten with pseudonyms in place of private values.
// Masking can also shift timestamps (`moveTimestamp`).
import type { BatchCodecs } from '../../../broker-core/kafka/records/batch-writer.ts'
import { batchBaseOffset } from '../../../broker-core/kafka/records/batch-header.ts'
import { openRecords } from '../../../broker-core/kafka/records/record-reader.ts'
import { KafkaClientError } from '../../../broker-core/client/client-error.ts'
import { reasonOf } from '../../base/failures.ts'
import { Unmaskable } from '../../masking/unmaskable.ts'
import type { MaskSummary } from '../../masking/reports/topic-report.ts'
import type { TopicMasker } from '../../masking/topic-masker.ts'
import type { SurveyedRecord } from '../../masking/topic-parts.ts'
import { openMasker, type MaskSource, type MaskRequest, type TopicScan } from '../../masking/open-masker.ts'
import { SchemaHeaders } from './anonymize/schema-headers.ts'
import { SliceAnonymizer } from './anonymize/slice-anonymizer.ts'
import { countDataRecords } from './read-topic.ts'
import { headersOf, type Rewrite, rewriteBatch } from './rewrite-batch.ts'
import type { SliceMask, SliceScan } from './take-slice.ts'
import type { SchemaSources } from '../../formats/decoders/decoding.ts'
import type { Schemas } from '../../formats/decoders/schemas/schemas.ts'
import { toBuffer } from '../../formats/decoders/value-text.ts'
import { HttpError } from '../../connections/http/http-error.ts'
import { registrySchemas } from '../../connections/registry/registry-schemas.ts'
import { schemaStore } from '../../connections/registry/schema-store.ts'
import { type SliceSource, type SliceContext, withoutReports } from './slice-source.ts'
import { buildSchema } from './source-schemas.ts'
import { hasStoredSchemas, readStoredRegistry } from './stored-schemas.ts'

/** Reads the slice once to survey it. Throws if a masking rule of the request matches nothing, before any record is written. */
export async function createSliceMask(
  source: MaskSource,
  request: MaskRequest,
  { topics, groups, findSchemaId, read: readBatches }: SliceScan,
): Promise<SliceMask> {
  const codecs = source.client.env
  const scanTopic: TopicScan = (topic, addToSurvey) =>
    readBatches(topic, async ({ partition, batches }) => {
      await addToSurvey(batches.flatMap(batch => readRecords(batch, partition, codecs)))
    })
  const anonymizer =
    request.masking.anonymize === true ? new SliceAnonymizer(request.secret, groups, request.masking.version) : undefined
  const schemaHeaders = anonymizer && findSchemaId && new SchemaHeaders(source.schemas, findSchemaId)
  // This runs the survey, by calling `scanTopic`, and creates a masker for each topic.
  const masker = await openMasker(source, { ...request, surroundings: anonymizer }, topics, scanTopic)
  // All topics shift their timestamps by the same amount, so any of their maskers will do for `moveTimestamp`.
  const [firstTopicMasker] = masker.topics.values()
  const revise = (summary: MaskSummary) => anonymizer?.reviseSummary(summary) ?? summary
  return {
    listNames: () => masker.listNames(),
    batch: (topic, partition, batch) =>
      maskBatch(batch, partition, masker.topics.get(topic) as TopicMasker, { codecs, anonymizer, schemaHeaders }),
    summarize: () => revise(masker.summarize()),
    summarizeForSharing: () => revise(masker.summarizeForSharing()),
    anonymizeContents: anonymizer && (taken => anonymizer.anonymizeContents(taken)),
    moveTimestamp: timestampMs => firstTopicMasker?.moveTimestamp(timestampMs) ?? timestampMs,
  }
}

interface BatchMasking {
  readonly codecs: BatchCodecs
  readonly anonymizer: SliceAnonymizer | undefined
  readonly schemaHeaders: SchemaHeaders | undefined
}

async function maskBatch(
  batch: Uint8Array,
  partition: number,
  masker: TopicMasker,
  { codecs, anonymizer, schemaHeaders }: BatchMasking,
): Promise<Uint8Array> {
  const { name: topic, tree, parts } = masker.survey
  const hasDataRecords = countDataRecords(batch) > 0
  // Masking is synchronous, so it cannot wait for a schema. The topic's decoder therefore loads the schemas of all records in advance.
  if (parts.decoding.needsSchemas) {
    const records = readRecords(batch, partition, codecs)
    await parts.decoding.prepare(records)
    await schemaHeaders?.prepare(topic, records)
  }
  // A `Rewrite` returns the parts of a record that change, or 'dropped' to remove the record.
  const maskRecord: Rewrite = record => {
    const masked = masker.mask(record, partition)
    // A record that cannot be masked is left out of the slice.
    if (masked instanceof Unmaskable) return 'dropped'
    const { key, value, headers } = schemaHeaders?.rewrite(topic, masked) ?? masked
    // If the masker has returned the record's own array, the headers need not be written again.
    if (headers === record.headers) return { key, value }
    const headerNames = headers.map(it => anonymizer?.replaceHeaderName(tree, it.name))
    return { key, value, headerValues: headers.map(it => it.value), headerNames }
  }
  // Transaction markers and empty batches have nothing to mask, but are still rewritten, because their timestamps may be shifted.
  const rewriteRecord = hasDataRecords ? maskRecord : keepContent
  // If the batch is a Buffer, so are its keys and values, and they need not be converted one by one.
  return rewriteBatch(toBuffer(batch), rewriteRecord, codecs, masker.moveTimestamp)
}

const keepContent: Rewrite = () => ({})

function readRecords(batch: Uint8Array, partition: number, codecs: BatchCodecs): SurveyedRecord[] {
  const records: SurveyedRecord[] = []
  if (countDataRecords(batch) === 0) return records
  const batchStart = 0
  const cursor = openRecords(toBuffer(batch), batchStart, codecs.compression)
  const baseOffset = batchBaseOffset(batch, batchStart)
  while (cursor.next())
    records.push({
      partition,
      offset: baseOffset + cursor.offsetDelta,
      key: cursor.key(),
      value: cursor.value(),
      headers: headersOf(cursor),
    })
  return records
}

/** Returns what masking needs from the source cluster: its client and its schemas. Without a registry, those are read from `_schemas`. */
export async function openMaskSource(
  source: Pick<SliceSource, 'client' | 'registry'> & Partial<Pick<SliceSource, 'directory'>>,
  signal: AbortSignal,
  schemaSources: SchemaSources = { schemas: source.registry === null ? undefined : registrySchemas(source.registry) },
): Promise<MaskSource> {
  const context = { name: 'the source', directory: null, ...source, signal, ...withoutReports }
  const usesStoredSchemas = source.registry === null && (await hasStoredSchemas(context))
  return {
    client: source.client,
    signal,
    schemas: usesStoredSchemas ? { ...schemaSources, schemas: createTopicSchemaStore(context) } : schemaSources,
  }
}

/** Reads the `_schemas` topic lazily, when a record first references a schema. */
function createTopicSchemaStore(context: SliceContext): Schemas {
  let registry: ReturnType<typeof readStoredRegistry> | undefined
  return schemaStore(
    async key => {
      registry ??= readStoredRegistry(context).catch((error: unknown) => {
        // A user who may not read the topic has no registry, which is not an outage.
        const isForbidden = error instanceof KafkaClientError && error.code === 'TOPIC_AUTHORIZATION_FAILED'
        throw isForbidden ? error : new HttpError('outage', reasonOf(error))
      })
      const { schemas } = (await registry).named([key])
      // The list has the referenced schemas first, and the requested one last.
      const requestedSchema = schemas.at(-1)
      if (requestedSchema === undefined) throw new HttpError('missing', 'it is not there')
      return await buildSchema(requestedSchema, schemas)
    },
    () => context.client.env.clock.monotonicMs(),
  )
}
