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
import { messageNames } from '../../../formats/decoders/protobuf/protobuf-typed.ts'
import { toSimpleName } from '../../../formats/decoders/schemas/write-envelope.ts'
import { hasControlBytes } from '../../../formats/decoders/text.ts'
import { type EncodedRecord, encodePart, type PartEncoders, withEnvelopeHeaders } from '../encode-record.ts'
import { type EncoderSources, loadRequestEncoders } from '../part-encoders.ts'
import type { TopicUsage } from './topic-usage.ts'

const olderVersionsMax = 10
const exportedEnvelopesMax = 1_000
const plainEncodings = ['msgpack', 'cbor', 'int32', 'int64', 'uuid'] as const

/** A record whose key and value may be decoded text. */
export interface TextRecord extends EncodedRecord {
  /** The envelopes that an export wrote beside them, as JSON. */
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
  readonly #usage: TopicUsage
  readonly #part: 'key' | 'value'
  readonly #sources: EncoderSources
  readonly #loaded = new WeakMap<PartEncoding, Promise<LoadedEncoding>>()
  readonly #byExportedEnvelope = new Map<string, Promise<EncodeText>>()
  /** The encodings to try, in tiers: every type that the topic is known to have, then each older version of its subject. */
  readonly #tiers = once(() => this.#listTiers())

  constructor(usage: TopicUsage, part: 'key' | 'value', sources: EncoderSources) {
    this.#usage = usage
    this.#part = part
    this.#sources = sources
  }

