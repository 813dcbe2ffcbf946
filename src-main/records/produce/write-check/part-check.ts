// Encodes the keys or the values of a write, and rejects those that the topic's consumers could not read.
// A mismatch is a *fact* if the topic has a schema, or if a schema id meets plain JSON. Otherwise it is a *guess* from the topic's sample.
import { type Steps, waitFor } from '../../../base/steps.ts'
import { FailureError } from '../../../contract/failure.ts'
import type { PartEncoding } from '../../../contract/views/records.ts'
import type { Decoding } from '../../../formats/decoders/decoding.ts'
import { hasEnvelopeHeader } from '../../../formats/decoders/schemas/framings.ts'
import type { RecordPart } from '../../../formats/decoders/schemas/schema-ids.ts'
import { isSchema, type RegisteredSchema } from '../../../formats/decoders/schemas/schemas.ts'
import { hasSchemaId, isDominant } from '../../../formats/decoders/topic-format/usual-format.ts'
import { type SerializedRecord, withEnvelopeHeaders } from '../encode-record.ts'
import { findMissingSchema } from './choose-encoding.ts'
import type { EncodedText } from './encoding-loader.ts'
import { checkPlainJson, findTopicMismatch, findUuidMismatch, type MismatchContext } from './find-mismatch.ts'
import { toWrittenBytes, type WrittenBytes } from './part-format.ts'
import { Rejection } from './rejection.ts'
import { checkSchemaId, type WriteOrigin } from './schema-id-check.ts'
import { isText, type TextRecord, type TopicEncoder } from './topic-encoder.ts'
import { findUsedFraming, type RecordOrigin, type TopicUsage } from './topic-usage.ts'
import type { WriteCheck } from './write-check.ts'

/**
 * - `encode` encodes text in the topic's format.
 * - `encode-with-schema` does so only if that has a schema. It is for raw bytes, in which the integer 825,373,492 looks like the text 1234.
 * - `check` never changes the bytes.
 * - `as-is` does not check them either.
 */
export type PartHandling = 'encode' | 'encode-with-schema' | 'check' | 'as-is'

interface PartCheckOptions {
  readonly rejectsGuesses: boolean
  readonly isTest: boolean
  readonly origin: WriteOrigin | undefined
}

/** How the records that are about to be written are decoded. `context` differs from the target's for a copy with schemas. */
interface Reading {
  readonly context: MismatchContext
  /** The envelopes that have passed the full check, for whose further parts it is enough that they match their schema. */
  readonly acceptedEnvelopes: Map<string, { readonly hasUuids: boolean }>
}

interface PartFacts {
  readonly hasSchema: boolean
  readonly isPlainJson: boolean
  /** Whether text is guessed to be wrong, because the topic's records are binary. */
  readonly rejectsText: boolean
  /** What text can be encoded with. A format without a schema, such as int64 or CBOR, must be established by the records. */
  readonly encoding: 'schema' | 'schemaless' | undefined
  /** Set if text may need a schema, but cannot be encoded because that is unavailable. */
  readonly missingSchema: Rejection | undefined
}

const acceptedEnvelopesMax = 1_000
const openingBrace = 0x7b

const hasEnvelope = ({ envelopes }: TextRecord, part: RecordPart): boolean =>
  envelopes?.[part] !== undefined || envelopes?.alternatives?.[part] !== undefined

/** A quick test that rules out most plain JSON. */
const mayHaveSchemaId = (bytes: Uint8Array, { headers }: { readonly headers: readonly unknown[] }): boolean =>
  headers.length > 0 || bytes[0] !== openingBrace

export const withEncodedPart = (
  record: SerializedRecord,
  part: RecordPart,
  { bytes, encoders }: EncodedText,
): SerializedRecord => ({
  key: part === 'key' ? bytes : record.key,
  value: part === 'value' ? bytes : record.value,
  headers: withEnvelopeHeaders(record.headers, encoders),
})

export class PartCheck {
  readonly hasSchema: boolean
  readonly isPlainJson: boolean
  validationNote: string | undefined
  readonly #facts: PartFacts
  readonly #part: RecordPart
  readonly #usage: TopicUsage
  readonly #encoder: TopicEncoder
  readonly #options: PartCheckOptions
  readonly #readings: Readonly<Record<'given' | 'encoded', Reading>>
  /** The encodings whose output has passed the full check. Further parts that their encoders vouch for need not be decoded again. */
  readonly #acceptedEncodings = new WeakSet<PartEncoding>()

