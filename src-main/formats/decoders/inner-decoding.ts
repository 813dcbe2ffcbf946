// Creates the layer of a topic's decoding that turns bytes into text. The outer layers only remove what Kafka Streams has added, and report
// records in an unusual format. This layer has one reader for each "part" of a record: the key, the value and the headers.
// Readers are synchronous, so `prepare` does the asynchronous work for a batch of records beforehand. It loads their schemas, and samples
// the records to guess the format of each part whose decoder the user has left at `auto`.
import type { Decoder } from './decoder.ts'
import type { ChosenDecoder, DecodingChoice, InnerDecoding, Part, PartReader, PartState } from './decoding.ts'
import { hasInternalDecoder } from './internal-topics.ts'
import { hasShortcuts, loadSchemas } from './load-schemas.ts'
import { createPartReader } from './part-reader.ts'
import { RegistryHints } from './registry-hints.ts'
import { findSchemaDecoders } from './schemas/find-decoders.ts'
import { KnownEnvelopes } from './schemas/known-envelopes.ts'
import { findSchemaProblem } from './schemas/schema-problem.ts'
import { versionKey } from './schemas/schema-keys.ts'
import { isSchema } from './schemas/schemas.ts'
import { createShortcuts, noShortcuts, withEnvelopes } from './shortcuts.ts'
import type { RecordToDecode } from './topic-format/guess.ts'
import type { TopicFormat } from './topic-format/topic-format.ts'

/**
 * `choice` holds the topic, the available schemas, and the user's decoders in `choice.key` and `choice.value`. `format` holds what samples
 * have shown about the topic's keys and values.
 */
export function createInnerDecoding(choice: DecodingChoice, format: TopicFormat): InnerDecoding {
  const states = { key: createPartState(choice, 'key', format), value: createPartState(choice, 'value', format) }
  const { key, value } = states
  const headerReader = createPartReader(choice, 'header', /* registryHints */ undefined)
  return {
    ...combineReaders(choice, { key: key.reader, value: value.reader, header: headerReader }),
    shortcuts: { key: key.shortcuts, value: value.shortcuts },
    async prepare(recordsToPrepare) {
      const records = [...recordsToPrepare]
      const areSchemasLoaded = await loadSchemas(choice, [key, value], records)
      for (const state of [key, value]) await learnFormat(choice, state, records, format)
      // `loadSchemas` goes by schema ids. The decoder `subject` reads Avro that has no id, so it loads its schemas separately.
      for (const { part, reader, registryHints } of [key, value])
        if (usesSubjectDecoder(choice[part])) await registryHints.subject.load(preprocessAll(reader, part, records))
      return areSchemasLoaded
    },
    guessesKeys: key.sampledFormat !== undefined,
    hints: () => [key, value].flatMap(state => state.findHint() ?? []),
    numberSizes: part => states[part].sampledFormat?.numberSizes ?? 0,
  }
}

/** Creates the reader for the keys or the values, together with the state that `prepare` keeps up to date for it. */
function createPartState(choice: DecodingChoice, part: 'key' | 'value', format: TopicFormat): PartState {
  const isAuto = choice[part] === 'auto'
  // Internal topics, such as __consumer_offsets, have a fixed format.
  const isFormatGuessed = isAuto && !hasInternalDecoder(choice.topic)
  const sampledFormat = isFormatGuessed ? format[part] : undefined

  // A hint is a note to the user about a doubtful format. It comes either from lookups in the registry, or from the sample.
  const registryHints = new RegistryHints(choice.schemas, choice.topic, part)
  const findHint = () => registryHints.hint ?? sampledFormat?.hint

  // An envelope is a prefix or header that names a schema. `loadSchemas` caches a decoder here for each one that it meets.
  const envelopes = new KnownEnvelopes(part)
  const reader = createPartReader(choice, part, registryHints, sampledFormat)
  const state = { part, reader, envelopes, shortcuts: noShortcuts, registryHints, sampledFormat, findHint }
  return hasShortcuts(choice, part) ? addShortcuts(state, choice, format) : state
}