  /** Undefined if the topic has no format that text can be encoded in. */
  async findDefault(): Promise<PartEncoding | undefined> {
    return (await this.#tiers()).flat()[0]
  }

  /** Leaves binary data as it is. Throws BAD_INPUT for text that cannot be encoded. */
  async encodeRecord<Record extends TextRecord>(record: Record): Promise<Record> {
    const encoded = await this.#encodePart(record)
    if (encoded === undefined) return record
    return { ...record, [this.#part]: encoded.bytes, headers: withEnvelopeHeaders(record.headers, encoded.encoders) }
  }

  async #encodePart(record: TextRecord): Promise<EncodedText | undefined> {
    const { headers, envelopes } = record
    const bytes = record[this.#part]
    const exported = envelopes?.[this.#part]
    if (exported !== undefined && bytes !== null && isUtf8(bytes)) {
      const restoring = this.#byExportedEnvelope.get(exported) ?? this.#loadExportedEncoding(parseEnvelope(exported, this.#part))
      setNewest(this.#byExportedEnvelope, exported, restoring, exportedEnvelopesMax)
      const encode = await restoring
      return await encode(Buffer.from(bytes).toString())
    }
    const text = readEncodable(bytes)
    if (text === undefined || (await this.findDefault()) === undefined) return undefined
    const named = headers.findLast(it => it.key === envelopeHeaders[this.#part].message)?.value
    return await this.encodeText(text, named ? Buffer.from(named).toString() : undefined)
  }

  /** The export may be from another registry, in which its ids mean other schemas. Only the names of its types then still apply. */
  async #loadExportedEncoding(envelope: Envelope): Promise<EncodeText> {
    const { subject, localSchema } = envelope
    const exact = toEncoding(envelope)
    const loaded = await this.#load(exact).catch((error: unknown) => {
      if (!hasCode(error, 'BAD_INPUT') || subject === undefined) throw error
    })
    const isSameSchema = loaded !== undefined && (localSchema !== undefined || loaded.schema?.registeredAs?.subject === subject)
    if (isSameSchema) return text => this.#encode(exact, text)
    const message = envelope.message && { name: envelope.message.name }
    if (subject === undefined || subject.endsWith(`-${this.#part}`)) return text => this.encodeText(text, message?.name)
    const bySubject: PartEncoding = { encoding: 'registry', subject, message }
    return text => this.#encode(bySubject, text)
  }

  /** JSON does not say which type it is, so text that fits several is rejected. Throws BAD_INPUT. */
  async encodeText(text: string, messageName?: string): Promise<EncodedText> {
    const errors: unknown[] = []
    for (const tier of await this.#tiers()) {
      const named = tier.filter(it => messageName === undefined || toSimpleName(findTypeName(it)) === toSimpleName(messageName))
      const fitting = await this.#listFitting(named, text, errors)
      if (fitting.length > 1)
        throw badInput(
          `the ${this.#part} fits several types: ${fitting.map(it => it.type).join(', ')}`,
          'Export the records as JSON lines in the app, with “withEnvelopes” in a call, or as raw. These keep each record’s type.',
        )
      if (fitting[0] !== undefined) return fitting[0]
    }
    const wanted = messageName === undefined ? `for its ${this.#part}s` : `with the message ${messageName}`
    throw errors[0] ?? badInput(`the topic has no schema ${wanted}`)
  }

  /** Returns the first encoding of each type that fits the text, and adds to `errors` why others do not. */
  async #listFitting(encodings: readonly PartEncoding[], text: string, errors: unknown[]): Promise<EncodedText[]> {
    const fitting: EncodedText[] = []
    for (const encoding of encodings)
      try {
        const { type } = await this.#load(encoding)
        if (!fitting.some(it => it.type === type)) fitting.push(await this.#encode(encoding, text))
      } catch (error) {
        // The rules of an older version do not matter once a newer one fits.
        if (hasCode(error, 'REFUSED') && fitting.some(it => it.encoding.subject === encoding.subject)) continue
        if (!hasCode(error, 'BAD_INPUT')) throw error
        errors.push(error)
      }
    return fitting
  }

  async #encode(encoding: PartEncoding, given: string): Promise<EncodedText> {
    // A key such as A-1 is meant as a string.
    const isWord = this.#part === 'key' && encoding.encoding === 'registry' && !isJson(given)
    const loaded = await this.#load(encoding)
    return {
      ...loaded,
      bytes: encodePart({ ...encoding, text: isWord ? JSON.stringify(given) : given }, this.#part, loaded.encoders),
    }
  }

  #load(encoding: PartEncoding): Promise<LoadedEncoding> {
    const load = async (): Promise<LoadedEncoding> => {
      const typed = { ...encoding, text: '' }
      const request = { topic: this.#usage.target.topic, key: null, value: null, headers: [], [this.#part]: typed }
      const encoders = await loadRequestEncoders(request, this.#sources)
      const schema = encoders.registeredSchema(typed)
      const recordName = schema?.type === 'AVRO' ? avroName(parseRegisteredAvro(schema)) : undefined
      return { encoding, encoders, schema, type: recordName ?? findTypeName(encoding) }
    }
    const loading = this.#loaded.get(encoding) ?? load()
    this.#loaded.set(encoding, loading)
    return loading
  }

  async #listTiers(): Promise<PartEncoding[][]> {
    const { typical, isText, isEstablished, expected } = await this.#usage.describe(this.#part)
    if (isText && isEstablished) return []
    const envelopes = await this.#usage.listEnvelopes(this.#part, 'auto', Number.POSITIVE_INFINITY)
    const sampled = keepFirstOfEach(
      envelopes.filter(it => it.format !== undefined),
      it => JSON.stringify([it.id, it.version, it.localSchema, it.message]),
    ).map(toEncoding)
    const plain = plainEncodings.find(it => it === typical?.decoder)
    if (sampled.length === 0 && plain !== undefined) return [[{ encoding: plain }]]
    const known = [...sampled, ...(await this.#listOtherMessages(sampled))]
    const { name: subject, latest } = await this.#usage.findSubject(this.#part)
    if (latest === undefined) return [known]
    const isPlainJsonSubject = expected.kind === 'json' && latest.type === 'JSON'
    const awaitsSchema = typical === undefined || (isText && !isPlainJsonSubject)
    const usesSubject = sampled.some(it => it.subject === subject)
    if (!awaitsSchema && !usesSubject) return [known]
    const messages = latest.type === 'PROTOBUF' ? messageNames(latest.schema).map(name => ({ name })) : [undefined]
    const newestVersion = latest.registeredAs?.version ?? 1
    const olderVersions = Array.from(
      { length: Math.min(newestVersion - 1, olderVersionsMax) },
      (_, back) => newestVersion - 1 - back,
    )
    const listEncodings = (version: number | undefined) =>
      messages.map((message): PartEncoding => ({ encoding: 'registry', subject, version, message }))
    return [[...known, ...listEncodings(undefined)], ...olderVersions.map(listEncodings)]
  }

  /** A rare event may be missing from the sample, but its message is in the same Protobuf schema. */
  async #listOtherMessages(sampled: readonly PartEncoding[]): Promise<PartEncoding[]> {
    const registered = sampled.filter(it => it.encoding === 'registry' && it.envelope?.format === 'PROTOBUF')
    const others: PartEncoding[] = []
    for (const encoding of keepFirstOfEach(registered, it => it.subject ?? it.envelope?.id?.value)) {
      // `encodeText` reports a schema that cannot be loaded.
      const loaded = await this.#load(encoding).catch(() => undefined)
      if (loaded?.schema === undefined) continue
      for (const name of messageNames(loaded.schema.schema))
        if (!sampled.some(it => it.message?.name === name)) others.push({ ...encoding, message: { name } })
    }
    return others
  }

  /** Names an encoding for an offer, such as `Avro`. */
  async describe({ encoding, envelope }: PartEncoding): Promise<string> {
    let format = envelope?.format
    if (format === undefined && encoding === 'registry') format = (await this.#usage.findSubject(this.#part)).latest?.type
    if (format !== undefined) return format === 'JSON' ? 'JSON with its schema id' : formatNames[format]
    return findDecoderInfo(plainEncodings.find(it => it === encoding) ?? 'hex')?.title ?? encoding
  }
}

const findTypeName = ({ message, schema, subject }: PartEncoding): string => message?.name ?? schema ?? subject ?? ''

const hasCode = (error: unknown, code: 'BAD_INPUT' | 'REFUSED'): boolean =>
  error instanceof FailureError && error.failure.code === code

function keepFirstOfEach<Item>(items: readonly Item[], toKey: (item: Item) => unknown): Item[] {
  const keys = items.map(toKey)
  return items.filter((_item, index) => keys.indexOf(keys[index]) === index)
}

function toEncoding(envelope: Envelope): PartEncoding {
  const { localSchema, subject, message } = envelope
  return localSchema === undefined
    ? { encoding: 'registry', envelope, subject, message }
    : { encoding: 'schema', envelope, schema: `schema:${localSchema}` }
}

function parseEnvelope(json: string, part: 'key' | 'value'): Envelope {
  const parsed = partEnvelope.safeParse(JSON.parse(json))
  if (parsed.success) return parsed.data
  throw badInput(`“${part}Envelope” is not valid`, 'Remove the field, or export the records again.')
}

/** Undefined for anything but text. */
export const readEncodable = (bytes: Uint8Array | null): string | undefined =>
  bytes === null || bytes.length === 0 || !isUtf8(bytes) || hasControlBytes(bytes) ? undefined : Buffer.from(bytes).toString()
