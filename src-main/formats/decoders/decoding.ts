import { TextDecoder } from 'node:util'
import type { ParsedOf } from '../../contract/contract.ts'
import { otherEncodings } from '../../shared/text/decode-text.ts'
import type { DecodedPart, FormatHint, Preview } from '../../contract/views/records.ts'
import { isChain, parseChain, formatSteps, runChain } from './chain.ts'
import { decodeCompact, decodePart, decodeFormatted, detectDecoder, partSpans, decodePreview } from './decode.ts'
import type { DecoderChoice } from './decode.ts'
import { hex } from './binary.ts'
import { withConnectTypes } from './connect-avro.ts'
import { DecodeError, type Decoder } from './decoder.ts'
import { hasInternalDecoder } from './internal-topics.ts'
import { hasShortcuts, loadSchemas } from './load-schemas.ts'
import { openBrace, openBracket } from '../json/json-bytes.ts'
import type { LogRecord, RecordContext } from '../log-record.ts'
import type { LocalSchemas } from './schemas/local-schemas.ts'
import type { PartSpans } from './spans/field-spans.ts'
import type { FindCustomDecoder } from './custom/custom-decoder.ts'
import { customReader } from './custom/custom-reader.ts'
import { readGlueVersion } from './aws-glue.ts'
import { extraDecoders, detectFraming, hasPlausibleId, isNamedInHeaders } from './schemas/find-decoders.ts'
import { withTextHeaders } from './schemas/framings.ts'
import { KnownEnvelopes } from './schemas/known-envelopes.ts'
import { createShortcuts, noShortcuts, type PartShortcuts, withEnvelopes } from './shortcuts.ts'
import { glueKey } from './schemas/schema-keys.ts'
import { isSchema, type Schemas } from './schemas/schemas.ts'
import { RegistryHints } from './registry-hints.ts'
import { createStreamsDecoding } from './streams/streams-decoding.ts'
import { declaredAvro, declaresAvro } from './topic-format/declared-avro.ts'
import { addPoisonCheck, type PoisonCheck } from './topic-format/poison-check.ts'
import { createTopicFormat, type SampledFormat, type TopicFormat } from './topic-format/topic-format.ts'
import type { RecordToDecode } from './topic-format/guess.ts'

/** A part of a record. */
export type Part = 'key' | 'value' | 'header'

/** Decodes the records of one topic, with the decoders that the user chose. Otherwise, `prepare` learns their format from the records. */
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
  preview(part: Part, bytes: Uint8Array, context?: RecordContext): Preview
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
  /** A bit mask in which bit N is set if plain text of N bytes may be shown as a number. */
  numberSizes(part: 'key' | 'value'): number
  /** For a key of Kafka Streams, returns the inner key and the text of its row, by which users search for it. Throws DecodeError. */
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
  /** Sampling runs decoders too, so it leaves out the keys and values that fail this test. Default: it takes all. */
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

/** For a row, the steps of a decoder chain run only on values up to this size, and only up to this output. */
const rowBytesMax = 262_144
const rowOutputBytesMax = 1_048_576

/** A decoding has three layers: the poison check, the formats of Kafka Streams, and a reader for each part of a record. */
export const newDecoding = (choice: DecodingChoice): Decoding =>
  addPoisonCheck(choice, choice.topicFormat?.(choice.topic) ?? createTopicFormat(), createPartDecoding)

const createPartDecoding = (choice: DecodingChoice, format: TopicFormat): PartDecoding =>
  createStreamsDecoding(choice, format, createInnerDecoding)

