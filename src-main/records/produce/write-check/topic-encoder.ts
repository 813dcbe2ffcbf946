// Encodes text, as from an imported file, in the format that a topic's keys or values usually have.
// JSON does not say which schema it belongs to, so candidate encodings are tried in tiers, from the current schemas to older ones.
// Example: a topic has the Protobuf messages Placed and Paid, and `{"paidAt": …}` fits only Paid → it is encoded as Paid.
// An "envelope" is what a serializer adds to a record to name its schema, such as a zero byte and a schema id before the payload. An export
// can store the envelope beside each record, and nothing needs to be guessed then. A "part" is the key or the value.
import { isUtf8 } from 'node:buffer'
import { setNewest } from '../../../../broker-core/kafka/base/newest-entries.ts'
import { badInput } from '../../../base/failures.ts'
import { once } from '../../../base/once.ts'
import { partEnvelope } from '../../../contract/calls/records.ts'
import { type Envelope, envelopeHeaders, formatNames } from '../../../contract/envelope.ts'
import { FailureError } from '../../../contract/failure.ts'
import { isJson } from '../../../shared/json/json-scanner.ts'
import type { PartEncoding } from '../../../contract/views/records.ts'
import { findDecoderInfo } from '../../../contract/decoders.ts'
import { avroName } from '../../../formats/decoders/avro/avro-type.ts'
import { parseRegisteredAvro, type RegisteredSchema } from '../../../formats/decoders/schemas/schemas.ts'
import { toSimpleName } from '../../../formats/decoders/schemas/write-envelope.ts'
import { hasControlBytes } from '../../../formats/decoders/text.ts'
import { type EncodedRecord, encodePart, type PartEncoders, withEnvelopeHeaders } from '../encode-record.ts'
import { type EncoderSources, loadRequestEncoders } from '../part-encoders.ts'
import { listEncodingTiers, schemalessEncodings, toEncoding } from './candidate-encodings.ts'
import type { TopicUsage } from './topic-usage.ts'

const exportedEnvelopesMax = 1_000

/** A record whose key and value may be decoded text. */
export interface TextRecord extends EncodedRecord {
  /** The envelopes of the key and the value, as JSON, if the record comes from an export that stored them. */
  readonly envelopes?: Readonly<Record<'key' | 'value', string | undefined>>
}

interface LoadedEncoding {
  readonly encoding: PartEncoding
  readonly encoders: PartEncoders
  readonly schema: RegisteredSchema | undefined
  /** The name of the message or record. The versions of a type share it. */
  readonly type: string
}

export interface EncodedText extends LoadedEncoding {
  readonly bytes: Uint8Array | null
}

type EncodeText = (text: string) => Promise<EncodedText>

/** Encodes text as the topic's keys or values usually are. */
export class TopicEncoder {
  /** Tells which formats and schemas the topic uses. */
  readonly #usage: TopicUsage
  readonly #part: 'key' | 'value'
  readonly #sources: EncoderSources
  /** Caches the loaded schema of each encoding. */
  readonly #loadedEncodings = new WeakMap<PartEncoding, Promise<LoadedEncoding>>()
  readonly #byExportedEnvelope = new Map<string, Promise<EncodeText>>()
  /** The candidate encodings in groups, from the topic's current schemas to older ones. */
  readonly #getTiers = once(() => listEncodingTiers(this.#usage, this.#part, encoding => this.#load(encoding)))

  constructor(usage: TopicUsage, part: 'key' | 'value', sources: EncoderSources) {
    this.#usage = usage
    this.#part = part
    this.#sources = sources
  }

