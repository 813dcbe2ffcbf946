// Builds the `Decoding` of a topic. Callers first pass a batch of records to `prepare`, which loads their schemas and guesses the topic's
// format from a sample. After that, they decode each key, value or header (a "part") synchronously. The layers, outermost first:
// 1. The poison check reports parts that are not in the topic's usual format.
// 2. The Kafka Streams layer handles what Streams adds to keys and values, such as windows.
// 3. The inner decoding, in this file, has one reader for each part. The user chooses `auto`, a decoder, or a chain like `base64>json`.
// An "envelope" or "framing" is how a part names its schema, such as the prefix 00 00 00 00 07 for schema id 7. "Shortcuts" skip format
// detection for envelopes that were seen before. "Hints" are notes to the user about a doubtful format.
import type { ParsedOf } from '../../contract/contract.ts'
import type { DecodedPart, FormatHint, Preview } from '../../contract/views/records.ts'
import type { Decoder } from './decoder.ts'
import { hasInternalDecoder } from './internal-topics.ts'
import { hasShortcuts, loadSchemas } from './load-schemas.ts'
import type { LogRecord, RecordContext } from '../log-record.ts'
import type { LocalSchemas } from './schemas/local-schemas.ts'
import type { PartSpans } from './spans/field-spans.ts'
import type { FindCustomDecoder } from './custom/custom-decoder.ts'
import { readGlueVersion } from './aws-glue.ts'
import { findSchemaDecoders, detectFraming, hasPlausibleId } from './schemas/find-decoders.ts'
import { KnownEnvelopes } from './schemas/known-envelopes.ts'
import { createShortcuts, noShortcuts, type PartShortcuts, withEnvelopes } from './shortcuts.ts'
import { glueKey } from './schemas/schema-keys.ts'
import { isSchema, type Schemas } from './schemas/schemas.ts'
import { RegistryHints } from './registry-hints.ts'
import { createStreamsDecoding } from './streams/streams-decoding.ts'
import { addPoisonCheck, type PoisonCheck } from './topic-format/poison-check.ts'
import { createTopicFormat, type TopicFormat } from './topic-format/topic-format.ts'
import type { RecordToDecode } from './topic-format/guess.ts'
import { createPartReader } from './part-reader.ts'

/** A part of a record. */
export type Part = 'key' | 'value' | 'header'

/** Decodes the records of one topic with the decoders that the user chose. For `auto`, `prepare` learns the format from the records. */
export interface Decoding extends PoisonCheck {
  /** When false, `prepare` has nothing to load. */
  readonly needsSchemas: boolean
  /** False if the user chose the format of the keys, or the topic has a fixed one. */
  readonly guessesKeys: boolean
  readonly shortcuts: Readonly<Record<'key' | 'value', PartShortcuts>>
  /** Loads the schemas of these records. Returns false if one could not be loaded; decoding then reports the reason. */
  prepare(records: Iterable<RecordToDecode>): Promise<boolean>
  /** Explains why the schema of a prepared key or value is not available. Undefined if it is, or if the part has none. */
  findSchemaProblem(part: 'key' | 'value', record: Pick<LogRecord, 'key' | 'value' | 'headers'>): string | undefined
  /** One line for a row of the records table. */
  preview(part: Part, bytes: Uint8Array, context?: RecordContext): Preview
  /** The text and its metadata, for the detail view. */
  whole(part: Part, bytes: Uint8Array, context?: RecordContext): DecodedPart
  /** The whole text, formatted for reading. Throws DecodeError. */
  text(part: Part, bytes: Uint8Array, context?: RecordContext): string
  /** Where each field is in the text and in the bytes, or the reason why this is not known. Throws DecodeError. */
  spans(part: Part, bytes: Uint8Array, context?: RecordContext): PartSpans | string
  /** The whole text in compact form; JSON stays as it was written. Throws DecodeError. */
  compact(part: Part, bytes: Uint8Array, context?: RecordContext): string
  /** True when the decoded text differs from the bytes read as UTF-8. */
  isBinary(part: Part, bytes: Uint8Array, context?: RecordContext): boolean
  /** True when the bytes can only be shown in hex, or in a format that was guessed from a sample and that exports must not apply. */
  isUnreadable(part: Part, bytes: Uint8Array, context?: RecordContext): boolean
  /** The ambiguities and suggestions about the format of the prepared records. */
  hints(): readonly FormatHint[]
  /** A bit mask in which bit N is set if N bytes that look like text may be shown as a number, because the sample had such numbers. */
  numberSizes(part: 'key' | 'value'): number
  /**
   * Returns the two texts by which users may search for a key of Kafka Streams: the key without its additions, such as a window, and
   * the key as its row shows it. Throws DecodeError.
   */
  listKeyForms(bytes: Uint8Array, context?: RecordContext): readonly [inner: string, row: string] | undefined
}

/** A decoding without the poison check. */
export type PartDecoding = Omit<Decoding, keyof PoisonCheck>