function createInnerDecoding(choice: DecodingChoice, format: TopicFormat): InnerDecoding {
  const sampled = (['key', 'value'] as const).filter(part => choice[part] === 'auto' && !hasInternalDecoder(choice.topic))
  const registry = {
    key: new RegistryHints(choice.schemas, choice.topic, 'key'),
    value: new RegistryHints(choice.schemas, choice.topic, 'value'),
  }
  const envelopes = { key: new KnownEnvelopes('key'), value: new KnownEnvelopes('value') }
  const createReader = (part: 'key' | 'value') => {
    const sample = sampled.includes(part) ? format[part] : undefined
    const reader = partReader(choice, part, registry[part], sample)
    if (!hasShortcuts(choice, part)) return reader
    return withEnvelopes(reader, envelopes[part], choice[part] === 'auto', () => registry[part].hint ?? sample?.hint)
  }
  const readers = { key: createReader('key'), value: createReader('value'), header: partReader(choice, 'header', undefined) }
  const createPartShortcuts = (part: 'key' | 'value') => {
    if (!hasShortcuts(choice, part)) return noShortcuts
    const isDetected = () => choice[part] === 'auto' && choice.local?.ofTopic(choice.topic, part) === undefined
    return createShortcuts(envelopes[part], format[part], isDetected)
  }
  const findHint = (part: 'key' | 'value') => registry[part].hint ?? (sampled.includes(part) ? format[part].hint : undefined)
  return {
    ...combineReaders(choice, readers),
    shortcuts: { key: createPartShortcuts('key'), value: createPartShortcuts('value') },
    async prepare(given) {
      const records = [...given]
      const loaded = await loadSchemas(choice, readers, envelopes, records, registry)
      for (const part of sampled) {
        const sample = selectSample(choice, part, records)
        const findSchema = (bytes: Uint8Array, record: RecordToDecode) => findSchemaDecoder(choice, part, bytes, record)
        const needsOldest = format[part].learn(sample, findSchema, false)
        if (needsOldest) format[part].learn(selectSample(choice, part, await format.readMore()), findSchema, true)
        await registry[part].learn(sample, (bytes, record) => findSchema(bytes, record) !== undefined)
      }
      for (const part of ['key', 'value'] as const)
        if (usesSubject(choice[part])) await registry[part].subject.load(listPayloads(readers[part], part, records))
      return loaded
    },
    guessesKeys: sampled.includes('key'),
    hints: () => (['key', 'value'] as const).flatMap(part => findHint(part) ?? []),
    numberSizes: part => (sampled.includes(part) ? format[part].numberSizes : 0),
  }
}

const selectSample = ({ canSample }: DecodingChoice, part: 'key' | 'value', records: readonly RecordToDecode[]) =>
  canSample === undefined ? records : records.filter(({ [part]: bytes }) => bytes === null || canSample(part, bytes))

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
const fallbackNames: ReadonlySet<string> = new Set(['hex', 'int64', 'uuid'])

const findSchemaDecoder = (choice: DecodingChoice, part: Part, bytes: Uint8Array, record: RecordToDecode): Decoder | undefined =>
  extraDecoders(choice, part, bytes, record).find(({ name }) => !fallbackNames.has(name))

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
  const version = glue === undefined ? undefined : readGlueVersion(framed)
  // Numbers and other binary data may start like an id, above all in keys. So an unknown id counts only if nothing else explains the bytes.
  const looksFramed = () => part === 'value' && hasPlausibleId(framed) && reader.isUnreadable(bytes, record)
  if (framing === undefined && version === undefined)
    return schemas === undefined && looksFramed() ? 'no schema registry is configured' : undefined
  const found = version === undefined ? framing && schemas?.get(framing.schema) : glue?.get(glueKey(version, topic))
  if (typeof found === 'object') return isSchema(found) ? undefined : found.problem
  const isNamed = (framing?.isInHeaders === true || version !== undefined) && reader.isUnreadable(bytes, record)
  if (!isNamed && !looksFramed()) return undefined
  return found === 'missing' ? `the registry has no ${framing?.name ?? 'such schema'}` : 'too many earlier lookups have failed'
}

/** A part with a chosen decoder, such as `int64`, doesn't depend on a registry. */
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

function partReader(choice: DecodingChoice, part: Part, registry: RegistryHints | undefined, format?: SampledFormat): PartReader {
  const chosen = part === 'header' ? 'auto' : choice[part]
  if (format !== undefined) return plainReader(choice, part, 'auto', registry, format)
  if (!isChain(chosen)) return lastReader(choice, part, chosen, registry)
  const { steps, last } = parseChain<SingleDecoder>(chosen)
  return chainedReader(lastReader(choice, part, last, registry), steps)
}

type SingleDecoder = Exclude<ChosenDecoder, `${string}>${string}`>

const isCustom = (chosen: string): chosen is `custom:${string}` => chosen.startsWith('custom:')

