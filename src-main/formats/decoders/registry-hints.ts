// Creates the hints about a topic's format that need the schema registry. There are two:
// - Bare Avro: the values have no schema id, but match the subject that is named after the topic, such as `orders-value`.
// - Ambiguity: a value was decoded with one schema or Protobuf message, but another one would fit as well.
import type { DecoderInMenu } from '../../contract/decoders.ts'
import type { FormatHint } from '../../contract/views/records.ts'
import { TopicSubject } from './avro/topic-subject.ts'
import { detectDecoder } from './decode.ts'
import { DecodeError, type Decoder } from './decoder.ts'
import type { Schemas } from './schemas/schemas.ts'
import { declaresAvro } from './topic-format/declared-avro.ts'
import { isSelfDescribing, type RecordToDecode } from './topic-format/guess.ts'

/** Only the first records are checked for bare Avro, so that a scan does not pay for it. */
const checkedRecordsMax = 200

/** The hints for either the keys or the values of a topic. The registry's schemas may change, so each decoding has its own instance. */
export class RegistryHints {
  /** Decodes bare Avro with the topic's subject, and creates the hint about it. */
  readonly subject: TopicSubject
  readonly #part: 'key' | 'value'
  #checkedRecords = 0
  #ambiguityHint: FormatHint | undefined

  constructor(schemas: Schemas | undefined, topic: string, part: 'key' | 'value') {
    this.subject = new TopicSubject(schemas, topic, part)
    this.#part = part
  }

  get hint(): FormatHint | undefined {
    return this.#ambiguityHint ?? this.subject.hint
  }

  /** True once a value's schema has turned out to be a guess. Further values then need not be checked. */
  get hasAmbiguity(): boolean {
    return this.#ambiguityHint !== undefined
  }

  /** Checks whether binary values without a schema are bare Avro, by decoding them with the topic's subject. */
  async learn(
    records: readonly RecordToDecode[],
    hasSchema: (bytes: Uint8Array, record: RecordToDecode) => boolean,
  ): Promise<void> {
    if (!this.subject.isSampling) return
    const recordsToCheck = records.slice(0, checkedRecordsMax - this.#checkedRecords)
    this.#checkedRecords += recordsToCheck.length
    const candidates = recordsToCheck.flatMap(record => {
      const bytes = record[this.#part]
      if (bytes === null || bytes.length === 0) return []
      // Detecting a format is slowest for values with a schema, which every detector tries and rejects.
      return !hasSchema(bytes, record) && this.#mayBeAvro(bytes, record) ? [bytes] : []
    })
    await this.subject.sample(candidates)
  }

  /** Sets the hint if another schema or Protobuf message fits this value too. Call it for every value that is decoded with a schema. */
  checkAmbiguity(decoder: Decoder | undefined, bytes: Uint8Array): void {
    if (decoder?.describeGuess === undefined || this.#ambiguityHint !== undefined) return
    try {
      const text = decoder.describeGuess(bytes)
      // The hint is only a warning, so it offers no other decoders to choose.
      if (text !== undefined)
        this.#ambiguityHint = { part: this.#part, text, current: decoder.name as DecoderInMenu, choices: [] }
    } catch (error) {
      // Decoding reports the same error.
      if (!(error instanceof DecodeError)) throw error
    }
  }

  #mayBeAvro(bytes: Uint8Array, { headers }: RecordToDecode): boolean {
    const format = detectDecoder(bytes)
    // Keys are often plain numbers, which should not cause a request to the registry. `hex` means that no format was detected.
    if (this.#part === 'key') return format === 'hex'
    // Avro that consists of strings can look like plain text, so text counts if a content-type header declares Avro.
    if (format === 'text') return declaresAvro(headers)
    // Formats such as JSON and CBOR can be recognised from one value, whereas a detected number may be a coincidence.
    return !isSelfDescribing(format)
  }
}