  private constructor(check: WriteCheck, options: PartCheckOptions, facts: PartFacts, given: Reading, encoded: Reading) {
    this.#part = given.context.part
    this.#usage = check.usage
    this.#encoder = check.encoders[this.#part]
    this.#options = options
    this.#readings = { given, encoded }
    this.hasSchema = facts.hasSchema
    this.isPlainJson = facts.isPlainJson
    this.#facts = facts
  }

  static async open(check: WriteCheck, part: RecordPart, options: PartCheckOptions): Promise<PartCheck> {
    const { usage } = check
    const { origin } = options
    const known = { part, subject: await usage.findSubject(part), usage: await usage.describe(part) }
    const createReading = (decoding: Decoding, foreign?: RecordOrigin): Reading => ({
      context: {
        ...known,
        decoding,
        source: foreign ?? { ...usage.schemas, ...usage.origin },
        getsNewSchemaIds: foreign !== undefined,
      },
      acceptedEnvelopes: new Map(),
    })
    const own = createReading(await usage.openDecoding())
    const foreign = origin?.translatesIds === true && { topic: origin.topic ?? usage.target.topic, schemas: origin.schemas }
    const given = foreign ? createReading(await usage.openForeignDecoding(foreign), foreign) : own
    return new PartCheck(check, options, await findFacts(check, own.context, options), given, own)
  }

  encodesText(handling: PartHandling): boolean {
    const { encoding } = this.#facts
    return handling === 'encode' ? encoding !== undefined : handling === 'encode-with-schema' && encoding === 'schema'
  }