  /** Undefined if the topic has no format that text can be encoded in. */
  async findDefault(): Promise<PartEncoding | undefined> {
    return (await this.#getTiers()).flat()[0]
  }

  /** Leaves binary data as it is. Throws BAD_INPUT for text that cannot be encoded. */
  async encodeRecord<Input extends TextRecord>(record: Input): Promise<Input> {
    const encoded = await this.#encodePart(record)
    if (encoded === undefined) return record
    return { ...record, [this.#part]: encoded.bytes, headers: withEnvelopeHeaders(record.headers, encoded.encoders) }
  }

  async #encodePart(record: TextRecord): Promise<EncodedText | undefined> {
    const { headers, envelopes } = record
    const bytes = record[this.#part]
    const envelopeJson = envelopes?.[this.#part]
    if (envelopeJson !== undefined && bytes !== null && isUtf8(bytes)) {
      const encode = await this.#getExportedEncoding(envelopeJson)
      return await encode(Buffer.from(bytes).toString())
    }
    const text = decodeIfText(bytes)
    if (text === undefined) return undefined
    const hasEncoding = (await this.findDefault()) !== undefined
    if (!hasEncoding) return undefined
    // The serializer of Apicurio Registry names the Protobuf message in a header.
    const messageHeader = headers.findLast(it => it.key === envelopeHeaders[this.#part].message)?.value
    return await this.encodeText(text, messageHeader ? Buffer.from(messageHeader).toString() : undefined)
  }

  /** Caches the most recently used encoders, because the records of an export share a few envelopes. */
  #getExportedEncoding(envelopeJson: string): Promise<EncodeText> {
    const loading =
      this.#byExportedEnvelope.get(envelopeJson) ?? this.#loadExportedEncoding(parseEnvelope(envelopeJson, this.#part))
    setNewest(this.#byExportedEnvelope, envelopeJson, loading, exportedEnvelopesMax)
    return loading
  }

  /**
   * Returns the encoder for an envelope from an export. The export may come from another registry, whose ids mean other schemas here.
   * So there are three cases:
   * 1. The envelope names the same schema here. It is used as it is.
   * 2. It has no subject, or one that is named after the exported topic, such as `orders-value`. This topic's own schemas are used.
   * 3. It has another subject, such as `com.shop.Order`. That subject is looked up here.
   */
  async #loadExportedEncoding(envelope: Envelope): Promise<EncodeText> {
    const { subject } = envelope
    const exactEncoding = toEncoding(envelope)
    if (await this.#resolvesToSameSchema(exactEncoding, envelope)) return text => this.#encode(exactEncoding, text)
    const message = envelope.message && { name: envelope.message.name }
    if (subject === undefined || subject.endsWith(`-${this.#part}`)) return text => this.encodeText(text, message?.name)
    const subjectEncoding: PartEncoding = { encoding: 'registry', subject, message }
    return text => this.#encode(subjectEncoding, text)
  }

  /**
   * Whether an exported envelope names the same schema here. That is the case if it names a file in the user's schema folder
   * (`localSchema`), or if its schema id belongs to the same subject in this registry.
   */
  async #resolvesToSameSchema(encoding: PartEncoding, { subject, localSchema }: Envelope): Promise<boolean> {
    try {
      const { schema } = await this.#load(encoding)
      return localSchema !== undefined || schema?.registeredAs?.subject === subject
    } catch (error) {
      // The id is unknown here, but the subject may still lead to a schema.
      if (hasCode(error, 'BAD_INPUT') && subject !== undefined) return false
      throw error
    }
  }

  /** Encodes text with the one type that it fits, or with the named message. Throws BAD_INPUT if it fits none or several. */
  async encodeText(text: string, messageName?: string): Promise<EncodedText> {
    const errors: unknown[] = []
    for (const tier of await this.#getTiers()) {
      const candidates = tier.filter(
        it => messageName === undefined || toSimpleName(findTypeName(it)) === toSimpleName(messageName),
      )
      const { fittingTypes, mismatches } = await this.#tryEncodings(candidates, text)
      errors.push(...mismatches)
      if (fittingTypes.length > 1)
        throw badInput(
          `the ${this.#part} fits several types: ${fittingTypes.map(it => it.type).join(', ')}`,
          'Export the records as JSON lines in the app, with “withEnvelopes” in a call, or as raw. These keep each record’s type.',
        )
      if (fittingTypes[0] !== undefined) return fittingTypes[0]
    }
    const schemaDescription = messageName === undefined ? `for its ${this.#part}s` : `with the message ${messageName}`
    throw errors[0] ?? badInput(`the topic has no schema ${schemaDescription}`)
  }

  /** Encodes the text once for each type that fits it. `mismatches` has the errors of the encodings that don't fit. */
  async #tryEncodings(
    encodings: readonly PartEncoding[],
    text: string,
  ): Promise<{ readonly fittingTypes: readonly EncodedText[]; readonly mismatches: readonly unknown[] }> {
    const fittingTypes: EncodedText[] = []
    const mismatches: unknown[] = []
    for (const encoding of encodings)
      try {
        const { type } = await this.#load(encoding)
        if (!fittingTypes.some(it => it.type === type)) fittingTypes.push(await this.#encode(encoding, text))
      } catch (error) {
        // A schema with data contract rules cannot be used, and throws REFUSED. It is skipped if another version of its subject fits.
        const hasFittingVersion = fittingTypes.some(it => it.encoding.subject === encoding.subject)
        if (hasCode(error, 'REFUSED') && hasFittingVersion) continue
        if (!hasCode(error, 'BAD_INPUT')) throw error
        mismatches.push(error)
      }
    return { fittingTypes, mismatches }
  }

  async #encode(encoding: PartEncoding, text: string): Promise<EncodedText> {
    // A key such as A-1 is not JSON, and is meant as the string "A-1".
    const needsQuotes = this.#part === 'key' && encoding.encoding === 'registry' && !isJson(text)
    const loaded = await this.#load(encoding)
    return {
      ...loaded,
      bytes: encodePart({ ...encoding, text: needsQuotes ? JSON.stringify(text) : text }, this.#part, loaded.encoders),
    }
  }

  #load(encoding: PartEncoding): Promise<LoadedEncoding> {
    const load = async (): Promise<LoadedEncoding> => {
      // Encoders can only be loaded for a produce request. So this builds one that has nothing but an empty part in this encoding.
      const emptyPart = { ...encoding, text: '' }
      const request = { topic: this.#usage.target.topic, key: null, value: null, headers: [], [this.#part]: emptyPart }
      const encoders = await loadRequestEncoders(request, this.#sources)
      const schema = encoders.registeredSchema(emptyPart)
      const recordName = schema?.type === 'AVRO' ? avroName(parseRegisteredAvro(schema)) : undefined
      return { encoding, encoders, schema, type: recordName ?? findTypeName(encoding) }
    }
    const loading = this.#loadedEncodings.get(encoding) ?? load()
    this.#loadedEncodings.set(encoding, loading)
    return loading
  }

  /** Returns the name under which an encoding is offered to the user, such as `Avro`. */
  async describe({ encoding, envelope }: PartEncoding): Promise<string> {
    let format = envelope?.format
    if (format === undefined && encoding === 'registry') format = (await this.#usage.findSubject(this.#part)).latest?.type
    if (format !== undefined) return format === 'JSON' ? 'JSON with its schema id' : formatNames[format]
    // An encoding without a schema, such as `cbor`, has the title of its decoder. Any other is shown as Hex.
    const decoderName = schemalessEncodings.find(it => it === encoding) ?? 'hex'
    return findDecoderInfo(decoderName)?.title ?? encoding
  }
}

const findTypeName = ({ message, schema, subject }: PartEncoding): string => message?.name ?? schema ?? subject ?? ''

const hasCode = (error: unknown, code: 'BAD_INPUT' | 'REFUSED'): boolean =>
  error instanceof FailureError && error.failure.code === code

function parseEnvelope(json: string, part: 'key' | 'value'): Envelope {
  const parsed = partEnvelope.safeParse(JSON.parse(json))
  if (parsed.success) return parsed.data
  throw badInput(`“${part}Envelope” is not valid`, 'Remove the field, or export the records again.')
}

/** Undefined for anything but text. */
export const decodeIfText = (bytes: Uint8Array | null): string | undefined =>
  bytes === null || bytes.length === 0 || !isUtf8(bytes) || hasControlBytes(bytes) ? undefined : Buffer.from(bytes).toString()
