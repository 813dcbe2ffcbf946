// Reads the input records that the user supplies for a failure scenario, instead of the generated ones. --records names a JSON Lines file
// or a bundle, which is a file with a slice of a cluster: record batches and their schemas. --schema names a subject, whose latest schema
// encodes the JSON values of the file, or generates values if there is no file.
import { join } from 'node:path'
import { nodeEnv } from '../../../broker-core/kafka/env/node/node-env.ts'
import { batchIsControl, batchIsTransactional, batchProducerId } from '../../../broker-core/kafka/records/batch-header.ts'
import { batchesIn } from '../../../broker-core/kafka/records/batch-iterator.ts'
import { type RecordView, recordsOf } from '../../../broker-core/kafka/records/record-reader.ts'
import { messageOf } from '../../base/process/process-end.ts'
import type { InputRecord, InputSource } from '../../chaos/scenarios/feed.ts'
import type { ScenarioLink } from '../../chaos/scenarios/link-field.ts'
import type { HttpAddress } from '../../connections/http/http-address.ts'
import { addressInUrl, type RegistryClient, registryClient } from '../../connections/registry/client.ts'
import { fetchSubjectSchema } from '../../connections/registry/registry-schemas.ts'
import { schemaVersion } from '../../connections/registry/subjects.ts'
import type { SlicedSchema } from '../../contract/slice-contents.ts'
import { framedEncoder } from '../../formats/decoders/schemas/schema-encoders.ts'
import { createNumberedSamples } from '../../records/produce/samples/numbered-samples.ts'
import { createSampleGenerator } from '../../records/produce/samples/schema-sample.ts'
import { emptyParseOptions, openRecordFile } from '../../transfer/import/open-record-file.ts'
import { isBundle } from '../../transfer/slices/bundle/is-bundle.ts'
import { openBundle } from '../../transfer/slices/bundle/open-bundle.ts'
import type { Slice } from '../../transfer/slices/bundle/slice.ts'
import { ImportJournal } from '../../transfer/slices/import/import-journal.ts'
import { SchemaImporter } from '../../transfer/slices/import/import-schemas.ts'
import type { ScenarioOptions } from './program-options.ts'

/** The input records and schemas that the user supplies for `brokerbench scenario`. */
export interface ScenarioInput {
  /** The number of records. Infinite if they are generated from a schema. */
  readonly size: number
  /** Copies the schemas, with their ids, into the registry of a temporary cluster. */
  registerSchemas(registry: HttpAddress, folder: string): Promise<void>
  /**
   * Call it once the application has started, since the application may register the schema. `link` names the field that identifies an
   * input record in the output, such as `value.id`. Generated values are unique in that field.
   */
  createSource(registry: HttpAddress, link: ScenarioLink | undefined): Promise<InputSource>
}

interface FileContents {
  readonly records: readonly InputRecord[]
  readonly schemas: readonly SlicedSchema[]
  /** True for JSON Lines, whose values --schema can encode. The values of a bundle are already encoded. */
  readonly isText: boolean
}

// A run needs only the first records of a large file.
const recordsMax = 20_000
const bytesMax = 64 * 1_048_576

/** Reads everything before a cluster starts. Returns undefined if the scenario's own records are to be used. */
export async function readScenarioInput(options: ScenarioOptions['input'], topic: string): Promise<ScenarioInput | undefined> {
  const { recordsFile, subject, registryUrl } = options
  if (recordsFile === undefined && subject === undefined) return undefined
  const file = recordsFile === undefined ? undefined : await withErrorPrefix(recordsFile, () => readFile(recordsFile, topic))
  if (file?.isText === false && subject !== undefined) throw new Error('a bundle has its own schemas: leave out --schema')
  const subjectSchemas =
    registryUrl === undefined || subject === undefined
      ? []
      : await withErrorPrefix(`--schema ${subject}`, () => readSubject(addressInUrl(registryUrl), subject))
  return {
    size: file?.records.length ?? Number.POSITIVE_INFINITY,
    async registerSchemas(registry, folder) {
      // The importer logs its steps in the journal. The last argument keeps the subjects' names unchanged.
      const importer = new SchemaImporter(
        registryClient(registry),
        new ImportJournal(join(folder, 'schemas.jsonl')),
        name => name,
      )
      await importer.run([...(file?.schemas ?? []), ...subjectSchemas], new AbortController().signal)
    },
    async createSource(registry, link) {
      if (subject === undefined) return toSource(file?.records ?? [])
      const hint =
        registryUrl === undefined ? ' (the application must register it at startup, unless you give --registry URL)' : ''
      const { id, ...schema } = await withErrorPrefix(`--schema ${subject}${hint}`, () => fetchSubjectSchema(registry, subject))
      const encode = framedEncoder(id, schema)
      if (file !== undefined) return toSource(encodeValues(file.records, encode))
      const linkedFieldName = link?.input[0] === 'value' ? link.input.at(-1) : undefined
      const createValue = createNumberedSamples(createSampleGenerator(schema), Date.now(), linkedFieldName)
      return {
        size: Number.POSITIVE_INFINITY,
        recordAt: number => ({ value: encode(createValue(number)) }),
      }
    },
  }
}

async function withErrorPrefix<T>(prefix: string, work: () => Promise<T>): Promise<T> {
  try {
    return await work()
  } catch (error) {
    throw new Error(`${prefix}: ${messageOf(error)}`, { cause: error })
  }
}