/** The reader for the last step of a chain, or for a choice without a chain. */
const lastReader = (
  choice: DecodingChoice,
  part: Part,
  chosen: SingleDecoder,
  registry: RegistryHints | undefined,
): PartReader =>
  isCustom(chosen)
    ? customReader(choice, part, chosen, plainReader(choice, part, 'auto', registry))
    : plainReader(choice, part, chosen, registry)

/** Reads with a single decoder, chosen or detected: neither a chain nor a custom decoder. */
function plainReader(
  choice: DecodingChoice,
  part: Part,
  chosen: Exclude<SingleDecoder, `custom:${string}`>,
  registry: RegistryHints | undefined,
  format?: SampledFormat,
): PartReader {
  const resolveChoice = (): DecoderChoice =>
    isLocalSchema(chosen) ? namedSchema(choice.local, chosen.slice('schema:'.length)) : chosen
  /** The decoders to try before the general ones: those of schemas, and those guessed from the topic's sample. */
  const listExtra = (bytes: Uint8Array, context: RecordContext | undefined) => {
    if (chosen === 'subject' && registry !== undefined) return [registry.subject.findDecoder(bytes)]
    const ofSchemas = extraDecoders(choice, part, bytes, context)
    if (chosen === 'auto' || chosen === ofSchemas[0]?.name) registry?.observe(ofSchemas[0], bytes)
    if (chosen === 'connect') return ofSchemas.map(decoder => withConnectTypes(decoder, bytes))
    if (part === 'value' && chosen === 'auto' && context !== undefined && declaresAvro(context.headers))
      return [...ofSchemas, declaredAvro]
    return format === undefined || format.decoders.length === 0 ? ofSchemas : [...ofSchemas, ...format.decoders]
  }
  const withHint = (preview: Preview): Preview => {
    const hint = registry?.hint ?? format?.hint
    return hint === undefined ? preview : { ...preview, hint }
  }
  const hasOwnSchema = () => part !== 'header' && choice.local?.ofTopic(choice.topic, part) !== undefined
  const isInternal = hasInternalDecoder(choice.topic)
  const isText = (bytes: Uint8Array, context: RecordContext | undefined) => {
    if (isInternal) return false
    const hasSchema = chosen === 'auto' && (hasOwnSchema() || isNamedInHeaders(choice, part, context))
    if (hasSchema || format?.appliesTo(bytes) === true) return false
    return isTextFormat(bytes, resolveChoice())
  }
  return {
    framed: bytes => bytes,
    preview: (bytes, context) => withHint(decodePreview(bytes, resolveChoice(), listExtra(bytes, context))),
    whole(bytes, context) {
      const decoded = decodePart(bytes, resolveChoice(), listExtra(bytes, context))
      if (chosen === 'subject' && decoded.schema !== undefined)
        return { ...decoded, envelope: { framing: 'bare', format: 'AVRO', ...decoded.schema } }
      if (decoded.envelope === undefined || part === 'header') return decoded
      return { ...decoded, envelope: withTextHeaders(decoded.envelope, part, context?.headers ?? noHeaders) }
    },
    text: (bytes, context) => decodeFormatted(bytes, resolveChoice(), listExtra(bytes, context)),
    spans: (bytes, context) => partSpans(bytes, resolveChoice(), listExtra(bytes, context)),
    compact: (bytes, context) =>
      isText(bytes, context) ? utf8.decode(bytes) : decodeCompact(bytes, resolveChoice(), listExtra(bytes, context)),
    isBinary: (bytes, context) => !isText(bytes, context),
    isUnreadable(bytes, context) {
      if (isText(bytes, context)) return false
      if (format?.appliesTo(bytes) === true && isLossyGuess(bytes, listExtra(bytes, context))) return true
      const decoder = resolveChoice()
      return (decoder === 'auto' ? detectDecoder(bytes, listExtra(bytes, context)) : decoder) === 'hex'
    },
  }
}

/** Guessed formats whose bytes would be lost if their text were exported and imported. UTF-16 is no guess: it has a byte order mark. */
const lossyGuesses: ReadonlySet<unknown> = new Set(['int16', ...otherEncodings.filter(name => !name.startsWith('utf-16'))])

const isLossyGuess = (bytes: Uint8Array, decoders: readonly Decoder[]): boolean =>
  lossyGuesses.has(decoders.find(decoder => decoder.recognise(bytes, true) !== undefined)?.name)

