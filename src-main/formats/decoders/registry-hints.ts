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

/** Hints about a topic's keys or values that depend on the registry. Its schemas may change, so decodings don't share these hints. */
export class RegistryHints {
  readonly subject: TopicSubject
  readonly #part: 'key' | 'value'
  #checkedRecords = 0
  #ambiguity: FormatHint | undefined

  constructor(schemas: Schemas | undefined, topic: string, part: 'key' | 'value') {
    this.subject = new TopicSubject(schemas, topic, part)
    this.#part = part
  }

  get hint(): FormatHint | undefined {
    return this.#ambiguity ?? this.subject.hint
  }

  /** True once a value's schema has turned out to be a guess. Further values then need not be observed. */
  get hasAmbiguity(): boolean {
    return this.#ambiguity !== undefined
  }

  /** Tries the topic's subject on binary values that have no schema. */
  async learn(
    records: readonly RecordToDecode[],
    hasSchema: (bytes: Uint8Array, record: RecordToDecode) => boolean,
  ): Promise<void> {
    if (!this.subject.isSampling) return
    const checked = records.slice(0, checkedRecordsMax - this.#checkedRecords)
    this.#checkedRecords += checked.length
    const candidates = checked.flatMap(record => {
      const bytes = record[this.#part]
      if (bytes === null || bytes.length === 0) return []
      return this.#mayBeAvro(bytes, record) && !hasSchema(bytes, record) ? [bytes] : []
    })
    await this.subject.sample(candidates)
  }

  /** Must see every value that is decoded with a schema, so that none is shown with the wrong one without a warning. */
  observe(decoder: Decoder | undefined, bytes: Uint8Array): void {
    if (decoder?.describeGuess === undefined || this.#ambiguity !== undefined) return
    try {
      const text = decoder.describeGuess(bytes)
      if (text !== undefined) this.#ambiguity = { part: this.#part, text, current: decoder.name as DecoderInMenu, choices: [] }
    } catch (error) {
      // Decoding reports the same error.
      if (!(error instanceof DecodeError)) throw error
    }
  }

  /** Keys are often plain numbers, which should not cause a request. */
  #mayBeAvro(bytes: Uint8Array, { headers }: RecordToDecode): boolean {
    const format = detectDecoder(bytes)
    if (this.#part === 'key') return format === 'hex'
    return !isSelfDescribing(format) || (format === 'text' && declaresAvro(headers))
  }
}
