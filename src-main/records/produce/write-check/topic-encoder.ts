// Encodes text, as from an imported file, in the format that a topic's keys or values usually have.
// JSON does not say which schema it belongs to, so candidate encodings are tried in tiers, from the current schemas to older ones.
// Example: a topic has the Protobuf messages Placed and Paid, and `{"paidAt": …}` fits only Paid → it is encoded as Paid.
// An "envelope" is what a serializer adds to a record to name its schema, such as a zero byte and a schema id before the payload. An export
// can store the envelope beside each record, which usually makes the guessing unnecessary. A "part" is the key or the value.
import { isUtf8 } from 'node:buffer'
import { crc32 } from 'node:zlib'
import { badInput } from '../../../base/failures.ts'
import { decodeUtf8 } from '../../../base/files/utf8-text.ts'
import { once } from '../../../base/once.ts'
import { type Steps, waitFor } from '../../../base/steps.ts'
import { envelopeHeaders, formatNames } from '../../../contract/envelope.ts'
import { FailureError } from '../../../contract/failure.ts'
import type { PartEncoding } from '../../../contract/views/records.ts'
import { toSimpleName } from '../../../formats/decoders/schemas/write-envelope.ts'
import { hasControlBytes } from '../../../formats/decoders/text.ts'
import { minifyJson, splitChildren } from '../../../shared/json/json-scanner.ts'
import { applySpacing } from '../../browse/line-decoding.ts'
import type { SerializedRecord } from '../encode-record.ts'
import type { EncoderSources } from '../part-encoders.ts'
import { listEncodingTiers, listSubjectTiers } from './candidate-encodings.ts'
import { type EncodedText, EncodingLoader, findEncodingTypeName, type LoadedEncoding } from './encoding-loader.ts'
import {
  type ByteCheck,
  type EncodingChoice,
  ExportedEnvelopes,
  type NamedSchemas,
  parseExportedEnvelope,
  type TextWithEnvelope,
} from './exported-envelopes.ts'
import type { TopicUsage } from './topic-usage.ts'

/** A record whose key and value may be decoded text. */
export interface TextRecord extends SerializedRecord {
  /** The envelopes of the key and the value, as JSON, if the record comes from an export that stored them. */
  readonly envelopes?: NamedSchemas | undefined
}

interface Attempts {
  readonly fittingTypes: readonly EncodedText[]
  /** If no type fits, the error of each encoding. */
  readonly mismatches: readonly unknown[]
}

function passesCheck(bytes: Uint8Array, check: ByteCheck): boolean {
  if (typeof check !== 'object') return check === crc32(bytes)
  return 'spacing' in check || Buffer.from(check.prefix, 'hex').equals(bytes.subarray(0, check.prefix.length / 2))
}

/** The encoder of a JSON Schema removes white space, so this restores that of the line's record. */
function restoreSpacing(encoded: EncodedText, text: string, check: ByteCheck | undefined): EncodedText {
  if (typeof check !== 'object' || !('spacing' in check)) return encoded
  const payload = Buffer.from(minifyJson(text))
  const prefixLength = encoded.bytes.length - payload.length
  if (prefixLength < 0 || !payload.equals(encoded.bytes.subarray(prefixLength))) return encoded
  const spaced = Buffer.from(applySpacing(payload.toString(), check.spacing))
  return { ...encoded, bytes: Buffer.concat([encoded.bytes.subarray(0, prefixLength), spaced]) }
}

/** Encodes text as the topic's keys or values usually are. */
export class TopicEncoder {
  /** Tells which formats and schemas the topic uses. */
  readonly #usage: TopicUsage
  readonly #part: 'key' | 'value'
  readonly #loader: EncodingLoader
  readonly #exportedEnvelopes: ExportedEnvelopes
  /** The candidate encodings in groups, from the topic's current schemas to older ones. */
  readonly #getTiers = once(() => listEncodingTiers(this.#usage, this.#part, encoding => this.#loader.load(encoding)))
  #tiers: readonly PartEncoding[][] | undefined
  /** The first candidate, if all others of its tier are versions of the same type. A text that fits it leaves nothing to choose or load. */
  #preferredEncoding: LoadedEncoding | undefined
  /** The results of `loadCurrent` by subject, so that a batch of records reads each schema once. */
  readonly #currentEncodings = new Map<string | undefined, Promise<readonly LoadedEncoding[]>>()

