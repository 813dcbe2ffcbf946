// Chooses the encoding for an imported key or value (the "part") whose export has stored its "envelope": the schema id, subject and
// Protobuf message that the original record had. The export may come from another registry, whose ids mean other schemas here.
// So there are three cases:
// 1. The envelope names the same schema here. It is used as it is.
// 2. It has no subject, or one that is named after the exported topic, such as `orders-value`. The target topic's own schemas are used.
// 3. It has another subject, such as `com.shop.Order`. That subject is looked up here.
// In the last two cases, the version that equals the original schema is preferred.
import { setNewest } from '../../../../broker-core/kafka/base/newest-entries.ts'
import { badInput } from '../../../base/failures.ts'
import { partEnvelope } from '../../../contract/calls/records.ts'
import type { Envelope } from '../../../contract/envelope.ts'
import { FailureError } from '../../../contract/failure.ts'
import type { PartEncoding } from '../../../contract/views/records.ts'
import { toSimpleName } from '../../../formats/decoders/schemas/write-envelope.ts'
import { computeSchemaCrc } from '../../browse/line-decoding.ts'
import { listSubjectTiers, toEncoding } from './candidate-encodings.ts'
import type { EncodingLoader } from './encoding-loader.ts'

/** What a line says about a part's bytes: their CRC-32, their prefix in hex, the spacing of their JSON, or that its text cannot give them. */
export type ByteCheck = number | { readonly prefix: string } | { readonly spacing: string } | 'lossy'

/** The envelopes of a line's key and value, as JSON. */
export interface NamedSchemas extends Readonly<Record<'key' | 'value', string | undefined>> {
  readonly byteChecks?: Readonly<Record<'key' | 'value', ByteCheck | undefined>>
  /** For a part whose original bytes the line has supplied. They only apply where their schema id means the same schema. */
  readonly alternatives?: Readonly<Record<'key' | 'value', TextWithEnvelope | undefined>>
}

export interface TextWithEnvelope {
  readonly text: string
  readonly envelope: string
}

export type EncodingChoice =
  | { readonly kind: 'known'; readonly encoding: PartEncoding; readonly isOriginalSchema?: true }
  /** The caller must choose among the target topic's schemas. If the envelope names a Protobuf message, only that one qualifies. */
  | { readonly kind: 'topic-schemas'; readonly messageName: string | undefined }

const cachedChoicesMax = 1_000

export class ExportedEnvelopes {
  readonly #part: 'key' | 'value'
  /** Loads schemas from the target's registry. */
  readonly #loader: EncodingLoader
  readonly #listTopicEncodings: () => Promise<readonly PartEncoding[]>
  /** The most recently used choices, by the envelope's JSON. The records of an export share a few envelopes. */
  readonly #choices = new Map<string, Promise<EncodingChoice>>()

  constructor(part: 'key' | 'value', loader: EncodingLoader, listTopicEncodings: () => Promise<readonly PartEncoding[]>) {
    this.#listTopicEncodings = listTopicEncodings
    this.#part = part
    this.#loader = loader
  }

  chooseEncoding(envelopeJson: string): Promise<EncodingChoice> {
    const choice = this.#choices.get(envelopeJson) ?? this.#choose(parseExportedEnvelope(envelopeJson, this.#part))
    setNewest(this.#choices, envelopeJson, choice, cachedChoicesMax)
    return choice
  }

  async #choose(envelope: Envelope): Promise<EncodingChoice> {
    const { subject } = envelope
    const exactEncoding = toEncoding(envelope)
    if (await this.#resolvesToSameSchema(exactEncoding, envelope))
      return { kind: 'known', encoding: exactEncoding, isOriginalSchema: true }
    const message = envelope.message && { name: envelope.message.name }
    if (subject === undefined || subject.endsWith(`-${this.#part}`)) {
      const encoding = await this.#findEqualSchema(await this.#listTopicEncodings(), envelope)
      return encoding === undefined ? { kind: 'topic-schemas', messageName: message?.name } : { kind: 'known', encoding }
    }
    const latest: PartEncoding = { encoding: 'registry', subject, message }
    const schema = await this.#tryLoadSchema(latest)
    const versions = schema === undefined ? [] : listSubjectTiers(subject, schema).flat()
    return { kind: 'known', encoding: (await this.#findEqualSchema(versions, envelope)) ?? latest }
  }

  async #findEqualSchema(
    encodings: readonly PartEncoding[],
    { schemaCrc, message }: Envelope,
  ): Promise<PartEncoding | undefined> {
    if (schemaCrc === undefined) return undefined
    for (const encoding of encodings) {
      if (toSimpleName(encoding.message?.name ?? '') !== toSimpleName(message?.name ?? '')) continue
      const schema = await this.#tryLoadSchema(encoding)
      if (schema !== undefined && computeSchemaCrc(schema) === schemaCrc) return encoding
    }
    return undefined
  }

  /** A schema that cannot be used is reported when a text is encoded with it. */
  async #tryLoadSchema(encoding: PartEncoding) {
    try {
      return (await this.#loader.load(encoding)).schema
    } catch (error) {
      if (error instanceof FailureError) return undefined
      throw error
    }
  }

  /** True if the envelope names a file in the user's schema folder (`localSchema`), or if its id belongs to the same subject and schema here. */
  async #resolvesToSameSchema(encoding: PartEncoding, { subject, localSchema, schemaCrc }: Envelope): Promise<boolean> {
    try {
      const { schema } = await this.#loader.load(encoding)
      const isOtherSchema = schemaCrc !== undefined && schema !== undefined && computeSchemaCrc(schema) !== schemaCrc
      return localSchema !== undefined || (schema?.registeredAs?.subject === subject && !isOtherSchema)
    } catch (error) {
      const isUnknownHere = error instanceof FailureError && error.failure.code === 'BAD_INPUT'
      // The subject may still lead to a schema.
      if (isUnknownHere && subject !== undefined) return false
      throw error
    }
  }
}

export function parseExportedEnvelope(json: string, part: 'key' | 'value'): Envelope {
  const parsed = partEnvelope.safeParse(JSON.parse(json))
  if (parsed.success) return parsed.data
  throw badInput(`“${part}Envelope” is not valid`, 'Remove the field, or export the records again.')
}