/** Adds the fast paths that skip format detection: for a value whose envelope is cached, and for plain text. */
function addShortcuts(state: PartState, choice: DecodingChoice, format: TopicFormat): PartState {
  const { part, reader, envelopes, findHint } = state
  const isAuto = choice[part] === 'auto'
  // With `auto`, the format is detected, unless the user's schema folder has a file for the topic. This is a function, because the user
  // may add such a file at any time.
  const usesDetection = () => isAuto && choice.local?.ofTopic(choice.topic, part) === undefined
  return {
    ...state,
    reader: withEnvelopes(reader, envelopes, isAuto, findHint),
    shortcuts: createShortcuts(envelopes, format[part], usesDetection),
  }
}

/** Updates the guessed format and the hints of the keys or values. Does nothing if their format is not guessed. */
async function learnFormat(
  choice: DecodingChoice,
  { part, sampledFormat, registryHints }: PartState,
  records: readonly RecordToDecode[],
  { readOldestRecords }: TopicFormat,
): Promise<void> {
  if (sampledFormat === undefined) return
  const findSchema = (bytes: Uint8Array, record: RecordToDecode) => findSchemaDecoder(choice, part, bytes, record)
  const sample = selectSample(choice, part, records)
  // If this sample leaves the format in doubt, the topic's oldest records are sampled too.
  const { needsOldestRecords } = sampledFormat.learn(sample, findSchema)
  if (needsOldestRecords) sampledFormat.recheck(selectSample(choice, part, await readOldestRecords()), findSchema)
  const hasSchema = (bytes: Uint8Array, record: RecordToDecode) => findSchema(bytes, record) !== undefined
  await registryHints.learn(sample, hasSchema)
}

/** Leaves out the records whose key or value the caller does not want sampled. */
function selectSample({ canSample }: DecodingChoice, part: 'key' | 'value', records: readonly RecordToDecode[]) {
  if (canSample === undefined) return records
  return records.filter(record => {
    const bytes = record[part]
    return bytes === null || canSample(part, bytes)
  })
}

/** The decoders that are used when the registry doesn't have a schema. */
const fallbackDecoderNames: ReadonlySet<string> = new Set(['hex', 'int64', 'uuid'])

/** Returns the first decoder that really uses a schema, rather than being a fallback. */
const findSchemaDecoder = (choice: DecodingChoice, part: Part, bytes: Uint8Array, record: RecordToDecode): Decoder | undefined =>
  findSchemaDecoders(choice, part, bytes, record).find(({ name }) => !fallbackDecoderNames.has(name))

/** Matches `subject`, and a chain such as `base64>subject`. */
const usesSubjectDecoder = (chosen: ChosenDecoder): boolean => /(?:^|>)subject$/.test(chosen)

/** Returns the keys or values as the final decoder gets them: for `base64>subject`, after the `base64` step. */
function preprocessAll(reader: PartReader, part: 'key' | 'value', records: readonly RecordToDecode[]): readonly Uint8Array[] {
  return records.flatMap(record => {
    const storedBytes = record[part]
    if (storedBytes === null) return []
    return reader.preprocess(storedBytes, record) ?? []
  })
}

/** Forwards each call to the reader of its part. */
function combineReaders(
  choice: DecodingChoice,
  readers: Readonly<Record<Part, PartReader>>,
): Omit<InnerDecoding, 'guessesKeys' | 'hints' | 'numberSizes' | 'prepare' | 'shortcuts'> {
  return {
    needsSchemas: choice.schemas !== undefined || choice.glue !== undefined,
    async loadNewestSchema(subject) {
      const key = versionKey(subject, 'latest')
      await choice.schemas?.load([key])
      const newest = choice.schemas?.get(key)
      return isSchema(newest) ? newest : undefined
    },
    findSchemaProblem: (part, record) => findSchemaProblem(choice, part, readers[part], record),
    identifySchema: (part, bytes, context) => readers[part].identifySchema(bytes, context),
    preview: (part, bytes, context) => readers[part].preview(bytes, context),
    whole: (part, bytes, context) => readers[part].whole(bytes, context),
    text: (part, bytes, context) => readers[part].text(bytes, context),
    spans: (part, bytes, context) => readers[part].spans(bytes, context),
    compact: (part, bytes, context) => readers[part].compact(bytes, context),
    isBinary: (part, bytes, context) => readers[part].isBinary(bytes, context),
    isHexDump: (part, bytes, context) => readers[part].isHexDump(bytes, context),
    isUnreadable: (part, bytes, context) => readers[part].isUnreadable(bytes, context),
  }
}