/** Decodes keys and values from which the additions of Kafka Streams, such as windows, have been removed. */
export type InnerDecoding = Omit<PartDecoding, 'listKeyForms'>

/** The user's choice for the keys or values of a topic. */
export type ChosenDecoder = ParsedOf<'records.open'>['valueDecoder']

export interface DecodingChoice extends SchemaSources {
  readonly topic: string
  readonly key: ChosenDecoder
  readonly value: ChosenDecoder
  /** Excludes keys and values from the sample, because sampling runs decoders on them too. By default, all are sampled. */
  readonly canSample?: ((part: 'key' | 'value', bytes: Uint8Array) => boolean) | undefined
  /** Turns off all shortcuts, so that every record passes through the methods that decode it in full. */
  readonly isPlain?: boolean
}

export interface SchemaSources {
  /** Schemas of the connection's registry. */
  readonly schemas?: Schemas | undefined
  /** Schemas of AWS Glue. */
  readonly glue?: Schemas | undefined
  /** Schemas of the schema folder. */
  readonly local?: LocalSchemas | undefined
  /** The user's own decoders. */
  readonly custom?: FindCustomDecoder | undefined
  /** What is known about the formats of the connection's topics. Without it, only the prepared records are sampled. */
  readonly topicFormat?: ((topic: string) => TopicFormat) | undefined
}

export const newDecoding = (choice: DecodingChoice): Decoding =>
  addPoisonCheck(choice, choice.topicFormat?.(choice.topic) ?? createTopicFormat(), createPartDecoding)

const createPartDecoding = (choice: DecodingChoice, format: TopicFormat): PartDecoding =>
  createStreamsDecoding(choice, format, createInnerDecoding)

function createInnerDecoding(choice: DecodingChoice, format: TopicFormat): InnerDecoding {
  // The parts whose format is guessed from a sample. Internal topics, such as __consumer_offsets, have a fixed format.
  const sampledParts = (['key', 'value'] as const).filter(part => choice[part] === 'auto' && !hasInternalDecoder(choice.topic))
  const registryHints = {
    key: new RegistryHints(choice.schemas, choice.topic, 'key'),
    value: new RegistryHints(choice.schemas, choice.topic, 'value'),
  }
  const envelopes = { key: new KnownEnvelopes('key'), value: new KnownEnvelopes('value') }
  const createReader = (part: 'key' | 'value') => {
    const sample = sampledParts.includes(part) ? format[part] : undefined
    const reader = createPartReader(choice, part, registryHints[part], sample)
    if (!hasShortcuts(choice, part)) return reader
    const isDetected = choice[part] === 'auto'
    return withEnvelopes(reader, envelopes[part], isDetected, () => registryHints[part].hint ?? sample?.hint)
  }
  const readers = {
    key: createReader('key'),
    value: createReader('value'),
    header: createPartReader(choice, 'header', undefined),
  }
  const createPartShortcuts = (part: 'key' | 'value') => {
    if (!hasShortcuts(choice, part)) return noShortcuts
    const isDetected = () => choice[part] === 'auto' && choice.local?.ofTopic(choice.topic, part) === undefined
    return createShortcuts(envelopes[part], format[part], isDetected)
  }
  const findHint = (part: 'key' | 'value') =>
    registryHints[part].hint ?? (sampledParts.includes(part) ? format[part].hint : undefined)
  return {
    ...combineReaders(choice, readers),
    shortcuts: { key: createPartShortcuts('key'), value: createPartShortcuts('value') },
    async prepare(recordsToPrepare) {
      const records = [...recordsToPrepare]
      const areSchemasLoaded = await loadSchemas(choice, readers, envelopes, records, registryHints)
      for (const part of sampledParts) {
        const sample = selectSample(choice, part, records)
        const findSchema = (bytes: Uint8Array, record: RecordToDecode) => findSchemaDecoder(choice, part, bytes, record)
        const learnFormat = (from: readonly RecordToDecode[], { areOldest }: { readonly areOldest: boolean }) =>
          format[part].learn(from, findSchema, areOldest)
        // If these records leave the format uncertain, the topic's oldest records are sampled too.
        const isUncertain = learnFormat(sample, { areOldest: false })
        if (isUncertain) learnFormat(selectSample(choice, part, await format.readMore()), { areOldest: true })
        await registryHints[part].learn(sample, (bytes, record) => findSchema(bytes, record) !== undefined)
      }
      for (const part of ['key', 'value'] as const)
        if (usesSubject(choice[part])) await registryHints[part].subject.load(listPayloads(readers[part], part, records))
      return areSchemasLoaded
    },
    guessesKeys: sampledParts.includes('key'),
    hints: () => (['key', 'value'] as const).flatMap(part => findHint(part) ?? []),
    numberSizes: part => (sampledParts.includes(part) ? format[part].numberSizes : 0),
  }
}

const selectSample = ({ canSample }: DecodingChoice, part: 'key' | 'value', records: readonly RecordToDecode[]) =>
  canSample === undefined ? records : records.filter(({ [part]: bytes }) => bytes === null || canSample(part, bytes))