  /** False if `check` would certainly accept the part as it is, which saves most records of plain topics from being decoded. */
  isRelevant(record: TextRecord, handling: PartHandling): boolean {
    const bytes = record[this.#part]
    if (bytes === null || handling === 'as-is') return false
    if (this.hasSchema || this.encodesText(handling) || this.#options.rejectsGuesses) return true
    if (this.isPlainJson && mayHaveSchemaId(bytes, record)) return true
    return bytes[0] === 0 || hasEnvelope(record, this.#part) || (this.#options.origin !== undefined && record.headers.length > 0)
  }

  /** Returns undefined if the part is right as it is. The first rule that applies decides. */
  *check(record: TextRecord, handling: PartHandling): Steps<EncodedText | Rejection | undefined> {
    const { missingSchema } = this.#facts
    const written = toWrittenBytes(record)
    if (hasEnvelope(record, this.#part)) return yield* this.#encode(record, written)
    if (missingSchema !== undefined && this.#isPlainText(written)) return missingSchema
    if (!this.encodesText(handling)) return (yield* this.#checkGiven(written)) ?? this.#rejectTextAmongBinary(written, handling)
    if (yield* this.#isAlreadySerialized(written)) return undefined
    return yield* this.#encode(record, written)
  }

  #isPlainText(record: WrittenBytes): boolean {
    return !hasEnvelopeHeader(this.#part, record.headers) && isText(record[this.#part])
  }

  #rejectTextAmongBinary(record: WrittenBytes, handling: PartHandling): Rejection | undefined {
    const part = this.#part
    if (handling !== 'encode' || !this.#facts.rejectsText || !this.#isPlainText(record)) return undefined
    return this.#rejectMismatch(false, `the ${part} is plain text, but the topic’s recent ${part}s are binary data`)
  }

  /** A serializer that names the schema in a header may have written what looks like text. */
  *#isAlreadySerialized(record: WrittenBytes): Steps<boolean> {
    return hasEnvelopeHeader(this.#part, record.headers) && (yield* this.#checkGiven(record)) === undefined
  }

  *#encode(record: TextRecord, written: WrittenBytes): Steps<EncodedText | Rejection | undefined> {
    let encoded: EncodedText | undefined
    try {
      encoded = yield* this.#encoder.encodePart(record)
    } catch (error) {
      if (!(error instanceof FailureError)) throw error
      // A format that is certain enough to encode the other records is no guess. Otherwise one write could mix numbers and text.
      return this.#rejectUnencodable(error)
    }
    if (encoded === undefined) return yield* this.#checkGiven(written)
    const encodedRecord = toWrittenBytes(withEncodedPart(record, this.#part, encoded))
    if (this.#acceptedEncodings.has(encoded.encoding) && this.#isReadable(encoded, encodedRecord)) return encoded
    const rejection = yield* this.#findMismatch(encodedRecord, this.#readings.encoded)
    if (rejection === undefined && this.#isReadable(encoded, encodedRecord) && this.#namesOwnSchema(encoded, encodedRecord))
      this.#acceptedEncodings.add(encoded.encoding)
    return rejection ?? encoded
  }

  /** A binary payload may resemble something else, such as Avro's JSON encoding. It then does not count as having a known envelope. */
  #isReadable({ bytes, schema, isReadable }: EncodedText, { headers }: WrittenBytes): boolean {
    const shortcuts = this.#readings.encoded.context.decoding.shortcuts[this.#part]
    return isReadable && (schema?.type === 'JSON' || shortcuts.findEnvelope(bytes, headers) !== undefined)
  }

  /** Whether the envelope that the encoder writes leads consumers to the encoder's schema, and is in the topic's usual format. */
  #namesOwnSchema({ bytes, schema, encoders }: EncodedText, record: WrittenBytes): boolean {
    const { context } = this.#readings.encoded
    const framing = encoders.get(this.#part)?.headers && findUsedFraming(context.source, this.#part, record)
    const named = framing && context.source.schemas?.get(framing.schema)
    const isSameSchema = isSchema(named) && named.rival === undefined && named.schema === schema?.schema
    return isSameSchema && context.decoding.checkFormat(this.#part, bytes, record) === undefined
  }

  #rejectUnencodable({ failure }: FailureError): Rejection {
    const part = this.#part
    const { code, message, hint, rejection } = failure
    if (code === 'REFUSED') return new Rejection('schema-rules', message, { part })
    if (code !== 'BAD_INPUT') return new Rejection('registry-unavailable', message, { part })
    // The encoder's messages begin with the name of the field.
    const problem = message.startsWith(part) ? `the ${message}` : message
    if (rejection?.code !== 'line-schema') return this.#rejectMismatch(true, problem, hint)
    const reason = `the ${part} cannot be encoded with the schema that its line names`
    return new Rejection('line-schema', reason, { part, problem, hint })
  }

  *#checkGiven(record: WrittenBytes): Steps<Rejection | undefined> {
    const { origin } = this.#options
    const keepsForeignIds = origin !== undefined && origin.translatesIds !== true
    const idRejection = keepsForeignIds ? yield* checkSchemaId(this.#usage, origin, this.#part, record) : undefined
    return idRejection ?? (yield* this.#findMismatch(record, this.#readings.given))
  }

  *#findMismatch(record: WrittenBytes, reading: Reading): Steps<Rejection | undefined> {
    const part = this.#part
    const bytes = record[part] as Uint8Array
    const { context, acceptedEnvelopes } = reading
    const { decoding, usage } = context
    const framing = findUsedFraming(context.source, part, record)
    if (this.isPlainJson && bytes.length > 0 && (framing !== undefined || !isText(bytes))) {
      yield* waitFor(decoding.prepare([record]))
      if (hasSchemaId(decoding.classify(part, bytes, record)))
        return this.#rejectMismatch(true, `the ${part} has a schema id, but the topic’s recent ${part}s are plain JSON`)
    }
    if (!this.hasSchema && !this.#options.rejectsGuesses) return undefined
    if (bytes.length === 0) {
      const hasOnlySubject = usage.mostFrequent === undefined && context.subject.latest !== undefined
      const needsSchemaId = (usage.expected.kind === 'framed' || hasOnlySubject) && framing === undefined
      return needsSchemaId
        ? this.#rejectMismatch(true, `the ${part} is empty, but the topic’s consumers expect a schema id`)
        : undefined
    }
    const isPlainTopic = !this.hasSchema && (usage.mostFrequent === undefined || usage.isMostlyText)
    const accepted = framing && acceptedEnvelopes.get(framing.schema)
    const needsOnlyQuickCheck = framing === undefined ? isPlainTopic : accepted !== undefined
    const passesQuickCheck = needsOnlyQuickCheck && decoding.checkFormat(part, bytes, record) === undefined
    if (passesQuickCheck && (accepted?.hasUuids !== true || findUuidMismatch(bytes, record, context) === undefined))
      return undefined

    yield* waitFor(decoding.prepare([record]))
    const mismatch = findTopicMismatch(record, context)
    if (mismatch !== undefined) return this.#rejectMismatch(this.hasSchema, `the ${part} ${mismatch}`)
    const schema = framing && context.source.schemas?.get(framing.schema)
    if (framing !== undefined && isSchema(schema)) this.#noteUnvalidated(bytes.subarray(framing.start), schema)
    else if (this.hasSchema && context.subject.latest !== undefined) this.#noteUnvalidated(bytes, context.subject.latest)
    if (framing !== undefined && isSchema(schema) && acceptedEnvelopes.size < acceptedEnvelopesMax)
      acceptedEnvelopes.set(framing.schema, { hasUuids: [schema, ...schema.references].some(it => it.schema.includes('"uuid"')) })
    return undefined
  }

  #noteUnvalidated(payload: Uint8Array, schema: RegisteredSchema): void {
    if (schema.type !== 'JSON' || this.validationNote !== undefined) return
    const result = checkPlainJson(payload, schema)
    if (result !== undefined && 'unchecked' in result)
      this.validationNote = `A ${this.#part} was not fully validated against its JSON Schema: ${result.unchecked}.`
  }

  #rejectMismatch(isFact: boolean, problem: string, hint?: string): Rejection {
    const part = this.#part
    return isFact
      ? new Rejection('poison', `the topic’s consumers could not read the ${part}`, { part, problem, hint })
      : new Rejection('format-guess', `the ${part} is not in the format of the topic’s records`, { part, problem, hint })
  }
}

async function findFacts(check: WriteCheck, context: MismatchContext, options: PartCheckOptions): Promise<PartFacts> {
  const { part, usage, subject } = context
  const { expected, isMostlyText, hasEstablishedFormat } = usage
  const rejectsText = options.rejectsGuesses && hasEstablishedFormat && isDominant(usage.windows, it => it.kind === 'binary')
  const defaultEncoding = await check.encoders[part].findDefault()
  // A topic that mixes formats and has no subject of its own, such as a dead-letter topic, accepts any of them.
  if (expected.kind === 'partly-framed' && subject.latest === undefined && usage.windows.flat().some(it => it.kind === 'text'))
    return { hasSchema: false, isPlainJson: false, rejectsText, encoding: undefined, missingSchema: undefined }
  const canEncodeWithSchema = defaultEncoding?.encoding === 'registry' || defaultEncoding?.encoding === 'schema'
  const missingSchema = canEncodeWithSchema
    ? undefined
    : ((await findMissingSchema(check.usage, part, defaultEncoding !== undefined)) ??
      (options.isTest ? undefined : findDenial(context)))
  // Plain records overrule a subject that they don't use, unless its JSON Schema describes them.
  const describesRecords = subject.latest?.type === 'JSON' && expected.kind === 'json'
  const isSubjectBinding = subject.latest !== undefined && (describesRecords || !(hasEstablishedFormat && isMostlyText))
  // Without a subject, even a single record is all the evidence there is.
  const showsJson = expected.kind === 'json' && (hasEstablishedFormat || subject.latest === undefined)
  return {
    hasSchema: canEncodeWithSchema || missingSchema !== undefined || isSubjectBinding,
    isPlainJson: !options.isTest && showsJson && !(await check.usage.hasDeadLetters()),
    rejectsText,
    encoding: canEncodeWithSchema ? 'schema' : defaultEncoding !== undefined && hasEstablishedFormat ? 'schemaless' : undefined,
    missingSchema,
  }
}

/** Keys are exempt: permissions often cover only the subject of the values, which must still be encoded. */
function findDenial({ part, usage, subject: { name, problem, isDenied } }: MismatchContext): Rejection | undefined {
  if (part === 'key' || isDenied !== true || usage.mostFrequent !== undefined) return undefined
  const reason = `the registry denies access to the subject ${name}, and no record shows the topic’s format`
  const hint = 'Check your permissions in the schema registry.'
  return new Rejection('format-guess', reason, { part, problem: `${reason}: ${problem}`, hint })
}