  constructor(usage: TopicUsage, part: 'key' | 'value', sources: EncoderSources) {
    this.#usage = usage
    this.#part = part
    this.#loader = new EncodingLoader(usage.target.topic, part, sources)
    this.#exportedEnvelopes = new ExportedEnvelopes(part, this.#loader, async () => (await this.#getTiers()).flat())
  }

  /** Undefined if the topic has no format that text can be encoded in. */
  async findDefault(): Promise<PartEncoding | undefined> {
    return (await this.#getTiers()).flat()[0]
  }

  /** Loads the encodings in the order in which they are tried. Skips unusable ones, which `encodeText` reports. */
  async *loadCandidates(): AsyncGenerator<LoadedEncoding, void> {
    for (const encoding of (await this.#getTiers()).flat())
      try {
        yield await this.#loader.load(encoding)
      } catch (error) {
        if (!(error instanceof FailureError)) throw error
      }
  }

  /** Loads the first tier, or else the types in the latest version of `subject`. Throws if none of them is usable. */
  loadCurrent(subject: string | undefined): Promise<readonly LoadedEncoding[]> {
    const loading = this.#currentEncodings.get(subject) ?? this.#loadCurrentUncached(subject)
    this.#currentEncodings.set(subject, loading)
    return loading
  }

  async #loadCurrentUncached(subject: string | undefined): Promise<LoadedEncoding[]> {
    const latest = subject === undefined ? undefined : (await this.#loader.load({ encoding: 'registry', subject })).schema
    const [tier = []] = subject !== undefined && latest !== undefined ? listSubjectTiers(subject, latest) : await this.#getTiers()
    const results = await Promise.allSettled(tier.map(it => this.#loader.load(it)))
    const loaded = results.flatMap(it => (it.status === 'fulfilled' ? [it.value] : []))
    if (loaded.length === 0 && results[0]?.status === 'rejected') throw results[0].reason
    return loaded
  }

  /** Undefined if the part is to stay as it is: it is not text, or the topic has no format to encode it in. Throws BAD_INPUT. */
  *encodePart(record: TextRecord): Steps<EncodedText | undefined> {
    const { headers, envelopes } = record
    const bytes = record[this.#part]
    const alternative = envelopes?.alternatives?.[this.#part]
    if (alternative !== undefined) return yield* this.#encodeForOtherRegistry(alternative)
    const envelopeJson = envelopes?.[this.#part]
    if (envelopeJson !== undefined && bytes !== null && isUtf8(bytes)) {
      const exportedText = decodeUtf8(bytes)
      const choice = yield* waitFor(this.#exportedEnvelopes.chooseEncoding(envelopeJson))
      const encoded =
        choice.kind === 'known'
          ? yield* this.#encodeWithLineSchema(exportedText, envelopeJson, choice.encoding)
          : yield* this.#encodeWithTopicSchemas(exportedText, envelopeJson, choice.messageName)
      const check = envelopes?.byteChecks?.[this.#part]
      const isChecked = choice.kind === 'known' && choice.isOriginalSchema === true && check !== undefined
      if (!isChecked || passesCheck(encoded.bytes, check)) return restoreSpacing(encoded, exportedText, check)
      throw withLineSchemaHint(
        badInput(
          `encoding the ${this.#part} does not give its original bytes, because its serializer has ordered or padded the fields differently`,
        ),
        `To write the same fields anyway, as after an edit, delete .decodedAs.${this.#part} from the line. For the exact bytes, copy the record or export it as raw.`,
      )
    }
    if (!isText(bytes)) return undefined
    this.#tiers ??= yield* waitFor(this.#getTiers())
    if (this.#tiers.every(tier => tier.length === 0)) return undefined
    // The serializer of Apicurio Registry names the Protobuf message in a header.
    const messageHeader = headers.findLast(it => it.key === envelopeHeaders[this.#part].message)?.value
    const text = decodeUtf8(bytes)
    const messageName = messageHeader ? decodeUtf8(messageHeader) : undefined
    return (messageName === undefined ? this.#tryPreferred(text) : undefined) ?? (yield* this.#encodeText(text, messageName))
  }

  #tryPreferred(text: string): EncodedText | undefined {
    try {
      return this.#preferredEncoding && this.#loader.encode(this.#preferredEncoding, text)
    } catch {
      // `#encodeText` tries the other tiers, or reports the error.
      this.#preferredEncoding = undefined
      return undefined
    }
  }

  /** Undefined if the original bytes are right here, or if no registry can tell. */
  *#encodeForOtherRegistry({ text, envelope }: TextWithEnvelope): Steps<EncodedText | undefined> {
    if (this.#usage.target.registry === null) return undefined
    let choice: EncodingChoice
    try {
      choice = yield* waitFor(this.#exportedEnvelopes.chooseEncoding(envelope))
    } catch (error) {
      // A schema with rules cannot be loaded for encoding. The rules are checked for the bytes instead.
      if (hasCode(error, 'REFUSED')) return undefined
      throw error
    }
    if (choice.kind !== 'known') return yield* this.#encodeWithTopicSchemas(text, envelope, choice.messageName)
    return choice.isOriginalSchema ? undefined : yield* this.#encodeWithLineSchema(text, envelope, choice.encoding)
  }

  /** If the text does not fit, the error says whether the subject is missing here, or whether its latest version would fit. */
  *#encodeWithLineSchema(text: string, envelopeJson: string, encoding: PartEncoding): Steps<EncodedText> {
    let loaded: LoadedEncoding | undefined
    try {
      loaded = yield* waitFor(this.#loader.load(encoding))
      return this.#loader.encode(loaded, text)
    } catch (error) {
      const { subject, message } = encoding
      if (subject === undefined || !hasCode(error, 'BAD_INPUT')) throw error
      if (loaded === undefined) throw withLineSchemaHint(error, this.#describeMissingSchema(envelopeJson, subject))
      // A command can only choose the subject of the value.
      if (this.#part === 'key') throw error
      const latest = { encoding: 'registry', subject, message: message && { name: message.name } } as const
      try {
        this.#loader.encode(yield* waitFor(this.#loader.load(latest)), text)
      } catch {
        throw error
      }
      const hint = `The line names an older version of ${subject}. The value fits the latest one, so produce it with that subject.`
      throw withLineSchemaHint(error, hint)
    }
  }

  #describeMissingSchema(envelopeJson: string, targetSubject: string): string {
    if (this.#usage.target.registry === null) return 'Add a schema registry in the connection settings.'
    const { subject = 'its subject', version, format } = parseExportedEnvelope(envelopeJson, this.#part)
    return [
      `The target lacks the line’s schema, ${version === undefined ? 'a version' : `version ${version}`} of ${subject}.`,
      `Register it as ${targetSubject}${format === undefined ? '' : `, with the type ${formatNames[format]}`}:`,
      'copy its text from the source’s Schemas page into New schema on the target’s,',
      `or POST {"schemaType":"${format ?? 'TYPE'}","schema":"TEXT"} to /subjects/${encodeURIComponent(targetSubject)}/versions in the target’s registry.`,
    ].join(' ')
  }

  /** Like `#encodeText`, for a line whose own schema the topic does not have. */
  *#encodeWithTopicSchemas(text: string, envelopeJson: string, messageName: string | undefined): Steps<EncodedText> {
    try {
      return yield* this.#encodeText(text, messageName)
    } catch (error) {
      const { schemaCrc } = parseExportedEnvelope(envelopeJson, this.#part)
      if (schemaCrc === undefined || !hasCode(error, 'BAD_INPUT') || (error as FailureError).failure.hint !== undefined)
        throw error
      throw withLineSchemaHint(error, this.#describeMissingSchema(envelopeJson, `${this.#usage.target.topic}-${this.#part}`))
    }
  }

  /**
   * Encodes text with the one type (Avro record or Protobuf message) that it fits, from the first tier that has any such type.
   * With `messageName`, only that message is tried. Throws BAD_INPUT if the text fits no type, or several types of one tier.
   */
  *#encodeText(text: string, messageName?: string): Steps<EncodedText> {
    const errors: unknown[] = []
    for (const tier of this.#tiers ?? (yield* waitFor(this.#getTiers()))) {
      const candidates = tier.filter(
        it =>
          messageName === undefined || !namesMessage(it) || toSimpleName(findEncodingTypeName(it)) === toSimpleName(messageName),
      )
      const { fittingTypes, mismatches } = yield* this.tryEncodings(candidates, text)
      errors.push(...mismatches)
      if (fittingTypes.length > 1)
        throw badInput(
          `the ${this.#part} fits several types: ${fittingTypes.map(it => it.type).join(', ')}`,
          this.#describeEnvelopeField('To choose one', (fittingTypes[0] as EncodedText).encoding),
        )
      if (fittingTypes[0] === undefined) continue
      if (messageName === undefined && errors.length === 0 && !hasSeveralTypes(tier)) this.#preferredEncoding = fittingTypes[0]
      return fittingTypes[0]
    }
    const schemaDescription = messageName === undefined ? `for its ${this.#part}s` : `with the message ${messageName}`
    const [error = badInput(`the topic has no schema ${schemaDescription}`)] = errors
    const subject = (yield* waitFor(this.findDefault()))?.subject
    const hasSubjectPerType = subject !== undefined && !subject.endsWith(`-${this.#part}`)
    if (!hasSubjectPerType || !(error instanceof FailureError)) throw error
    const example = { encoding: 'registry', subject: 'SUBJECT' } as const
    const hint = this.#describeEnvelopeField('Correct the record. If its type is new in the topic', example)
    throw new FailureError({ ...error.failure, hint })
  }

  /** Shows how a line of a file names its type. */
  #describeEnvelopeField(lead: string, { subject, message, envelope }: PartEncoding): string {
    const field = { framing: envelope?.framing ?? 'confluent', subject, message: message && { name: message.name } }
    return `${lead}, name it in the record’s line, as in "${this.#part}Envelope": ${JSON.stringify(field)}.`
  }

  /** Encodes the text once for each type that fits it. */
  tryEncodings(encodings: readonly PartEncoding[], text: string): Steps<Attempts> {
    return hasSeveralTypes(encodings) && text[0] === '{'
      ? this.#tryLikelyFirst(encodings, text)
      : this.#tryEach(encodings, text, [])
  }

  /** A failed attempt takes longer than a successful one. So the types that lack a member's field are only tried for their errors. */
  *#tryLikelyFirst(encodings: readonly PartEncoding[], text: string): Steps<Attempts> {
    const attempts = yield* this.#tryEach(encodings, text, [...splitChildren(text).keys()])
    return attempts.fittingTypes.length > 0 ? attempts : yield* this.#tryEach(encodings, text, [])
  }

  *#tryEach(encodings: readonly PartEncoding[], text: string, requiredFields: readonly string[]): Steps<Attempts> {
    const fittingTypes: EncodedText[] = []
    const mismatches: unknown[] = []
    for (const encoding of encodings)
      try {
        const loaded = yield* waitFor(this.#loader.load(encoding))
        const mayHaveField = loaded.encoders.get(this.#part)?.mayHaveField
        if (mayHaveField !== undefined && !requiredFields.every(mayHaveField)) continue
        const fitsOtherVersionOfType = fittingTypes.some(it => it.type === loaded.type)
        if (!fitsOtherVersionOfType) fittingTypes.push(this.#loader.encode(loaded, text))
      } catch (error) {
        // A schema with data contract rules cannot be used, and throws REFUSED. It is skipped if another version of its subject fits.
        const hasFittingVersion = fittingTypes.some(it => it.encoding.subject === encoding.subject)
        if (hasCode(error, 'REFUSED') && hasFittingVersion) continue
        if (!hasCode(error, 'BAD_INPUT')) throw error
        mismatches.push(error)
      }
    return { fittingTypes, mismatches }
  }
}

const hasSeveralTypes = (encodings: readonly PartEncoding[]): boolean =>
  encodings.some(it => findEncodingTypeName(it) !== findEncodingTypeName(encodings[0] as PartEncoding))

/** A registered schema only has a message if it is Protobuf. A line of `browse --json` does not say whether its type is one. */
const namesMessage = ({ encoding, message }: PartEncoding): boolean => encoding !== 'registry' || message !== undefined

const hasCode = (error: unknown, code: 'BAD_INPUT' | 'REFUSED'): boolean =>
  error instanceof FailureError && error.failure.code === code

const withLineSchemaHint = (error: unknown, hint: string): FailureError =>
  new FailureError({ ...(error as FailureError).failure, hint, rejection: { code: 'line-schema', canConfirm: true } })

export const isText = (bytes: Uint8Array | null): bytes is Uint8Array =>
  bytes !== null && bytes.length > 0 && !hasControlBytes(bytes) && isUtf8(bytes)