/** The decoder `subject` reads Avro without a schema id, using the topic's subject in the registry. It may end a chain. */
const usesSubject = (chosen: ChosenDecoder): boolean => /(?:^|>)subject$/.test(chosen)

const listPayloads = (reader: PartReader, part: 'key' | 'value', records: readonly RecordToDecode[]): readonly Uint8Array[] =>
  records.flatMap(record => (record[part] && reader.framed(record[part], record)) ?? [])

function combineReaders(
  choice: DecodingChoice,
  readers: Readonly<Record<Part, PartReader>>,
): Omit<InnerDecoding, 'guessesKeys' | 'hints' | 'numberSizes' | 'prepare' | 'shortcuts'> {
  return {
    needsSchemas: choice.schemas !== undefined || choice.glue !== undefined,
    findSchemaProblem: (part, record) => findSchemaProblem(choice, part, readers[part], record),
    preview: (part, bytes, context) => readers[part].preview(bytes, context),
    whole: (part, bytes, context) => readers[part].whole(bytes, context),
    text: (part, bytes, context) => readers[part].text(bytes, context),
    spans: (part, bytes, context) => readers[part].spans(bytes, context),
    compact: (part, bytes, context) => readers[part].compact(bytes, context),
    isBinary: (part, bytes, context) => readers[part].isBinary(bytes, context),
    isUnreadable: (part, bytes, context) => readers[part].isUnreadable(bytes, context),
  }
}

/** The decoders that are used when the registry doesn't have a schema. */
const fallbackDecoderNames: ReadonlySet<string> = new Set(['hex', 'int64', 'uuid'])

/** Returns the first decoder that really uses a schema, rather than being a fallback. */
const findSchemaDecoder = (choice: DecodingChoice, part: Part, bytes: Uint8Array, record: RecordToDecode): Decoder | undefined =>
  findSchemaDecoders(choice, part, bytes, record).find(({ name }) => !fallbackDecoderNames.has(name))

/** Explains why the schema that a key or value names is not available. Undefined if it is, or if the bytes probably name none. */
function findSchemaProblem(
  choice: DecodingChoice,
  part: 'key' | 'value',
  reader: PartReader,
  record: RecordToDecode,
): string | undefined {
  const { topic, schemas, glue } = choice
  const bytes = record[part]
  if (bytes === null || !usesRegistry(choice[part])) return undefined
  const framed = reader.framed(bytes, record)
  if (framed === undefined) return undefined
  const framing = detectFraming(choice, part, framed, record)
  const glueVersion = glue === undefined ? undefined : readGlueVersion(framed)
  // Numbers and other binary data may start like an id, above all in keys. So an unknown id counts only if nothing else explains the bytes.
  const looksFramed = () => part === 'value' && hasPlausibleId(framed) && reader.isUnreadable(bytes, record)
  if (framing === undefined && glueVersion === undefined)
    return schemas === undefined && looksFramed() ? 'no schema registry is configured' : undefined
  // A lookup gives the schema, an object with a `problem`, 'missing' if the registry lacks the schema, or undefined if it was not fetched.
  const lookup = glueVersion === undefined ? framing && schemas?.get(framing.schema) : glue?.get(glueKey(glueVersion, topic))
  if (typeof lookup === 'object') return isSchema(lookup) ? undefined : lookup.problem
  // Unlike a leading schema id, a record header or Glue's header is unlikely to be a coincidence.
  const hasExplicitId = framing?.isInHeaders === true || glueVersion !== undefined
  const needsSchema = (hasExplicitId && reader.isUnreadable(bytes, record)) || looksFramed()
  if (!needsSchema) return undefined
  return lookup === 'missing' ? `the registry has no ${framing?.name ?? 'such schema'}` : 'too many earlier lookups have failed'
}

/** Whether the decoder, or the last one of a chain, may need a registry. Others, such as `int64`, never do. */
const usesRegistry = (chosen: ChosenDecoder): boolean => /(?:^|>)(?:auto|avro|connect|protobuf|json|custom:[^>]+)$/.test(chosen)

/** The methods of `Decoding` for one part of a record. */
export interface PartReader {
  /** The bytes that may name a schema: those after the steps of a chain. Undefined if no schema is needed. */
  framed(bytes: Uint8Array, context: RecordContext): Uint8Array | undefined
  preview(bytes: Uint8Array, context: RecordContext | undefined): Preview
  whole(bytes: Uint8Array, context: RecordContext | undefined): DecodedPart
  text(bytes: Uint8Array, context: RecordContext | undefined): string
  spans(bytes: Uint8Array, context: RecordContext | undefined): PartSpans | string
  compact(bytes: Uint8Array, context: RecordContext | undefined): string
  isBinary(bytes: Uint8Array, context: RecordContext | undefined): boolean
  isUnreadable(bytes: Uint8Array, context: RecordContext | undefined): boolean
}