/** Runs the steps of a chain and decodes the result. If a step fails, a row shows hex and names the step. */
function chainedReader(inner: PartReader, steps: readonly string[]): PartReader {
  const words = formatSteps(steps)
  const annotate = <T extends { readonly reason: string }>(decoded: T, sizeBytes: number): T => ({
    ...decoded,
    reason: `${words} → ${decoded.reason}`,
    sizeBytes,
  })
  return {
    framed: (bytes, context) => tryChain(bytes, steps, rowOutputBytesMax, payload => inner.framed(payload, context)),
    preview(bytes, context) {
      try {
        if (bytes.length > rowBytesMax) throw new DecodeError('too large to expand in the list')
        return annotate(inner.preview(runChain(bytes, steps, rowOutputBytesMax), context), bytes.length)
      } catch (error) {
        if (!(error instanceof DecodeError)) throw error
        return { ...decodePreview(bytes, 'hex'), reason: error.message }
      }
    },
    whole(bytes, context) {
      try {
        return annotate(inner.whole(runChain(bytes, steps), context), bytes.length)
      } catch (error) {
        if (!(error instanceof DecodeError)) throw error
        return {
          ...decodePart(bytes, 'hex'),
          reason: `${words}: incomplete`,
          text: null,
          truncated: false,
          failure: error.message,
        }
      }
    },
    text: (bytes, context) => inner.text(runChain(bytes, steps), context),
    spans(bytes, context) {
      const packing = steps.find(step => !step.startsWith('skip-'))
      if (packing !== undefined) return `its fields cannot be located because of the steps ${packing}`
      const payload = runChain(bytes, steps)
      const spans = inner.spans(payload, context)
      return typeof spans === 'string' ? spans : { ...spans, skipped: bytes.length - payload.length }
    },
    compact: (bytes, context) => inner.compact(runChain(bytes, steps), context),
    isBinary: () => true,
    isUnreadable: (bytes, context) => tryChain(bytes, steps, undefined, payload => inner.isUnreadable(payload, context)) ?? true,
  }
}

function tryChain<T>(
  bytes: Uint8Array,
  steps: readonly string[],
  bytesMax: number | undefined,
  then: (payload: Uint8Array) => T,
): T | undefined {
  try {
    return then(runChain(bytes, steps, bytesMax))
  } catch (error) {
    if (error instanceof DecodeError) return undefined
    throw error
  }
}

const isLocalSchema = (chosen: string): chosen is `schema:${string}` => chosen.startsWith('schema:')

/** Finds a schema in the schema folder. If there is none, the returned decoder throws an error that says so. */
function namedSchema(local: LocalSchemas | undefined, name: string): Decoder {
  const found = local?.named(name)
  if (found !== undefined) return found
  const missing = () => {
    throw new DecodeError(`the schema folder has no schema ${name}`)
  }
  return { name: 'hex', language: hex.language, recognise: () => undefined, decode: missing, preview: missing }
}

const noHeaders: RecordContext['headers'] = []

/** Keeps a byte order mark, because it is part of the data. */
const utf8 = new TextDecoder('utf-8', { ignoreBOM: true })

const textDecoders: ReadonlySet<DecoderChoice> = new Set<DecoderChoice>(['text', 'json', 'xml', 'empty'])

/** Most values are JSON objects, which can be told from binary formats by their first bytes. Other values are scanned in full. */
function isTextFormat(bytes: Uint8Array, choice: DecoderChoice): boolean {
  if (choice !== 'auto') return textDecoders.has(choice)
  // No text starts like a schema id or the header of AWS Glue, and trying all formats on such a value is slow.
  if (bytes[0] === 0 || bytes[0] === 3) return false
  const isBracketed = bytes[0] === openBrace || bytes[0] === openBracket
  const length = isBracketed ? Math.min(bytes.length, 16) : bytes.length
  for (let at = 0; at < length; at += 1) {
    const byte = bytes[at] as number
    const isControl = byte < 0x20 && byte !== 0x09 && byte !== 0x0a && byte !== 0x0d
    if (byte >= 0x7f || isControl) return textDecoders.has(detectDecoder(bytes))
  }
  return true
}