const toSource = (records: readonly InputRecord[]): InputSource => ({
  size: records.length,
  recordAt: number => records[number - 1] ?? { value: null },
})

function encodeValues(records: readonly InputRecord[], encode: (json: string) => Uint8Array): InputRecord[] {
  return records.map((record, index) => {
    try {
      return record.value === null ? record : { ...record, value: encode(Buffer.from(record.value).toString()) }
    } catch (error) {
      throw new Error(`record ${index + 1} of --records cannot be encoded: ${messageOf(error)}`, { cause: error })
    }
  })
}

/** Returns the schemas that the latest version of a subject references, followed by that version itself. */
async function readSubject(address: HttpAddress, subject: string): Promise<SlicedSchema[]> {
  const { id, registeredAs } = await fetchSubjectSchema(address, subject)
  const schemas = new Map<string, SlicedSchema>()
  if (registeredAs === undefined) throw new Error(`the registry does not report the version of schema ${id}`)
  await collectVersion(registryClient(address), registeredAs, schemas)
  return [...schemas.values()]
}

/** Adds a version to `schemas`, after those that it references. The recursion ends, because `fetchSubjectSchema` has rejected cycles. */
async function collectVersion(
  client: RegistryClient,
  { subject, version }: SlicedSchema['versions'][number],
  schemas: Map<string, SlicedSchema>,
) {
  const key = `${version} ${subject}`
  if (schemas.has(key)) return
  const { id, type, schema, references } = await schemaVersion(client, { subject, version }, AbortSignal.timeout(30_000))
  for (const reference of references) await collectVersion(client, reference, schemas)
  schemas.set(key, { id, type, schema, references: [...references], versions: [{ subject, version }] })
}

async function readFile(path: string, topic: string): Promise<FileContents> {
  const contents = isBundle(path) ? await readBundle(path, topic) : await readJsonLines(path)
  if (contents.records.length === 0) throw new Error('it has no records')
  return contents
}

/** Reads records until their count or size reaches the given fraction of `recordsMax` or `bytesMax`. */
async function takeFirst<T extends InputRecord>(all: AsyncIterable<T>, fractionOfLimits = 1): Promise<T[]> {
  const records: T[] = []
  let bytes = 0
  for await (const record of all) {
    records.push(record)
    bytes += record.value?.length ?? 0
    if (records.length >= recordsMax * fractionOfLimits || bytes >= bytesMax * fractionOfLimits) break
  }
  return records
}

async function readJsonLines(path: string): Promise<FileContents> {
  const file = await openRecordFile({
    path,
    format: 'jsonl',
    reading: emptyParseOptions,
    keepPartition: false,
    keepTimestamp: false,
    timeZone: 'UTC',
  })
  async function* read(): AsyncGenerator<InputRecord> {
    for await (const { record } of file.records()) yield { key: record.key, value: record.value, headers: record.headers }
  }
  const records = await takeFirst(read())
  const ambiguity = file.unclear()
  // If the lines do not look like exported records at all, each whole line is a value, and any ambiguity is irrelevant.
  const isEachLineAValue = file.reading.fields?.value === 'whole'
  if (ambiguity !== null && !isEachLineAValue) throw new Error(`${ambiguity}. Write each record as {"key": …, "value": …}`)
  return { records, schemas: [], isText: true }
}

async function readBundle(path: string, name: string): Promise<FileContents> {
  const bundle = await openBundle(path)
  try {
    const { topics, schemas } = bundle.contents
    const topic = topics.find(it => it.name === name) ?? (topics.length === 1 ? topics[0] : undefined)
    if (topic === undefined)
      throw new Error(`it has no topic ${name}. Choose one of ${topics.map(it => it.name).join(', ')} with --input`)
    const partitions: RecordView[][] = []
    for (const partition of topic.partitions.keys())
      partitions.push(await takeFirst(readCommitted(bundle, topic.name, partition), 1 / topic.partitions.length))
    // Taking one record from each partition in turn keeps the order of every key.
    const interleaved = partitions
      .flatMap(partitionRecords => partitionRecords.map((record, index) => ({ record, index })))
      .toSorted((a, b) => a.index - b.index)
    return {
      records: interleaved.map(({ record: { key, value, headers } }) => ({ key, value, headers })),
      schemas,
      isText: false,
    }
  } finally {
    await bundle.close()
  }
}

/** Yields non-transactional records at once, and the records of a transaction when its commit marker is reached. */
async function* readCommitted(bundle: Slice, topic: string, partition: number): AsyncGenerator<RecordView> {
  const { compression } = nodeEnv()
  const openTransactions = new Map<number, RecordView[]>()
  for await (const chunk of bundle.batchesOf(topic, partition))
    for (const batch of batchesIn(Uint8Array.from(chunk))) {
      const records = [...recordsOf(batch, compression)]
      // The header functions take the batch's position within the bytes, which is 0 here.
      const producerId = batchProducerId(batch, 0)
      if (batchIsControl(batch, 0)) {
        // The key of a marker is a version and a type, both int16. Type 1 is a commit.
        if (records[0]?.key?.[3] === 1) yield* openTransactions.get(producerId) ?? []
        openTransactions.delete(producerId)
      } else if (batchIsTransactional(batch, 0))
        openTransactions.set(producerId, [...(openTransactions.get(producerId) ?? []), ...records])
      else yield* records
    }
}
